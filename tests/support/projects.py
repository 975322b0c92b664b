# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Projects from ``new``, and installations of Slipway without a repository, as ansible-galaxy makes them."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold.task import Result, project
from support.tree import CHECKOUT

PIN = "a1" * 20
REPOSITORY = {"owner": "acme", "repository": "shop", "owner_id": "12", "repository_id": "34"}


def install(folder: Path) -> Path:
    """Return a collection whose templates, pins and version a test may change."""
    shutil.copytree(CHECKOUT / "examples/project", folder / "examples/project")
    shutil.copytree(CHECKOUT / "inventories", folder / "inventories", symlinks=True)
    shutil.copytree(CHECKOUT / ".devcontainer", folder / ".devcontainer")
    others = ("examples/earlier-projects.txt", "requirements.lock", "galaxy.yml", "slipway", "ansible.cfg")
    for name in (*others, ".gitattributes", ".gitignore"):
        shutil.copy(CHECKOUT / name, folder / name)
    return folder


def run(folder: Path, collection: Path, check: bool = False, told: list[str] | None = None, **more: Any) -> Result:
    params = {"path": folder.name, "service": "", **more}
    return project(params, check, (told if told is not None else []).append, Started(folder.parent, collection, ()))


def commit(folder: Path) -> str:
    """Commit everything, and return the commit."""
    who = ["-c", "user.name=a", "-c", "user.email=a@example.org"]
    for words in (["init"], ["add", "."], [*who, "commit", "--allow-empty", "-m", "x"], ["rev-parse", "HEAD"]):
        done = subprocess.run(["git", *words], cwd=folder, check=True, capture_output=True, text=True)
    return done.stdout.strip()


def content(folder: Path) -> dict[str, str]:
    paths = (path for path in folder.rglob("*") if path.is_file() and ".git" not in path.parts)
    return {path.relative_to(folder).as_posix(): path.read_text() for path in paths}


def edit(path: Path, old: str, new: str) -> None:
    assert old in path.read_text(), path
    path.write_text(path.read_text().replace(old, new, 1))

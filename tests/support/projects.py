# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Projects from ``new``, and installations of Slipway without a repository, as ansible-galaxy makes them."""

from __future__ import annotations

import shutil
import subprocess
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.task import Result, project
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from support.tree import CHECKOUT

PIN = "a1" * 20
REPOSITORY = {"owner": "acme", "repository": "shop", "owner_id": "12", "repository_id": "34"}


def install(folder: Path) -> Path:
    """Return a collection whose templates, pins and version a test may change."""
    shutil.copytree(CHECKOUT / "examples/project", folder / "examples/project")
    shutil.copytree(CHECKOUT / "inventories", folder / "inventories", symlinks=True)
    shutil.copytree(CHECKOUT / ".devcontainer", folder / ".devcontainer")
    others = ("requirements.lock", "galaxy.yml", "slipway", "ansible.cfg")
    for name in (*others, ".gitattributes", ".gitignore"):
        shutil.copy(CHECKOUT / name, folder / name)
    return folder


def run(folder: Path, collection: Path, check: bool = False, told: list[str] | None = None, **more: Any) -> Result:
    params = {"path": folder.name, "service": "", **more}
    return project(params, check, (told if told is not None else []).append, Started(folder.parent, collection, ()))


def upgrade_accepting(folder: Path, collection: Path, told: list[str] | None = None, **more: Any) -> Result:
    """Upgrade, and settle each conflict by taking Slipway's text. Return what a check has foretold."""
    before, foretold = content(folder), run(folder, collection, check=True, upgrade=True, **more)
    proposed = [path for path in foretold.files if path.endswith(".new")]
    with pytest.raises(Conflict, match="without losing your changes") if proposed else nullcontext():
        run(folder, collection, told=told, upgrade=True, **more)
    for path in proposed:
        original = path.removesuffix(".new")
        assert (folder / original).read_text() == before[original]
        (folder / path).rename(folder / original)
    return foretold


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

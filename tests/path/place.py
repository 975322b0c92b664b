# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work folder: two checkouts of this one, a home for the keys, the output of each command, and how far the walk has come."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from support import default_backups
from support.installed import free_ports
from support.shell import GIT, with_own_home
from support.tree import CHECKOUT

PLACE = Path(tempfile.gettempdir(), "slipway-path")
FIRST, SECOND, OUTPUT, SHELL = PLACE / "first", PLACE / "second", PLACE / "output", PLACE / "shell"
INVENTORY = "inventories/local/group_vars/all.yml"
PROJECT = "path"
PROGRESS = PLACE / "progress"
"""The next command, as the option --from names it."""
_SOURCE = PLACE / "source.git"


def git(folder: Path, *arguments: str | Path) -> None:
    done = subprocess.run(["git", *arguments], cwd=folder, env=os.environ | GIT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"git {arguments} in {folder}:\n{done.stdout}{done.stderr}"


def environ() -> dict[str, str]:
    return with_own_home(PLACE / "home")


def create() -> None:
    if (FIRST / ".slipway/local/kubeconfig").exists():
        pytest.fail(f'the cluster of an earlier run stands in {FIRST}; go on with make path-test ARGS=--resume, or remove it with ARGS="-k removal"')
    shutil.rmtree(PLACE, ignore_errors=True)
    for checkout in (FIRST, SECOND):
        default_backups.remove(checkout)
    PLACE.mkdir(mode=0o700)
    for folder in (OUTPUT, PLACE / "home"):
        folder.mkdir()
    git(PLACE, "init", "--bare", "--initial-branch=main", _SOURCE)
    _snapshot()
    git(PLACE, "clone", _SOURCE, FIRST)
    own = {"slipway_project": PROJECT, **json.loads(free_ports())}
    edit(INVENTORY, "".join(f"{name}: {value}\n" for name, value in own.items()))
    policy = FIRST / "inventories/local-prod/policy.yml"
    policy.write_text(policy.read_text().replace("soak: 2m", "soak: 30s"))
    git(FIRST, "commit", "--all", "--message=Take a name and ports of the test's own")
    git(PLACE, "clone", FIRST, SECOND)
    for checkout in (FIRST, SECOND):
        (checkout / ".venv").symlink_to(sys.prefix)
    with socket.create_server(("127.0.0.1", 0)) as soon_closed:  # without grype's server, scans use the sample database
        SHELL.write_text(f"export SLIPWAY_SCAN_DATABASE=http://127.0.0.1:{soon_closed.getsockname()[1]}\n")


def update() -> None:
    """Merge what was mended in this checkout since the walk began."""
    if not FIRST.is_dir():
        pytest.fail(f"{PLACE} has no walk to go on with; begin one with make path-test")
    _snapshot()
    git(FIRST, "pull", "--no-rebase", "--no-edit", "--autostash", "origin", "main")


def _snapshot() -> None:
    """Commit the files of this checkout, also the uncommitted ones, into a repository of the test."""
    for command in (["add", "--all"], ["commit", "--allow-empty", "--message=Copy the checkout"]):
        git(CHECKOUT, f"--git-dir={_SOURCE}", f"--work-tree={CHECKOUT}", *command)


def follow() -> None:
    """Bring the second checkout to the commit of the first."""
    git(SECOND, "fetch", "origin", "HEAD")
    git(SECOND, "reset", "--hard", "FETCH_HEAD")


def edit(file: str, settings: str) -> None:
    """Set variables in a YAML file of the first checkout, as a person would in an editor."""
    text = (FIRST / file).read_text()
    for new in re.finditer(r"^(\w+):.*\n(?: .*\n)*", settings, re.MULTILINE):
        old = re.search(rf"^{new[1]}:.*\n(?: .*\n)*", text, re.MULTILINE)
        text = text.replace(old[0], new[0]) if old else text + new[0]
    (FIRST / file).write_text(text)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The toolbox's files: its programs as modules, and a project that has them."""

from __future__ import annotations

import importlib
import shutil
import sys
from pathlib import Path
from types import ModuleType

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import TOOLBOX
from support.tree import CHECKOUT

SOURCE = CHECKOUT / ".devcontainer/toolbox"
HOST_PROGRAMS = (
    *("awk", "cat", "cksum", "cut", "date", "dirname", "find", "git", "grep", "id", "ls", "make", "mkdir", "realpath"),
    *("rm", "rmdir", "sed", "sort", "tail", "tr", "uname", "wc"),
)
"""All that a host needs besides its shell and the engine. macOS has each."""


def program(name: str) -> ModuleType:
    sys.path.insert(0, str(SOURCE))
    try:
        return importlib.import_module(name)
    finally:
        sys.path.remove(str(SOURCE))


def link_programs(folder: Path, *further: str) -> None:
    """Fill a folder for a PATH without Python."""
    folder.mkdir(exist_ok=True)
    for name in (*HOST_PROGRAMS, *further):
        (folder / name).symlink_to(shutil.which(name) or name)


def write_project(folder: Path) -> Path:
    """Write the files that decide about the toolbox."""
    inventories = (f"inventories/{name}/group_vars/all.yml" for name in ("local", "prod"))
    for path in (*TOOLBOX, "slipway", "Makefile", *inventories):
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(CHECKOUT / path, folder / path)
    return folder

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask git about a checkout."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed

_DEADLINE = 60.0
# With sudo, the checkout may belong to another user. Do not start a file system monitor that its configuration names.
_SETTINGS = ("-c", "safe.directory=*", "-c", "core.fsmonitor=false", "-c", "core.quotepath=off")


def run(folder: Path, *arguments: str, env: Mapping[str, str] | None = None) -> str:
    """Leave the index as it is: after root's refresh, it would belong to root."""
    argv = [command.find("git", "git"), "--no-optional-locks", *_SETTINGS, "-C", str(folder), *arguments]
    return command.run(argv, deadline=_DEADLINE, env=env).stdout


def answers(folder: Path, *arguments: str) -> bool:
    try:
        run(folder, *arguments)
    except CommandFailed:
        return False
    return True


def is_shallow(folder: Path) -> bool:
    return run(folder, "rev-parse", "--is-shallow-repository").strip() == "true"


def changed_names(folder: Path, *arguments: str) -> list[str]:
    """Return the paths that ``git diff`` lists. It gets a copy of the index, which it refreshes in any case."""
    index = folder / run(folder, "rev-parse", "--git-path", "index").rstrip("\n")
    with tempfile.TemporaryDirectory() as work:
        copy = Path(work, "index")
        if index.exists():
            shutil.copy2(index, copy)  # with its time, by which git knows the entries that it can't trust
        diff = ("-c", "core.splitIndex=false", "diff", "--name-only", "--no-renames", "-z")
        listed = run(folder, *diff, *arguments, env={"GIT_INDEX_FILE": str(copy)})
    return [name for name in listed.split("\0") if name]


def names(folder: Path, *arguments: str) -> list[str]:
    """Return the paths that a command prints with ``-z``."""
    return [name for name in run(folder, *arguments).split("\0") if name]

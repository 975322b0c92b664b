# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask git about a checkout."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed

_DEADLINE = 60.0
# With sudo, the checkout may belong to another user. Do not start a file system monitor that its configuration names.
_SETTINGS = ("-c", "safe.directory=*", "-c", "core.fsmonitor=false", "-c", "core.quotepath=off")


def run(folder: Path, *arguments: str) -> str:
    argv = [command.find("git", "git"), *_SETTINGS, "-C", str(folder), *arguments]
    return command.run(argv, deadline=_DEADLINE).stdout


def answers(folder: Path, *arguments: str) -> bool:
    try:
        run(folder, *arguments)
    except CommandFailed:
        return False
    return True


def is_shallow(folder: Path) -> bool:
    return run(folder, "rev-parse", "--is-shallow-repository").strip() == "true"


def names(folder: Path, *arguments: str) -> list[str]:
    """Return the paths that a command prints with ``-z``."""
    return [name for name in run(folder, *arguments).split("\0") if name]

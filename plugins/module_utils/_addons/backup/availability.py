# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a bad answer about the backups from no answer, which says nothing about them."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ANSWER, Unreadable, check_size, read_json

# SIGKILL and SIGTERM, as a container and as Python report them. None: the program has no status, since it never started or was lost.
_KILLED = (137, 143, -9, -15, None)
END = "end of the answer"
LAST_QUERY = f"SELECT '{END}';\n"
"""Ends a script of psql whose answer may have any number of lines; see ``lines``."""


def is_missing(error: SlipwayError) -> bool:
    """Tell whether an error means that a server or a program gave no answer, or that others were in its way."""
    return isinstance(error, Unreachable | Busy) or (isinstance(error, CommandFailed) and error.facts.get("status", 0) in _KILLED)


def lost(program: str, output: str) -> Unreachable:
    """Return the error for a program that succeeded without its whole output. A node under heavy load can lose that."""
    return Unreachable(f"{program} ended with status 0, but its output is {'incomplete' if output.strip() else 'empty'}")


def parsed(output: str, program: str) -> Any:
    """Return the JSON that a program has printed."""
    check_size(output, f"the output of {program}", ANSWER)
    try:
        return read_json(output, f"the output of {program}")
    except Unreadable:
        raise lost(program, output) from None


def lines(output: str, program: str = "psql") -> list[str]:
    """Return the lines before ``END``, which is the answer to ``LAST_QUERY``."""
    *found, last = output.rstrip("\n").split("\n")
    if last != END:
        raise lost(program, output)
    return found

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems in a file: position, message and suggestion."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import Enum, auto

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

KeyPath = tuple[str | int, ...]

_PLAIN_KEY = re.compile(r"[A-Za-z0-9_-]+")


class Code(Enum):
    """The problems that some reader of files treats in its own way."""

    JOINED_LINE = auto()  # a line begins with a dash, but continues the text above
    MAYBE_LITERAL = auto()  # text looks like a placeholder, but may be meant as it is


@dataclass(frozen=True, order=True)
class Problem:
    """A problem. Lines and columns count from 1; ``path`` is the key path in the format of ``path_text``."""

    file: str
    line: int
    column: int
    path: str
    message: str
    hint: str = ""
    code: Code | None = field(default=None, compare=False)
    danger: str = field(default="", compare=False)
    """The name of a warning's danger, if it stops a release. ``waivable``: the names that a waiver must list."""
    waivable: tuple[str, ...] = field(default=(), compare=False)

    def __str__(self) -> str:
        where = f"{self.file}:{self.line}:{self.column}: "
        return where + (f"{self.path}: " if self.path else "") + self.message + (f"; {self.hint}" if self.hint else "")


def path_text(path: KeyPath) -> str:
    """Format a key path: ``containers.web.args[0]``, ``containers.web.files["/etc/a.conf"].mode``."""
    text = ""
    for step in path:
        if isinstance(step, int):
            text += f"[{step}]"
        elif _PLAIN_KEY.fullmatch(step):
            text += f".{step}" if text else step
        else:
            text += f'["{step}"]'
    return text


def refuse(problems: Sequence[Problem]) -> InvalidInput:
    """Create an error that lists the problems of all files, sorted by position."""
    ordered = sorted(set(problems))
    files = sorted({problem.file for problem in ordered})
    count = "1 problem" if len(ordered) == 1 else f"{len(ordered)} problems"
    lines = "\n".join(f"  {problem}" for problem in ordered)
    results = [_as_result(problem) for problem in ordered]
    return InvalidInput(f"{count} in {', '.join(files)}:\n{lines}", problems=results)


def _as_result(problem: Problem) -> dict[str, str | int]:
    """Leave out the code, which is no promise to playbooks."""
    return {name: value for name, value in vars(problem).items() if name != "code"}

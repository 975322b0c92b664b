# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the check, and how much each weighs."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem


class Weight(Enum):
    """An ``ERROR`` would make a later task fail. A ``DOUBT`` is a probable mistake, which stops only a strict run. A ``NOTE`` is always a warning."""

    ERROR = auto()
    DOUBT = auto()
    NOTE = auto()


@dataclass(frozen=True)
class Finding:
    """The problem has the line 0 if its variable comes from the command line, or from a script."""

    weight: Weight
    problem: Problem

    def __str__(self) -> str:
        return str(self.problem).replace(f"{self.problem.file}:0:0", self.problem.file, 1)


@dataclass(frozen=True)
class Verdict:
    mistakes: Sequence[str] = ()
    warnings: Sequence[str] = ()


Judge = Callable[[Sequence[str]], Verdict]
"""Checks the inventory. It takes the mistakes that other checks found, and returns them among its own."""


def variable_of(text: str) -> str:
    """Return the name with which a mistake or a path begins."""
    return re.split(r"\W", text, maxsplit=1)[0]

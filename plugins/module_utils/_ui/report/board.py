# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Arrange the result of ``promotion_status`` as a board: a row for each service, a cell for each environment."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

Status = Mapping[str, Any]
_MEANING = {"yes": ("good", "good", "as intended"), "no": ("bad", "bad", "not as intended"), "unknown": ("change", "unknown", "unknown")}


@dataclass(frozen=True)
class Cell:
    """A service in an environment. ``running``: its entry in the status, or None; ``waiting``: by version, the gates that do not allow it."""

    environment: str
    running: Status | None = None
    waiting: Mapping[str, list[Status]] = field(default_factory=dict)

    @property
    def tone(self) -> str:
        if self.running and self.running["healthy"] == "no":
            return "bad"
        return _MEANING[self.running["as_intended"]][0] if self.running else "none"

    @property
    def icon(self) -> str:
        return _MEANING[self.running["as_intended"]][1] if self.running else ""

    @property
    def verdict(self) -> str:
        return _MEANING[self.running["as_intended"]][2] if self.running else ""


@dataclass(frozen=True)
class Row:
    service: str
    cells: tuple[Cell, ...]


@dataclass(frozen=True)
class Note:
    environment: str
    text: str


@dataclass(frozen=True)
class Board:
    """``names``: the environments, in the order of a promotion. ``notes``: what has no place in a cell. ``command`` writes the board again."""

    names: tuple[str, ...]
    rows: tuple[Row, ...]
    notes: tuple[Note, ...]
    at: datetime
    command: str
    releases: tuple[tuple[str, Sequence[Status]], ...] = ()

    @property
    def cells(self) -> tuple[Cell, ...]:
        return tuple(cell for row in self.rows for cell in row.cells)


def board(status: Status, at: datetime, command: str) -> Board:
    """``status``: the result of ``promotion_status``. Its first environment is the one that promotions lead to, so it becomes the last column."""
    first, *others = status["environments"]
    environments = [*others, first]
    services = sorted({one["service"] for each in environments for one in (*each["services"], *each["waiting"])})
    rows = tuple(Row(name, tuple(_cell(name, each) for each in environments)) for name in services)
    releases = tuple((each["environment"], each["releases"]) for each in reversed(environments) if each["releases"])
    return Board(tuple(each["environment"] for each in environments), rows, tuple(_notes(status, environments)), at, command, releases)


def _cell(service: str, environment: Status) -> Cell:
    waiting: dict[str, list[Status]] = {}
    for one in environment["waiting"]:
        if one["service"] == service:
            waiting.setdefault(one["version"], []).append(one)
    running = next((one for one in environment["services"] if one["service"] == service), None)
    return Cell(environment["environment"], running, waiting)


def _notes(status: Status, environments: Sequence[Status]) -> Iterator[Note]:
    for each in environments:
        if not each["services"]:
            yield Note(each["environment"], each["unknown"] or "no service is recorded")
        if each.get("note"):
            yield Note(each["environment"], each["note"])
        for pod in each["pods_of_nobody"]:
            yield Note(each["environment"], f"pod {pod['namespace']}/{pod['pod']}: {pod['reason']}")
    if status["missing_policy"]:
        yield Note(environments[-1]["environment"], f"there are no gates: {status['missing_policy']} does not exist")
    if status.get("policy_mistake"):
        yield Note(environments[-1]["environment"], f"no signed record was verified: {status['policy_mistake']}")

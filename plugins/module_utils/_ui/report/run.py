# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run as its page shows it: stages, steps and tasks on a time line. All times are seconds since the run began."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum
from itertools import groupby
from textwrap import dedent

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.diff import Difference


class Outcome(StrEnum):
    """In the order of their weight. HANDLED: a failure after which the run went on, because the playbook provides for it. PLANNED: not made, in check mode."""

    FAILED = "failed"
    HANDLED = "handled"
    CHANGED = "changed"
    PLANNED = "planned"
    OK = "ok"


CHANGES = (Outcome.CHANGED, Outcome.PLANNED)
_WEIGHT = tuple(Outcome)


@dataclass(frozen=True)
class Ended:
    """The result of a task on a host. ``items``: the labels of changed or failed items. ``message``: the cause of a failure.

    ``log``: the lines of the message that a program wrote.
    """

    host: str
    outcome: Outcome
    items: tuple[str, ...] = ()
    message: str = ""
    log: tuple[str, ...] = ()

    @property
    def passages(self) -> tuple[tuple[bool, str], ...]:
        """The message in pieces, each with whether it is a log."""
        logged = {line.strip() for line in self.log}
        lines = self.message.split("\n")
        grouped = groupby(enumerate(lines), key=lambda each: each[0] > 0 and bool(logged) and each[1].strip() in logged | {""})
        pieces = [(is_log, dedent("\n".join(line for _, line in group)).strip("\n")) for is_log, group in grouped]
        return tuple((is_log, text) for is_log, text in pieces if text)


@dataclass(frozen=True)
class Task:
    """``number``: unique in its run. ``place``: file and line."""

    number: int
    name: str
    role: str
    place: str
    started: float
    ended: float
    results: tuple[Ended, ...]
    differences: tuple[Difference, ...] = ()

    @property
    def seconds(self) -> float:
        return self.ended - self.started

    @property
    def outcome(self) -> Outcome:
        return min((result.outcome for result in self.results), key=_WEIGHT.index)


@dataclass(frozen=True)
class Step:
    """Tasks of the same role that follow each other. ``role`` is empty for tasks of the playbook itself."""

    role: str
    tasks: tuple[Task, ...]

    @property
    def name(self) -> str:
        """The role, or else the longest task."""
        return self.role or max(self.tasks, key=lambda task: task.seconds).name

    @property
    def seconds(self) -> float:
        return self.tasks[-1].ended - self.tasks[0].started

    @property
    def changes(self) -> int:
        return sum(task.outcome in CHANGES for task in self.tasks)

    @property
    def failed(self) -> bool:
        return any(task.outcome is Outcome.FAILED for task in self.tasks)


@dataclass(frozen=True)
class Stage:
    name: str
    tasks: tuple[Task, ...]

    @property
    def steps(self) -> tuple[Step, ...]:
        return tuple(Step(role, tuple(tasks)) for role, tasks in groupby(self.tasks, key=lambda task: task.role))

    @property
    def started(self) -> float:
        return self.tasks[0].started

    @property
    def seconds(self) -> float:
        return self.tasks[-1].ended - self.tasks[0].started


@dataclass(frozen=True)
class Service:
    """A service with its URL (empty without a route) and its image with digest."""

    name: str
    url: str
    image: str


@dataclass(frozen=True)
class Judged:
    """The verdict of a check, such as a gate, and its reason."""

    subject: str
    check: str
    verdict: Verdict
    reason: str


@dataclass(frozen=True)
class Told:
    """All that the results of a run tell about the environment. ``judged``: the most urgent first.

    ``plan``: the lines of a promotion's plan. ``manifests``: their change in it.
    """

    services: tuple[Service, ...] = ()
    versions: Mapping[str, str] = field(default_factory=dict)
    ca_file: str = ""
    notes: tuple[str, ...] = ()
    next_steps: tuple[str, ...] = ()
    judged: tuple[Judged, ...] = ()
    plan: tuple[str, ...] = ()
    manifests: str = ""


@dataclass(frozen=True)
class Run:
    """``stages``: each has a task. ``waits``: a gate said "not yet". ``command`` repeats the run; ``real_command`` has no ``--check``."""

    environment: str
    playbook: str
    began: datetime
    seconds: float
    stages: tuple[Stage, ...]
    told: Told = Told()
    check_mode: bool = False
    diff: bool = False
    waits: bool = False
    skipped: int = 0
    command: str = ""
    real_command: str = ""

    @property
    def tasks(self) -> tuple[Task, ...]:
        return tuple(task for stage in self.stages for task in stage.tasks)

    def of(self, *outcomes: Outcome) -> tuple[Task, ...]:
        return tuple(task for task in self.tasks if task.outcome in outcomes)

    @property
    def hosts(self) -> int:
        return len({result.host for task in self.tasks for result in task.results})

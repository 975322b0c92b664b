# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Note the events of a run while it goes on, and make the stages of its page from them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._ui.report import diff
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Outcome, Stage, Task


@dataclass
class _Noted:
    """A task that began. ``diffs``: texts, one for each object."""

    stage: str
    name: str
    role: str
    place: str
    started: float
    ended: float = 0.0
    results: list[Ended] = field(default_factory=list)
    diffs: list[str] = field(default_factory=list)


class Recorder:
    """``clock``: seconds, such as ``time.monotonic``. Tasks have the ids that Ansible gave them."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock, self._began = clock, clock()
        self._stage = ""
        self._tasks: dict[str, _Noted] = {}

    @property
    def seconds(self) -> float:
        return self._clock() - self._began

    def stage(self, name: str) -> None:
        self._stage = name

    def task(self, task: str, name: str, role: str, place: str) -> None:
        self._tasks[task] = _Noted(self._stage, name, role, place, self.seconds)

    def result(self, task: str, result: Ended) -> None:
        noted = self._tasks.get(task)
        if noted:
            noted.ended = self.seconds
            noted.results.append(result)

    def diff(self, task: str, texts: Iterable[str]) -> None:
        """Note a change as unified diffs, one for each object. The caller passes what a terminal shows, and no more."""
        if task in self._tasks:
            self._tasks[task].diffs.extend(texts)

    def stages(self, failed: Mapping[str, int]) -> tuple[Stage, ...]:
        """Return the stages with the tasks that had a result, so without skipped ones. ``failed``: the number of failures that ended the run, by host."""
        noted = [task for task in self._tasks.values() if task.results]
        self._handle(noted, Counter(failed))
        stages: dict[str, list[Task]] = {}
        room = diff.LINES_OF_RUN
        for number, one in enumerate(noted, 1):
            differences = []
            for text in one.diffs:
                if found := diff.read(text, room):
                    differences.append(found)
                    room -= found.lines
            task = Task(number, one.name, one.role, one.place, one.started, one.ended, tuple(one.results), tuple(differences))
            stages.setdefault(one.stage, []).append(task)
        return tuple(Stage(name, tuple(tasks)) for name, tasks in stages.items())

    @staticmethod
    def _handle(noted: list[_Noted], fatal: Counter[str]) -> None:
        """Find the failures after which the playbook went on: all but the last ones of each host."""
        for task in reversed(noted):
            for at, result in enumerate(task.results):
                if result.outcome is Outcome.FAILED and not fatal[result.host]:
                    task.results[at] = replace(result, outcome=Outcome.HANDLED)
                elif result.outcome is Outcome.FAILED:
                    fatal[result.host] -= 1

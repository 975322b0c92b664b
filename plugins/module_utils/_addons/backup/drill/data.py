# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove the targets of a kind: measure their age in the store, restore them, and compare each copy with its source."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.outcome import Measured, Outcome, compared
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Copy, Kept, Kind, Point, fingerprint_of
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker

LABEL = "drill"


@dataclass
class Data:
    """``copies``: those that were restored. ``made``: deletes all that was begun.

    ``surveys``: the readings of older backups that are still to do.
    """

    outcome: Outcome
    namespace: str
    ticker: Ticker
    made: ExitStack
    copies: dict[BackupTarget, Copy] = field(default_factory=dict)
    surveys: list[Callable[[], None]] = field(default_factory=list)

    def prove(self, kind: Kind, measured: Sequence[Measured]) -> None:
        present = self._age(kind, measured)
        for number, (point, same) in enumerate(_sharing(self._mark(kind, present))):
            self._restore(kind, point, [each for each, _ in same], f"{LABEL}{number or ''}")
            for each, own in same:
                if each.target in self.copies:
                    self._finish(kind, each)
                    self._examine(kind, each, own)
            self.surveys.append(partial(self._survey, kind, [each for each, _ in same]))

    def read_older_backups(self) -> None:
        while self.surveys:
            self.surveys.pop(0)()

    def _age(self, kind: Kind, measured: Sequence[Measured]) -> list[Measured]:
        """Measure the RPO, and return the targets that the store has. This comes before the mark, which makes a server archive its log at once."""
        kept: Sequence[Kept] = ()
        with self._step("Reading the backup storage for", "backup", measured):
            kept = kind.kept([each.target for each in measured], flush=False)
        now = self.outcome.clock.now()
        for each, its in zip(measured, kept, strict=False):
            if its.span or its.points:
                each.logged = its.span is not None
                each.rpo = max(0.0, (now - (its.span[1] if its.span else its.points[-1].at)).total_seconds())
            else:
                step = "run `backup.yml`, which saves it or shows why that fails"
                self.outcome.mark(each.target.name, "backup", Verdict.BAD, [f"the backup storage has no backup of it: {step}"])
        return [each for each in measured if each.rpo is not None]

    def _mark(self, kind: Kind, measured: Sequence[Measured]) -> list[tuple[Measured, Point]]:
        """Return a point of each target with the fingerprint of its source. No backup is made: the drill must test those that exist."""
        name = f"{LABEL}-{self.outcome.clock.now():%Y%m%d-%H%M%S-%f}"
        with self._step("Counting the source of", "source", measured):
            return list(zip(measured, kind.save([each.target for each in measured], name, quick=True, prove=True), strict=True)) if measured else []
        return []

    def _restore(self, kind: Kind, point: Point, measured: Sequence[Measured], label: str) -> None:
        for each in measured:
            self.made.callback(self._discard, kind, each.target, label)
        before = self.outcome.recovery
        with self._step("Restoring", "restore", measured):
            with self.outcome.recovering():
                copies = kind.restore([each.target for each in measured], point, label, self.namespace)
            for each, copy in zip(measured, copies, strict=True):
                self.copies[each.target], each.rto = copy, self.outcome.recovery - before

    def _finish(self, kind: Kind, each: Measured) -> None:
        """After a failure, the other checks take the copy as it is: the whole server can still return."""
        before, restoring, each.rto = self.outcome.recovery, each.rto or 0, None
        with self._step("Dumping and loading" if each.logged else "", "restore", [each]):
            with self.outcome.recovering():
                self.copies[each.target] = kind.finish(each.target, self.copies[each.target])
            each.rto = restoring + self.outcome.recovery - before

    def _survey(self, kind: Kind, measured: Sequence[Measured]) -> None:
        with self._step("Reading the older backups of", "older", measured):
            for each, found in zip(measured, kind.survey([each.target for each in measured], self.namespace), strict=True):
                self.outcome.note(each.target.name, "older", found.coverage, found.damage)
                self.outcome.mark(each.target.name, "older", Verdict.NOT_YET, found.lost)

    def _examine(self, kind: Kind, each: Measured, point: Point) -> None:
        each.point, copy = point.name or stamp(point.at), self.copies[each.target]
        with self._step("Comparing", "content", [each]):
            if point.fingerprint is None:
                raise NotFound(f"the restore point {each.point} has no fingerprint of its source to compare with: run `backup.yml`")
            each.fingerprint = fingerprint_of(kind, each.target, copy)
            problems = [*compared(point.fingerprint, each.fingerprint), *filter(None, [each.target.doubt(point.changed)])]
            read = f"the {each.count:,} rows or files of the restore point {each.point}"
            coverage = Coverage.of(read, without=[str(point.changed)] if point.changed.count else [])
            self.outcome.note(each.target.name, "content", coverage, problems)
        with self._step("Checking", "damage", [each]):
            self.outcome.note(each.target.name, "damage", Coverage.of("the structure of the copy"), kind.check(each.target, copy))

    def _discard(self, kind: Kind, target: BackupTarget, label: str) -> None:
        with self.outcome.checking("cleanup", target.name):
            kind.discard(target, self.copies.get(target) or Copy(label, self.namespace))

    @contextmanager
    def _step(self, doing: str, check: str, measured: Sequence[Measured]) -> Iterator[None]:
        names = [each.target.name for each in measured]
        with ExitStack() as stack:
            stack.enter_context(self.outcome.checking(check, *names))
            if names and doing:
                stack.enter_context(self.ticker.during(f"{doing} {', '.join(names)}"))
            yield


def _sharing(marked: Sequence[tuple[Measured, Point]]) -> Iterator[tuple[Point, list[tuple[Measured, Point]]]]:
    """Group the targets whose points are the same one, such as the databases of a server. A single restore serves them all."""
    groups: dict[object, list[tuple[Measured, Point]]] = {}
    for each, point in marked:
        groups.setdefault((point.id, point.name, point.at), []).append((each, point))
    return ((same[0][1], same) for same in groups.values())

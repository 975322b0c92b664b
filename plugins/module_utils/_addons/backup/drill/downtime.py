# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure what users would go through during a migration on a copy: its locks, and a running version that fails."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Hashable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Generic, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import breaking_changes
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.repeating import repeating
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import locks
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.access import Database
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.catalog import Element
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.locks import Barred
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import BreakingChange

State = TypeVar("State", bound=Hashable)

HARMFUL_SECONDS = 5.0
"""A lock or a failure that lasts so long needs consent. Shorter ones are only told."""
_TOLD_SECONDS = 1.0
_PAUSE = 0.25
_MOST_NOTES = 5
_WORDS = {
    Barred.READS: "locks {} against reads and writes",
    Barred.WRITES: "locks {} against writes",
    Barred.ROWS: "locks rows of {}",
}


@dataclass
class Spells(Generic[State]):
    """The longest time for which each state was seen without a break. ``is_patchy``: a look has failed."""

    look: Callable[[], Collection[State]]
    clock: Callable[[], float] = time.monotonic
    longest: dict[State, float] = field(default_factory=dict)
    is_patchy: bool = False
    _since: dict[State, float] = field(default_factory=dict)

    def sample(self) -> None:
        """A single look proves no duration, however long a busy machine takes for it."""
        try:
            states = self.look()
        except LeaseLost:
            raise
        except SlipwayError:
            self.is_patchy = True
            return
        now = self.clock()
        self._since = {state: self._since.get(state, now) for state in states}
        for state, since in self._since.items():
            self.longest[state] = max(self.longest.get(state, 0.0), now - since)


@dataclass
class Downtime:
    """``locks``: by database. ``failures``: by running version."""

    locks: dict[str, Spells[tuple[str, Barred]]] = field(default_factory=dict)
    failures: dict[str, Spells[bool]] = field(default_factory=dict)

    def watch_locks(self, database: Database, tables: Sequence[Element]) -> None:
        """``tables``: those that the running version knows. No user waits for a new one."""
        self.locks[database.name] = Spells(partial(locks.locked, database, tables))

    def watch_service(self, name: str, fails: Callable[[], bool]) -> None:
        self.failures[name] = Spells(lambda: [True] if fails() else [])

    @contextmanager
    def measuring(self) -> Iterator[None]:
        steps = [*(each.sample for each in self.locks.values()), *(each.sample for each in self.failures.values())]
        with ExitStack() as stack:
            for step in steps:
                stack.enter_context(repeating(step, _PAUSE))
            yield

    def ask_again(self) -> None:
        """Send the requests once more, without measuring."""
        for spells in self.failures.values():
            with suppress(SlipwayError):
                spells.look()

    def failing_seconds(self, service: str) -> float:
        return self.failures[service].longest.get(True, 0.0) if service in self.failures else 0.0

    def told(self) -> tuple[list[BreakingChange], list[str]]:
        """Return the harms, and notes on all that is shorter."""
        found, notes = [], []
        for database, spells in self.locks.items():
            for table, barred, seconds in _distinct(spells.longest):
                text = f"the migration {_WORDS[barred].format(table)} for {about(seconds)}"
                if seconds >= HARMFUL_SECONDS and barred is not Barred.ROWS:
                    found.append(breaking_changes.breaking_change(breaking_changes.LOCKS, f"{database}/{table}", text))
                else:
                    notes.append(text)
        for service in self.failures:
            seconds = self.failing_seconds(service)
            text = f"the running version of {service} fails for {about(seconds)} during the migration"
            if seconds >= HARMFUL_SECONDS:
                found.append(breaking_changes.breaking_change(breaking_changes.BREAKS, f"{service}:migration", text))
            elif seconds >= _TOLD_SECONDS:
                notes.append(text)
        more = [f"and {len(notes) - _MOST_NOTES} more such notes"] if len(notes) > _MOST_NOTES else []
        return found, [*notes[:_MOST_NOTES], *more]

    def gaps(self) -> list[str]:
        unread = [f"some of the locks in {name}" for name, spells in self.locks.items() if spells.is_patchy]
        unasked = [name for name, spells in self.failures.items() if spells.is_patchy]
        return [*unread, *(f"some answers of {name} during the migration" for name in unasked)]


def about(seconds: float) -> str:
    return f"about {exact(max(round(seconds), 1))}"


def _distinct(longest: dict[tuple[str, Barred], float]) -> Iterator[tuple[str, Barred, float]]:
    """Leave out a level that has lasted hardly longer than a worse one, which includes it."""
    for table in sorted({table for table, _ in longest}):
        told = 0.0
        for barred in Barred:
            seconds = longest.get((table, barred), 0.0)
            turns_harmful = told < HARMFUL_SECONDS <= seconds and barred is not Barred.ROWS
            if seconds >= told + _TOLD_SECONDS or turns_harmful:
                told = seconds
                yield table, barred, seconds

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Windows: recurring periods of time, and the search for the next time inside of them.

A window by weekday or date follows the local clock. A window by cron or rule begins at a local time and lasts for its duration.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.cron import Cron
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.recurrence import Recurrence
from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.zones import Period, shown, to_utc

DAY = timedelta(days=1)
# Limits of the search for an opening: in time, and in periods of one window.
HORIZON = timedelta(days=3653)
MAX_PERIODS = 20_000


@dataclass(frozen=True)
class Weekly:
    """Days of the week (Monday is 0) and minutes of the day, 0 to 1440. An ``end`` that is not after ``start`` is on the next day."""

    days: frozenset[int]
    start: int
    end: int

    def periods(self, after: datetime, where: ZoneInfo) -> Iterator[Period]:
        length = self.end - self.start + (1440 if self.end <= self.start else 0)
        day = after.astimezone(where).date() - 3 * DAY
        while day <= (after + HORIZON).date():
            if day.weekday() in self.days:
                first = datetime.combine(day, time()) + timedelta(minutes=self.start)
                yield from shown(first, first + timedelta(minutes=length), where)
            day += DAY


@dataclass(frozen=True)
class Dates:
    """Whole days, including the last one."""

    first: date
    last: date

    def periods(self, after: datetime, where: ZoneInfo) -> Iterator[Period]:
        if self.last + 3 * DAY >= after.date():
            yield from shown(datetime.combine(self.first, time()), datetime.combine(self.last, time()) + DAY, where)


@dataclass(frozen=True)
class Starts:
    """Begins at each local time of a cron expression or a rule and lasts for ``duration``."""

    rule: Cron | Recurrence
    duration: timedelta

    def periods(self, after: datetime, where: ZoneInfo) -> Iterator[Period]:
        local = after.astimezone(where).replace(tzinfo=None)
        for start in self.rule.starts(local - self.duration - DAY, local + HORIZON):
            moment = to_utc(start, where)
            yield Period(moment, moment + self.duration)


@dataclass(frozen=True)
class Window:
    """``text``: the window for people, by its name or its fields."""

    text: str
    zone: ZoneInfo
    times: Weekly | Dates | Starts

    def periods(self, after: datetime) -> Iterator[Period]:
        """Yield the periods that end after a moment, ordered by their start (UTC)."""
        return (period for period in _ordered(self.times.periods(after, self.zone)) if period.end > after)


def _ordered(periods: Iterable[Period]) -> Iterator[Period]:
    """Sort periods by their start in UTC. If clocks change, it can differ from the order of local times, by less than two days."""
    waiting: list[Period] = []
    for period in periods:
        heapq.heappush(waiting, period)
        while waiting[0].start < period.start - 2 * DAY:
            yield heapq.heappop(waiting)
    yield from (heapq.heappop(waiting) for _ in range(len(waiting)))


class _TooMany(Exception):
    """The window has more periods than the search covers, so it is unknown whether a later one is open."""


class _Cursor:
    """Follows a window through increasing times."""

    def __init__(self, window: Window, after: datetime) -> None:
        self.window = window
        self._periods = window.periods(after)
        self._next = next(self._periods, None)
        self._current: list[Period] = []
        self._left = MAX_PERIODS

    def move(self, moment: datetime) -> Period | None:
        """Return the period that contains a moment; if there are several, the one that ends last."""
        while self._next is not None and self._next.start <= moment:
            self._left -= 1
            if not self._left:
                raise _TooMany
            self._current.append(self._next)
            self._next = next(self._periods, None)
        self._current = [period for period in self._current if period.end > moment]
        return max(self._current, key=lambda period: period.end, default=None)

    @property
    def begins(self) -> datetime | None:
        return self._next.start if self._next is not None else None


@dataclass(frozen=True)
class Look:
    """State at a moment. ``window``: the one that allows or denies; None if no window allows. ``opens``: when a closed state opens; None if no opening was
    found up to ``searched``.
    """

    open: bool
    window: Window | None
    opens: datetime | None = None
    searched: datetime | None = None


def look(allow: Sequence[Window], deny: Sequence[Window], now: datetime) -> Look:
    """Find out whether changes are allowed: no window denies, and if there are windows that allow, one of them does."""
    now = now.astimezone(UTC)
    allowing, denying = [_Cursor(window, now) for window in allow], [_Cursor(window, now) for window in deny]
    moment: datetime | None = now
    last, first = now, None
    while moment is not None and moment <= now + HORIZON:
        last = moment
        try:
            found, moment = _step(allowing, denying, moment)
        except _TooMany:
            return Look(False, first.window if first else None, None, last)
        if found.open:
            return Look(False, first.window, last) if first else found
        first = first or found
    return Look(False, first.window if first else None, None, now + HORIZON)


def _step(allowing: list[_Cursor], denying: list[_Cursor], moment: datetime) -> tuple[Look, datetime | None]:
    """Return the state at a moment and, if it is closed, the next moment at which it might be open."""
    frozen = [(period.end, cursor) for cursor in denying if (period := cursor.move(moment)) is not None]
    if frozen:
        end, cursor = max(frozen, key=lambda entry: entry[0])
        return Look(False, cursor.window), end
    around = [cursor for cursor in allowing if cursor.move(moment) is not None]
    if around or not allowing:
        return Look(True, around[0].window if around else None), None
    begins = [cursor.begins for cursor in allowing if cursor.begins is not None]
    return Look(False, None), min(begins, default=None)


def minutes(text: str) -> int:
    """Convert ``HH:MM``, 00:00 to 24:00, to minutes of the day. Raise ``ValueError`` for other texts."""
    hours, _, rest = text.partition(":")
    total = int(hours) * 60 + int(rest)
    if not 0 <= total <= 1440 or int(rest) > 59:
        raise ValueError(text)
    return total

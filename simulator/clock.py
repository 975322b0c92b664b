# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clocks of the backends. An operation that takes minutes on AWS finishes by this clock, not by real time."""

from __future__ import annotations

import time
from datetime import UTC, datetime, timedelta
from typing import Protocol


class Clock(Protocol):
    """A clock. ``now()`` is timezone-aware, in UTC. ``factor``: its speed as a multiple of real time."""

    factor: float

    def now(self) -> datetime: ...


class ManualClock:
    """A clock that moves only on request. Pass ``sleep`` to code that waits, so that waiting advances it. ``slept``: the seconds of each sleep."""

    factor = 1.0

    def __init__(self) -> None:
        self._now = datetime(2026, 11, 21, 12, tzinfo=UTC)
        self.slept: list[float] = []

    def now(self) -> datetime:
        return self._now

    def monotonic(self) -> float:
        """Return the time in seconds, as a substitute for time.monotonic."""
        return self._now.timestamp()

    def advance(self, seconds: float) -> None:
        self._now += timedelta(seconds=seconds)

    def sleep(self, seconds: float) -> None:
        self.slept.append(seconds)
        self.advance(seconds)


class ScaledClock:
    """A clock that runs from ``start`` at ``factor`` times real speed, for a simulator in its own process."""

    def __init__(self, factor: float = 1.0, start: datetime | None = None) -> None:
        self.factor = factor
        self._start = start or datetime.now(UTC)
        self._begun = time.monotonic()

    def now(self) -> datetime:
        return self._start + timedelta(seconds=(time.monotonic() - self._begun) * self.factor)

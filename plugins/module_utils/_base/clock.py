# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clock as a parameter, so that tests neither wait nor depend on the date; waiting; times as text."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import overload

Span = tuple[datetime, datetime]


def utc_now() -> datetime:
    return datetime.now(UTC)


@dataclass(frozen=True)
class Clock:
    """``monotonic``: seconds, for deadlines; ``now``: current time with time zone UTC."""

    monotonic: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    now: Callable[[], datetime] = utc_now

    def poll(self, seconds: float, pause: float, longest: float = 0.0) -> Iterator[float]:
        """Yield the seconds waited: at once, and after each pause. The caller checks, and leaves the loop when done.

        The loop ends by itself once a check ends at the deadline or later. Pauses grow by half up to ``longest``.
        """
        began = self.monotonic()
        yield 0.0
        while (left := began + seconds - self.monotonic()) > 0:
            self.sleep(min(pause, left))
            pause = max(pause, min(pause * 1.5, longest))
            yield self.monotonic() - began


@overload
def stamp(moment: datetime) -> str: ...


@overload
def stamp(moment: None) -> None: ...


def stamp(moment: datetime | None) -> str | None:
    """Write ``2026-12-01T10:00:00Z``: RFC 3339 in UTC with whole seconds, so that equal times are equal texts."""
    if moment is None:
        return None
    if moment.tzinfo is None:
        raise ValueError("a time needs a time zone")
    return moment.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ").zfill(20)


def covered(spans: Iterable[Span], begin: datetime, end: datetime) -> timedelta:
    """Return the time between two moments that lies in a span. Spans may overlap."""
    total = timedelta()
    for first, last in sorted(spans):
        if (until := min(last, end)) > (start := max(first, begin)):
            total, begin = total + (until - start), until
    return total

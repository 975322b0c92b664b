# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clock as a parameter, so that tests neither wait nor depend on the date."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

Span = tuple[datetime, datetime]


def utc_now() -> datetime:
    return datetime.now(UTC)


@dataclass(frozen=True)
class Clock:
    """``monotonic``: seconds, for deadlines; ``now``: current time with time zone UTC."""

    monotonic: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    now: Callable[[], datetime] = utc_now


def stamp(moment: datetime | None) -> str | None:
    """``2026-12-01T10:00:00Z`` (RFC 3339), whole seconds."""
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ").zfill(20) if moment else None


def covered(spans: Iterable[Span], begin: datetime, end: datetime) -> timedelta:
    """Return the time between two moments that lies in a span. Spans may overlap."""
    total = timedelta()
    for first, last in sorted(spans):
        if (until := min(last, end)) > (start := max(first, begin)):
            total, begin = total + (until - start), until
    return total

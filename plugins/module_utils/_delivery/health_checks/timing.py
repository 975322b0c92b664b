# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a page is clearly and lastingly slower than before, and blame no service for a busy machine."""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable, Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import comparison
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.browsing import Loaded
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Page, Rank
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.ways import Way

FACTOR, MARGIN_MILLISECONDS = 3, 200
"""A slower page takes both so many times as long, and so much longer."""
REQUESTS = 3
"""Requests in a row whose median is the time of a page."""
_CALM_ROUNDS, _MOST_ROUNDS = 2, 4
_PAUSE = 3.0
_WARM_UP_SECONDS = 30.0
"""Time in which a new pod may still compile its code or fill its caches."""
_WORK_SECONDS = 0.1
_CROWDED = 1.3
"""The factor by which work takes longer if other programs want the same processor."""
_SHARE_OF_CONNECTING = 0.25
_BUSY = "this machine or its network is busy, which may be the cause; try again when it is calm"


def milliseconds(loads: Sequence[Loaded]) -> int | None:
    """Return None if none of them has worked: an error may be quick or slow."""
    seconds = [loaded.seconds for loaded in loads if loaded.page.rank is Rank.WORKS]
    return round(1000 * statistics.median_low(seconds)) if seconds else None


def is_slower(now: int | None, before: int | None) -> bool:
    if now is None or before is None:
        return False
    return now > max(FACTOR * before, before + MARGIN_MILLISECONDS)


def judged(way: Way, page: Page, before: Page, load: Callable[[], Loaded]) -> Page:
    """Time a page that looks slower again after pauses. A single quick round clears it."""
    warm = way.clock.monotonic() + _WARM_UP_SECONDS
    calm_rounds, rounds = 0, 0
    while rounds < _MOST_ROUNDS or way.clock.monotonic() < warm:
        rounds += 1
        way.clock.sleep(_PAUSE)
        was_busy = _is_crowded(way)
        measured = milliseconds([load() for _ in range(REQUESTS)])
        if measured is None:  # its errors or its rate limit decide
            return replace(page, milliseconds=None)
        page = replace(page, milliseconds=min(measured, page.milliseconds or measured))
        if not is_slower(measured, before.milliseconds):
            return page
        calm_rounds += not (was_busy or _is_crowded(way) or _is_far(way, measured))
        if calm_rounds >= _CALM_ROUNDS and way.clock.monotonic() >= warm:
            break
    if calm_rounds >= _CALM_ROUNDS:
        return replace(page, is_slower=True)
    return replace(page, doubt=f"{comparison.times(page, before)}, but {_BUSY}")


def _is_crowded(way: Way) -> bool:
    """Do some work, and see how long it takes. The embedded cluster's pods wait for the same processors, and longer."""
    began, end = way.clock.monotonic(), time.process_time() + _WORK_SECONDS
    while time.process_time() < end:
        continue
    return way.clock.monotonic() - began >= _CROWDED * _WORK_SECONDS


def _is_far(way: Way, measured: int) -> bool:
    """The service has no part in a connection, so a slow one shows a slow network, gateway or node."""
    return 1000 * way.seconds_to_connect() >= _SHARE_OF_CONNECTING * measured

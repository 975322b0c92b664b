# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for a condition that another process brings about."""

from __future__ import annotations

from collections.abc import Callable
from time import monotonic, sleep
from typing import TypeVar

T = TypeVar("T")
SHORTEST, LONGEST = 0.02, 2.0  # seconds between two checks


def until(check: Callable[[], T], seconds: float = 60, what: str | Callable[[], object] = "", despite: tuple[type[Exception], ...] = ()) -> T:
    """Return the first true result of ``check``, or fail the test. ``despite``: errors that mean "not yet".

    ``what``: the condition in words, or a function that returns a log or the like after the failure.
    """
    began = monotonic()
    while True:
        asked = monotonic()
        try:
            if found := check():
                return found
            last = repr(found)
        except despite as error:
            last = repr(error)
        now = monotonic()
        if now - began >= seconds:
            raise AssertionError(f"not within {seconds:.0f} s, and the last check gave {last}: {what() if callable(what) else what or check}")
        # A long wait or a costly check must leave the processor to the work that it waits for.
        sleep(min(LONGEST, max(SHORTEST, (now - began) / 20, now - asked)))

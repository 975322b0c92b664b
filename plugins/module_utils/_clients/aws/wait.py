# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for changes that AWS makes in the background: show progress, stop at a deadline, report the cause of a failure."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Generic, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

T = TypeVar("T")
HEARTBEAT = 15.0  # seconds after which an unchanged line is shown again
_FIRST, _LONGEST = 1.0, 15.0  # seconds between two checks


@dataclass(frozen=True)
class Seen(Generic[T]):
    """Result of a check. ``line``: the state for people ("CREATING"). ``failure``: the reason, in AWS's words, why it will never be done."""

    value: T
    line: str
    done: bool = False
    failure: str = ""


def until_done(aws: Aws, what: str, look: Callable[[], Seen[T]], timeout: float) -> T:
    """Call ``look`` until it is done, and return its value. ``what``: "cluster prod"; ``timeout``: seconds.

    Raises ``NotReady`` with the cause of a failure or, after the timeout, with the last state.
    """
    clock = aws.clock
    began, spoken, shown = clock.monotonic(), clock.monotonic(), ""
    for _ in clock.poll(timeout, _FIRST, _LONGEST):
        seen = look()
        if seen.done:
            return seen.value
        waited = clock.monotonic() - began
        if seen.failure:
            raise NotReady(f"{what} in {aws.region}: {seen.line}: {seen.failure}", state=seen.line)
        if waited < timeout and (seen.line != shown or clock.monotonic() - spoken >= HEARTBEAT):
            shown, spoken = seen.line, clock.monotonic()
            aws.progress(Passing(f"{what}: {seen.line}, {waited:.0f} s"))
    advice = "AWS continues, so check again later or raise the timeout"
    raise NotReady(f"{what} in {aws.region} is still {seen.line} after {waited:.0f} s; {advice}", state=seen.line)


def eventually(aws: Aws, work: Callable[[], T], not_yet: Callable[[SlipwayError], bool], timeout: float) -> T:
    """Return the result of ``work``; repeat it while ``not_yet`` accepts its error, since AWS needs time until a new role or key is usable everywhere."""
    ends, pause = aws.clock.monotonic() + timeout, _FIRST
    while True:
        try:
            return work()
        except SlipwayError as error:
            if not not_yet(error) or aws.clock.monotonic() + pause > ends:
                raise
        aws.clock.sleep(pause)
        pause = min(pause * 1.5, _LONGEST)

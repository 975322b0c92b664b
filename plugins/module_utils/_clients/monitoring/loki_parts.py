# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a range of lines from Loki in parts that its limits allow. Only a refusal tells a team's limits.

Source of the refusals' words: https://grafana.com/docs/loki/latest/query/troubleshoot-query/
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from operator import attrgetter
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration, seconds_in
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Server

_SECOND = 10**9
_SHORTEST = 60 * _SECOND
_REQUESTS = 2_000
_TOO_MANY = re.compile(r"max entries limit per query exceeded(?:.*> (\d{1,9})\))?")
_TOO_MUCH = "too many bytes|too large to execute|number of chunks"
_TOO_LONG = re.compile(rf"time range exceeds the limit(?:.*limit: (\w+))?|{_TOO_MUCH}")


class Entry(NamedTuple):
    """``time``: in nanoseconds."""

    time: int
    pod: str
    text: str


@dataclass
class Parts:
    """``longest``, in nanoseconds, and ``largest`` begin within the defaults of Loki's limits.

    ``stage`` ends each query. Loki 3 guesses a level for each line, and answers with a stream for each level, which
    would tear a traceback apart. An old Loki can't parse the stage, and does not need it.
    """

    server: Server
    warn: Callable[[str], None]
    longest: int = 30 * 86400 * _SECOND
    largest: int = 5_000
    stage: str = " | drop detected_level"

    def backward(self, query: str, since: datetime, before: datetime, most: int) -> Iterator[Entry]:
        """Yield the last ``most`` lines, in the reverse order of writing."""
        start, end = (max(int(each.timestamp()), 0) * _SECOND for each in (since, before))
        for _ in range(_REQUESTS):
            if end <= start or most <= 0:
                return
            first, limit = max(start, end - self.longest), min(most, self.largest)
            found = self._ask(query, first, end, limit)
            if found is None:
                continue
            found, end = self._whole_times(found) if limit <= len(found) < most else (found, first)
            most -= len(found)
            yield from found
        if end > start and most > 0:
            reached = f"{rfc3339(end)[:19]}Z after {_REQUESTS} requests of at most {duration(self.longest // _SECOND)}"
            self.warn(f"earlier lines are missing: the search stopped at {reached}; search further in Loki")

    def _whole_times(self, full: list[Entry]) -> tuple[list[Entry], int]:
        """Return the lines to keep of a full answer, and the next end: the limit may cut through the oldest time."""
        oldest = full[-1].time
        if newer := [each for each in full if each.time > oldest]:
            return newer, oldest + 1
        self.warn(f"lines of {rfc3339(oldest)} may be missing: Loki gives at most {len(full)} lines of one time")
        return full, oldest

    def _ask(self, query: str, start: int, end: int, limit: int) -> list[Entry] | None:
        """Return the lines from ``start`` to before ``end``; None if a refusal has changed the next request."""
        asked = {"query": query + self.stage, "start": rfc3339(start), "end": rfc3339(end), "limit": str(limit)}
        try:
            return self.server.read("/loki/api/v1/query_range", asked | {"direction": "backward"}, _entries)
        except SlipwayError as error:
            reason = str(error.facts.get("reason", ""))
            if (named := _TOO_MANY.search(reason)) and limit > 1:
                self.largest = _lower(limit, int(named[1] or 0))
            elif (named := _TOO_LONG.search(reason)) and end - start > _SHORTEST:
                self.longest = _lower(end - start, (seconds_in(named[1] or "") or 0) * _SECOND)
            elif self.stage and "parse error" in reason:
                self.stage = ""
            else:
                raise
        return None


def rfc3339(nanoseconds: int) -> str:
    """Write nine decimals, so that the times sort as texts."""
    seconds, rest = divmod(nanoseconds, _SECOND)
    return f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%dT%H:%M:%S}.{rest:09}Z"


def _lower(refused: int, named: int) -> int:
    return named if 0 < named < refused else refused // 2


def _entries(answer: Any) -> list[Entry]:
    """Merge the streams, newest first. The sort is stable, so each stream keeps its order."""
    streams = answer["data"]["result"]
    found = [Entry(int(time), each["stream"].get("pod", ""), text) for each in streams for time, text in each["values"]]
    if not all(0 <= each.time < 2**63 for each in found):
        raise ValueError("a time is out of range")
    return sorted(found, key=attrgetter("time"), reverse=True)

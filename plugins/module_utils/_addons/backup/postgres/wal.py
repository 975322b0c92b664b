# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the ranges of moments that the WAL in the store really covers. Pure, except for the function that runs a shell."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from functools import cached_property
from itertools import pairwise

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.point_in_time import written
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Backup, Catalog, Mark, Timeline
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Kept, Point, listed
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound

# Five weeks have 300,000 segments, so the pod prints only the rows of consecutive ones: folder of the era, first and
# last name, and the time of the last file. A segment that is noted as lost ends its row.
_SCRIPT = r"""
{ pgbackrest repo-ls --recurse --output=json archive && echo 'whole}'; } | awk -v RS='}' -v lost=" $0 " '
function place(name,  at, sum) {
    for (at = 17; at <= 24; at++) sum = 16 * sum + index("123456789ABCDEF", substr(name, at, 1))
    return sum
}
function close_row() { if (first) print era, first, last, time }
/whole$/ { close_row(); print "{end}" }
split($0, path, "/") == 4 && substr(path[4], 25, 1) == "-" {
    name = substr(path[4], 1, 24)
    if (index(lost, " " path[2] "_" name " ")) next
    if (path[2] path[3] != folder || place(name) > place(last) + 1) { close_row(); first = name }
    era = path[2]; folder = era path[3]; last = name
    time = substr($0, index($0, "\"time\":") + 7) + 0
}'
""".replace("{end}", availability.END)
_MOST_LOST = 2000  # names in an argument
_MARGIN = timedelta(seconds=2)
"""Recovery needs a commit after its target. A segment's last one comes shortly before the store has the file."""


@dataclass(frozen=True)
class Row:
    """Consecutive segments of a timeline, by their names. ``ended``: the time of the last file."""

    era: int
    first: str
    last: str
    ended: datetime


@dataclass(frozen=True)
class Stretch:
    """Moments that the same backup and timeline serve, up to ``reached``. ``broken``: files for the rest are lost."""

    begin: datetime
    end: datetime
    reached: datetime
    broken: bool


def rows(shell: Callable[..., str], found: Catalog) -> list[Row]:
    """``shell`` runs a script with arguments."""
    lines = availability.lines(shell(_SCRIPT, " ".join(sorted(found.lost)[:_MOST_LOST])), "pgBackRest")
    return [
        Row(int(era.partition("-")[2]), first, last, datetime.fromtimestamp(int(float(time)), UTC))
        for era, first, last, time in map(str.split, lines)  # as the script prints them
    ]


@dataclass(frozen=True)
class Wal:
    """``end``: see ``Catalog.kept``."""

    catalog: Catalog
    rows: Sequence[Row]
    end: datetime | None = None

    @property
    def segments(self) -> int:
        return sum(int(row.last[16:], 16) - int(row.first[16:], 16) + 1 for row in self.rows)

    def kept(self, target_name: str) -> Kept:
        """Return the catalog's listing without all that a gap or a lost backup has taken."""
        promised = self.catalog.kept(target_name, self.end)
        if not promised.span:
            return promised
        points = [point for point in promised.points if self._has(point)]
        gaps = _joined([(each.reached, each.end) for each in self.stretches if each.broken])
        cause = "a backup or a segment of the WAL is missing or damaged"
        lost = [f"the moments from {written(begin)} to {written(end)} are lost: {cause}" for begin, end in gaps]
        gone = [point.name or point.id for point in promised.points if point not in points]
        lost += [f"these restore points can't be restored: {listed(gone)}"] if gone else []
        ranges = _joined([(each.begin, each.reached) for each in self.stretches])
        return replace(promised, points=points, ranges=ranges, lost=lost)

    def old_times(self) -> list[datetime]:
        """Return a moment for each backup or point but the newest, or else for that. Each needs some of the WAL."""
        whole = [each for each in self.stretches if each.reached == each.end]
        old = [each for each in whole if each.end <= self.catalog.backups[-1].started] or whole[:1]
        return [each.begin + (each.end - each.begin) / 2 for each in old]

    @cached_property
    def stretches(self) -> list[Stretch]:
        found = self.catalog
        first, last = found.kept("", self.end).span or (None, None)
        if first is None or last is None:
            return []
        moments = {first, last, *(each.at for each in found.marks)}
        moments |= {moment for each in found.backups for moment in (each.started, each.at)}
        moments |= {each.begun for era in found.eras.values() for each in era.timelines}
        return [self._stretch(*pair) for pair in pairwise(sorted(each for each in moments if first <= each <= last))]

    def _stretch(self, begin: datetime, end: datetime) -> Stretch:
        try:
            backup, (era, timeline) = self.catalog.plan(begin).backup, self.catalog.live_at(begin)
        except NotFound:
            return Stretch(begin, end, begin, True)
        row = self._reach(backup, timeline)
        if row is None:
            return Stretch(begin, end, begin, True)
        broken = row.last < timeline.last
        if not broken and self.catalog.newest() == (era, timeline):
            return Stretch(begin, end, end, False)
        reached = max(begin, min(end, self._time_of(row, timeline) - _MARGIN))
        return Stretch(begin, end, reached, broken and reached < end)

    def _time_of(self, row: Row, timeline: Timeline) -> datetime:
        """A copy of the store may have newer times than the truth. The backups show that."""
        own = [each for each in self.catalog.backups if (each.era, each.timeline) == (row.era, timeline.number)]
        last = self._number(row.era, row.last)
        if any(each.started < row.ended - _MARGIN and each.start // self._sizes[row.era] > last for each in own):
            return max((each.started for each in own if each.lsn // self._sizes[row.era] <= last), default=timeline.begun)
        return row.ended

    def _has(self, point: Point) -> bool:
        backup, mark = self.catalog.plan(point).backup, Mark.of(point.id)
        number, position = (mark.timeline, mark.lsn) if mark else (backup.timeline, backup.lsn - 1)
        timelines = [each for each in self.catalog.eras[backup.era].timelines if each.number == number]
        row = self._reach(backup, timelines[0]) if timelines else None
        return row is not None and position // self._sizes[backup.era] <= self._number(backup.era, row.last)

    def _reach(self, backup: Backup, timeline: Timeline) -> Row | None:
        """Return the last row of a timeline that a recovery from the backup gets to; None if it gets to none."""
        if self.catalog.has_lost(backup):
            return None
        size = self._sizes[backup.era]
        needed = backup.start // size
        # A new timeline begins with its own copy of the segment in which it branches off.
        for number, position in sorted(timeline.branches.items()):
            if number >= backup.timeline and needed < position // size:
                row = self._last_row(backup.era, number, needed)
                if row is None or self._number(backup.era, row.last) < position // size - 1:
                    return None
                needed = position // size
        row = self._last_row(backup.era, timeline.number, needed)
        return row if row and self._number(backup.era, row.last) >= (backup.lsn - 1) // size else None

    def _last_row(self, era: int, timeline: int, needed: int) -> Row | None:
        found = None
        for row in self._of(era, timeline):
            if self._number(era, row.first) <= needed <= self._number(era, row.last):
                found, needed = row, self._number(era, row.last) + 1
        return found

    def _of(self, era: int, timeline: int) -> Iterator[Row]:
        return (row for row in self.rows if row.era == era and int(row.first[:8], 16) == timeline)

    def _number(self, era: int, segment: str) -> int:
        return (int(segment[8:16], 16) << 32) // self._sizes[era] + int(segment[16:], 16)

    @cached_property
    def _sizes(self) -> dict[int, int]:
        """The bytes of a segment, by era. Each backup names a position together with its segment."""

        def fits(era: int, size: int) -> bool:
            own = (each for each in self.catalog.backups if each.era == era)
            return all(each.start % 2**32 // size == int(each.segment[16:], 16) for each in own)

        return {era: next(2**bits for bits in range(20, 31) if fits(era, 2**bits)) for era in self.catalog.eras}


def _joined(spans: Sequence[Span]) -> list[Span]:
    found: list[Span] = []
    for begin, end in spans:
        if found and found[-1][1] >= begin:
            found[-1] = (found[-1][0], end)
        elif begin < end:
            found.append((begin, end))
    return found

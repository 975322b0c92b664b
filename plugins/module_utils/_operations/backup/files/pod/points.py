# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the points among the snapshots of a repository, and decide which of them expire.

A point is two snapshots: the data, and after it the record of what the source held. Data without a record is what a failed or killed job left.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import Any

HOST = "slipway"
"""Of all snapshots. restic would take the name of the pod, and then see each job as a machine of its own."""
DATA, RECORD = "data", "record"
SLICES = 7
"""Each day, a job reads one of so many slices of the repository."""
ALL_FOR = timedelta(days=2)
LAST = 3

Snapshot = Mapping[str, Any]


@dataclass(frozen=True)
class Saved:
    """``record``, ``data``: ids of snapshots. ``entries``: files or tables. ``read``: the slice that its job read without a fault, or 0."""

    record: str
    data: str
    at: datetime
    name: str = ""
    entries: int = 0
    size: int = 0
    read: int = 0

    @property
    def tags(self) -> list[str]:
        values = {"of": self.data, "at": self.at.isoformat(), "name": self.name, "entries": self.entries, "size": self.size, "read": self.read}
        return [RECORD, *(f"{key}={value}" for key, value in values.items())]


def among(snapshots: Sequence[Snapshot]) -> list[Saved]:
    """Return the points, oldest first."""
    data, found = {each["id"] for each in _ours(snapshots, DATA)}, []
    for each in _ours(snapshots, RECORD):
        tags = dict(tag.partition("=")[::2] for tag in each["tags"])
        if tags.get("of") in data:
            at = datetime.fromisoformat(tags["at"]).astimezone(UTC)
            found.append(Saved(each["id"], tags["of"], at, tags["name"], int(tags["entries"]), int(tags["size"]), int(tags["read"])))
    return sorted(found, key=lambda point: point.at)


def due(points: Sequence[Saved], now: datetime) -> int:
    """Return the slice to read now, or 0. A slice with a fault stays due, so every job fails until somebody repairs it."""
    last = next((point for point in reversed(points) if point.read), None)
    if last and timedelta(0) <= now - last.at < timedelta(days=1):
        return 0
    return last.read % SLICES + 1 if last else 1


def kept(points: Sequence[Saved], keep: timedelta) -> list[Saved]:
    """Return the points that stay. Ages count from the point before the newest, so that neither a long outage nor a wrong clock expires all at once.

    Within ``keep`` stay: all of two days, the last of each day, those with a name, and the two between which the data shrank by half. Whatever their age:
    the last three, the last with content, and the one that shows the start of ``keep``.
    """
    if len(points) <= LAST:
        return list(points)
    now = points[-2].at
    stay = {*points[-LAST:], *[point for point in points if point.entries][-1:], *[point for point in points if now - point.at >= keep][-1:]}
    shrinking = {each for point, later in pairwise(points) if later.size * 2 < point.size for each in (point, later)}
    for point, later in pairwise(points):
        notable = point.name or point.at.date() != later.at.date() or point in shrinking
        if now - point.at < (keep if notable else min(keep, ALL_FOR)):
            stay.add(point)
    return [point for point in points if point in stay]


def expired(snapshots: Sequence[Snapshot], keep: timedelta) -> list[str]:
    """Return the snapshots to forget. Those that somebody else made stay."""
    needed = {each for point in kept(among(snapshots), keep) for each in (point.record, point.data)}
    return [each["id"] for tag in (RECORD, DATA) for each in _ours(snapshots, tag) if needed and each["id"] not in needed]


def _ours(snapshots: Sequence[Snapshot], tag: str) -> list[Snapshot]:
    return [each for each in snapshots if each.get("hostname") == HOST and tag in (each.get("tags") or ())]

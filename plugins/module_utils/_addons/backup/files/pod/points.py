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

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.health import SLICES, is_remnant

HOST = "slipway"
"""Of all snapshots. restic would take the name of the pod, and then see each job as a machine of its own."""
DATA, RECORD = "data", "record"
ALL_FOR = timedelta(days=2)
LAST = 3

Snapshot = Mapping[str, Any]


@dataclass(frozen=True)
class Saved:
    """``record``, ``data``: ids of snapshots. ``entries``: files or tables. ``read``: the slice that its job read without a fault, or 0.

    ``moving``: the number of files that changed during the save. ``unproven``: those of them that nobody accepts.
    """

    record: str
    data: str
    at: datetime
    name: str = ""
    entries: int = 0
    size: int = 0
    read: int = 0
    moving: int = 0
    unproven: int = 0

    @property
    def tags(self) -> list[str]:
        values = {"of": self.data, "at": self.at.isoformat(), "name": self.name, "entries": self.entries, "size": self.size, "read": self.read}
        values |= {"moving": self.moving, "unproven": self.unproven}
        return [RECORD, *(f"{key}={value}" for key, value in values.items())]


def among(snapshots: Sequence[Snapshot]) -> list[Saved]:
    """Return the points, oldest first."""
    return [point for point, whole in _recorded(snapshots) if whole]


def lost(snapshots: Sequence[Snapshot]) -> list[Saved]:
    """Return the points whose data is gone, or of which a repair has left only a part."""
    return [point for point, whole in _recorded(snapshots) if not whole]


def _recorded(snapshots: Sequence[Snapshot]) -> list[tuple[Saved, bool]]:
    data, found = {each["id"] for each in _ours(snapshots, DATA)}, []
    for each in _ours(snapshots, RECORD):
        tags = dict(tag.partition("=")[::2] for tag in each["tags"])
        at = datetime.fromisoformat(tags["at"]).astimezone(UTC)
        moving = int(tags.get("moving", 0))
        numbers = int(tags["entries"]), int(tags["size"]), int(tags["read"]), moving, int(tags.get("unproven", moving))
        whole = tags["of"] in data and not is_remnant(each)
        found.append((Saved(each["id"], tags["of"], at, tags["name"], *numbers), whole))
    return sorted(found, key=lambda each: each[0].at)


def due(points: Sequence[Saved], now: datetime) -> int:
    """Return the slice to read now, or 0. A slice with a fault stays due until a job has repaired it."""
    last = next((point for point in reversed(points) if point.read), None)
    if last and timedelta(0) <= now - last.at < timedelta(days=1):
        return 0
    return last.read % SLICES + 1 if last else 1


def kept(points: Sequence[Saved], keep: timedelta) -> list[Saved]:
    """Return the points that stay. An unproven point never takes the place of a proven one."""
    proven = [point for point in points if not point.unproven]
    stay = {*_by_age(proven, keep), *_by_age(points, keep)}
    return [point for point in points if point in stay]


def _by_age(points: Sequence[Saved], keep: timedelta) -> list[Saved]:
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
    """Return the snapshots to forget. Those that somebody else made stay, and so does the rest of a lost point."""
    staying = kept(among(snapshots), keep)
    staying += [point for point in lost(snapshots) if staying and staying[-1].at - point.at < keep]
    needed = {each for point in staying for each in (point.record, point.data)}
    ours = [each for tag in (RECORD, DATA) for each in _ours(snapshots, tag)]
    return [each["id"] for each in ours if needed and needed.isdisjoint((each["id"], each.get("original")))]


def _ours(snapshots: Sequence[Snapshot], tag: str) -> list[Snapshot]:
    return [each for each in snapshots if each.get("hostname") == HOST and tag in (each.get("tags") or ())]

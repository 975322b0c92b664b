# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The content of pgBackRest's repository, and the way from it to a moment. Pure, except for the function that runs pgBackRest.

An *era* is the time of one major version, with a log of its own. Each restore of the whole server begins a *timeline*, which branches off an earlier one
(PostgreSQL manual, section 25.3.6). A moment belongs to the timeline that was live then, and needs a backup from that timeline's own past.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.point_in_time import written
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Kept, Point, RestoreTo
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB

Run = Callable[..., str]
"""Runs pgBackRest with these arguments, and returns its output."""

POINTS = "points"
"""The folder of the repository with an empty file for each named point. Annotations would have to wait for a running backup."""

LOST = "lost_"
"""Begins the name of a file in POINTS by which ``backup verify`` notes a damaged backup or segment."""

_MARK = re.compile(r"(\d+)_(\d+)_(\d+)_(\d+)_([a-z0-9-]*)")
_EPOCH, _MICROSECOND = datetime.fromtimestamp(0, UTC), timedelta(microseconds=1)
_SECOND = timedelta(seconds=1)
_BRANCH = re.compile(r"\d+\t[0-9A-F]+/[0-9A-F]+\t[ -~]*")
_UNREADABLE = (29, 95)  # FormatError and CryptoError


@dataclass(frozen=True)
class Mark:
    """An exact position in the log of the server ``system``."""

    at: datetime
    system: int
    timeline: int
    lsn: int
    name: str

    @property
    def id(self) -> str:
        return f"{(self.at - _EPOCH) // _MICROSECOND}_{self.system}_{self.timeline}_{self.lsn}_{self.name}"

    @classmethod
    def of(cls, text: str) -> Mark | None:
        found = _MARK.fullmatch(text)
        return found and cls(_EPOCH + int(found[1]) * _MICROSECOND, int(found[2]), int(found[3]), int(found[4]), found[5])


@dataclass(frozen=True)
class Backup:
    """``at``: the first moment that it can surely reach. ``lsn``: its end in the log. ``size``: of the data, in bytes.

    ``damaged``: it has damaged pages of the live server. ``start``: its begin in the log, and ``segment`` the name of that
    segment. ``stored``: bytes in the store. ``needs``: the earlier backups that have some of its files.
    """

    label: str
    era: int
    started: datetime
    at: datetime
    timeline: int
    lsn: int
    size: int = 0
    damaged: bool = False
    image: str = ""
    start: int = 0
    segment: str = ""
    stored: int = 0
    needs: tuple[str, ...] = ()


@dataclass(frozen=True)
class Timeline:
    """``branches``: for each ancestor, the position at which this timeline's past leaves it. ``last``, ``ended``: its newest segment, and that file's time."""

    number: int
    begun: datetime
    last: str
    ended: datetime
    branches: Mapping[int, int] = field(default_factory=dict)

    def follows(self, backup: Backup) -> bool:
        return backup.timeline == self.number or backup.lsn <= self.branches.get(backup.timeline, -1)


@dataclass(frozen=True)
class Era:
    major: int
    system: int
    timelines: Sequence[Timeline]


@dataclass(frozen=True)
class Plan:
    """``options``: of pgBackRest's restore, with set, type and target first. ``last``: the segment to reach, where PostgreSQL has no target to check."""

    backup: Backup
    major: int
    options: tuple[str, ...]
    last: str = ""
    at: datetime | None = None

    @property
    def doing(self) -> str:
        return f"Restoring PostgreSQL {self.major} from the backup {self.backup.label} ({self.backup.size // MIB:,} MiB) and its WAL"


@dataclass(frozen=True)
class Catalog:
    """``backups`` and ``marks``: oldest first. ``lost``: the names that ``backup verify`` has noted."""

    backups: Sequence[Backup] = ()
    eras: Mapping[int, Era] = field(default_factory=dict)
    marks: Sequence[Mark] = ()
    lost: frozenset[str] = frozenset()

    def has_lost(self, backup: Backup) -> bool:
        """pgBackRest calls a backup valid although it lacks blocks of its base."""
        return not self.lost.isdisjoint((backup.label, *backup.needs))

    def unnoted(self, damaged: frozenset[str]) -> frozenset[str]:
        """Return the damage that is news. pgBackRest names the backups on a damaged base only in some of its runs."""
        return damaged - self.lost - {each.label for each in self.backups if self.has_lost(each)}

    def kept(self, target_name: str, end: datetime | None = None) -> Kept:
        """``end``: the newest heartbeat in the store, if the server could tell. Otherwise it is shortly before the newest segment was written."""
        if not self.backups:
            return Kept()
        points = [Point(target_name, each.at, "", each.label, each.size) for each in self.backups]
        points += [Point(target_name, each.at, each.name, each.id) for each in self.marks if self._bases(each)]
        first, last = self.backups[0].at, end or self.newest()[1].ended - 2 * _SECOND
        return Kept(sorted(points, key=lambda point: point.at), (first, max(first, last)))

    def newest(self) -> tuple[Era, Timeline]:
        """Return the log that the server wrote last."""
        return self.live_at(None)

    def plan(self, restore_to: RestoreTo) -> Plan:
        """Raise ``NotFound`` if no backup leads to ``restore_to``."""
        if isinstance(restore_to, Point):
            return self._to_point(restore_to)
        era, timeline = self.live_at(restore_to)
        bases = [each for each in self._until(restore_to) if self.eras[each.era] is era and timeline.follows(each)]
        if restore_to is None:
            return self._plan(bases, timeline.number, "the end of the WAL", last=timeline.last)
        return self._plan(
            bases, timeline.number, written(restore_to), "--type=time", f"--target={restore_to.astimezone(UTC):%Y-%m-%d %H:%M:%S.%f}+00", at=restore_to
        )

    def _to_point(self, point: Point) -> Plan:
        if mark := Mark.of(point.id):
            lsn = f"--target={mark.lsn >> 32:X}/{mark.lsn & 0xFFFFFFFF:X}"
            return self._plan(self._bases(mark), mark.timeline, f"the restore point {mark.name}", "--type=lsn", lsn, "--target-exclusive", at=mark.at)
        bases = [each for each in self.backups if each.label == point.id]
        return self._plan(bases, bases[0].timeline if bases else 0, f"the backup {point.id}", "--type=immediate", at=point.at)

    def _plan(self, bases: Sequence[Backup], timeline: int, what: str, *target: str, last: str = "", at: datetime | None = None) -> Plan:
        if not bases:
            raise NotFound(f"the backup storage has no backup of PostgreSQL that leads to {what}; `backup.yml -e list=true` shows the kept range")
        # The log leads on from an older backup, and repairs a page that was sound there.
        backup = min(reversed(bases), key=lambda each: (self.has_lost(each), each.damaged))
        options = [f"--set={backup.label}", *target, *(["--target-action=promote"] if target else [])]
        # PostgreSQL would follow the highest timeline, which may be that of somebody's copy.
        options += [] if "--type=immediate" in target else [f"--target-timeline={'current' if timeline == backup.timeline else timeline}"]
        return Plan(backup, self.eras[backup.era].major, tuple(options), last, at)

    def _until(self, moment: datetime | None) -> list[Backup]:
        return [each for each in self.backups if moment is None or each.at <= moment]

    def _bases(self, mark: Mark) -> list[Backup]:
        def leads(backup: Backup) -> bool:
            era = self.eras[backup.era]
            on_its_way = backup.timeline == mark.timeline or any(each.number == mark.timeline and each.follows(backup) for each in era.timelines)
            return era.system == mark.system and backup.lsn <= mark.lsn and on_its_way

        return list(filter(leads, self.backups))

    def live_at(self, moment: datetime | None) -> tuple[Era, Timeline]:
        """Return the timeline with the last sign of life before a moment: its begin, or the start of a backup."""
        backups = self._until(moment)
        if not backups or not (era := self.eras[backups[-1].era]).timelines:
            before = f" before {written(moment)}" if moment else ""
            raise NotFound(f"the backup storage has no backup of PostgreSQL with its WAL{before}; `backup.yml -e list=true` shows the kept range")
        signs = [(each.begun, each.number) for each in era.timelines]
        signs += [(each.started, each.timeline) for each in self.backups if self.eras[each.era] is era]
        _, number = max(sign for sign in signs if moment is None or sign[0] <= moment)
        if found := [each for each in era.timelines if each.number == number]:
            return era, found[0]
        raise NotFound(f"the backup storage has lost the WAL of PostgreSQL's timeline {number}; restore to an earlier moment")


def read(run: Run) -> Catalog:
    (info,) = availability.parsed(run("info", "--output=json"), "pgBackRest")
    if info["status"]["code"] > 3:  # 1 to 3 say that there is no backup
        raise CommandFailed(f"pgBackRest can't read the backup storage: {info['repo'][0]['status']['message']}")
    backups = list(map(_backup, info["backup"]))
    used = [each for each in info["db"] if each["id"] in {backup.era for backup in backups}]
    eras = {each["id"]: _era(run, f"archive/{info['name']}/{each['version']}-{each['id']}", each, backups) for each in used}
    names = run("repo-ls", POINTS).split()
    lost = frozenset(name.removeprefix(LOST) for name in names if name.startswith(LOST))
    return Catalog(backups, eras, sorted(filter(None, map(Mark.of, names)), key=lambda mark: mark.at), lost)


def lsn(text: str) -> int:
    high, _, low = text.partition("/")
    return int(high, 16) << 32 | int(low, 16)


def _backup(info: Mapping[str, Any]) -> Backup:
    # pgBackRest drops the fraction of a second.
    started, at = _time(info["timestamp"]["start"]), _time(info["timestamp"]["stop"]) + _SECOND
    where = int(info["archive"]["stop"][:8], 16), lsn(info["lsn"]["stop"])
    content = info["info"]["size"], info["error"], info.get("annotation", {}).get("image", "")
    start = lsn(info["lsn"]["start"]), info["archive"]["start"]
    files = info["info"]["repository"]["delta"], tuple(info["reference"] or ())
    return Backup(info["label"], info["database"]["id"], started, at, *where, *content, *start, *files)


def _era(run: Run, path: str, info: Mapping[str, Any], backups: Sequence[Backup]) -> Era:
    entries, timelines = _listed(run, path), list[Timeline]()
    folders = sorted((name for name in entries if re.fullmatch("[0-9A-F]{16}", name)), reverse=True)
    for prefix in dict.fromkeys(name[:8] for name in folders):
        listings = (_listed(run, f"{path}/{name}", "--filter=^[0-9A-F]{24}-") for name in folders if name.startswith(prefix))
        if not (segments := next(filter(None, listings), None)):
            continue
        number, last, history = int(prefix, 16), max(segments), f"{prefix}.history"
        lines = _history(run, f"{path}/{history}") if history in entries else []
        branches = {int(words[0]): lsn(words[1]) for words in map(str.split, lines) if words and words[0].isdigit()}
        # A copy of the store may have newer times than the truth.
        begun = [_time(entries[history]["time"]) if history in entries else _EPOCH, *(each.begun for each in timelines)]
        begun += [each.started for each in backups if (each.era, each.timeline) == (info["id"], number)]
        timelines.append(Timeline(number, min(begun), last[:24], _time(segments[last]["time"]), branches))
    return Era(int(info["version"]), info["system-id"], timelines[::-1])


def _history(run: Run, path: str) -> list[str]:
    """A damaged file only cuts its timeline off from the earlier ones. The timeline's own backups still work."""
    try:
        lines = run("repo-get", path).splitlines()
    except CommandFailed as error:
        if error.facts.get("status") not in _UNREADABLE:
            raise
        return []
    if not lines:
        raise availability.lost("pgBackRest", "")
    return lines if all(_BRANCH.fullmatch(line) for line in lines if line) else []


def _listed(run: Run, path: str, *options: str) -> dict[str, Any]:
    found = availability.parsed(run("repo-ls", "--output=json", *options, path), "pgBackRest")
    return {name: entry for name, entry in found.items() if name != "."}


def _time(seconds: int) -> datetime:
    return datetime.fromtimestamp(seconds, UTC)

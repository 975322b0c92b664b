# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save a target, restore it, or take its fingerprint."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field, replace
from datetime import timedelta
from itertools import islice
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import catch_up, listing, mysql, points, redis, repository, sqlite
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.points import DATA, RECORD, Saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.may_change import is_accepted
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import health
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress

SUMMARY = "summary.json"
"""In a record: the fingerprint of the source, and the shape of its claim."""
_PASSES = 3
_TOLD = 20
_MOST_CHANGED = 1000  # names in a record


@dataclass(frozen=True)
class Task:
    """``method``: files, which are on the volume; dump, which an earlier container wrote into the scratch folder; mysql; or redis.

    ``root``: has the folders ``data``, the volume, and ``scratch``. ``name``: of the new point. ``point``: the id of the record to restore.
    """

    step: str
    method: str
    root: str = "/"
    name: str = ""
    point: str = ""
    keep_seconds: float = 0
    may_be_empty: bool = False
    may_change: Sequence[str] = ()
    server: Mapping[str, str] = field(default_factory=dict)
    claim: Mapping[str, Any] = field(default_factory=dict)

    @property
    def volume(self) -> Path:
        return Path(self.root, DATA)

    def accepts(self, path: str) -> bool:
        """Tell whether a file may change during the save."""
        return is_accepted(_shown(path), self.may_change)

    def scratch(self, name: str) -> Path:
        folder = Path(self.root, "scratch", name)
        folder.mkdir(parents=True, exist_ok=True)
        return folder


def save(task: Task, clock: Clock, progress: Progress) -> dict[str, Any]:
    """Add a point. restic never reads the data that it has already, so a point with a name first reads it all.

    Only a scheduled job expires others: once a day, after it has read a slice of the repository without a fault.
    A point with unproven files is kept, as it may be the best that is left, but its job fails and expires nothing.
    """
    repository.unlock()
    earlier = points.among(repository.snapshots())
    last, due = earlier[-1] if earlier else None, 0 if task.name else points.due(earlier, clock.now())
    fault = health.fault(repository.restic, due) if due or (task.name and earlier) else ""
    if fault:
        progress(f"the repository is damaged, so this job repairs it, and reads all files anew: {fault}")
    with health.repairing(repository.restic) if fault else nullcontext():
        point = _save_data(task, last, not fault, clock, progress)
        point = replace(point, read=0 if fault else due)
        point = replace(point, record=repository.save(task.scratch(RECORD), point.tags))
    if point.unproven:
        raise CommandFailed(_why_unproven(task, point))
    if point.read:
        repository.forget(points.expired(repository.snapshots(complete=True), timedelta(seconds=task.keep_seconds)))
    sizes = {"bytes": point.size, "previous_bytes": last.size if last else point.size}
    return {"point": point.record, **sizes} | ({"repaired": fault} if fault else {})


def _save_data(task: Task, last: Saved | None, trusted: bool, clock: Clock, progress: Progress) -> Saved:
    at, live = clock.now(), task.method == "files"
    source, tables, used = fill_source(task)
    before, after = task.scratch("before") / listing.FILE, task.scratch(RECORD) / listing.FILE
    known = _known(task, last) if live and trusted else None
    data, since = last.data if last and known else "", listing.mapped_since(at)
    databases = sqlite.Copies(source, task.scratch(RECORD) / sqlite.FOLDER)
    # A pass in which nothing changed shows one moment. A further pass reads only what changed, so it is short and more likely to be undisturbed.
    for _ in range(_PASSES):
        if known and listing.changed_unseen(source, listing.read(known)):
            known, data = None, ""
        listing.write(before, listing.hashed(source, listing.read(known) if known else ()))
        entries = sum(not entry.folder for entry in listing.read(before)) if used else 0
        if not entries:
            _refuse_emptied(task, last)
        data = repository.save(source, [DATA], data, databases.files)
        # A row may name a file, so a pass follows each copy of a database.
        busy = end_pass(databases, before, after, since, live)
        known = after
        if not busy and not any(_moving(after)):
            break
    obstacle = catch_up.if_needed(task.scratch(RECORD), databases, task.accepts, since, clock)
    at = clock.now() if live else at  # the end, so that a point holds nothing that was written after its moment
    changes = _changes(task, after, sorted(databases.missed)) | {"obstacle": obstacle}
    if changes["moving"]:
        progress(f"{changes['moving']} of {entries} files changed during the save, and are saved as restic read them")
    items = listing.summary(listing.read(after)) if tables is None else tables
    after.with_name(SUMMARY).write_text(json.dumps({"items": items, "claim": task.claim, **changes}))
    size = sum(entry.size for entry in listing.read(after))
    return Saved("", data, at, task.name, entries, size, moving=changes["moving"], unproven=changes["unproven"])


def end_pass(databases: sqlite.Copies, before: Path, after: Path, since: int, live: bool = True) -> bool:
    """Copy the busy databases of a folder that was just read, and tell whether there were any.

    ``before``: its listing from before it was read, which is used up. ``after``: gets the listing for the record.
    """
    entries = listing.read(before)
    listing.write(after, listing.settled(databases.root, entries, since) if live else entries)
    busy = live and databases.take(listing.read(after))
    listing.write(before, databases.listed(listing.read(after)))
    before.replace(after)
    return busy


def _changes(task: Task, file: Path, missed: Sequence[str]) -> dict[str, Any]:
    """Count and name the files that changed during the save. ``missed``: the databases that have no copy."""
    databases = [_shown(path) for path in missed]

    def unproven() -> Iterator[str]:
        return (name for name in _moving(file) if not is_accepted(name, task.may_change, name in databases))

    return {
        "moving": sum(1 for _ in _moving(file)),
        "changed": list(islice(_moving(file), _MOST_CHANGED)),
        "databases": databases[:_MOST_CHANGED],
        "unproven": sum(1 for _ in unproven()),
        "first_unproven": next(unproven(), ""),
    }


def _why_unproven(task: Task, point: Saved) -> str:
    record = read_json_file(task.scratch(RECORD) / SUMMARY, KEPT)
    first = record["first_unproven"]
    names = repr(first) + (f" and {point.unproven - 1} more" if point.unproven > 1 else "")
    locked = ", and SQLite gave no sound copy of it" if first in record["databases"] else ""
    obstacle = f"; {record['obstacle']}" if record["obstacle"] else ""
    return (
        f"{names} kept changing during the save{locked}{obstacle}. The new restore point may be inconsistent, so "
        "nothing expires. Let the program write a dump to the volume, and name the files that may be inconsistent in "
        "may_change for its claim in slipway_backups.claims"
    )


def _moving(file: Path) -> Iterator[str]:
    return (_shown(entry.path) for entry in listing.read(file) if entry.hash == listing.MOVING and not entry.folder)


def _shown(path: str) -> str:
    return os.fsencode(path).decode(errors="backslashreplace")


def fill_source(task: Task) -> tuple[Path, listing.Summary | None, bool]:
    """Fill the folder to save. Return it, the fingerprint of MySQL's tables, and whether its files count as data."""
    folder = task.volume if task.method == "files" else task.scratch(DATA)
    if task.method == "mysql":
        tables = mysql.dump(task.server, folder / mysql.FILE)
        return folder, tables, tables != {}
    return folder, None, redis.copy(task.volume, folder) if task.method == "redis" else True


def _known(task: Task, last: Saved | None) -> Path | None:
    """Return the listing of the last point. If it is damaged, all files are read again."""
    if last:
        with suppress(CommandFailed):
            repository.restore(last.record, RECORD, task.scratch("last"), f"--include=/{listing.FILE}")
            return task.scratch("last") / listing.FILE
    return None


def _refuse_emptied(task: Task, last: Saved | None) -> None:
    if last and last.entries and not task.may_be_empty:
        raise Conflict(
            f"it is empty, but had data at {stamp(last.at)}, so nothing was saved and nothing expires. "
            "If the data is lost, restore its service to that time; "
            "if this is normal, set may_be_empty for its claim in slipway_backups.claims",
            empty=True,
        )


def restore(task: Task, progress: Progress) -> dict[str, Any]:
    """Restore a point into an empty folder, and compare it with its record. Return the fingerprint of the restored data, and its ``damage``."""
    point = next((each for each in points.among(repository.snapshots()) if each.record == task.point), None)
    if not point:
        raise NotFound(f"the backup storage no longer has the restore point {task.point[:8]}: choose another one")
    record, target = task.scratch(RECORD), task.scratch(DATA) if task.method in ("dump", "mysql") else task.volume
    repository.restore(point.record, RECORD, record)
    repository.restore(point.data, DATA, target)
    catch_up.place(record, target)
    progress("comparing the files with the hashes from their source")
    items = listing.summary(listing.comparable(listing.read(record / listing.FILE), listing.hashed(target)))
    damage = _differences(items, listing.summary(listing.read(record / listing.FILE)), "files")
    if damage and task.method in ("dump", "mysql"):  # a dump that is cut off may load without an error
        raise Conflict(f"{damage[0]}; choose another restore point")
    if task.method == "mysql":
        progress("loading the dump")
        mysql.load(task.server, target / mysql.FILE)
        items = mysql.dump_again(task.server, target / mysql.FILE)
        damage = _differences(items, {name: tuple(item) for name, item in read_json_file(record / SUMMARY, KEPT)["items"].items()}, "rows")
    return {"items": items, "damage": damage}


def _differences(restored: listing.Summary, recorded: Mapping[str, Any], unit: str) -> list[str]:
    counts = {name: [side.get(name, (0,))[0] for side in (restored, recorded)] for name in {*restored, *recorded} if restored.get(name) != recorded.get(name)}
    return [f"{name!r} differs from its source: it has {here} {unit} of {there}, and another hash" for name, (here, there) in sorted(counts.items())[:_TOLD]]


def fingerprint(task: Task) -> dict[str, Any]:
    if task.method == "mysql":
        return {"items": mysql.dump(task.server, task.scratch(DATA) / mysql.FILE)}
    if task.method == "redis":
        redis.copy(task.volume, task.scratch(DATA))
    return {"items": listing.summary(listing.hashed(task.volume if task.method == "files" else task.scratch(DATA)))}


def run(task: Task, clock: Clock, progress: Progress) -> dict[str, Any]:
    while task.step == "hold":  # the controller runs carry.py in this pod
        clock.sleep(60)
    if task.step == "save":
        return save(task, clock, progress)
    return restore(task, progress) if task.step == "restore" else fingerprint(task)

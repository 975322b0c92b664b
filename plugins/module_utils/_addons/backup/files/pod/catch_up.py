# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Catch up with a program that never pauses, such as a database server.

The files at rest are saved already. The others are copied as they were at one instant, in which the first were still at
rest. Together, they are what a power cut would leave, and a database recovers from that.
"""

from __future__ import annotations

import filecmp
import os
import shutil
import stat
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import blocks, listing, sqlite
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.listing import MOVING, Entry
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock

FOLDER = "busy"
"""In a record: the files and folders that replace those of the data."""

SECONDS = 120
_SECONDS_FOR_ARRIVALS = 10
_PAUSE_SECONDS = 0.2
_CHANGED_SINCE_THE_SCAN = (FileNotFoundError, NotADirectoryError, IsADirectoryError)


def if_needed(
    record: Path,
    databases: sqlite.Copies,
    may_change: Callable[[str], bool],
    mapped_since: int,
    clock: Clock,
) -> str:
    """Add copies of the changed and the new files to a record. Return why that failed; empty if all is well.

    ``mapped_since``: as for ``listing.settled``.
    """
    catch_up = _CatchUp(
        root=databases.root,
        saved=record / listing.FILE,
        copies=record / FOLDER,
        scan=record.with_name("scan.jsonl"),
        apart=databases.busy_files,
        may_change=may_change,
        mapped_since=mapped_since,
    )
    moving = (each for each in listing.read(catch_up.saved) if each.hash == MOVING and not each.folder)
    if not all(map(catch_up.is_left_out, moving)):
        return catch_up.run(clock, SECONDS, rereads=True)
    # Files that only arrive, such as uploads, leave the saved ones intact. So they must neither fail or delay the job,
    # nor make the next one read the whole volume.
    if catch_up.has_new_entries():
        catch_up.run(clock, _SECONDS_FOR_ARRIVALS, rereads=False)
    return ""


@dataclass
class _CatchUp:
    """``saved``: the listing of the saved files. ``apart``: the files of SQLite, which has its own copies."""

    root: Path
    saved: Path
    copies: Path
    scan: Path
    apart: Collection[str]
    may_change: Callable[[str], bool]
    mapped_since: int
    _restless: set[str] = field(default_factory=set)

    def has_new_entries(self) -> bool:
        """The save may have a new index, but not the new file that it names."""
        pairs = listing.paired(listing.read(self.saved), listing.walk(self.root))
        return any(now and not then and not self.is_left_out(now) for then, now in pairs)

    def run(self, clock: Clock, seconds: int, rereads: bool) -> str:
        """Make the copies, and enter them in ``saved``. Return why that failed; empty if it succeeded.

        ``rereads``: let the next job distrust restic's snapshot if a copied file still has its state.
        """
        self.copies.mkdir()
        saved_at = self.copies.stat().st_ctime_ns if rereads else 0
        deadline = clock.monotonic() + seconds
        obstacle = ""
        while not obstacle:
            state_of_root = listing.state_of(self.root)
            changed = self._scan()
            if sum(each.size for each in changed.values()) > self._room():
                obstacle = "the node has no room for a copy of the changed files"
            elif self._copy(state_of_root, changed):
                listing.write(self.saved, self._listed(saved_at))
                return ""
            elif clock.monotonic() > deadline:
                obstacle = f"in {seconds} seconds, no copy kept up with the changes"
            else:
                clock.sleep(_PAUSE_SECONDS)
        remove(self.copies)
        return obstacle

    def _scan(self) -> dict[str, Entry]:
        """List the volume, with the hashes of the saved files. Return the entries that need a copy."""
        listing.write(self.scan, self._compared())
        changed = (each for each in listing.read(self.scan) if each.hash == MOVING)
        return {each.path: each for each in changed if each.folder or not self.is_left_out(each)}

    def _compared(self) -> Iterator[Entry]:
        for then, now in listing.paired(listing.read(self.saved), listing.walk(self.root)):
            if then and then.path in self.apart:
                yield then
            elif now and now.path not in self.apart:
                at_rest = then and then[:4] == now[:4] and now.path not in self._restless
                yield then if then and at_rest else now._replace(hash=MOVING)

    def is_left_out(self, entry: Entry) -> bool:
        return entry.path in self.apart or self.may_change(f"{entry.path}/" if entry.folder else entry.path)

    def _room(self) -> int:
        """Leave half of the free space to the other pods of the node."""
        held = sum(each.size for each in listing.walk(self.copies))
        return (shutil.disk_usage(self.copies).free + held) // 2

    def _copy(self, state_of_root: str, changed: Mapping[str, Entry]) -> bool:
        with suppress(*_CHANGED_SINCE_THE_SCAN):
            files = self._prepare(changed)
            busy = blocks.copy_at_one_instant(self.root, self.copies, files, self._restless & files)
            if busy is None or listing.state_of(self.root) != state_of_root or not self._others_rested(busy):
                return False
            self._link([changed[path] for path in sorted(files) if path in changed])
            for entry in listing.walk(self.copies):
                listing.copy_attributes(self.root / entry.path, self.copies / entry.path)
            return True
        return False

    def _link(self, files: Collection[Entry]) -> None:
        """Keep the hard links of a file one file."""
        by_inode: dict[str, Path] = {}
        for entry in files:
            copy = self.copies / entry.path
            first = by_inode.setdefault(entry.inode, copy)
            if first != copy and filecmp.cmp(first, copy, shallow=False):
                copy.unlink()
                copy.hardlink_to(first)

    def _prepare(self, changed: Collection[str]) -> set[str]:
        """Give the copies the shape of the changed entries, and keep the content of the last try. Return the files."""
        wanted = {str(each) for path in changed for each in (Path(path), *Path(path).parents[:-1])}
        kinds = {path: _kind(self.root / path) for path in sorted(wanted)}
        for entry in listing.walk(self.copies):
            kind = _kind(self.copies / entry.path)
            is_link = kind == stat.S_IFREG and (self.copies / entry.path).stat().st_nlink > 1
            if kind != kinds.get(entry.path) or kind not in (stat.S_IFDIR, stat.S_IFREG) or is_link:
                remove(self.copies / entry.path)
            else:
                (self.copies / entry.path).chmod(0o700)
        for path, kind in kinds.items():
            if kind == stat.S_IFDIR:
                (self.copies / path).mkdir(exist_ok=True)
            elif kind == stat.S_IFREG:
                (self.copies / path).touch()
            elif kind == stat.S_IFIFO:
                os.mkfifo(self.copies / path)
        for path in (path for path, kind in kinds.items() if kind == stat.S_IFLNK):
            (self.copies / path).symlink_to((self.root / path).readlink())
        return {path for path, kind in kinds.items() if kind == stat.S_IFREG}

    def _others_rested(self, busy: Collection[str]) -> bool:
        """Tell whether only the busy files have changed since the scan. The next try watches the others, too."""
        changed: set[str] = set()
        for then, now in listing.paired(listing.read(self.scan), listing.walk(self.root)):
            entry = then or now
            assert entry
            same = then and now and (then.inode == now.inode if entry.path in busy else then[:4] == now[:4])
            if not same and not self.is_left_out(entry):
                changed.add(entry.path)
        changed = changed or set(self._changed_unseen())
        self._restless |= changed
        return not changed

    def _changed_unseen(self) -> Iterator[str]:
        for entry in listing.read(self.scan):
            may_be_mapped = entry.hash != MOVING and not entry.folder and entry.changed_ns >= self.mapped_since
            if may_be_mapped and not self.is_left_out(entry) and listing.hash_of(self.root / entry.path) != entry.hash:
                yield entry.path

    def _listed(self, saved_at: int) -> Iterator[Entry]:
        for entry, copy in listing.paired(listing.read(self.scan), listing.hashed(self.copies)):
            if entry and copy:
                # A file that has changed since restic read it can't pass for unchanged in the next job.
                state = listing.NO_STATE if entry.changed_ns > saved_at else entry.state + listing.REPLACED
                yield copy._replace(state=state)
            elif entry:
                yield entry


def place(record: Path, root: Path) -> None:
    """Put the copies of a record in their places. If it has caught up, remove what was gone at that instant."""
    if (record / FOLDER).is_dir():
        for folder in (each for each in listing.walk(record / FOLDER) if each.folder):
            _make_writable(root / folder.path)
        _remove_unlisted(record, root)
        _overlay(record / FOLDER, root)
    sqlite.place(record / sqlite.FOLDER, root)


def _remove_unlisted(record: Path, root: Path) -> None:
    moving = (each.path for each in listing.read(record / listing.FILE) if each.hash == MOVING)
    journals = {name for path in moving for name in sqlite.files_of(path)}  # a listing names only their database
    for then, now in listing.paired(listing.read(record / listing.FILE), listing.walk(root)):
        if not now or (root / now.path).is_relative_to(record):
            continue
        is_listed = then.folder == now.folder if then else now.path in journals
        if not is_listed:
            remove(root / now.path)


def _overlay(copies: Path, root: Path) -> None:
    by_inode: dict[str, Path] = {}
    entries = list(listing.walk(copies))
    for entry in entries:
        source, target = copies / entry.path, root / entry.path
        if entry.folder:
            target.mkdir(exist_ok=True)
            continue
        target.unlink(missing_ok=True)
        first = by_inode.setdefault(entry.inode, target)
        if first != target:
            target.hardlink_to(first)
        elif _kind(source) == stat.S_IFIFO:
            os.mkfifo(target)
        elif source.is_symlink():
            target.symlink_to(source.readlink())
        else:
            blocks.copy_sparsely(source, target)
    for entry in reversed(entries):  # a folder may be read-only, and each new entry changes its time
        listing.copy_attributes(copies / entry.path, root / entry.path)


def _kind(path: Path) -> int:
    return stat.S_IFMT(path.lstat().st_mode)


def _make_writable(folder: Path) -> None:
    if folder.is_dir() and not folder.is_symlink() and not os.access(folder, os.W_OK):
        folder.chmod(folder.stat().st_mode | stat.S_IWUSR)


def remove(path: Path) -> None:
    """Remove a file, or a folder with its content, which may be read-only."""
    if _kind(path) != stat.S_IFDIR:
        path.unlink()
        return
    for folder, _, _ in os.walk(path):
        _make_writable(Path(folder))
    shutil.rmtree(path)

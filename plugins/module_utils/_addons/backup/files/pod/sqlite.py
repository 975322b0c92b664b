# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the SQLite databases that a program writes to, each as it was at one moment (https://sqlite.org/backup.html).

The files of a database at rest are saved like any others. The volume is mounted read-only, so nothing here can
recover a journal or create a WAL in it.
"""

from __future__ import annotations

import errno
import fcntl
import heapq
import shutil
import sqlite3
import stat
import struct
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import listing
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.listing import Entry

FOLDER = "sqlite"
"""Has the copies, each at the path of its database."""

_HEADER = b"SQLite format 3\0"
_IN_WAL_MODE = b"\2\2"  # the versions for writing and reading, which follow the page size
_SUFFIXES = ("-wal", "-journal", "-shm")
_SHARED_BYTES = (0x40000002, 510)  # the range that SQLite locks for a reader
_TRIES = 3
_BUSY_SECONDS = 10


@dataclass
class Copies:
    """The copies in ``folder`` of the busy databases below ``root``. ``missed``: the busy ones without a copy."""

    root: Path
    folder: Path
    copied: set[str] = field(default_factory=set)
    missed: set[str] = field(default_factory=set)

    @property
    def files(self) -> list[str]:
        """The live files that the copies replace."""
        return [name for database in sorted(self.copied) for name in files_of(database)]

    @property
    def busy_files(self) -> set[str]:
        """The live files of all busy databases, with a copy or without."""
        return {name for database in self.copied | self.missed for name in files_of(database)}

    def take(self, earlier: Iterable[Entry]) -> bool:
        """Copy each further database that was written since a listing. Return whether there was any."""
        in_place, arrived = _written(self.root, earlier)
        busy = (in_place | arrived) - self.copied
        self.copied |= {database for database in busy & in_place if _copy(self.root, database, self.folder)}
        self.missed = busy - self.copied
        return bool(busy)

    def listed(self, entries: Iterable[Entry]) -> Iterator[Entry]:
        """Yield a listing in which a copy, or the mark of a change, replaces the files of each busy database."""
        replaced = self.busy_files
        copies = [each for each in listing.hashed(self.folder) if not each.folder] if self.copied else []
        marks = [Entry(name, False, 0, "", listing.MOVING) for name in self.missed]
        own = sorted((each._replace(state=listing.NO_STATE) for each in (*copies, *marks)), key=_order)
        others = (each for each in entries if each.path not in replaced)
        return heapq.merge(others, own, key=_order)


def _order(entry: Entry) -> list[str]:
    return entry.path.split("/")


def files_of(database: str) -> list[str]:
    return [database, *(database + suffix for suffix in _SUFFIXES)]


def _database_of(root: Path, path: str) -> str:
    """Return the database to which a file belongs; empty if there is none."""
    candidates = [path, *(path.removesuffix(suffix) for suffix in _SUFFIXES if path.endswith(suffix))]
    return next((each for each in candidates if _header(root / each).startswith(_HEADER)), "")


def _written(root: Path, earlier: Iterable[Entry]) -> tuple[set[str], set[str]]:
    """Return the databases that were written in place since a listing, and those that are new or were replaced.

    The second kind may be uploads, whose bytes must stay as they are.
    """
    changed, arrived = set[str](), set[str]()
    for then, now in listing.paired(earlier, listing.walk(root)):
        entry = now or then
        assert entry
        at_rest = then and now and then[:4] == now[:4] and then.hash != listing.MOVING
        if entry.folder or at_rest or not (database := _database_of(root, entry.path)):
            continue
        changed.add(database)
        if entry.path == database and not (then and now and then.inode == now.inode):
            arrived.add(database)
    return changed - arrived, arrived


def _copy(root: Path, database: str, copies: Path) -> bool:
    """Copy a database with its mode and owner. Return whether there is a sound copy."""
    source, target = root / database, copies / database
    target.parent.mkdir(parents=True, exist_ok=True)
    with suppress(FileNotFoundError), _wal_kept(source):
        for way in (_through_sqlite, _as_files) * _TRIES:
            _remove(target)
            try:
                done = way(source, target) and _is_sound(target)
            except sqlite3.Error as error:
                if error.sqlite_errorcode == sqlite3.SQLITE_FULL:
                    raise OSError(errno.ENOSPC, f"the node has no room for a copy of {database!r}") from None
                done = False
            if done:
                listing.copy_attributes(source, target)
                return True
    _remove(target)
    return False


def place(copies: Path, root: Path) -> None:
    """Move the copies to their places. A journal or WAL of another moment would corrupt them."""
    databases = [each.path for each in listing.walk(copies) if not each.folder] if copies.is_dir() else []
    for database in databases:
        target = root / database
        target.parent.mkdir(parents=True, exist_ok=True)
        _remove(target)
        shutil.copyfile(copies / database, target)
        listing.copy_attributes(copies / database, target)
        (copies / database).unlink()


def _header(file: Path) -> bytes:
    with suppress(FileNotFoundError, NotADirectoryError):
        if stat.S_ISREG(file.lstat().st_mode):
            with file.open("rb") as opened:
                return opened.read(20)
    return b""


@contextmanager
def _wal_kept(source: Path) -> Iterator[None]:
    """Hold a reader's lock, so that the last connection leaves its WAL: without one, SQLite can't open the database.

    The lock belongs to the open file. One of the process would end with each connection.
    """
    in_wal_mode = _header(source).endswith(_IN_WAL_MODE)
    with source.open("rb") as opened:
        if in_wal_mode:
            with suppress(OSError):  # a program may keep the database to itself
                fcntl.fcntl(opened, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_RDLCK, 0, *_SHARED_BYTES, 0))
        yield


def _through_sqlite(source: Path, target: Path) -> bool:
    """Copy in a single step, because each write would restart a copy in several. Only a WAL lets writers go on."""
    address = f"{source.absolute().as_uri()}?mode=ro&readonly_shm=1"
    in_wal_mode = _header(source).endswith(_IN_WAL_MODE)  # to close a file later would drop SQLite's locks on it
    with closing(sqlite3.connect(address, uri=True, timeout=_BUSY_SECONDS, isolation_level=None)) as live:
        live.execute("BEGIN")
        live.execute("PRAGMA schema_version")  # takes the lock, for which the backup would wait without a limit
        before = listing.state_of(source)
        with closing(sqlite3.connect(target)) as copied:
            copied.execute("PRAGMA synchronous = OFF")
            live.backup(copied)
        # Some builds of SQLite lock in other ways, and write on.
        return in_wal_mode or listing.state_of(source) == before


def _as_files(source: Path, target: Path) -> bool:
    """Copy the files during a pause, and let SQLite recover the copy. This serves a closed or locked database."""
    suffixes = ("", "-wal", "-journal")
    files = [Path(f"{source}{suffix}") for suffix in suffixes]
    before = [listing.state_of(file) for file in files]
    for file, suffix in zip(files, suffixes, strict=True):
        with suppress(FileNotFoundError):
            shutil.copyfile(file, f"{target}{suffix}", follow_symlinks=False)
    return target.is_file() and [listing.state_of(file) for file in files] == before


def _is_sound(file: Path) -> bool:
    with closing(sqlite3.connect(file)) as database:
        database.execute("PRAGMA schema_version")  # recovers
        database.execute("PRAGMA ignore_check_constraints = ON")
        try:
            sound = database.execute("PRAGMA quick_check(1)").fetchall() == [("ok",)]
        except sqlite3.OperationalError as error:
            # The schema needs a collation or function of its program, and so only that can check it.
            sound = error.sqlite_errorcode & 0xFF == sqlite3.SQLITE_ERROR
    for name in files_of(str(file))[1:]:
        Path(name).unlink(missing_ok=True)
    return sound


def _remove(database: Path) -> None:
    for name in files_of(str(database)):
        Path(name).unlink(missing_ok=True)

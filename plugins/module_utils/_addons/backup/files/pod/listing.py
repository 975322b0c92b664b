# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List and hash the files of a folder, while others may write to it. Listings are sorted streams, so that memory does not grow with the number of files."""

from __future__ import annotations

import errno
import hashlib
import json
import os
import stat
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

FILE = "files.jsonl"
"""In a record: the listing of the source."""
LOST = "lost+found"
"""Belongs to the file system, and only root may read it."""
MOVING = "moving"
"""Stands for the hash of an entry that changed during the save."""
NO_STATE = "0 0 0"
"""No live file has this state, so the next pass reads the file anew."""
REPLACED = " replaced"
"""Ends the state of a file whose content in restic's snapshot is outdated."""
Summary = dict[str, tuple[int, str]]
"""The number of files or rows, and their hash, by folder or table."""

_GONE = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.ESTALE, errno.EISDIR)
_MAPPED = timedelta(minutes=5)
"""The kernel notes a write to a mapped file only when the page is clean again, which takes about 30 seconds."""
_FOLDERS = 100  # in a summary; the others share an item


class Entry(NamedTuple):
    """``state`` changes with every change of the entry. ``hash``: of type, mode, extended attributes and content; empty until it is read."""

    path: str
    folder: bool
    size: int
    state: str
    hash: str = ""

    @property
    def inode(self) -> str:
        return self.state.partition(" ")[0]

    @property
    def changed_ns(self) -> int:
        return int(self.state.split()[2])


def walk(root: Path) -> Iterator[Entry]:
    """Yield all entries, each folder before its content. Leave out sockets, as restic does."""
    waiting = [iter(_names(root, ""))]
    while waiting:
        path = next(waiting[-1], None)
        if path is None:
            waiting.pop()
        elif (found := _stat(root / path)) and not stat.S_ISSOCK(found.st_mode) and path != LOST:
            folder, size = stat.S_ISDIR(found.st_mode), found.st_size if stat.S_ISREG(found.st_mode) else 0
            yield Entry(path, folder, size, _state(found))
            if folder:
                waiting.append(iter(_names(root, path)))


def hashed(root: Path, known: Iterable[Entry] = ()) -> Iterator[Entry]:
    """Yield all entries with their hashes. Read only those whose state differs from the ``known`` one."""
    for now, then in paired(walk(root), known):
        if now:
            at_rest = then and then[:4] == now[:4] and then.hash != MOVING
            yield then if then and at_rest else now._replace(hash=hash_of(root / now.path))


def settled(root: Path, before: Iterable[Entry], since_ns: int) -> Iterator[Entry]:
    """Yield the entries of ``before``, and mark those that have changed. A program that maps a file changes it without a trace in its state, so
    read those again that were written after ``since_ns``.
    """
    for then, now in paired(before, walk(root)):
        if then:
            same = now and now[:4] == then[:4] and (now.changed_ns < since_ns or hash_of(root / now.path) == then.hash)
            yield then if same else then._replace(hash=MOVING)


def mapped_since(start: datetime) -> int:
    """Return ``since_ns`` for a save that began at ``start``."""
    return int((start - _MAPPED).timestamp() * 1e9)


def changed_unseen(root: Path, known: Iterable[Entry]) -> bool:
    """Tell whether a file has changed without a trace in its state. restic would take its content from the previous snapshot."""
    outdated = (each for each in known if not each.folder and (each.hash == MOVING or each.state.endswith(REPLACED)))
    states = ((_stat(root / each.path), each.state.removesuffix(REPLACED)) for each in outdated)
    return any(found and _state(found) == state for found, state in states)


def comparable(recorded: Iterable[Entry], restored: Iterable[Entry]) -> Iterator[Entry]:
    """Yield the restored entries, except those that changed or appeared during the save."""
    still: list[bool] = []  # for each folder above the entry; the root's state is not recorded
    for then, now in paired(recorded, restored):
        entry = then or now
        assert entry
        del still[entry.path.count("/") :]
        at_rest = then.hash != MOVING if then else bool(still) and still[-1]
        still.append(at_rest)
        if now and at_rest:
            yield now


def paired(left: Iterable[Entry], right: Iterable[Entry]) -> Iterator[tuple[Entry | None, Entry | None]]:
    """Yield the entries of two listings side by side; None where a side lacks the path."""
    lefts, rights = iter(left), iter(right)
    one, other = next(lefts, None), next(rights, None)
    while one or other:
        first = min(each.path.split("/") for each in (one, other) if each)
        mine, theirs = (each if each and each.path.split("/") == first else None for each in (one, other))
        yield mine, theirs
        one, other = next(lefts, None) if mine else one, next(rights, None) if theirs else other


def summary(entries: Iterable[Entry]) -> Summary:
    """Count and hash the files of each top folder. The files beside these folders are the item ``./``."""
    counts: dict[str, int] = {}
    hashes: dict[str, int] = {}
    for entry in entries:
        if entry.hash != MOVING:
            top = os.fsencode(entry.path.partition("/")[0]).decode(errors="backslashreplace") if entry.folder or "/" in entry.path else "."
            name = f"{top}/" if top == "." or f"{top}/" in counts or len(counts) < _FOLDERS else "other folders"
            counts[name] = counts.get(name, 0) + (not entry.folder)
            hashes[name] = added(hashes.get(name, 0), os.fsencode(entry.path) + entry.hash.encode())
    return {name: (count, f"{hashes[name]:064x}") for name, count in counts.items()}


def added(total: int, content: bytes) -> int:
    """Add to a hash that does not depend on the order."""
    return (total + int.from_bytes(hashlib.sha256(content).digest())) % 2**256


def write(file: Path, entries: Iterable[Entry]) -> None:
    with file.open("w") as stream:
        stream.writelines(json.dumps(entry) + "\n" for entry in entries)


def read(file: Path) -> Iterator[Entry]:
    with file.open() as stream:
        yield from (Entry(*read_json(line, file.name)) for line in stream)


def state_of(path: Path) -> str:
    """Return a text that changes with every write; empty if there is no such file."""
    found = _stat(path)
    return f"{_state(found)} {found.st_size}" if found else ""


def copy_attributes(source: Path, target: Path) -> None:
    """Give a copy the owner, extended attributes, mode and times of its source."""
    found = source.lstat()
    with suppress(PermissionError):  # only root keeps owners
        os.lchown(target, found.st_uid, found.st_gid)
    if stat.S_ISLNK(found.st_mode):
        return
    with suppress(OSError):  # not every file system has them
        for name, value in _attributes(source):
            os.setxattr(target, name, bytes.fromhex(value))
    target.chmod(stat.S_IMODE(found.st_mode))
    os.utime(target, ns=(found.st_atime_ns, found.st_mtime_ns))


def _names(root: Path, below: str) -> list[str]:
    try:
        return [f"{below}/{name}" if below else name for name in sorted(each.name for each in (root / below).iterdir())]
    except OSError as error:
        if not below and error.errno in _GONE:
            raise
        _unless_gone(error)
        return []


def _stat(path: Path) -> os.stat_result | None:
    try:
        return path.lstat()
    except OSError as error:
        _unless_gone(error)
        return None


def _state(found: os.stat_result) -> str:
    return f"{found.st_ino} {found.st_mtime_ns} {found.st_ctime_ns}"


def hash_of(path: Path) -> str:
    try:
        mode = path.lstat().st_mode
        content = os.fsdecode(path.readlink()) if stat.S_ISLNK(mode) else ""
        if stat.S_ISREG(mode):
            with os.fdopen(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
                content = hashlib.file_digest(file, "sha256").hexdigest()
        # The kernel drops the bit setgid for a user outside the group, and folders inherit it.
        return hashlib.sha256(json.dumps([mode & ~stat.S_ISGID, content, _attributes(path)]).encode()).hexdigest()
    except OSError as error:
        _unless_gone(error)
        return MOVING


def _attributes(path: Path) -> list[tuple[str, str]]:
    """Return the extended attributes of programs. The server of buckets keeps the type and the tag of an object in them."""
    try:
        names = sorted(name for name in os.listxattr(path, follow_symlinks=False) if name.startswith("user."))
        return [(name, os.getxattr(path, name, follow_symlinks=False).hex()) for name in names]
    except OSError as error:
        if error.errno not in (errno.ENOTSUP, errno.ENODATA):
            raise
        return []


def _unless_gone(error: OSError) -> None:
    if error.errno == errno.EACCES:
        raise Denied(f"the user {os.getuid()} may not read {error.filename!r}: let the group read it, or set `user` in slipway_backups.claims") from None
    if error.errno not in _GONE:
        raise error

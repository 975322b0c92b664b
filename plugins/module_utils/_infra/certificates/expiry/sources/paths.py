# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find files by shell patterns, and read them consistently.

This does not use ``glob``, which skips folders without read permission, because an unreadable file must not look like a missing one.
It also runs on managed hosts, so it needs only Python 3.8.
"""

from __future__ import annotations

import fnmatch
import os
import re
import stat
from collections.abc import Iterator, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CERTIFICATES

LARGEST = CERTIFICATES.size
_TRIES = 5
_MAGIC = re.compile(r"[*?\[]")


class Unreadable(Exception):
    """``code``: a code of ``model.CODES``. The text gives the reason."""

    def __init__(self, code: str, text: str) -> None:
        super().__init__(text)
        self.code = code


def expanded(path: str) -> Path:
    """Replace ``~`` with the home folder. Raise ``Unreadable`` if there is no such user."""
    try:
        return Path(path).expanduser()
    except (RuntimeError, KeyError):
        raise Unreadable("missing", f"there is no user for the home folder {path.partition('/')[0]}") from None


def located(written: str, folders: Sequence[str] = ()) -> Path:
    """Return the path or pattern that a user means: as written, else with its variables, else in one of ``folders``.

    Raise ``Unreadable``.
    """
    literal, filled = expanded(written), expanded(os.path.expandvars(written))
    candidates = list(dict.fromkeys([literal, filled, *(Path(folder, filled) for folder in folders)]))
    return next(filter(_names_something, candidates), filled) if len(candidates) > 1 else literal


def _names_something(path: Path) -> bool:
    return is_there(path) or any(matching(str(path)))


def is_pattern(path: str) -> bool:
    return bool(_MAGIC.search(path))


def is_single(path: Path) -> bool:
    """Return whether it names one file and is no pattern. A name may have brackets."""
    return not is_pattern(str(path)) or is_file(path)


def matching(pattern: str) -> Iterator[Path | OSError]:
    """Yield the matching paths in order, and an error for each folder that can't be read.

    ``*``, ``?`` and ``[…]`` match within a name, and ``**`` matches any number of folders. As in a shell, only a pattern that begins with a dot matches
    names that do. Links to folders are followed, except by ``**``, which could run in circles.
    """
    path = Path(pattern)
    return _below(Path(path.anchor or "."), path.parts[1 if path.anchor else 0 :])


def _below(folder: Path, parts: Sequence[str]) -> Iterator[Path | OSError]:
    if not parts:
        yield folder
    elif parts[0] == "**":
        yield from _below(folder, parts[1:] or ("*",))
        for path in _inside(folder, "*"):
            if isinstance(path, OSError):
                yield path
            elif is_folder(path, follow=False):
                yield from _below(path, parts)
    elif is_pattern(parts[0]):
        for path in _inside(folder, parts[0]):
            if isinstance(path, OSError):
                yield path
            elif len(parts) == 1 or is_folder(path):
                yield from _below(path, parts[1:])
    else:
        path = folder / parts[0]
        if len(parts) > 1 or is_there(path):
            yield from _below(path, parts[1:])


def is_there(path: Path) -> bool:
    """Return whether the path exists. If that is unknown, return True, so that reading it shows the error."""
    try:
        path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    except OSError:
        pass
    return True


def is_file(path: Path) -> bool:
    try:
        return stat.S_ISREG(path.stat().st_mode)
    except OSError:
        return False


def is_folder(path: Path, follow: bool = True) -> bool:
    try:
        return stat.S_ISDIR((path.stat() if follow else path.lstat()).st_mode)
    except OSError:
        return False


def _inside(folder: Path, pattern: str) -> Iterator[Path | OSError]:
    try:
        with os.scandir(folder) as entries:
            names = sorted(entry.name for entry in entries)
    except (FileNotFoundError, NotADirectoryError):
        return
    except OSError as error:
        yield error
        return
    fits = re.compile(fnmatch.translate(pattern)).match
    yield from (folder / name for name in names if fits(name) and (not name.startswith(".") or pattern.startswith(".")))


def content(path: Path) -> bytes:
    """Return the content of a file. It is opened only once, so that a link that changes meanwhile does no harm. Raise ``Unreadable``.

    If the file changes during the read, read it again, so that the content never mixes two certificates.
    """
    for _ in range(_TRIES):
        data = _once(path)
        if data is not None:
            return data
    raise Unreadable("unreadable", f"it changed {_TRIES} times while it was read; try again later")


def _once(path: Path) -> bytes | None:
    try:
        # Without these flags, opening a pipe would block, and a terminal could become this process's own.
        handle = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOCTTY | os.O_CLOEXEC)
    except FileNotFoundError:
        text = "it is a link to a missing file" if is_there(path) else "there is no such file"
        raise Unreadable("missing", text) from None
    except OSError as error:
        raise Unreadable("unreadable", f"it can't be read: {error.strerror}") from None
    try:
        before = os.fstat(handle)
        if stat.S_ISDIR(before.st_mode):
            raise Unreadable("unreadable", f"it is a folder; write {path}/* for the files in it, or {path}/** to include its subfolders")
        if not stat.S_ISREG(before.st_mode):
            raise Unreadable("unreadable", "it is not a file, but a pipe, a socket or a device")
        data = os.read(handle, before.st_size + 1) if before.st_size <= LARGEST else b""
        while before.st_size < len(data) <= LARGEST and (more := os.read(handle, LARGEST)):
            data += more
        after = os.fstat(handle)
    except OSError as error:
        raise Unreadable("unreadable", f"it can't be read: {error.strerror}") from None
    finally:
        os.close(handle)
    if max(before.st_size, len(data)) > LARGEST:
        raise Unreadable("unreadable", f"it is larger than {LARGEST >> 20} MiB, so it is not a certificate")
    return data if (before.st_mtime_ns, before.st_size) == (after.st_mtime_ns, after.st_size) else None

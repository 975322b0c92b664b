# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the files of a tree into a folder that other people's files share.

The first line of each file names its own place, and so tells who wrote it. A file without that line, or a copy of one under another name, belongs to
somebody else: it is neither replaced nor removed.
"""

from __future__ import annotations

import stat
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, Unreadable, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_all
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN

_WRITTEN = "written by Slipway"
_SUFFIXES = (".yaml", ".md")


@dataclass(frozen=True)
class Change:
    """A file that is written or removed. ``path`` is relative to the root of the tree. ``before`` or ``after`` is empty if there is no such file."""

    path: str
    before: str
    after: str


def signed(path: str, text: str) -> str:
    """Return the text below a line that tells whose file it is."""
    return f"{_begin(path)}. The next run replaces changes.{' -->' if path.endswith('.md') else ''}\n{text}"


def changes(root: Path, folder: str, wanted: Mapping[str, str]) -> list[Change]:
    """Return what has to change below ``root/folder``, by path. Raise ``Conflict`` if something of somebody else is in the way."""
    present = {path: _read(root, path) for path in {*wanted, *_candidates(root, folder)}}
    if foreign := sorted(path for path in wanted if present[path] is None):
        raise Conflict(f"Slipway did not write {', '.join(foreign)} in {root}: rename what is there, or choose another path", files=foreign)
    found = (Change(path, before, wanted.get(path, "")) for path, before in sorted(present.items()) if before is not None)
    return [change for change in found if change.before != change.after]


def jobs(root: Path, folder: str) -> list[Object]:
    """Return the Jobs that earlier runs wrote."""
    paths = [path for path in _candidates(root, folder) if path.endswith("/job.yaml")]
    found: list[Object] = []
    for path in paths:
        with suppress(Unreadable):  # this run replaces the file
            found += read_all(_read(root, path) or "", path, MANIFESTS)
    return [job for job in found if isinstance(job, dict) and "name" in (job.get("metadata") or {})]


def apply(root: Path, found: Sequence[Change]) -> None:
    """Write all files before the first is removed, so that an interrupted run leaves no reference to a missing file."""
    try:
        for change in (each for each in found if each.after):
            (root / change.path).parent.mkdir(parents=True, exist_ok=True)
            files.write(root / change.path, change.after, 0o644)
        for path in (root / each.path for each in found if not each.after):
            path.unlink(missing_ok=True)
            if not any(path.parent.iterdir()):
                path.parent.rmdir()
    except OSError as error:
        raise InvalidInput(f"{error.filename or root} can't be written: {error.strerror}; correct that, and run the same command again") from error


def _begin(path: str) -> str:
    return f"{'<!--' if path.endswith('.md') else '#'} {path}: {_WRITTEN}"


def _read(root: Path, path: str) -> str | None:
    """Return the text of a file that an earlier run wrote, "" if there is nothing, and None if somebody else made what is there."""
    place = root
    try:
        for part in Path(path).parts:
            place /= part
            mode = place.lstat().st_mode
            if not (stat.S_ISREG(mode) if place == root / path else stat.S_ISDIR(mode)):
                return None
        text = read_file(place, MANIFESTS).decode(errors="replace")
    except FileNotFoundError:
        return ""
    except OSError as error:
        raise InvalidInput(f"{place} can't be read: {error.strerror}") from error
    return text if text.startswith(_begin(path)) else None


def _candidates(root: Path, folder: str) -> Iterator[str]:
    """Yield the files that an earlier run may have written: in the folder, and in the folders that it made there."""
    for pattern in ("*", "*/*", f"{ADMIN}/*/*"):
        yield from (path.relative_to(root).as_posix() for path in (root / folder).glob(pattern) if path.suffix in _SUFFIXES)

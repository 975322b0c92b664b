# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read files from the service's repository. Paths are relative to the folder of score.yaml.

A stored service spec may have source files instead of rendered objects. It has no files outside its own folder, so it
keeps ``../deploy/app.yaml`` as ``.slipway-manifests/1/deploy/app.yaml``: the number counts the steps upwards.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path, PurePosixPath

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import OWN_FILE_COUNT, OWN_FILES, Unreadable, read_file, size_text
from ansible_collections.slipway.platform.plugins.module_utils._clients import git
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

STORED = ".slipway-manifests"
_DEEPEST = 30
_PRIVATE = {".git", ".slipway"}


def steps_up(path: str) -> int:
    return PurePosixPath(path).parts.count("..")


def stored_name(path: str) -> str:
    steps = steps_up(path)
    return str(PurePosixPath(STORED, str(steps), *PurePosixPath(path).parts[steps:]))


def written_name(name: str) -> str:
    """Return the path that score.yaml has for a file of a description."""
    first, _, rest = name.partition("/")
    steps, _, path = rest.partition("/")
    return "../" * int(steps) + path if first == STORED and steps.isdecimal() and len(steps) < 3 else name


class Tree:
    """The files that a service may name. ``files`` has those that were taken. The methods raise ``Refused``."""

    def __init__(self, folder: Path) -> None:
        self.files: dict[str, bytes] = {}
        self._folder = folder.resolve()
        self.is_stored = (self._folder / STORED).is_dir()
        self._top, self._ignored = _repository(self._folder)
        self._size = self._visits = 0

    def shown(self, path: str) -> str:
        """Return the name of a file for a message."""
        return path if self.is_stored else os.path.normpath(self._folder / path)

    def is_folder(self, path: str) -> bool:
        return self._checked(path).is_dir()

    def is_file(self, path: str) -> bool:
        return self._checked(path).is_file()

    def names(self, folder: str) -> Iterator[str]:
        """Yield the entries of a folder that belong to the repository."""
        real = self._checked(folder)
        for name in sorted(entry.name for entry in real.iterdir()):
            self._visits += 1
            if self._visits > 20 * OWN_FILE_COUNT.most:  # links may form circles
                raise Refused(Finding(folder, "", "has too many entries", OWN_FILE_COUNT.advice))
            if not self._is_left_out(real / name):
                yield name

    def read(self, path: str) -> bytes:
        """Look into a file without taking it. Raise ``Unreadable`` if it is too large."""
        return read_file(self._checked(path), OWN_FILES)

    def take(self, path: str) -> bytes:
        if path in self.files:
            return self.files[path]
        if not self.is_file(path):
            raise Refused(Finding(path, "", "there is no such file", "write its path from the folder of score.yaml"))
        try:
            self.files[path] = self.read(path)
        except Unreadable:
            self._size += OWN_FILES.size + 1
        self._size += len(self.files.get(path, b""))
        if self._size > OWN_FILES.size or len(self.files) > OWN_FILE_COUNT.most:
            limits = f"{size_text(OWN_FILES.size)} or {OWN_FILE_COUNT.most} files"
            raise Refused(Finding(path, "", f"with this file, the manifests exceed {limits}", OWN_FILES.advice))
        return self.files[path]

    def _checked(self, path: str) -> Path:
        if path.count("/") > _DEEPEST:
            raise Refused(Finding(path, "", "this path is too deep", "remove the link that leads to a folder above it"))
        written = self._folder / (stored_name(path) if self.is_stored else path)
        real = Path(os.path.realpath(os.path.normpath(written)))
        if path.startswith("/") or not real.is_relative_to(self._top):
            where, way = "repository", "copy the files into it"
            if not (self._top / ".git").exists():
                where = "folder of score.yaml, which is in no repository"
                way += ", or run `git init` in a folder that has both"
            raise Refused(Finding(path, "", f"this path or link leaves the {where}", way))
        if self._is_left_out(real):
            raise Refused(Finding(path, "", "this path or link leads to a file that git ignores", "commit the file"))
        return real

    def _is_left_out(self, real: Path) -> bool:
        """Files that git ignores may be the credentials of the person who runs Slipway."""
        is_private = not _PRIVATE.isdisjoint(part.lower() for part in real.relative_to(self._top).parts)
        return is_private or not self._ignored.isdisjoint((real, *real.parents))


def _repository(folder: Path) -> tuple[Path, frozenset[Path]]:
    """Return the folder that no path may leave, and the files and folders in it that git ignores."""
    if (folder / STORED).is_dir():
        return folder / STORED, frozenset()
    top = source.repository(folder)
    if top is None:
        return folder, frozenset()
    top = top.resolve()
    names = git.names(top, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
    ignored = frozenset(top / name for name in names)
    return (top, ignored) if ignored.isdisjoint((folder, *folder.parents)) else (folder, frozenset())

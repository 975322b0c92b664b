# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the folder of an application: within the limits, and nothing outside it. Paths count from the folder."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from pathlib import Path
from typing import Any, Self

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, SOURCE_FILES, Unreadable, read_file, without_mark
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.files import joined as joined
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree

_FOREIGN = ("node_modules", "vendor", "venv", "target", "__pycache__")
OF_TESTS = ("test", "tests", "testdata", "spec")
_ASIDE = (*OF_TESTS, "docs", "examples")
DOCKERFILE = re.compile(r"(?i)(?:.*[./_-])?(?:docker|container)file(?:[._-](?![^/]*(?:ignore|\.md)\Z)[^/]+)?")
_FROM = re.compile(r"(?im)^\s*FROM (?!\S+ import)")
_OF_OPERATIONS = re.compile(rf"{DOCKERFILE.pattern}|[^.]+|.*\.(?:ya?ml(?:\.\w+)?|json|sh)")


class Word(str):
    """A key or value, and its place as `file:line`. It keeps the place when files are merged."""

    where: str

    def __new__(cls, text: str, where: str = "") -> Self:
        word = super().__new__(cls, text)
        word.where = where
        return word


def place(text: object) -> str:
    return text.where if isinstance(text, Word) else ""


def leaves(path: str) -> bool:
    return posixpath.normpath(path).split("/")[0] in ("", "..", "~")


def is_aside(path: str) -> bool:
    """Tell whether a file lies among tests, examples or documentation."""
    return not set(path.split("/")[:-1]).isdisjoint(_ASIDE)


@dataclass(frozen=True, eq=False)
class Folder:
    """``root`` has no links in it. Each run has an object of its own, which keeps what was read."""

    root: Path

    def path(self, name: str) -> Path:
        """Raise ``InvalidInput`` if the name, or a link on its way, leaves the folder."""
        if "\0" in name or leaves(name):
            raise InvalidInput(f"{name} is outside {self.root}; run init on a folder that contains it")
        found = Path(os.path.realpath(self.root / name))
        if not found.is_relative_to(self.root):
            raise InvalidInput(f"{name} is a link that leaves {self.root}; replace the link with a copy")
        return found

    def has(self, name: str) -> bool:
        return os.path.lexists(self.path(name)) or os.path.lexists(self.root / name)

    def is_file(self, name: str) -> bool:
        return os.path.isfile(self.path(name))  # noqa: PTH113 - also takes a name that is too long

    def is_folder(self, name: str) -> bool:
        return os.path.isdir(self.path(name))  # noqa: PTH112 - the same

    def first(self, below: str, *names: str) -> str:
        """Return the path of the first of these that exists, or ""."""
        return next((path for name in names if self.has(path := joined(below, name))), "")

    def text(self, name: str) -> str:
        if self.has(name) and not self.is_file(name):  # a pipe would never end
            raise InvalidInput(f"{name} is not a regular file; remove it, or put the file there")
        found = text_in(self.path(name), APPLICATION)
        if isinstance(found, Problem):
            raise refuse([replace(found, file=name)])
        if stray := re.search(r"[\x00-\x08\x0e-\x19\x1b-\x1f]", found):
            line = found.count("\n", 0, stray.start()) + 1
            raise refuse([Problem(name, line, 1, "", f"has the control character {stray[0]!r}", "remove it")])
        if conflict := re.search(r"(?m)^<{7} ", found):
            line = found.count("\n", 0, conflict.start()) + 1
            raise refuse([Problem(name, line, 1, "", "has the marker of a merge conflict", "resolve the conflict")])
        return found

    def glance(self, name: str) -> str:
        """Return the text of a file that is only searched for hints; "" if it can't be read. Raise ``NotText``."""
        try:
            data = read_file(self.path(name), APPLICATION) if self.is_file(name) else b""
        except (OSError, Unreadable):
            return ""
        return without_mark(data, name).decode(errors="replace").replace("\r\n", "\n").replace("\r", "\n")

    def documents(self, name: str) -> list[Any]:
        """Return the values in a YAML or JSON file that only gives hints; none if it can't be read."""
        text = self.glance(name)
        with suppress(Unreadable):
            return list(yaml.read_all(text, name, APPLICATION))
        return []

    @cached_property
    def files(self) -> list[str]:
        """The application's own files, upper folders first. Links, hidden folders and tests are left out."""
        found = self._walk(lambda name: name[0] != "." and name not in (*_FOREIGN, *_ASIDE))
        return list(islice(found, SOURCE_FILES.most))

    @cached_property
    def of_operations(self) -> list[str]:
        """The files that may build or deploy the application, also in hidden folders and among its tests."""
        found = self._walk(lambda name: name.lstrip(".") not in (*_FOREIGN, "git"))
        fitting = (file for file in found if _OF_OPERATIONS.fullmatch(posixpath.basename(file)))
        return list(islice(filter(self.is_shipped, fitting), SOURCE_FILES.most))

    @cached_property
    def dockerfiles(self) -> list[str]:
        return [file for file in self.of_operations if DOCKERFILE.fullmatch(file) and _FROM.search(self.glance(file))]

    def is_shipped(self, file: str) -> bool:
        """Tell whether a file exists, and git does not ignore it."""
        with suppress(Refused):
            return self._tree.is_file(file)
        return False

    @cached_property
    def _tree(self) -> Tree:
        return Tree(self.root)

    def below(self, folder: str) -> list[str]:
        return [name for name in self.files if folder == "." or name.startswith(f"{folder}/")]

    def _walk(self, enters: Callable[[str], bool]) -> Iterator[str]:
        waiting = ["."]
        for folder in waiting:
            with suppress(OSError), os.scandir(self.root / folder) as entries:
                for entry in sorted(entries, key=lambda each: each.name):
                    if entry.is_file(follow_symlinks=False):
                        yield joined(folder, entry.name)
                    elif entry.is_dir(follow_symlinks=False) and enters(entry.name):
                        waiting.append(joined(folder, entry.name))

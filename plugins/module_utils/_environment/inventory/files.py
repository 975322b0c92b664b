# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of an inventory: where each variable is written, and what Ansible leaves unread."""

from __future__ import annotations

import codecs
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, Mark, SourcePosition, parse_all, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, path_text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import distance
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, SAVE_AS_UTF_8, UTF_16_MARKS

COMMAND_LINE = "-e"
_ENDINGS = ("", ".yml", ".yaml", ".json")
"""Ansible reads the first of these that exists for a group, and no other."""


@dataclass(frozen=True)
class Origin:
    """The place of a variable as Ansible knows it. ``file``: a path, ``COMMAND_LINE``, or the name of another source. ``line``: 0 if unknown."""

    file: str
    line: int = 0


@dataclass
class Files:
    """Reads each file once. Messages name the files relative to ``folder``."""

    folder: Path
    _read: dict[str, tuple[Document | None, list[Problem]]] = field(default_factory=dict)

    def read(self, file: str) -> tuple[Document | None, list[Problem]]:
        """Return the document of a file with its keys that are written twice; no document if it is not YAML."""
        if file not in self._read:
            text = text_in(Path(file), INVENTORY) if Path(file).is_absolute() else ""
            documents, problems = ([], [text]) if isinstance(text, Problem) else parse_all(text, self.shown(file), INVENTORY, ("!vault", "!unsafe"))
            self._read[file] = (documents[0] if documents else None, problems)
        return self._read[file]

    def shown(self, file: str) -> str:
        return str(Path(file).relative_to(self.folder)) if Path(file).is_relative_to(self.folder) else file

    def variable(self, name: str, origin: Origin, value: Any = None) -> tuple[Document, list[Problem]] | None:
        """Return a document of this variable alone, and its keys that are written twice. Return None if a playbook set it."""
        whole, twice = self.read(origin.file)
        if whole is None or isinstance(whole.data, str):  # INI, encrypted, or no file
            mark = Mark(origin.line, 1 if origin.line else 0)
            return Document(self.shown(origin.file), {name: value}, {(): SourcePosition(mark, mark, None, False)}), []
        paths = _paths_of(name, whole)
        if not paths:
            return None
        path = next((each for each in paths if whole.places[each].value.line == origin.line), paths[-1])
        places = {each[len(path) - 1 :]: place for each, place in whole.places.items() if each[: len(path)] == path}
        return Document(whole.file, {name: value}, places, whole.lines, _below(whole.warnings, path)), _below(twice, path)

    def last_with(self, name: str, paths: Sequence[Path]) -> Origin | None:
        """Return the last of these files that sets a variable."""
        documents = ((path, self.read(str(path))[0]) for path in reversed(paths))
        return next((Origin(str(path)) for path, document in documents if document and _paths_of(name, document)), None)

    def before(self, name: str, origin: Origin) -> list[str]:
        """Return the variables that are written above one, the nearest first."""
        whole = self.read(origin.file)[0]
        paths = list(whole.places) if whole else []
        own = next(iter(_paths_of(name, whole)), None) if whole else None
        return [str(path[-1]) for path in reversed(paths[: paths.index(own)]) if path and path[:-1] == own[:-1]] if own else []


def _paths_of(name: str, document: Document) -> list[KeyPath]:
    return [path for path in document.places if path[-1:] == (name,) and _holds_variables(path[:-1])]


def _holds_variables(path: KeyPath) -> bool:
    """Tell whether a mapping is a whole file of variables, or those of a group or a host in ``hosts.yml``."""
    return all(isinstance(step, str) for step in path) and (not path or path[-1] == "vars" or path[-2:-1] == ("hosts",))


def _below(problems: Sequence[Problem], path: KeyPath) -> list[Problem]:
    own = path_text(path)
    inside = [each for each in problems if each.path == own or each.path.startswith((f"{own}.", f"{own}["))]
    return [replace(each, path=path_text(path[-1:]) + each.path.removeprefix(own)) for each in inside]


def of_groups(inventory: Path, groups: Collection[str]) -> Iterator[Path]:
    """Yield the files that Ansible reads for these groups."""
    for entry in (found[0] for group in groups if (found := _entries(inventory, group))):
        yield from sorted(path for path in (entry, *entry.rglob("*")) if _has_variables(path))


def unread(inventory: Path, groups: Collection[str]) -> Iterator[tuple[Path, str]]:
    """Yield each file in ``group_vars`` that is meant for one of the groups, but that Ansible does not read, with the reason."""
    for group in groups:
        entries = _entries(inventory, group)
        yield from ((other, f"it reads only {entries[0].name}; move the variables there") for other in entries[1:])
    for path in sorted(inventory.glob("group_vars/*")):
        near = [group for group in groups if distance(path.stem.lower(), group.lower()) <= 1 and group[-1:].isalpha()]
        if near and path.stem not in groups and _has_variables(path):
            yield path, f"there is no group {path.stem}; did you mean `{near[0]}{path.suffix}`?"


def unreadable(inventory: Path, files: Files) -> Iterator[Problem]:
    """Yield the cause for each file of variables that is not YAML because of a character outside ASCII. Ansible's own error does not name it."""
    for path in sorted(path for path in inventory.glob("*_vars/**/*") if _has_variables(path)):
        content, shown = path.read_bytes(), files.shown(str(path))
        if content.startswith(UTF_16_MARKS):
            yield Problem(shown, 1, 1, "", "is UTF-16 text", SAVE_AS_UTF_8)
        elif (index := content.find(b"\n" + codecs.BOM_UTF8)) >= 0:
            yield Problem(shown, content.count(b"\n", 0, index) + 2, 1, "", "has a byte order mark (U+FEFF) after its start", "remove it")
        elif not content.isascii():
            document, problems = files.read(str(path))
            yield from problems if document is None else ()


def _entries(inventory: Path, group: str) -> list[Path]:
    return [path for ending in _ENDINGS if (path := inventory / "group_vars" / f"{group}{ending}").exists()]


def _has_variables(path: Path) -> bool:
    return path.suffix in _ENDINGS and not path.name.startswith(".") and not path.name.endswith("~") and path.is_file()

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Walk through a file and record each key that is taken, so that all others can be named. No error quotes a value."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.compose_file import parsed
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Note
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.keys import Reason
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_UNKNOWN = Reason("", "init does not know this key, so it is left out", matters=True)
_COMPUTED = Reason("", "a template computes it, and init runs none", "its result in the file, and repeat init", True)


@dataclass(frozen=True)
class Entry:
    """A value of a file: a map, a list, a ``Word``, or None if it is absent.

    All entries of a file share ``opened``, the maps and lists that were looked into, and ``taken``.
    """

    value: Any
    where: str
    path: KeyPath = ()
    opened: set[KeyPath] = field(default_factory=set)
    taken: set[KeyPath] = field(default_factory=set)

    def __bool__(self) -> bool:
        return self.value not in (None, "", [], {})

    def __getitem__(self, key: str) -> Entry:
        given: dict[Any, Any] = self._map()
        written = next((name for name in given if name == key), "")
        return self._child(key, given.get(key), place(written))

    @property
    def is_map(self) -> bool:
        return isinstance(self.value, dict)

    @property
    def is_list(self) -> bool:
        return isinstance(self.value, list)

    @property
    def is_computed(self) -> bool:
        return isinstance(self.value, str) and bool(MARK.search(self.value))

    def named(self) -> dict[Word, Entry]:
        """Return the entries of a map."""
        return {name: self._child(name, value, place(name)) for name, value in self._map().items()}

    def listed(self) -> list[Entry]:
        """Return the entries of a list. Any other value counts as a list of one."""
        if not self.is_list:
            return [self] if self else []
        self.opened.add(self.path)
        return [self._child(index, value, _first_place(value)) for index, value in enumerate(self.value)]

    def text(self) -> Word:
        """Take a single value; "" if it is absent."""
        if self and (self.is_map or self.is_list):
            raise self.wrong("a single value")
        self.take()
        return Word(self.value or "", self.where)

    def texts(self) -> list[Word]:
        return [item.text() for item in self.listed()]

    def number(self, least: int = 0, most: int = 65535) -> int | None:
        """Take a whole number; None if it is absent or computed."""
        if not self or self.is_computed:
            return None
        if not re.fullmatch(r"[0-9]{1,9}", text := self.text()) or not least <= int(text) <= most:
            raise self.wrong(f"a whole number from {least} to {most}")
        return int(text)

    def take(self) -> None:
        """Count this value, and all below it, as carried over or named."""
        self.taken.add(self.path)

    def wrong(self, expected: str) -> InvalidInput:
        return InvalidInput(f"{self.where}: {path_text(self.path) or 'the file'} has the wrong form; write {expected}")

    def left(self, reasons: Sequence[Reason]) -> Iterator[Note]:
        """Name all that was not taken. The keys of a reason are paths with dots, in which `*` is any name."""
        if self.path in self.taken or not self:
            return
        if self.path in self.opened:
            for child in self.named().values() if self.is_map else self.listed():
                yield from child.left(reasons)
            return
        steps = [step for step in self.path if isinstance(step, str)]
        known = (reason for reason in reasons if any(_fits(key.split("."), steps) for key in reason.keys.split()))
        reason = next(known, _COMPUTED if self.is_computed else _UNKNOWN)
        yield Note(self.where, ".".join(steps), reason.why, reason.instead, reason.matters)

    def _map(self) -> dict[Word, Any]:
        if self.is_map:
            self.opened.add(self.path)
            return dict(self.value)
        if self and not self.is_computed:
            raise self.wrong("a map of keys")
        return {}

    def _child(self, step: str | int, value: Any, where: str) -> Entry:
        return replace(self, value=value, where=where or self.where, path=(*self.path, step))


def _fits(pattern: Sequence[str], steps: Sequence[str]) -> bool:
    pairs = zip(pattern, steps, strict=False)
    return len(pattern) == len(steps) and all(wanted in ("*", step) for wanted, step in pairs)


def _first_place(value: Any) -> str:
    return place(next(iter(value), None) if isinstance(value, dict) else value)


def words_of(text: str, file: str) -> Any:
    """Parse YAML or JSON; None if it is empty. Each key and single value becomes a ``Word``, as it is written."""
    documents = parsed(text, file)
    if documents[1:]:
        raise refuse([second.at_value((), "begins a second document", "keep one") for second in documents[1:]])

    def word(written: str, path: KeyPath) -> Word:
        return Word(written, f"{file}:{documents[0].place(path).key.line}")

    def words(value: Any, path: KeyPath) -> Any:
        if isinstance(value, list):
            return [words(item, (*path, index)) for index, item in enumerate(value)]
        if isinstance(value, dict):
            return {word(key, (*path, key)): words(item, (*path, key)) for key, item in value.items()}
        if isinstance(value, bool):
            return word(str(value).lower(), path)
        written = value if isinstance(value, str) else documents[0].place(path).raw or ""
        return None if value is None else word(written, path)

    return words(documents[0].data, ()) if documents else None

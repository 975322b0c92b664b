# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find keys that are indented too much or too little: the schema knows them, but at a place nearby.

Where people choose the names of keys, as in metadata or among variables, such a key is valid. Without a warning, its setting would be lost.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations

ANY_NAME = "<name>"
_NOTHING: Schema = {"not": {}}


@dataclass(frozen=True)
class Misplaced:
    """A key at ``path`` that belongs at ``home``. ``valid``: the schema accepts it where it is."""

    path: KeyPath
    home: KeyPath
    valid: bool

    @property
    def advice(self) -> str:
        where = f"below `{path_text(self.home[:-1])}`" if len(self.home) > 1 else "at the top of the file"
        spelling = "" if self.home[-1] == self.path[-1] else f", as `{self.home[-1]}`"
        return f"it belongs {where}{spelling}: check its indentation".replace(f'["{ANY_NAME}"]', f".{ANY_NAME}")


@dataclass(frozen=True)
class _Level:
    """A map of the document, or one that it could have, with its schema."""

    path: KeyPath
    schema: Schema
    data: Any

    @property
    def known(self) -> Schema:
        return dict(self.schema.get("properties", {}))

    @property
    def unread(self) -> bool:
        """Whether it has known keys, and permits others that nothing checks."""
        return bool(self.known) and self.schema.get("additionalProperties", True) is True

    def below(self, key: str | int, value: Any) -> _Level:
        found = self.schema.get("items") if isinstance(key, int) else self.known.get(key, self.schema.get("additionalProperties"))
        schema = found if isinstance(found, dict) else {}
        if "if" in schema:  # a list or a map
            schema = schema["then" if _fits(value, schema["if"]) else "else"]
        return _Level((*self.path, key), schema, value)

    def children(self) -> list[_Level]:
        return [self.below(key, self.data.get(key, {}) if isinstance(self.data, dict) else {}) for key in self.known]


def misplaced(data: Any, schema: Schema, path: KeyPath = ()) -> Iterator[Misplaced]:
    """Find them in a value, which is at ``path`` of its document."""
    return _walk([_Level(path, schema, data)])


def _walk(levels: Sequence[_Level]) -> Iterator[Misplaced]:
    here = levels[-1]
    if here.schema.get("x-quotation"):  # lines that are meant for another place
        return
    items = here.data.items() if isinstance(here.data, dict) else enumerate(here.data) if isinstance(here.data, list) else ()
    near = _near(levels) if isinstance(here.data, dict) and set(here.data) - set(here.known) else {}
    for key, value in items:
        if isinstance(key, str) and key not in here.known and (found := _home(here, near, key, value)):
            yield found
        elif isinstance(value, dict | list):
            yield from _walk([*levels, here.below(key, value)])


def _near(levels: Sequence[_Level]) -> dict[str, list[_Level]]:
    """Return the maps nearby by the keys that they lack: those below the last level, then those around it and their children."""
    here = levels[-1]
    around = [each for level in reversed(levels[:-1]) for each in (level, *level.children())]
    below = [*here.children(), *(each for child in here.children() for each in child.children() if here.unread)]
    found: dict[str, list[_Level]] = {}
    for level in (*below, *around):
        for key in level.known:
            if level.path != here.path and isinstance(level.data, dict) and key not in level.data:
                found.setdefault(key, []).append(level)
    return found


def _home(here: _Level, near: dict[str, list[_Level]], key: str, value: Any) -> Misplaced | None:
    others = here.schema.get("additionalProperties", True)
    entry = here.below(ANY_NAME, {})
    name = key if key in near or not here.unread else nearest(key, near) or key
    if (name not in near and key not in entry.known) or key in here.schema.get("x-unknown", ()):
        return None
    valid = others is True or (others is not False and _fits(value, others))
    for level in [*near.get(name, ()), *([entry] if key in entry.known and not valid else [])]:
        wanted = level.known[name]
        if _fits(value, wanted) or _fits(value, wanted.get("items", _NOTHING)) or (here.unread and name == key and level.path[:-1] == here.path):
            return Misplaced((*here.path, key), (*level.path, name), valid)
    return None


def _fits(value: Any, schema: Schema) -> bool:
    return next(deviations(value, schema), None) is None

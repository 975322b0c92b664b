# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema of a database, as a flat list of its tables, columns and constraints. It holds no values of rows."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, fields
from enum import StrEnum
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

_UNUSUAL = re.compile(r"[^\w-]")
_DEFAULT_SCHEMAS = ("", "public")


class Kind(StrEnum):
    TABLE = "table"
    PARTITION = "partition"
    VIEW = "view"
    COLUMN = "column"
    UNIQUE = "unique constraint"
    FOREIGN_KEY = "foreign key"
    CHECK = "check constraint"


RELATIONS = (Kind.TABLE, Kind.PARTITION, Kind.VIEW)
CONSTRAINTS = (Kind.UNIQUE, Kind.FOREIGN_KEY, Kind.CHECK)
VERSIONED, UNREAD = "versioned", "unread"
Place = tuple[str, str]
"""The schema and the name of a table or view."""
Key = tuple[str, str, str, str]


@dataclass(frozen=True)
class Element:
    """A table or view, or one of its columns or constraints. Only the last two have a ``name`` beside the ``table``.

    ``id`` outlasts a rename; it is empty if the server has none. ``type``: that of a column; a table's is
    ``VERSIONED`` or empty. ``type_id``: that of a type which the service has defined, and may alter in place.
    ``filled``: the server gives the column a value if an insert names none. ``derived``: its values follow from others.
    ``columns``: those of a constraint. ``rule``: a digest of what else it does; ``UNREAD`` if a lock has hidden that.
    """

    kind: Kind
    schema: str
    table: str
    name: str = ""
    id: str = ""
    type: str = ""
    required: bool = False
    filled: bool = False
    derived: bool = False
    columns: tuple[str, ...] = ()
    rule: str = ""
    type_id: str = ""

    @property
    def place(self) -> Place:
        return self.schema, self.table

    @property
    def is_relation(self) -> bool:
        return self.kind in RELATIONS

    @property
    def key(self) -> Key:
        """A table keeps its key if it becomes a partition."""
        return self.schema, self.table, Kind.TABLE if self.kind is Kind.PARTITION else self.kind, self.name

    @property
    def table_title(self) -> str:
        schema = [] if self.schema in _DEFAULT_SCHEMAS else [self.schema]
        return ".".join(map(shown, [*schema, self.table]))

    @property
    def title(self) -> str:
        """The name for people, such as ``articles.body``."""
        return self.table_title if self.is_relation else f"{self.table_title}.{shown(self.name)}"

    def does_the_same(self, other: Element) -> bool:
        """Compare two constraints, whatever their names and tables."""
        is_same_rule = self.rule == other.rule or UNREAD in (self.rule, other.rule)
        return (self.kind, self.columns) == (other.kind, other.columns) and is_same_rule

    def to_json(self) -> dict[str, Any]:
        given = asdict(self) | {"kind": str(self.kind), "columns": list(self.columns)}
        return {name: value for name, value in given.items() if value}

    @classmethod
    def from_json(cls, value: Any) -> Element:
        """Raise ``InvalidInput`` for a value of another shape. Leave out unknown fields."""
        given = mapping(value)
        blank = cls(member(Kind, given.get("kind")), "", "", columns=tuple(texts(given.get("columns", []))))
        found = {each.name: getattr(blank, each.name) for each in fields(cls)}
        for name in (found.keys() & given.keys()) - {"kind", "columns"}:
            found[name] = of_type(type(found[name]), given[name])
        return cls(**found)


@dataclass(frozen=True)
class Catalog:
    """``origin`` names the database. Ids of elements can only be compared within the same one."""

    elements: tuple[Element, ...] = ()
    origin: str = ""

    @cached_property
    def by_key(self) -> Mapping[Key, Element]:
        return {element.key: element for element in self.elements}

    @cached_property
    def relations(self) -> list[Element]:
        return [element for element in self.elements if element.is_relation]

    def members(self, relation: Element) -> list[Element]:
        """Return the columns and constraints of a table or view."""
        return self._members.get(relation.place, [])

    @cached_property
    def _members(self) -> Mapping[Place, list[Element]]:
        found = defaultdict(list)
        for element in self.elements:
            if not element.is_relation:
                found[element.place].append(element)
        return found

    def to_json(self) -> dict[str, Any]:
        return {"origin": self.origin, "elements": [element.to_json() for element in self.elements]}

    @classmethod
    def from_json(cls, value: Any) -> Catalog:
        given = mapping(value)
        return cls.of(map(Element.from_json, of_type(list, given.get("elements"))), of_type(str, given.get("origin")))

    @classmethod
    def of(cls, elements: Iterable[Element], origin: str = "") -> Catalog:
        return cls(tuple(sorted(elements, key=lambda element: element.key)), origin)


def shown(name: str) -> str:
    """Escape unusual characters as in a URL. So a name is one word, in a message and on a command line."""
    return printable(_UNUSUAL.sub(_escaped, name))


def _escaped(character: re.Match[str]) -> str:
    return "".join(f"%{byte:02X}" for byte in character[0].encode(errors="backslashreplace"))


def of_type(wanted: type, value: Any) -> Any:
    """Return a stored value, or raise ``InvalidInput``."""
    if not isinstance(value, wanted):
        raise InvalidInput(f"a stored schema has a {type(value).__name__} in the place of a {wanted.__name__}")
    return value


def mapping(value: Any) -> Mapping[str, Any]:
    found: Mapping[str, Any] = of_type(Mapping, value)
    return found


def texts(value: Any) -> list[str]:
    return [of_type(str, item) for item in of_type(list, value)]


def member(choices: type[StrEnum], value: Any) -> Any:
    try:
        return choices(value)
    except ValueError:
        raise InvalidInput(f"a stored schema has an unknown {choices.__name__.lower()}") from None

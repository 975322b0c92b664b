# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Foretell what a version's migration will do in an environment, from what it did in the one before. Pure functions.

The edits of the earlier environment are repeated on this one's own catalog, from the last step that it has. So the
versions that it skips count, and the tables that only it has stay.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.schema import edits, steps
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.catalog import Catalog, Element, Kind, mapping, of_type, texts
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.changes import LOSES, Action, Change, Finding, compare, retyped, worst_first
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.edits import Edit
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.record import Record
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.steps import Catalogs, Step


@dataclass(frozen=True)
class Trail:
    """The steps up to a version, and the names of the tables and columns after them. A verification signs it."""

    steps: tuple[Step, ...]
    names: Catalogs

    @classmethod
    def of(cls, record: Record, image: str) -> Trail | None:
        """Return None if the record has no completed migration of this image, or no database."""
        count = steps.count_for(record.steps, image)
        if count is None or not record.catalogs:
            return None
        later = record.steps[count:]
        names = {name: steps.undone(catalog, later, name)[0] for name, catalog in record.catalogs.items()}
        return cls(tuple(replace(step, job="", point="") for step in record.steps[:count]), names)

    def to_json(self) -> dict[str, Any]:
        tables = {database: list(_listed(catalog)) for database, catalog in self.names.items()}
        return {"steps": [step.to_json() for step in self.steps], "tables": tables}

    @classmethod
    def from_json(cls, value: Any) -> Trail:
        given = mapping(value)
        names = {database: Catalog.of(_named(tables)) for database, tables in mapping(given.get("tables")).items()}
        return cls(tuple(map(Step.from_json, of_type(list, given.get("steps")))), names)


def _listed(catalog: Catalog) -> Iterator[dict[str, Any]]:
    for table in (relation for relation in catalog.relations if relation.kind is Kind.TABLE):
        columns = [element.name for element in catalog.members(table) if element.kind is Kind.COLUMN]
        yield {"schema": table.schema, "table": table.table, "columns": columns}


def _named(tables: Any) -> Iterator[Element]:
    for given in map(mapping, of_type(list, tables)):
        schema, table = (of_type(str, given.get(name)) for name in ("schema", "table"))
        yield Element(Kind.TABLE, schema, table)
        yield from (Element(Kind.COLUMN, schema, table, column) for column in texts(given.get("columns")))


@dataclass(frozen=True)
class Prediction:
    """The changes by database. Unless the trail is ``complete``, migrations may be missing in it.

    ``only_here``: the tables and columns that only this environment has. Nothing has shown what happens to them.
    ``unmatched``: the elements whose edits fit nothing here. The migration may do something else in their place.
    """

    changes: Mapping[str, tuple[Change, ...]]
    complete: bool
    only_here: tuple[str, ...] = ()
    unmatched: tuple[str, ...] = ()


def predict(trail: Trail, running: str, live: Catalogs) -> Prediction:
    """``running``: the image that serves here, or "". ``live``: the catalogs here, as far as they could be read."""
    count = steps.count_for(trail.steps, running)
    # After a restore, or a hotfix from an older branch, the data has fewer steps than the version that serves.
    pending = trail.steps[min(count or 0, steps.count_in(trail.steps, live)) :]
    is_empty = not running and not any(catalog.elements for catalog in live.values())
    complete = is_empty or (count is not None and all(step.is_known for step in pending))
    changes, only_here = {}, []
    unmatched: list[str] = []
    for name, names in trail.names.items():
        assumed = steps.undone(names, pending, name)[0] if running else Catalog()
        migrations = steps.edits_of(pending, name)
        states = edits.states(live.get(name, assumed), migrations)
        before, after = states[0], states[-1]
        beyond = _beyond(before, after, names)
        doubts = [] if complete else [column for column in beyond if not column.is_relation]
        at_stake = dict.fromkeys([*doubts, *_dropped_in_other_schemas(before, beyond, names, migrations)])
        may_drop = [Change(Action.MAY_DROP, LOSES, element) for element in at_stake]
        changes[name] = worst_first([*compare(before, after), *_passing_types(states), *may_drop])
        only_here += [element.title for element in beyond if element not in at_stake]
        unmatched += _unmatched(states, migrations) if name in live and not is_empty else []
    return Prediction(changes, complete, tuple(only_here), tuple(dict.fromkeys(unmatched)))


def _passing_types(states: Sequence[Catalog]) -> Iterator[Change]:
    """Yield the types that a column has only on the way. A later step does not bring back what they cut or round."""
    first, last = ({element.id: element for element in state.elements} for state in (states[0], states[-1]))
    seen = set()
    for column in (element for state in states[1:-1] for element in state.elements if element.kind is Kind.COLUMN):
        old, new = first.get(column.id), last.get(column.id)
        if old and new and column.type not in (old.type, new.type) and (column.id, column.type) not in seen:
            seen.add((column.id, column.type))
            if (change := retyped(old, column)).is_in_doubt:
                yield change


def _beyond(before: Catalog, after: Catalog, names: Catalog) -> list[Element]:
    """Return the tables and columns that no known step drops, although the earlier environment lacks them."""
    present = {element.id: element for element in before.elements}
    shared = {table.place for table in names.relations if names.members(table)}
    found = []
    for element in (each for each in after.elements if each.id in present and each.key not in names.by_key):
        is_stored = element.kind is Kind.COLUMN and not element.derived
        if element.kind is Kind.TABLE or (is_stored and element.place in shared):
            found.append(present[element.id])
    return found


def _dropped_in_other_schemas(
    before: Catalog,
    beyond: Sequence[Element],
    names: Catalog,
    migrations: Sequence[Sequence[Edit]],
) -> Iterator[Element]:
    """Yield the namesakes of dropped tables and columns in schemas that only this environment has, as for tenants."""
    dropped = {edit.before.key[1:] for made in migrations for edit in made if edit.before and not edit.after}
    shared = {table.schema for table in names.relations}
    for table in (element for element in beyond if element.is_relation and element.schema not in shared):
        columns = [each for each in before.members(table) if each.kind is Kind.COLUMN and not each.derived]
        yield from (element for element in (table, *columns) if element.key[1:] in dropped)


def _unmatched(states: Sequence[Catalog], migrations: Sequence[Sequence[Edit]]) -> Iterator[str]:
    """An edit has no members for a new table. So later edits of that table can't be matched, and need not be."""
    old_tables = {table.id for table in states[0].relations}
    for before, after, made in zip(states, states[1:], migrations, strict=False):
        new_tables = {table.place for table in (*before.relations, *after.relations) if table.id not in old_tables}
        for edit in made:
            element = edit.before or edit.after
            has_start = edit.before is not None and edit.before.key in before.by_key
            has_result = edit.after is not None and edit.after.key in after.by_key
            if element and not (has_start or has_result or element.place in new_tables):
                yield element.title


@dataclass(frozen=True)
class Forecast:
    """The changes that a plan expects in the databases of a service. ``unexamined``: for people, what it can't know."""

    service: str
    findings: tuple[Finding, ...] = ()
    unexamined: tuple[str, ...] = ()

    def to_json(self) -> dict[str, Any]:
        findings = [finding.to_json() for finding in self.findings]
        return {"service": self.service, "findings": findings, "unexamined": list(self.unexamined)}

    @classmethod
    def from_json(cls, value: Any) -> Forecast:
        given = mapping(value)
        findings = tuple(map(Finding.from_json, of_type(list, given.get("findings"))))
        return cls(of_type(str, given.get("service")), findings, tuple(texts(given.get("unexamined"))))


def losses(forecasts: Sequence[Forecast]) -> tuple[str, ...]:
    """Return the names of all that is lost."""
    return tuple(sorted({finding.loss for forecast in forecasts for finding in forecast.findings} - {""}))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name what a migration has lost or broken on a copy. Pure functions.

These texts are signed and kept. So they have names of tables and of declared paths, and counts. They have no log and
no path from a page, which may both quote rows.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import listed
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import changes
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.catalog import Catalog, Element, Key, Kind
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import BreakingChange
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.comparison import Difference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import ASSET_ROLES, Role

LOSES, BREAKS, LOCKS, UNTRIED = "loses", "breaks", "locks", "untried"
_UNUSUAL = re.compile(r"[^\w./:%-]", re.ASCII)


@dataclass(frozen=True)
class Contents:
    """``counts``: the rows of tables and the values of columns, by title. It lacks those that took too long.

    ``checksums``: of the values of columns, likewise. After a migration, only of those in ``converted``.
    """

    catalog: Catalog
    counts: Mapping[str, int]
    checksums: Mapping[str, int] = field(default_factory=dict)

    @property
    def tables(self) -> list[Element]:
        return [element for element in countable(self.catalog) if element.is_relation]

    @property
    def uncounted(self) -> list[str]:
        return [table.title for table in self.tables if table.title not in self.counts]


def breaking_change(word: str, subject: str, text: str) -> BreakingChange:
    """People type the name, so a digest stands for all in it that a shell or a template would read."""
    plain = _UNUSUAL.sub("_", subject)
    digest = "" if plain == subject else f"-{hashlib.sha256(subject.encode()).hexdigest()[:8]}"
    return BreakingChange(f"{word}:{plain}{digest}", text)


def countable(catalog: Catalog) -> list[Element]:
    """Return the tables, each followed by the columns that store values. A table counts for its partitions."""
    found = []
    for table in (relation for relation in catalog.relations if relation.kind is Kind.TABLE):
        columns = [member for member in catalog.members(table) if member.kind is Kind.COLUMN and not member.derived]
        found += [table, *columns]
    return found


def converted(before: Catalog, after: Catalog) -> list[tuple[Element, str]]:
    """Return the columns whose values a migration has converted, each with its former type."""
    found = []
    for change in changes.compare(before, after):
        old, new = change.element, change.after
        if change.action is not changes.Action.RETYPE or new is None or old.derived:
            continue
        if change.is_in_doubt or not changes.is_altered_in_place(old, new):
            found.append((new, old.type))
    return found


def _decided(change: changes.Change, before: Contents, after: Contents) -> changes.Change:
    """Let the values judge a new type, however the migration has converted them. Other rows spoil a checksum."""
    if change.action is not changes.Action.RETYPE or change.after is None:
        return change
    old, new = before.checksums.get(change.name), after.checksums.get(change.after.title)
    has_as_many = before.counts.get(change.name) == after.counts.get(change.after.title)
    if old is None or new is None or (old != new and not has_as_many):
        return change
    return change.decided(keeps=old == new)


def _changes(before: Contents, after: Contents) -> list[changes.Change]:
    return [_decided(change, before, after) for change in changes.compare(before.catalog, after.catalog)]


def gaps(before: Contents, after: Contents) -> Iterator[str]:
    if uncounted := sorted({*before.uncounted, *after.uncounted}):
        yield f"the number of rows in {listed(uncounted)}"
    asked = {column for column, _ in converted(before.catalog, after.catalog)}
    retyped = [change for change in _changes(before, after) if change.action is changes.Action.RETYPE]
    unknown = [change.name for change in retyped if change.after in asked and change.keeps is None]
    if unknown:
        yield f"whether the values of {listed(unknown)} have survived the new type"


def of_database(name: str, before: Contents, after: Contents) -> list[BreakingChange]:
    """The counts show what the schema can't: a migration that deletes rows, or empties a column."""
    found = _changes(before, after)
    harms = []
    for change in found:
        if change.risk is changes.LOSES:
            is_counted = change.keeps is None and change.action is not changes.Action.DROP_HISTORY
            text = change.text(before.counts.get(change.name) if is_counted else None)
            harms.append(breaking_change(LOSES, f"{name}/{change.name}", f"the migration {text}"))
        elif change.risk is changes.BREAKS:
            text = f"the migration {change.text()}, which may break the running version"
            harms.append(breaking_change(BREAKS, f"{name}/{change.name}", text))
    named = {each.name for each in harms}
    renamed = {change.element.key: change.after for change in found if change.action is changes.Action.RENAME}
    return harms + [each for each in _emptied(name, before, after, renamed) if each.name not in named]


def _emptied(
    name: str,
    before: Contents,
    after: Contents,
    renamed: Mapping[Key, Element | None],
) -> Iterator[BreakingChange]:
    deleted_rows, table = 0, None
    for element in countable(before.catalog):
        now = renamed.get(element.key) or element
        if element.is_relation:
            deleted_rows, table = 0, now
        elif table:
            now = replace(now, schema=table.schema, table=table.table)
        had, has = before.counts.get(element.title), after.counts.get(now.title)
        if had is None or has is None or had - has <= deleted_rows:
            continue
        if element.is_relation:
            deleted_rows = had - has
        what = "rows" if element.is_relation else "values"
        text = f"the migration deletes {had - has:,} of the {had:,} {what} of {element.title}"
        yield breaking_change(LOSES, f"{name}/{element.title}", text)


def of_start(service: str) -> BreakingChange:
    return breaking_change(BREAKS, f"{service}:start", f"the running version of {service} does not start")


def of_pages(service: str, worse: Sequence[Difference], lost: Sequence[str]) -> list[BreakingChange]:
    """Return the harms to a running version. ``lost``: the paths of further requests without a good answer."""
    start = f"the running version of {service} breaks"
    return [breaking_change(BREAKS, f"{service}:{name}", f"{start}: {text}") for name, text in _faults(worse, lost)]


def told(worse: Sequence[Difference], lost: Sequence[str]) -> list[str]:
    return [text for _, text in _faults(worse, lost)]


def _faults(worse: Sequence[Difference], lost: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield a name and a text for each declared path. All that a page refers to is only counted."""
    declared = [page for page in worse if page.page.role not in (*ASSET_ROLES, Role.LINK)]
    yield from ((page.path or "login", page.line) for page in declared)
    yield from ((path, f"{path} gives no good answer") for path in lost)
    referred = [page.page for page in worse if page not in declared]
    for (role, is_slower), count in Counter((page.role, page.is_slower) for page in referred).items():
        verbs = ("is far slower", "are far slower") if is_slower else ("fails", "fail")
        yield f"{role}s", f"{count} of its {role}s {verbs[count > 1]}"

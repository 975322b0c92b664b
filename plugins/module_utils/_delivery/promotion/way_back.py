# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell from the ledger which services an environment had after a version was promoted, and at which versions. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import check_spelling
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record

_LISTED = 15  # versions in a message


@dataclass(frozen=True)
class Then:
    """``records``: by service, the release that it had; those of the version itself come first. ``others``: the services that ran without a record.

    ``line``: the line of the ledger with which the version was complete. ``doubtful``: services that are gone today, and may have run then.
    """

    records: Mapping[str, Record]
    others: frozenset[str]
    line: int
    doubtful: Mapping[str, Record]


def after(record: Record) -> Mapping[str, Any]:
    said: Mapping[str, Any] = record.statement.predicate["after"]
    return said


def then(records: Sequence[Record], version: str, running: Collection[str]) -> Then:
    """Return the state after the last promotion of a version. ``running``: today's services. Raise ``NotFound`` if it has no record."""
    own = [each for each in records if each.release["version"] == version]
    if not own:
        raise never_recorded(records, version, "")
    # A rollback of a single service records the version again, beside later versions of the others.
    last = ([each for each in own if not after(each).get("rollback")] or own)[-1]
    found = {each.service: each for each in own}
    earlier = [each for each in records if each.sequence < last.sequence and each.service not in found]
    beside, doubtful = after(last).get("beside"), {}
    if beside is None:
        beside = _guessed(records, earlier, running)
        doubtful = {each.service: each for each in earlier if each.service not in running}
    # Services that had this version may have been renamed or removed before its last promotion.
    elif gone := found.keys() - {*beside, *_together(records, last)}:
        found = {name: each for name, each in found.items() if name not in gone}
    found |= {each.service: each for each in earlier if beside.get(each.service) == each.release["version"]}
    return Then(found, frozenset(beside.keys() - found.keys()), last.sequence, doubtful)


def _guessed(records: Sequence[Record], earlier: Sequence[Record], running: Collection[str]) -> dict[str, str]:
    """Guess the other services for a record that does not name them.

    Take those that still run, unless a first record shows that they came later.
    """
    first = {each.service: each for each in reversed(records)}
    known = {each.service: each.release["version"] for each in earlier}
    return {name: known.get(name, "") for name in running if name in known or name not in first or first[name].statement.predicate["before"]}


def removed(records: Sequence[Record]) -> set[str]:
    """Return the recorded services that the environment did not have any more at its last record."""
    beside = after(records[-1]).get("beside") if records else None
    return set() if beside is None else {each.service for each in records} - {*beside, *_together(records, records[-1])}


def never_recorded(records: Sequence[Record], version: str, service: str) -> NotFound:
    """Return the error for a version without a record, of one service or ("") of any. Raise for a misspelt one."""
    known = list(dict.fromkeys(each.release["version"] for each in reversed(records) if service in ("", each.service)))
    check_spelling(version, known)
    more = f", and {len(known) - _LISTED} older ones" if len(known) > _LISTED else ""
    choice = f"choose one of {', '.join(known[:_LISTED])}{more}" if known else "there is none"
    if records and not known:
        choice = f"the recorded services are {', '.join(sorted({each.service for each in records}))}"
    return NotFound(f"{f'{service} {version}'.strip()} was never promoted to this environment, and a rollback needs a recorded release: {choice}")


def _together(records: Sequence[Record], last: Record) -> set[str]:
    return {each.service for each in records if each.statement.predicate["plan"] == last.statement.predicate["plan"]}


def is_recent(records: Sequence[Record], service: str, version: str, digest: str) -> bool:
    """Tell whether this is the last recorded release of a service, or the one before it."""
    newest_first = [(each.release["version"], each.digest) for each in reversed(records) if each.service == service]
    return (version, digest) in list(dict.fromkeys(newest_first))[:2]

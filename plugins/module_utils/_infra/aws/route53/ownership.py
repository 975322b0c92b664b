# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide the changes that give records to external-dns, take them back, or remove them. Pure.

external-dns only touches a record that has its mark. So a name changes hands by its marks alone, and never stops resolving.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import Record, found, host, target
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import TYPES, Registry, owner

Set = Mapping[str, Any]
"""A ResourceRecordSet of Route 53."""


@dataclass(frozen=True)
class Change:
    """``before`` is None for a new record, and ``after`` for one to delete."""

    before: Set | None
    after: Set | None = None


@dataclass(frozen=True)
class OwnershipSpec:
    """``alias``: the load balancer of ``names``, if there is one. ``exclusive``: all records of the registry's owner belong to this environment."""

    registry: Registry
    names: Sequence[str] = ()
    alias: Mapping[str, Any] | None = None
    targets: Sequence[str] = ()
    exclusive: bool = False
    dual_stack: bool = False
    overwrite: bool = False

    def reached_by(self, record: Set) -> bool:
        """Whether the record is an alias of one of the environment's load balancers."""
        balancers = [*self.targets, *([self.alias["dns_name"]] if self.alias else [])]
        return "AliasTarget" in record and "SetIdentifier" not in record and target(record) in map(host, balancers)


class Records:
    """The records of a zone, by name."""

    def __init__(self, everything: Sequence[Set], registry: Registry) -> None:
        self._registry = registry
        self._by_name: dict[str, list[Set]] = {}
        for each in everything:
            self._by_name.setdefault(host(each["Name"]), []).append(each)

    def of(self, name: str) -> list[Set]:
        """Return the records that lead a name somewhere."""
        return [each for each in self._by_name.get(name, ()) if each["Type"] in TYPES]

    def text(self, name: str) -> Set | None:
        return next((each for each in self._by_name.get(name, ()) if each["Type"] == "TXT" and "SetIdentifier" not in each), None)

    def marks(self, name: str) -> list[Set]:
        return [each for kind in TYPES if (each := self.text(self._registry.mark(name, kind))) and owner(each)]

    def owners(self, name: str) -> set[str]:
        return set(map(owner, self.marks(name)))

    def owned(self) -> list[str]:
        """Return the names that have only marks of the registry's owner."""
        return sorted(name for name in self._by_name if self.owners(name) == {self._registry.owner})


def hand_over(wanted: OwnershipSpec, there: Records) -> Iterator[Change]:
    """Mark the records that lead to the load balancer. Raises ``Conflict`` for a name of others, which external-dns would skip in silence."""
    for name in wanted.names if wanted.alias else ():
        records, ours = there.of(name), there.owners(name) == {wanted.registry.owner}
        if not records:
            # external-dns would create the record, keep the old mark, and never touch the record again.
            yield from (Change(each) for each in there.marks(name) if not ours)
            continue
        for record in records:
            if not wanted.reached_by(record):
                _check(wanted, record, ours and wanted.exclusive, there.owners(name))
                yield Change(record, _alias(wanted, record))
        needed = {wanted.registry.mark_of_alias(name, each["Type"]) for each in records}
        yield from (Change(each) for each in there.marks(name) if owner(each) != wanted.registry.owner and host(each["Name"]) not in needed)
        yield from (change for mark in sorted(needed) if (change := _mark(wanted.registry, mark, there)))


def take_back(wanted: OwnershipSpec, there: Records) -> Iterator[Change]:
    """Remove the marks of the names that lead to the load balancer, and leave their records as ``route53_record`` writes them."""
    for name in there.owned():
        records = there.of(name)
        if not (wanted.exclusive or name in wanted.names) or not all(map(wanted.reached_by, records)):
            continue
        yield from map(Change, there.marks(name))
        for record in records:
            if record["Type"] == "AAAA" and not wanted.dual_stack:
                yield Change(record)
            elif wanted.alias and found(record).state() != found(_alias(wanted, record)).state():
                yield Change(record, _alias(wanted, record))


def remove(wanted: OwnershipSpec, there: Records) -> Iterator[Change]:
    """Delete the environment's records with their marks. After a failover, its names lead elsewhere and have another owner: those stay."""
    owned = there.owned() if wanted.exclusive else []
    for name in sorted({*owned, *wanted.names}):
        records = there.of(name)
        doomed = [each for each in records if (name in owned and "SetIdentifier" not in each) or wanted.reached_by(each)]
        yield from map(Change, [*doomed, *(there.marks(name) if doomed == records else ())])


def unpublished(wanted: OwnershipSpec, there: Records) -> list[str]:
    """Return the names that do not lead to the load balancer yet."""
    return [name for name in wanted.names if not any(map(wanted.reached_by, there.of(name)))]


def _check(wanted: OwnershipSpec, record: Set, ours: bool, owners: set[str]) -> None:
    key = found(record).key
    if "SetIdentifier" in record or record["Type"] == "CNAME":
        kind = "has a routing policy" if "SetIdentifier" in record else "is no alias"
        raise Conflict(f"{key} {kind} and stays as it is; delete it there or choose another name", record=key)
    if not (ours or wanted.overwrite):
        whose = f" (external-dns manages it for {min(owners)})" if owners else ""
        raise Conflict(f"{key} leads to {target(record)}{whose}; choose another name, or set ingress_aws.overwrite_records: true to replace it", record=key)


def _alias(wanted: OwnershipSpec, record: Set) -> Set:
    return Record(host(record["Name"]), record["Type"], alias=wanted.alias).set()


def _mark(registry: Registry, name: str, there: Records) -> Change | None:
    before = there.text(name)
    if before and not owner(before):
        raise Conflict(f"{name} TXT has other content, but external-dns needs this name for its mark; delete the record", record=f"{name} TXT")
    # external-dns deletes a mark with the TTL of an alias, 300 s, and Route 53 refuses that if the TTL differs.
    return None if before and owner(before) == registry.owner else Change(before, Record(name, "TXT", 300, (registry.text,)).set())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage records without changing those of others (module ``route53_record``)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import Record, found, host
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.zones import Zone
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import owner

Sets = Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Result(Converged):
    """``records``: name and type of each requested record."""

    zone: str = ""
    zone_id: str = ""
    records: list[dict[str, str]] = field(default_factory=list)


@dataclass(frozen=True)
class Change:
    """Change of a record. ``action``: UPSERT or DELETE with ``set``; "" if nothing differs."""

    record: Record
    before: Mapping[str, Any]
    after: Mapping[str, Any]
    action: str = ""
    set: Mapping[str, Any] = field(default_factory=dict)


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    zone = zones.find(aws, request.place)
    zone.check(record.name for record in request.records)
    names = sorted({record.name for record in request.records})
    there = dict(zip(names, aws.together(lambda name: _at(aws, zone, name), names), strict=True))
    changes = [_decide(request, record, there[record.name], zone) for record in request.records]
    todo = [change for change in changes if change.action]
    if todo and not check_mode:
        submit(aws, zone, [{"Action": each.action, "ResourceRecordSet": each.set} for each in todo], request.timeout, request.wait)
    return Result(
        before={change.record.key: dict(change.before) for change in changes},
        after={change.record.key: dict(change.after) for change in changes},
        actions=tuple(f"{'set' if change.action == 'UPSERT' else 'delete'} {change.record.key} in zone {zone.name}" for change in todo),
        zone=zone.name,
        zone_id=zone.id,
        records=[{"name": record.name, "type": record.type} for record in request.records if request.present],
    )


def _at(aws: Aws, zone: Zone, name: str) -> Sets:
    """Return all records of a name. They are listed in order of their names, so this takes one call even in a large zone."""
    if zone.id == LATER:
        return []
    answer = aws.call("route53", "list_resource_record_sets", HostedZoneId=zone.id, StartRecordName=f"{name}.", MaxItems="100")
    return [each for each in answer["ResourceRecordSets"] if host(each["Name"]) == name]


def _decide(request: Request, record: Record, there: Sets, zone: Zone) -> Change:
    same = [each for each in there if each["Type"] == record.type]
    where = f"{record.key} in zone {zone.name}"
    _refuse_routed(record, same, where)
    before = found(same[0]) if same else None
    differs = bool(before and record.has_content and before.state() != record.state())
    if before and differs and not request.overwrite:
        raise Conflict(f"{where} exists with different content{_owner(there)}: {_content(before)}; set overwrite: true to replace it", record=record.key)
    now = before.state() if before else {}
    if not request.present:
        return Change(record, now, {}, "DELETE", same[0]) if before else Change(record, {}, {})
    others = [each["Type"] for each in there if "CNAME" in (record.type, each["Type"]) and each["Type"] != record.type]
    if others:
        raise Conflict(f"{where} can't exist beside {', '.join(others)} of the same name (RFC 1034, 3.6.2); delete one of them", record=record.key)
    if before and not differs:
        return Change(record, now, now)
    return Change(record, now, record.state(), "UPSERT", record.set())


def _refuse_routed(record: Record, same: Sets, where: str) -> None:
    if routed := [each["SetIdentifier"] for each in same if "SetIdentifier" in each]:
        problem = f"{where} has a routing policy ({', '.join(routed)}) and stays as it is"
        raise Conflict(f"{problem}; delete it there or choose another name", record=record.key)


def _content(record: Record) -> str:
    state = record.state()
    return f"alias of {state['alias']['dns_name']}" if record.alias else f"{', '.join(state['values'])} (ttl {state['ttl']})"


def _owner(there: Sets) -> str:
    """Return a hint if a TXT record of external-dns names an owner for the name."""
    owners = list(filter(None, map(owner, there)))
    return f" (external-dns manages it for {owners[0]})" if owners else ""


def submit(aws: Aws, zone: Zone, changes: Sets, timeout: float, waits: bool = True) -> None:
    """Make the changes in one transaction, and wait until all name servers have them."""
    batch = {"Comment": "slipway", "Changes": list(changes)}
    asked = aws.call("route53", "change_resource_record_sets", HostedZoneId=zone.id, ChangeBatch=batch)["ChangeInfo"]
    if not waits or asked["Status"] == "INSYNC":
        return

    def look() -> wait.Seen[None]:
        status = aws.call("route53", "get_change", Id=asked["Id"])["ChangeInfo"]["Status"]
        return wait.Seen(None, status, done=status == "INSYNC")

    wait.until_done(aws, f"records of zone {zone.name}", look, timeout)

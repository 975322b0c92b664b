# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Route 53: each change has its own id, and is PENDING until all name servers have it (API reference, GetChange).

CREATE needs a free name, and DELETE the record's present content (ChangeResourceRecordSets). moto compares both with its journal of past changes.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from moto.core.responses import ActionResult
from moto.route53.exceptions import Route53ClientError
from moto.route53.responses import Route53

from simulator.backend import Backend

SPREADS = timedelta(seconds=30)


@dataclass
class Changes:
    """The submission time of each change, by id."""

    asked: dict[str, datetime] = field(default_factory=dict)


class Dns(Backend, Route53):
    def change_resource_record_sets(self) -> ActionResult:
        zone = self.backend.get_hosted_zone(self._get_param("HostedZoneId"))
        changes = self._get_param("ChangeBatch.Changes")
        _check(zone.rrsets, changes)
        zone.rr_changes.clear()
        for each in changes:
            if each["Action"] == "DELETE":
                zone.rr_changes.append({"Action": "UPSERT", "ResourceRecordSet": dict(each["ResourceRecordSet"])})
        super().change_resource_record_sets()
        asked = self.state(Changes).asked
        change = f"/change/C{len(asked):013d}"
        asked[change] = self.clock.now()
        return self._change(change)

    def get_change(self) -> ActionResult:
        change = f"/change/{self._get_param('Id').removeprefix('/change/')}"
        if change not in self.state(Changes).asked:
            raise Route53ClientError("NoSuchChange", f"Could not find resource with ID: {change}")
        return self._change(change)

    def _change(self, change: str) -> ActionResult:
        at = self.state(Changes).asked[change]
        status = "INSYNC" if self.clock.now() >= at + SPREADS else "PENDING"
        return ActionResult({"ChangeInfo": {"Id": change, "Status": status, "SubmittedAt": at}})


def _check(records: list[Any], changes: list[dict[str, Any]]) -> None:
    there = {(_plain(each.name), each.type, each.set_identifier): _content(each.ttl, each.records, each.alias_target) for each in records}
    for change in changes:
        action, asked = change["Action"], change["ResourceRecordSet"]
        key = (_plain(asked["Name"]), asked["Type"], asked.get("SetIdentifier"))
        content = _content(asked.get("TTL"), [each["Value"] for each in asked.get("ResourceRecords") or ()], asked.get("AliasTarget"))
        tried = f"Tried to {action.lower()} resource record set [name='{key[0]}.', type='{key[1]}'] but"
        if action == "CREATE" and key in there:
            raise Route53ClientError("InvalidChangeBatch", f"{tried} it already exists")
        if action != "DELETE":
            there[key] = content
        elif (before := there.pop(key, None)) != content:
            raise Route53ClientError("InvalidChangeBatch", f"{tried} {'the values provided do not match the current values' if before else 'it was not found'}")


def _content(ttl: Any, values: list[str], alias: dict[str, Any] | None) -> tuple[Any, ...]:
    return (_plain(alias["DNSName"]), alias["HostedZoneId"], alias["EvaluateTargetHealth"]) if alias else (ttl, sorted(values))


def _plain(name: str) -> str:
    return name.lower().removesuffix(".").replace("\\052", "*")

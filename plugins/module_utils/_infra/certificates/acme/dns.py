# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the TXT records of dns-01 with a program of the user's or with Route 53."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import HTTP, Challenge
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.proof import ExternalServer, OwnServer, Records, Solver, Webroot

_HOOK = 300.0  # seconds for a program to write or remove a record
_SPREAD = 300.0  # seconds for Route 53 to update all of its name servers; it takes about one minute
_TTL = 60


def solver(challenge: Challenge, sleep: Callable[[float], None], progress: Callable[[str], None]) -> Solver:
    """Create the solver for the requested challenge."""
    if challenge.type == HTTP:
        if challenge.listen:
            return OwnServer(challenge.listen)
        return Webroot(challenge.webroot) if challenge.webroot else ExternalServer()
    if challenge.route53 is not None:
        return Records(Route53(Aws(access(dict(challenge.route53)), progress)).change, challenge.settle, sleep)
    return Records(Hook(challenge.hook), challenge.settle, sleep)


class Hook:
    """Runs ``<program> present|withdraw <name> <value> ...``. ``present`` returns when all values are served; ``withdraw`` removes them."""

    def __init__(self, argv: Sequence[str]) -> None:
        self._argv = argv

    def __call__(self, verb: str, name: str, values: Sequence[str]) -> None:
        command.run([*self._argv, verb, name, *values], deadline=_HOOK)


class Route53:
    """API reference: ListHostedZonesByName, ListResourceRecordSets, ChangeResourceRecordSets, GetChange. Other values of the same record stay."""

    def __init__(self, aws: Aws) -> None:
        self._aws = aws

    def change(self, verb: str, name: str, values: Sequence[str]) -> None:
        zone = self._zone(name)
        before = self._record(zone, name)
        there = {each["Value"] for each in before.get("ResourceRecords", ())} if before else set()
        quoted = {f'"{value}"' for value in values}
        wanted = there | quoted if verb == "present" else there - quoted
        if wanted == there:
            return
        if wanted:
            record = {"Name": name, "Type": "TXT", "TTL": _TTL, "ResourceRecords": [{"Value": value} for value in sorted(wanted)]}
            self._apply(zone, name, "UPSERT", record, wait=verb == "present")
        else:
            self._apply(zone, name, "DELETE", before or {}, wait=False)

    def _zone(self, name: str) -> str:
        """Return the public zone that matches the longest part of the name."""
        zones = self._aws.listed("route53", "list_hosted_zones", "HostedZones")
        public = {each["Name"].rstrip("."): each["Id"] for each in zones if not (each.get("Config") or {}).get("PrivateZone")}
        labels = name.split(".")
        for start in range(len(labels)):
            zone = ".".join(labels[start:])
            if zone in public:
                return str(public[zone])
        raise InvalidInput(f"challenge: this account has no public zone in Route 53 for {name}; choose the account with route53.profile, or use a hook")

    def _record(self, zone: str, name: str) -> dict[str, Any] | None:
        answer = self._aws.call("route53", "list_resource_record_sets", HostedZoneId=zone, StartRecordName=name, StartRecordType="TXT", MaxItems="1")
        return next((each for each in answer["ResourceRecordSets"] if each["Name"].rstrip(".") == name and each["Type"] == "TXT"), None)

    def _apply(self, zone: str, name: str, action: str, record: dict[str, Any], wait: bool) -> None:
        batch = {"Changes": [{"Action": action, "ResourceRecordSet": record}]}
        made = self._aws.call("route53", "change_resource_record_sets", HostedZoneId=zone, ChangeBatch=batch)["ChangeInfo"]["Id"]
        if wait:
            until_done(self._aws, f"record {name}", lambda: self._spread(made), _SPREAD)

    def _spread(self, change: str) -> Seen[None]:
        status = self._aws.call("route53", "get_change", Id=change)["ChangeInfo"]["Status"]
        return Seen(None, status, status == "INSYNC")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the owner of records between Slipway and external-dns (module ``external_dns_records``)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import ownership, zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.ensure import submit
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import Handover
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.ownership import Change, OwnershipSpec, Records, Set
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import found
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.zones import Zone
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import TYPES

_PLANS = {"present": ownership.hand_over, "released": ownership.take_back, "absent": ownership.remove}
_BATCH = 200  # changes; Route 53 takes 1000 values and 32000 characters in a request, and counts an UPSERT twice


@dataclass(frozen=True)
class Result(Converged):
    """``policy``: the IAM policy that external-dns needs for the environment."""

    zone: str = ""
    zone_id: str = ""
    policy: dict[str, Any] = field(default_factory=dict)


def ensure(aws: Aws, request: Handover, check_mode: bool) -> Result:
    try:
        zone = zones.find(aws, request.place)
    except NotFound:
        if request.state == "absent":
            return Result()  # a deleted zone has no records
        raise
    if request.state == "published":
        if not check_mode:
            _wait(aws, zone, request)
        return Result(zone=zone.name, zone_id=zone.id)
    if request.state == "present":
        zone.check(request.wanted.names)
    # external-dns may change a record between our reading and writing. Route 53 then refuses the whole change.
    return wait.eventually(aws, lambda: _converge(aws, zone, request, check_mode), _overtaken, 15)


def _overtaken(error: SlipwayError) -> bool:
    return error.facts.get("code") == "InvalidChangeBatch"


def _converge(aws: Aws, zone: Zone, request: Handover, check_mode: bool) -> Result:
    wanted, there = request.wanted, _read(aws, zone, request.wanted)
    unknown = wanted.alias and wanted.alias["dns_name"] == LATER
    changes = [] if unknown else list(_PLANS[request.state](wanted, there))
    for begin in range(0, 0 if check_mode else len(changes), _BATCH):
        submit(aws, zone, list(map(_asked, changes[begin : begin + _BATCH])), request.timeout)
    keyed = {found(each.after or each.before or {}).key: each for each in changes}
    return Result(
        before={key: _state(each.before) for key, each in keyed.items()},
        after={key: _state(each.after) for key, each in keyed.items()},
        actions=tuple(f"{'set' if each.after else 'delete'} {key} in zone {zone.name}" for key, each in keyed.items()),
        zone=zone.name,
        zone_id=zone.id,
        policy=_policy(aws, zone, sorted(set(_patterns(request, there)))),
    )


def _read(aws: Aws, zone: Zone, wanted: OwnershipSpec) -> Records:
    everything = aws.listed("route53", "list_resource_record_sets", "ResourceRecordSets", HostedZoneId=zone.id) if zone.id != LATER else []
    return Records(everything, wanted.registry)


def _asked(change: Change) -> dict[str, Any]:
    action = "DELETE" if not change.after else "UPSERT" if change.before else "CREATE"
    return {"Action": action, "ResourceRecordSet": change.after or change.before}


def _state(record: Set | None) -> dict[str, Any]:
    return found(record).state() if record else {}


def _patterns(request: Handover, there: Records) -> Iterator[str]:
    """Yield the names that external-dns may change. Those that it owns count too, or it could not delete a name that has left the domain."""
    wanted, domain = request.wanted, request.domain
    if domain:
        yield f"*.{domain}"
    for name in (*wanted.names, *there.owned()):
        yield from (each for each in (name, *(wanted.registry.mark(name, kind) for kind in TYPES)) if not (domain and each.endswith(f".{domain}")))


def _policy(aws: Aws, zone: Zone, names: list[str]) -> dict[str, Any]:
    """Source: Route 53 Developer Guide, "Using IAM policy conditions for fine-grained access control"."""
    arn = f"arn:{aws.partition}:route53:::hostedzone/{zone.id}"
    only = {
        "ForAllValues:StringLike": {"route53:ChangeResourceRecordSetsNormalizedRecordNames": names},
        "ForAllValues:StringEquals": {"route53:ChangeResourceRecordSetsRecordTypes": [*TYPES, "TXT"]},
    }
    statements = [
        {"Effect": "Allow", "Action": "route53:ListHostedZones", "Resource": "*"},
        {"Effect": "Allow", "Action": "route53:ListResourceRecordSets", "Resource": arn},
        *([{"Effect": "Allow", "Action": "route53:ChangeResourceRecordSets", "Resource": arn, "Condition": only}] if names else []),
    ]
    return {"Version": "2012-10-17", "Statement": statements}


def _wait(aws: Aws, zone: Zone, request: Handover) -> None:
    def look() -> wait.Seen[None]:
        missing = ownership.unpublished(request.wanted, _read(aws, zone, request.wanted))
        return wait.Seen(None, f"without {', '.join(missing)}", done=not missing)

    try:
        wait.until_done(aws, f"zone {zone.name}", look, request.timeout)
    except NotReady as error:
        raise NotReady(
            f"zone {zone.name} is still {error.facts['state']} after {request.timeout:.0f} s. external-dns publishes a name once the gateway has accepted "
            "its route: read the log of external-dns, and the status of the HTTPRoute"
        ) from None

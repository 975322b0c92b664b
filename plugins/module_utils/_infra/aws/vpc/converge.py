# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage a network (module ``vpc``). Read, plan, refuse what is impossible, and apply the rest."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc import resources
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.model import (
    ADDRESS,
    ENDPOINT,
    GATEWAY,
    GROUP,
    INTERNET,
    ISOLATED,
    NAT,
    PRIVATE,
    PUBLIC,
    STAGES,
    SUBNET,
    TABLE,
    VPC,
    Change,
    Request,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.plan import plan
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.read import name_of, read
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.refuse import refuse
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.resources import KINDS, Work, retag

Settled = Callable[[Work, str, str], None]


@dataclass(frozen=True)
class Result(Converged):
    """Ids by name: subnets and NAT gateways by zone, endpoints by service. ``isolated_subnets``: by set, ids by zone and CIDRs. Empty after a removal."""

    vpc_id: str = ""
    cidr: str = ""
    zones: list[str] = field(default_factory=list)
    public_subnets: dict[str, str] = field(default_factory=dict)
    private_subnets: dict[str, str] = field(default_factory=dict)
    isolated_subnets: dict[str, dict[str, Any]] = field(default_factory=dict)
    security_groups: dict[str, str] = field(default_factory=dict)
    route_tables: dict[str, str] = field(default_factory=dict)
    nat_gateways: dict[str, str] = field(default_factory=dict)
    nat_addresses: dict[str, str] = field(default_factory=dict)
    endpoints: dict[str, str] = field(default_factory=dict)
    internet_gateway: str = ""


def converge(aws: Aws, request: Request, check_mode: bool) -> Result:
    """Make the network match the request. Raises the errors of refuse.py before any change, and ``NotReady`` with AWS's cause if a resource fails."""
    snapshot = read(aws, request)
    changes = plan(request, snapshot)
    refuse(aws, request, snapshot, changes)
    work = Work(aws, request, snapshot)
    if not check_mode:
        _apply(work, changes)
    return _result(work, changes)


def _apply(work: Work, changes: Sequence[Change]) -> None:
    """Create and change resources in the order of the stages, then delete in reverse order, when nothing refers to them any more."""
    _settle(work, changes)
    different = [change for change in changes if change.before != change.after]
    for stage in STAGES:
        work.aws.together(lambda change: _make(work, change), [each for each in different if each.key[0] in stage and each.after is not None])
    for stage in reversed(STAGES):
        work.aws.together(lambda change: KINDS[change.key[0]].delete(work, change), [each for each in different if each.key[0] in stage and each.after is None])


def _settle(work: Work, changes: Sequence[Change]) -> None:
    """Wait until changes of an interrupted run are complete."""
    wanted = {change.id for change in changes if change.before is not None and change.after is not None}

    def settle(each: tuple[dict[str, str], str, Settled, Settled]) -> None:
        raw, field, ready, gone = each
        name, state = name_of(work.request, raw), raw["State"].lower()
        if state == "deleting" and name:
            gone(work, raw[field], name)
        elif state == "pending" and raw[field] in wanted:
            ready(work, raw[field], name)

    raw = work.snapshot.raw
    nats = [(each, "NatGatewayId", resources.nat_ready, resources.nat_gone) for each in raw.get(NAT, ())]
    work.aws.together(settle, [*nats, *((each, "VpcEndpointId", resources.endpoint_ready, resources.endpoint_gone) for each in raw.get(ENDPOINT, ()))])


def _make(work: Work, change: Change) -> None:
    kind = KINDS[change.key[0]]
    if change.before is None:
        if change.why:
            kind.delete(work, change)
        work.ids[change.key] = kind.create(work, change)
        return
    if kind.update:
        kind.update(work, change)
    if "tags" in change.then and work.ids[change.key] == change.id:
        retag(work, change)


def _result(work: Work, changes: Sequence[Change]) -> Result:
    request = work.request
    before = {" ".join(change.key): change.now for change in changes}
    after = {" ".join(change.key): change.then for change in changes}
    actions = tuple(str(change) for change in changes if change.before != change.after)
    if not request.cidr:
        return Result(before, after, actions)

    def ids(kind: str, prefix: str = "") -> dict[str, str]:
        names = [change.key[1] for change in changes if change.key[0] == kind and change.after is not None and change.key[1].startswith(prefix)]
        return {name.removeprefix(prefix): work.ids.get((kind, name), LATER) for name in names}

    return Result(
        before,
        after,
        actions,
        vpc_id=work.ids.get((VPC, request.name), LATER),
        cidr=request.cidr,
        zones=list(request.zones),
        public_subnets=ids(SUBNET, f"{PUBLIC}-"),
        private_subnets=ids(SUBNET, f"{PRIVATE}-"),
        isolated_subnets={
            tier.removeprefix(ISOLATED): {"ids": ids(SUBNET, f"{tier}-"), "cidrs": list(row.values())}
            for tier, row in request.subnets.items()
            if tier.startswith(ISOLATED)
        },
        security_groups=ids(GROUP),
        route_tables=ids(TABLE),
        nat_gateways=ids(NAT, "nat-"),
        nat_addresses={name: work.addresses.get(f"nat-{name}", LATER) for name in ids(ADDRESS, "nat-")},
        endpoints=ids(ENDPOINT),
        internet_gateway=ids(GATEWAY).get(INTERNET, LATER),
    )

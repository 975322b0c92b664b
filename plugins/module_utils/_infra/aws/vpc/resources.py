# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, change and delete each kind of resource in a network.

Security groups and their rules are separate kinds: rules name other groups, so all groups must exist before the first rule.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any
from uuid import uuid4

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, eventually, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.model import (
    ADDRESS,
    DEFAULT,
    ENDPOINT,
    FLOW,
    GATEWAY,
    GROUP,
    INTERNET,
    NAT,
    ROUTE,
    RULES,
    SUBNET,
    TABLE,
    VPC,
    Change,
    Key,
    Request,
    Snapshot,
    State,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.read import DEFAULT_ROUTE, DNS, FAILED, cause
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.rules import ANYWHERE, SIDES, differences, permissions, state, states

_HELD = ("DependencyViolation", "InvalidIPAddress.InUse")
PROPAGATION = 60.0  # seconds that EC2 may need until a new resource is known everywhere
_DEFAULTS = {"dns_support": True, "dns_hostnames": False}  # of a new VPC
_LISTS = (("route_tables", TABLE, "RouteTableIds"), ("subnets", SUBNET, "SubnetIds"), ("security_groups", GROUP, "SecurityGroupIds"))
"""Resources that an endpoint refers to: field in its state, kind, and EC2's parameter."""


class Work:
    """``ids``: by kind and name. ``addresses``: public addresses by name."""

    def __init__(self, aws: Aws, request: Request, snapshot: Snapshot) -> None:
        self.aws, self.request, self.snapshot = aws, request, snapshot
        self.ids: dict[Key, str] = {key: each.id for key, each in snapshot.found.items() if not each.broken}
        public = {each["AllocationId"]: str(each.get("PublicIp", "")) for each in snapshot.raw.get(ADDRESS, ())}
        self.addresses = {key[1]: public[each.id] for key, each in snapshot.found.items() if key[0] == ADDRESS}

    def call(self, operation: str, **parameters: Any) -> dict[str, Any]:
        """Call EC2, and repeat the call while EC2 does not know a new resource yet."""
        return eventually(self.aws, lambda: self.aws.call("ec2", operation, **parameters), is_absent, PROPAGATION)

    def gone(self, operation: str, **parameters: Any) -> dict[str, Any]:
        """Delete something, or find it gone. Retry while another resource holds it, which can last even after AWS reports that one as deleted."""
        try:
            return eventually(self.aws, lambda: self.aws.call("ec2", operation, **parameters), is_held, self.request.timeout)
        except NotFound:
            return {}

    def id(self, kind: str, name: str) -> str:
        """Return the id of a resource of the set. Any other name is an id already."""
        return self.ids.get((kind, name), name)

    def several(self, kind: str, names: list[str]) -> list[str]:
        return [self.id(kind, name) for name in names]

    @property
    def vpc_id(self) -> str:
        return self.ids[VPC, self.request.name]


@dataclass(frozen=True)
class Kind:
    """Functions for a kind of resource. ``create`` returns the id. ``update``: None if only tags can change."""

    create: Callable[[Work, Change], str]
    delete: Callable[[Work, Change], object]
    update: Callable[[Work, Change], object] | None = None


def removal(operation: str, parameter: str) -> Callable[[Work, Change], object]:
    """Return a function that deletes a resource with a single call."""
    return lambda work, change: work.gone(operation, **{parameter: change.id})


def is_absent(error: SlipwayError) -> bool:
    return isinstance(error, NotFound)


def is_held(error: SlipwayError) -> bool:
    return error.facts.get("code") in _HELD


def tagging(resource: str, change: Change) -> list[dict[str, Any]]:
    """Return the tags for a create request. ``resource``: EC2's name of the type."""
    return [{"ResourceType": resource, "Tags": tags.pairs(change.then["tags"])}]


def retag(work: Work, change: Change) -> None:
    added, removed = tags.changes(change.now["tags"], change.then["tags"])
    if added:
        work.call("create_tags", Resources=[change.id], Tags=tags.pairs(added))
    if removed:
        work.call("delete_tags", Resources=[change.id], Tags=[{"Key": key} for key in removed])


def unrefused(answer: dict[str, Any], what: str) -> dict[str, Any]:
    """Raise ``Conflict`` for errors inside an answer: some calls report success and list their failures there."""
    for each in answer.get("Unsuccessful") or ():
        error = each.get("Error") or {}
        if "NotFound" not in str(error.get("Code", "")):
            raise Conflict(f"{what}: {error.get('Code')}: {error.get('Message')}")
    return answer


# --- VPC, subnets, internet gateway, addresses, route tables and flow log, which EC2 creates at once


def create_vpc(work: Work, change: Change) -> str:
    made: str = work.call("create_vpc", CidrBlock=change.then["cidr"], TagSpecifications=tagging("vpc", change))["Vpc"]["VpcId"]
    _dns(work, made, _DEFAULTS, change.then)
    return made


def update_vpc(work: Work, change: Change) -> None:
    _dns(work, change.id, change.now, change.then)


def _dns(work: Work, identifier: str, now: State, then: State) -> None:
    """Change one attribute per call, as EC2 requires. Host names need DNS support, so enable support first and disable it last."""
    for field in DNS if then["dns_support"] else reversed(DNS):
        if now[field] != then[field]:
            work.call("modify_vpc_attribute", VpcId=identifier, **{DNS[field]: {"Value": then[field]}})


def create_subnet(work: Work, change: Change) -> str:
    given = {"VpcId": work.vpc_id, "CidrBlock": change.then["cidr"], "AvailabilityZone": change.then["zone"]}
    made: str = work.call("create_subnet", **given, TagSpecifications=tagging("subnet", change))["Subnet"]["SubnetId"]
    return made


def create_gateway(work: Work, change: Change) -> str:
    made: str = work.call("create_internet_gateway", TagSpecifications=tagging("internet-gateway", change))["InternetGateway"]["InternetGatewayId"]
    work.call("attach_internet_gateway", InternetGatewayId=made, VpcId=work.vpc_id)
    return made


def update_gateway(work: Work, change: Change) -> None:
    """Attach a gateway that an interrupted run left unattached, or that was detached since."""
    if not change.now["attached"]:
        work.call("attach_internet_gateway", InternetGatewayId=change.id, VpcId=work.vpc_id)


def delete_gateway(work: Work, change: Change) -> None:
    for found in work.snapshot.raw[GATEWAY]:
        for each in found.get("Attachments", ()) if found["InternetGatewayId"] == change.id else ():
            work.gone("detach_internet_gateway", InternetGatewayId=change.id, VpcId=each["VpcId"])
    work.gone("delete_internet_gateway", InternetGatewayId=change.id)


def create_address(work: Work, change: Change) -> str:
    made = work.call("allocate_address", Domain="vpc", TagSpecifications=tagging("elastic-ip", change))
    work.addresses[change.name] = made["PublicIp"]
    return str(made["AllocationId"])


def create_table(work: Work, change: Change) -> str:
    made: str = work.call("create_route_table", VpcId=work.vpc_id, TagSpecifications=tagging("route-table", change))["RouteTable"]["RouteTableId"]
    _associate(work, made, change.then["subnets"])
    return made


def update_table(work: Work, change: Change) -> None:
    _associate(work, change.id, [subnet for subnet in change.then["subnets"] if subnet not in change.now["subnets"]])


def delete_table(work: Work, change: Change) -> None:
    for association, table in _associations(work).values():
        if table == change.id:
            work.gone("disassociate_route_table", AssociationId=association)
    work.gone("delete_route_table", RouteTableId=change.id)


def _associate(work: Work, identifier: str, subnets: list[str]) -> None:
    """Associate subnets with a table. A subnet has one table, so replace an association with another table."""
    there = _associations(work)
    for subnet in work.several(SUBNET, subnets):
        if subnet in there:
            work.call("replace_route_table_association", AssociationId=there[subnet][0], RouteTableId=identifier)
        else:
            work.call("associate_route_table", SubnetId=subnet, RouteTableId=identifier)


def _associations(work: Work) -> dict[str, tuple[str, str]]:
    """Return association and table by subnet."""
    found = (each for table in work.snapshot.raw.get(TABLE, ()) for each in table.get("Associations", ()))
    return {each["SubnetId"]: (each["RouteTableAssociationId"], each["RouteTableId"]) for each in found if each.get("SubnetId")}


def create_flow(work: Work, change: Change) -> str:
    given: dict[str, Any] = {
        "ResourceIds": [work.vpc_id],
        "ResourceType": "VPC",
        "TrafficType": change.then["traffic"],
        "LogGroupName": change.then["log_group"],
    }
    given |= {"DeliverLogsPermissionArn": change.then["role_arn"], "ClientToken": str(uuid4()), "TagSpecifications": tagging("vpc-flow-log", change)}
    made = work.call("create_flow_logs", **given)
    return str(unrefused(made, f"flow log of VPC {work.request.name}")["FlowLogIds"][0])


def update_flow(work: Work, change: Change) -> None:
    """Replace the flow log if it differs, since flow logs can't be changed."""
    if {**change.now, "tags": 0} != {**change.then, "tags": 0}:
        delete_flow(work, change)
        work.ids[change.key] = create_flow(work, change)


def delete_flow(work: Work, change: Change) -> None:
    work.gone("delete_flow_logs", FlowLogIds=[change.id])


# --- security groups


def create_group(work: Work, change: Change) -> str:
    given = {"GroupName": f"{work.request.name}-{change.name}", "Description": change.then["description"], "VpcId": work.vpc_id}
    return str(work.call("create_security_group", **given, TagSpecifications=tagging("security-group", change))["GroupId"])


def create_rules(work: Work, change: Change) -> str:
    """Replace the rules that AWS gives to a new group. The VPC's own group came with the VPC, so read its rules first."""
    if change.name == DEFAULT:
        found = _of_the_vpc(work)
        identifier = str(found["GroupId"])
        own = state(found, {identifier: DEFAULT})
    else:
        identifier = work.id(GROUP, change.name)
        own = {"ingress": [], "egress": states(ANYWHERE)}
    _converge(work, identifier, Change(change.key, own, change.after))
    return identifier


def update_rules(work: Work, change: Change) -> None:
    _converge(work, change.id, change)


def delete_rules(work: Work, change: Change) -> None:
    """Revoke all rules: a group that another group names can't be deleted."""
    found = next((each for each in work.snapshot.raw[GROUP] if each["GroupId"] == change.id), {})
    for side, key in SIDES.items():
        if found.get(key) and change.name != DEFAULT:
            work.gone(f"revoke_security_group_{side}", GroupId=change.id, IpPermissions=found[key])


def _converge(work: Work, identifier: str, change: Change) -> None:
    """Allow new traffic before forbidding old traffic, so that a connection that both rules allow is never refused."""
    ids = {name: found for (kind, name), found in tuple(work.ids.items()) if kind == GROUP} | {DEFAULT: work.ids.get((RULES, DEFAULT), identifier)}
    for side in SIDES:
        added, removed, described = differences(change.now[side], change.then[side])
        if added:
            work.call(f"authorize_security_group_{side}", GroupId=identifier, IpPermissions=permissions(added, ids))
        if removed:
            work.gone(f"revoke_security_group_{side}", GroupId=identifier, IpPermissions=permissions(removed, ids))
        if described:
            work.call(f"update_security_group_rule_descriptions_{side}", GroupId=identifier, IpPermissions=permissions(described, ids))


def _of_the_vpc(work: Work) -> dict[str, Any]:
    filters = [{"Name": "vpc-id", "Values": [work.vpc_id]}, {"Name": "group-name", "Values": [DEFAULT]}]
    found: dict[str, Any] = work.aws.listed("ec2", "describe_security_groups", "SecurityGroups", Filters=filters)[0]
    return found


# --- NAT gateways and endpoints, which take minutes, and the default routes


def create_nat(work: Work, change: Change) -> str:
    given = {"SubnetId": work.id(SUBNET, change.then["subnet"]), "AllocationId": work.id(ADDRESS, change.then["address"])}
    made: str = work.call("create_nat_gateway", **given, TagSpecifications=tagging("natgateway", change))["NatGateway"]["NatGatewayId"]
    nat_ready(work, made, change.name)
    return made


def delete_nat(work: Work, change: Change) -> None:
    work.gone("delete_nat_gateway", NatGatewayId=change.id)
    nat_gone(work, change.id, change.name)


def nat_ready(work: Work, identifier: str, name: str) -> None:
    until_done(work.aws, f"NAT gateway {name}", lambda: _ready(_nat(work, identifier)), work.request.timeout)


def nat_gone(work: Work, identifier: str, name: str) -> None:
    """Wait until the gateway is gone. Only then can its address be released or used again."""
    until_done(work.aws, f"NAT gateway {name}", lambda: _gone(_nat(work, identifier)), work.request.timeout)


def _nat(work: Work, identifier: str) -> dict[str, Any]:
    return next(iter(work.gone("describe_nat_gateways", NatGatewayIds=[identifier]).get("NatGateways") or ()), {})


def service_name(aws: Aws, name: str) -> str:
    """Return the full name of a service, for "s3" or "ecr.api"."""
    return f"com.amazonaws.{aws.region}.{name}"


def create_endpoint(work: Work, change: Change) -> str:
    then = change.then
    given: dict[str, Any] = {"VpcId": work.vpc_id, "VpcEndpointType": then["type"], "ServiceName": service_name(work.aws, change.name)}
    lists = {word: work.several(kind, then[field]) for field, kind, word in _LISTS if field in then}
    private = {"PrivateDnsEnabled": True} if then["type"] == "Interface" else {}
    given |= {"ClientToken": str(uuid4()), "TagSpecifications": tagging("vpc-endpoint", change)}
    made: str = work.call("create_vpc_endpoint", **given, **lists, **private)["VpcEndpoint"]["VpcEndpointId"]
    endpoint_ready(work, made, change.name)
    return made


def update_endpoint(work: Work, change: Change) -> None:
    given: dict[str, list[str]] = {}
    for field, kind, word in _LISTS:
        now, then = set(change.now.get(field, ())), set(change.then.get(field, ()))
        given |= {f"Add{word}": work.several(kind, sorted(then - now)), f"Remove{word}": work.several(kind, sorted(now - then))}
    given = {word: ids for word, ids in given.items() if ids}
    if given:
        work.call("modify_vpc_endpoint", VpcEndpointId=change.id, **given)


def delete_endpoint(work: Work, change: Change) -> None:
    unrefused(work.gone("delete_vpc_endpoints", VpcEndpointIds=[change.id]), f"endpoint {change.name} of VPC {work.request.name}")
    endpoint_gone(work, change.id, change.name)


def endpoint_ready(work: Work, identifier: str, name: str) -> None:
    until_done(work.aws, f"endpoint {name}", lambda: _ready(_endpoint(work, identifier)), work.request.timeout)


def endpoint_gone(work: Work, identifier: str, name: str) -> None:
    """Wait until the endpoint is gone. Until then, its network interfaces hold subnets and groups."""
    until_done(work.aws, f"endpoint {name}", lambda: _gone(_endpoint(work, identifier)), work.request.timeout)


def _endpoint(work: Work, identifier: str) -> dict[str, Any]:
    return next(iter(work.gone("describe_vpc_endpoints", VpcEndpointIds=[identifier]).get("VpcEndpoints") or ()), {})


def _ready(found: dict[str, Any]) -> Seen[None]:
    state = str(found.get("State", "not seen yet")).lower()
    return Seen(None, state, done=state == "available", failure=cause(found) if state in FAILED else "")


def _gone(found: dict[str, Any]) -> Seen[None]:
    state = str(found.get("State", "deleted")).lower()
    return Seen(None, state, done=state == "deleted")


def create_route(work: Work, change: Change) -> str:
    """Create the default route of a table. Other routes, to peers or endpoints, are not managed here."""
    table = work.id(TABLE, change.name)
    if change.then["to"]:
        work.call("create_route", RouteTableId=table, DestinationCidrBlock=DEFAULT_ROUTE, **_target(work, change.then["to"]))
    return table


def update_route(work: Work, change: Change) -> None:
    if not change.then["to"]:
        work.gone("delete_route", RouteTableId=change.id, DestinationCidrBlock=DEFAULT_ROUTE)
        return
    # A route whose target is gone still exists, so it must be replaced, not created.
    routes = (route for table in work.snapshot.raw[TABLE] if table["RouteTableId"] == change.id for route in table["Routes"])
    verb = "replace_route" if any(route.get("DestinationCidrBlock") == DEFAULT_ROUTE for route in routes) else "create_route"
    work.call(verb, RouteTableId=change.id, DestinationCidrBlock=DEFAULT_ROUTE, **_target(work, change.then["to"]))


def _target(work: Work, name: str) -> dict[str, str]:
    return {"GatewayId": work.id(GATEWAY, INTERNET)} if name == INTERNET else {"NatGatewayId": work.id(NAT, name)}


KINDS: Mapping[str, Kind] = MappingProxyType(
    {
        VPC: Kind(create_vpc, removal("delete_vpc", "VpcId"), update_vpc),
        SUBNET: Kind(create_subnet, removal("delete_subnet", "SubnetId")),
        GATEWAY: Kind(create_gateway, delete_gateway, update_gateway),
        ADDRESS: Kind(create_address, removal("release_address", "AllocationId")),
        GROUP: Kind(create_group, removal("delete_security_group", "GroupId")),
        TABLE: Kind(create_table, delete_table, update_table),
        RULES: Kind(create_rules, delete_rules, update_rules),
        NAT: Kind(create_nat, delete_nat),
        ENDPOINT: Kind(create_endpoint, delete_endpoint, update_endpoint),
        FLOW: Kind(create_flow, delete_flow, update_flow),
        # A route is deleted with its table.
        ROUTE: Kind(create_route, lambda _work, _change: None, update_route),
    }
)

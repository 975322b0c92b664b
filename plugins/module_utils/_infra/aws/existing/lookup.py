# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up the resources that an inventory names, with the modules of amazon.aws where it has one."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import upstream
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.network import Named, Network, Subnet

_TARGETS = ("gateway_id", "nat_gateway_id", "transit_gateway_id", "network_interface_id", "core_network_arn")


def network(aws: Aws, named: Named) -> Network:
    """Raise ``InvalidInput`` if the VPC does not exist. The calls use filters, for which a wrong id is no error."""
    vpcs = upstream.read(aws, "ec2", "ec2_vpc_net_info", filters={"vpc-id": named.id})["vpcs"]
    if not vpcs:
        raise InvalidInput(f"{named.where}.id: this account has no VPC {named.id} in {aws.region}: correct the id")
    vpc = vpcs[0]
    associations = vpc.get("cidr_block_association_set") or ()
    further = [item["cidr_block"] for item in associations if item["cidr_block_state"]["state"] == "associated"]
    subnet_ids = sorted({subnet_id for tier in named.subnets.values() for subnet_id in tier})
    subnets = upstream.read(aws, "ec2", "ec2_vpc_subnet_info", filters={"subnet-id": subnet_ids})["subnets"]
    tables = upstream.read(aws, "ec2", "ec2_vpc_route_table_info", filters={"vpc-id": named.id})["route_tables"]
    return Network(
        named,
        cidrs=list(dict.fromkeys([vpc["cidr_block"], *further])),
        # None: amazon.aws could not read the attribute.
        has_dns=False not in (vpc.get("enable_dns_support"), vpc.get("enable_dns_hostnames")),
        subnets={subnet["id"]: _subnet(subnet, tables) for subnet in subnets},
    )


def _subnet(subnet: Mapping[str, Any], tables: Sequence[Mapping[str, Any]]) -> Subnet:
    return Subnet(
        id=subnet["id"],
        vpc_id=subnet["vpc_id"],
        zone=subnet["availability_zone"],
        cidr=subnet.get("cidr_block", ""),
        free_addresses=subnet["available_ip_address_count"],
        way_out=_way_out(subnet["id"], tables),
    )


def _way_out(subnet_id: str, tables: Sequence[Mapping[str, Any]]) -> str:
    """A subnet without a route table of its own has the VPC's main one."""
    own = [table for table in tables if any(link.get("subnet_id") == subnet_id for link in table["associations"])]
    main = [table for table in tables if any(link.get("main") for link in table["associations"])]
    tables_in_force = own or main
    routes = [route for table in tables_in_force for route in table["routes"]]
    defaults = [route for route in routes if route.get("destination_cidr_block") == "0.0.0.0/0"]
    return next((route[key] for route in defaults for key in _TARGETS if route.get(key)), "")


def role(aws: Aws, name: str) -> Mapping[str, Any] | None:
    roles: list[Mapping[str, Any]] = upstream.read(aws, "iam", "iam_role_info", name=name)["iam_roles"]
    return roles[0] if roles else None


def security_groups(aws: Aws, ids: Collection[str]) -> dict[str, str]:
    """Return the VPC of each of these groups that exists."""
    answer = upstream.read(aws, "ec2", "ec2_security_group_info", filters={"group-id": sorted(ids)})
    return {group["group_id"]: group["vpc_id"] for group in answer["security_groups"]}


def prefix_lists(aws: Aws, ids: Collection[str]) -> set[str]:
    """Return those of the ids that exist."""
    filters = [{"Name": "prefix-list-id", "Values": sorted(ids)}]
    listed = aws.listed("ec2", "describe_managed_prefix_lists", "PrefixLists", Filters=filters)
    return {item["PrefixListId"] for item in listed}

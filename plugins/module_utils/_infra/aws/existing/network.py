# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a company's VPC and subnets, and check that a cluster, a load balancer and a database fit into them.

Sources: EKS user guide, "Amazon EKS networking requirements for VPC and subnets"; ELB user guide, "Subnets for your
load balancer"; RDS user guide, "Working with DB subnet groups".
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import ip_network
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, TEXTS
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

PRIVATE, PUBLIC, DATABASE = TIERS = ("private_subnets", "public_subnets", "database_subnets")
DATABASES = "of all environments"
"""The name of the subnets for databases, among the isolated ones. No environment has such a name."""
OPTION = {"type": "dict", "options": {"id": TEXT, **dict.fromkeys(TIERS, TEXTS)}}
_FREE_ADDRESSES = {PRIVATE: 6, PUBLIC: 8, DATABASE: 1}


@dataclass(frozen=True)
class Named:
    """The ids of the inventory. ``where``: the name of its setting. ``subnets``: by tier."""

    where: str
    id: str
    subnets: Mapping[str, Sequence[str]]

    @classmethod
    def of(cls, value: Any, where: str) -> Named:
        """Raise ``InvalidInput`` for what is wrong whatever AWS says."""
        given = known(value, OPTION, where)
        _check_id(given["id"], "vpc", f"{where}.id")
        for tier in TIERS:
            for subnet_id in given[tier]:
                _check_id(subnet_id, "subnet", f"{where}.{tier}")
            if len(set(given[tier])) < 2 and (given[tier] or tier == PRIVATE):
                raise InvalidInput(f"{where}.{tier}: AWS needs subnets in two zones; list one subnet of each zone")
        return cls(where, given["id"], {tier: tuple(dict.fromkeys(given[tier])) for tier in TIERS})


@dataclass(frozen=True)
class Subnet:
    """``way_out``: the target of its default route, such as an internet gateway; "" if it has none."""

    id: str
    vpc_id: str
    zone: str
    cidr: str
    free_addresses: int
    way_out: str


@dataclass(frozen=True)
class Network:
    """``cidrs``: all ranges of the VPC, its first one first. ``subnets``: the named ones that exist, by id."""

    named: Named
    cidrs: Sequence[str]
    has_dns: bool
    subnets: Mapping[str, Subnet]

    def tier(self, name: str) -> list[Subnet]:
        return [self.subnets[subnet_id] for subnet_id in self.named.subnets[name] if subnet_id in self.subnets]

    def ids(self, tier: str) -> dict[str, str]:
        return {subnet.zone: subnet.id for subnet in sorted(self.tier(tier), key=lambda subnet: subnet.zone)}


def mistakes(network: Network, zones: Sequence[str], apart_from: Mapping[str, str]) -> Iterator[str]:
    """``zones``: those that the private subnets must be in. ``apart_from``: ranges by the names of their settings."""
    where = network.named.where
    if not network.has_dns:
        advice = "switch on enableDnsSupport and enableDnsHostnames"
        yield f"{where}.id: nodes can't join a cluster in {network.named.id} without its DNS: {advice}"
    for name, other in apart_from.items():
        if taken := [cidr for cidr in network.cidrs if _overlap(cidr, other)]:
            yield f"{name}: {other} overlaps the range {taken[0]} of {network.named.id}: choose another"
    of_tiers = [f"{where}.{tier}: {mistake}" for tier in TIERS for mistake in _of_tier(network, tier)]
    yield from of_tiers
    actual = list(network.ids(PRIVATE))
    if not of_tiers and set(zones) != set(actual):
        yield f"eks_zones differs from the zones of {where}.{PRIVATE}: write [{', '.join(actual)}]"
    public = network.ids(PUBLIC)
    if not of_tiers and public and (unserved := sorted(set(actual) - set(public))):
        yield f"{where}.{PUBLIC}: a load balancer reaches only pods in its zones: add a subnet of {unserved[0]}"


def doubts(network: Network) -> Iterator[str]:
    """These are no mistakes, since endpoints of the VPC may replace a way out."""
    where = network.named.where
    for subnet in network.tier(PRIVATE):
        if not subnet.way_out:
            yield f"{where}.{PRIVATE}: {subnet.id} has no default route, so nodes need endpoints for ECR and the rest"
        elif subnet.way_out.startswith("igw-"):
            yield f"{where}.{PRIVATE}: {subnet.id} is public, so nodes reach nothing without public addresses"


def crowded(network: Network) -> Iterator[str]:
    """Name the subnets without room for a new cluster, load balancer or database."""
    for tier, least in _FREE_ADDRESSES.items():
        for subnet in network.tier(tier):
            if subnet.free_addresses < least:
                lack = f"{subnet.id} has {subnet.free_addresses} free addresses, and AWS needs {least}"
                yield f"{network.named.where}.{tier}: {lack}: choose a larger subnet"


def _of_tier(network: Network, tier: str) -> Iterator[str]:
    vpc_id, subnets = network.named.id, network.tier(tier)
    for subnet_id in network.named.subnets[tier]:
        if subnet_id not in network.subnets:
            yield f"there is no subnet {subnet_id} in this account and region: write one of {vpc_id}"
    for subnet in subnets:
        if subnet.vpc_id != vpc_id:
            yield f"{subnet.id} belongs to {subnet.vpc_id}: write a subnet of {vpc_id}"
        elif tier == PUBLIC and not subnet.way_out.startswith("igw-"):
            yield f"{subnet.id} has no default route to an internet gateway: write a public subnet"
    for zone, count in Counter(subnet.zone for subnet in subnets).items():
        if count > 1:
            yield f"{count} subnets are in {zone}: list one subnet of each zone, for at least two zones"


def _overlap(own: str, other: str) -> bool:
    try:
        return ip_network(own).overlaps(ip_network(other))
    except (TypeError, ValueError):  # the cluster's module names a range that is none
        return False


def _check_id(text: str, kind: str, where: str) -> None:
    if not re.fullmatch(f"{kind}-[0-9a-f]+", text):
        said = f"`{printable(text)}` is no id" if text else "it is missing"
        raise InvalidInput(f"{where}: {said}; write one such as {kind}-0123456789abcdef0")

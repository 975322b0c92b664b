# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data types of a network: the request, the existing resources, and the differences."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

State = Mapping[str, Any]
"""Compared settings of a resource, as JSON. They refer to other resources of the set by name, never by id."""

Key = tuple[str, str]
"""Kind and name of a resource: ("subnet", "public-eu-central-1a")."""

VPC, SUBNET, GATEWAY, ADDRESS, NAT = "vpc", "subnet", "internet gateway", "address", "NAT gateway"
TABLE, ROUTE, ENDPOINT, GROUP, RULES, FLOW = "route table", "default route", "endpoint", "security group", "rules of security group", "flow log"

STAGES = ((VPC,), (SUBNET, GATEWAY, ADDRESS, GROUP), (TABLE, RULES), (NAT, ENDPOINT, FLOW), (ROUTE,))
"""Order of creation: a stage needs only earlier ones, and its own resources do not need each other. Removal goes in reverse."""

PUBLIC, PRIVATE = "public", "private"
ISOLATED = "isolated-"
"""Prefix of the names of isolated subnets, those without a route out."""
INTERNET, ENDPOINTS, DEFAULT = "internet", "endpoints", "default"
"""Names of resources that exist once: the internet gateway, the group of the interface endpoints, the VPC's own security group."""


@dataclass(frozen=True)
class Rule:
    """``ports``: "443", "8000-8100", "" for all. ``source``: a CIDR, a group of the set, or the id of a group or prefix list."""

    protocol: str
    ports: str
    source: str
    description: str = ""

    def state(self) -> dict[str, str]:
        return {"protocol": self.protocol, "ports": self.ports, "source": self.source, "description": self.description}


@dataclass(frozen=True)
class Group:
    """``description``, ``ingress``, ``egress``: None leaves them alone."""

    name: str
    description: str | None = None
    ingress: tuple[Rule, ...] | None = None
    egress: tuple[Rule, ...] | None = None
    tags: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class FlowLog:
    log_group: str
    role_arn: str
    traffic: str = "ALL"


@dataclass(frozen=True)
class Request:
    """``endpoints``, ``interface_endpoints``, ``groups`` and ``flow_log``: None leaves existing ones alone.

    ``subnets``: CIDRs by tier (PUBLIC, PRIVATE, ISOLATED and a name) and zone. ``subnet_tags``: by tier. ``nat``: zones with a NAT gateway of their own.
    """

    name: str
    environment: str
    cidr: str = ""
    zones: tuple[str, ...] = ()
    subnets: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    subnet_tags: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    nat: tuple[str, ...] = ()
    dns_support: bool = True
    dns_hostnames: bool = True
    endpoints: tuple[str, ...] | None = None
    interface_endpoints: tuple[str, ...] | None = None
    groups: tuple[Group, ...] | None = None
    empty_default_group: bool = True
    flow_log: FlowLog | None = None
    peers: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)
    purge_tags: bool = False
    timeout: float = 600

    def ours(self, name: str = "") -> dict[str, str]:
        """Return the tags that identify a resource of the set; without a name, those of the VPC itself."""
        full = f"{self.name}/{name}" if name else self.name
        return {"slipway:environment": self.environment, "slipway:name": full}


@dataclass(frozen=True)
class LiveResource:
    """Existing resource. ``broken``: why AWS failed to create it; such a resource is replaced."""

    id: str
    state: State
    broken: str = ""


@dataclass(frozen=True)
class Snapshot:
    """Existing resources. ``raw``: AWS's answers by kind."""

    vpc_id: str = ""
    found: Mapping[Key, LiveResource] = field(default_factory=dict)
    raw: Mapping[str, list[dict[str, Any]]] = field(default_factory=dict)

    def states(self) -> dict[Key, State]:
        return {key: each.state for key, each in self.found.items() if not each.broken}


@dataclass(frozen=True)
class Change:
    """State of a resource before and after; None if it does not exist. ``id``: of the existing resource, even if broken. ``why``: why it is replaced."""

    key: Key
    before: State | None
    after: State | None
    id: str = ""
    why: str = ""

    @property
    def name(self) -> str:
        return self.key[1]

    @property
    def now(self) -> State:
        """State before the change, {} if there is none."""
        return self.before or {}

    @property
    def then(self) -> State:
        """State after the change, {} if there is none."""
        return self.after or {}

    def __str__(self) -> str:
        verb = "create" if self.before is None else "delete" if self.after is None else "update"
        return f"{verb} {' '.join(self.key)}{f' ({self.why})' if self.why else ''}"

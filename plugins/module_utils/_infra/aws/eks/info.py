# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a cluster and the versions that EKS offers. Bad news is a result, not a failure, and what can't be read is reported as unknown."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import insights
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.cluster import dns_address, find, node_groups
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.insights import Insight
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.state import seen
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.versions import Offered, Support, offered
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import health

T = TypeVar("T")


@dataclass(frozen=True)
class Component:
    """Node group or add-on. ``issues``: one text, "" for none."""

    name: str
    version: str
    status: str
    issues: str


@dataclass(frozen=True)
class Result:
    """``status``: EKS's status, absent or unknown. ``settings``: named as options of eks_cluster. ``problems``: what could not be read, and why."""

    changed: bool = False
    clusters: tuple[str, ...] = ()
    name: str = ""
    status: str = ""
    arn: str = ""
    endpoint: str = ""
    certificate_authority: str = ""
    security_group: str = ""
    vpc_id: str = ""
    oidc_issuer: str = ""
    platform_version: str = ""
    version: str = ""
    dns_address: str = ""
    settings: Mapping[str, Any] = field(default_factory=dict)
    tags: Mapping[str, str] = field(default_factory=dict)
    issues: str = ""
    support: Support = field(default_factory=Support)
    insights: tuple[Insight, ...] = ()
    nodegroups: tuple[Component, ...] = ()
    addons: tuple[Component, ...] = ()
    versions: tuple[Support, ...] = ()
    problems: tuple[str, ...] = ()


def task(aws: Aws, params: Mapping[str, Any]) -> Result:
    """Describe the cluster that ``params`` (of eks_cluster_info) name."""
    problems: list[str] = []

    def attempt(work: Callable[[], T], otherwise: T) -> T:
        try:
            return work()
        except SlipwayError as error:
            problems.append(error.message)
            return otherwise

    name = params["name"]
    absent: Mapping[str, Any] = {"status": "absent"}
    unknown: Mapping[str, Any] = {"status": "unknown"}
    versions = attempt(lambda: offered(aws), Offered())
    names = attempt(lambda: aws.listed("eks", "list_clusters", "clusters"), list[str]())
    found = attempt(lambda: find(aws, name) or absent, unknown) if name else {}
    result = Result(clusters=tuple(names), name=name, status=found.get("status", ""), versions=versions.versions)
    if found.get("arn"):
        result = replace(
            _of(result, found),
            support=versions.of(found.get("version", "")),
            nodegroups=tuple(attempt(lambda: [_part(each, "nodegroupName", "version") for each in node_groups(aws, name)], list[Component]())),
            addons=tuple(attempt(lambda: _addons(aws, name), list[Component]())),
            insights=tuple(attempt(lambda: insights.listed(aws, name), list[Insight]())),
        )
    return replace(result, problems=tuple(problems))


def _of(result: Result, found: Mapping[str, Any]) -> Result:
    """Add the facts of DescribeCluster."""
    vpc = found.get("resourcesVpcConfig") or {}
    return replace(
        result,
        arn=found["arn"],
        endpoint=found.get("endpoint", ""),
        certificate_authority=(found.get("certificateAuthority") or {}).get("data", ""),
        security_group=vpc.get("clusterSecurityGroupId", ""),
        vpc_id=vpc.get("vpcId", ""),
        oidc_issuer=((found.get("identity") or {}).get("oidc") or {}).get("issuer", ""),
        platform_version=found.get("platformVersion", ""),
        version=found.get("version", ""),
        dns_address=dns_address(seen(found)["service_cidr"]),
        settings=seen(found),
        tags=found.get("tags") or {},
        issues=health(found),
    )


def _addons(aws: Aws, cluster: str) -> list[Component]:
    names = aws.listed("eks", "list_addons", "addons", clusterName=cluster)
    found = aws.together(lambda name: aws.call("eks", "describe_addon", clusterName=cluster, addonName=name)["addon"], names)
    return [_part(each, "addonName", "addonVersion") for each in found]


def _part(found: Mapping[str, Any], name: str, version: str) -> Component:
    return Component(str(found.get(name, "")), str(found.get(version, "")), str(found.get("status", "")), health(found))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare two quotas of EC2 with the needs of a new cluster: Elastic IPs of its NAT gateways, and vCPUs of its nodes.

A new account has 5 of each: EKS best practices guide, "Known Limits and Service Quotas", which has the codes, too.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.identity import CLUSTER_TAG

ELASTIC_IPS = "L-0263D0A3", "Elastic IPs"
VCPUS = "L-1216C47A", "vCPUs of running On-Demand Standard instances"
_STANDARD = re.compile(r"(a|c|d|h|i|im|is|m|r|t|z)\d.*")
"""Instance types that share the quota: "Standard (A, C, D, H, I, M, R, T, Z)". Others, such as g5 or inf2, have quotas of their own."""
_SMALLEST_AUTO_NODE = 2
"""vCPUs: EKS user guide, "EKS Auto Mode supported instance reference", More than 1 CPU."""


@dataclass(frozen=True)
class Need:
    """``needed``: amount that the cluster is expected to add. ``least``: amount without which the run would certainly fail. ``used``: by others."""

    needed: int
    least: int
    used: int


@dataclass(frozen=True)
class Quota:
    """``needed``, ``value``, ``used``: None if AWS did not tell them."""

    service: str
    code: str
    name: str
    needed: int | None
    value: int | None
    used: int | None


@dataclass(frozen=True)
class Result:
    """``too_small``: why the cluster can't be created. ``warnings``: quotas that may turn out too small or could not be read; Ansible shows them."""

    quotas: tuple[Quota, ...]
    too_small: tuple[str, ...]
    warnings: tuple[str, ...]
    changed: bool = False


def compare(aws: Aws, params: Mapping[str, Any]) -> Result:
    """Return the quotas that the cluster of ``params`` (of aws_quota_info) needs. An account without other instances is asked four times."""
    quotas: list[Quota] = []
    too_small: list[str] = []
    warnings: list[str] = []
    reads: tuple[tuple[tuple[str, str], int, Callable[[], Need]], ...] = (
        (ELASTIC_IPS, params["elastic_ips"], lambda: _addresses(aws, params)),
        (VCPUS, params["auto_mode_vcpus"] + len(params["nodegroups"]), lambda: _vcpus(aws, params)),
    )
    for (code, name), asked, read in reads:
        if not asked:
            continue
        try:
            need = read()
            value = int(aws.call("service-quotas", "get_service_quota", ServiceCode="ec2", QuotaCode=code)["Quota"]["Value"])
        except SlipwayError as error:
            quotas.append(Quota("ec2", code, name, None, None, None))
            warnings.append(f"the quota {code} ({name}) could not be compared with the needs of {params['cluster']}, so it may be too small: {error.message}")
            continue
        quotas.append(Quota("ec2", code, name, need.needed, value, need.used))
        if need.used + need.needed > value:
            certain = need.used + need.least > value
            (too_small if certain else warnings).append(_text(aws, params["cluster"], code, name, value, need, certain))
    return Result(tuple(quotas), tuple(too_small), tuple(warnings))


def _text(aws: Aws, cluster: str, code: str, name: str, value: int, need: Need, certain: bool) -> str:
    wanted = need.used + need.needed
    profile = f" --profile {aws.access.profile}" if aws.access.profile else ""
    return (
        f"{name}: the account may have {value} in {aws.region}, {need.used} are in use, and {cluster} needs {need.needed} more"
        f"{'' if certain else ', as far as can be estimated; without them, some pods wait for a node'}. Request {wanted} or more: "
        f"aws service-quotas request-service-quota-increase --service-code ec2 --quota-code {code} --desired-value {wanted} "
        f"--region {aws.region}{profile}"
    )


def _addresses(aws: Aws, params: Mapping[str, Any]) -> Need:
    """An interrupted run may have left addresses of this cluster. Those of a load balancer, or of an own pool, are not the account's to count."""
    found = [
        each
        for each in aws.listed("ec2", "describe_addresses", "Addresses")
        if not each.get("ServiceManaged") and each.get("PublicIpv4Pool", "amazon") == "amazon"
    ]
    own = sum(tags.mapping(each.get("Tags")).get(CLUSTER_TAG) == params["cluster"] for each in found)
    needed = max(params["elastic_ips"] - own, 0)
    return Need(needed, needed, len(found))


def _vcpus(aws: Aws, params: Mapping[str, Any]) -> Need:
    """EKS fails to create a node group if a node can't be launched. Auto Mode chooses its nodes, so all that is certain is that it needs the smallest."""
    running = _running(aws)
    groups = [each for each in params["nodegroups"] if each.get("capacity_type") != "SPOT"]
    sizes = _sizes(aws, {*running, *(name for each in groups for name in _types(each))})
    used = sum(sizes[name] * count for name, count in running.items())
    if params["auto_mode_vcpus"]:
        return Need(params["auto_mode_vcpus"], min(params["auto_mode_vcpus"], _SMALLEST_AUTO_NODE), used)
    needed = sum(_nodes(each) * min((sizes[name] for name in _types(each)), default=0) for each in groups)
    return Need(needed, needed, used)


def _running(aws: Aws) -> Counter[str]:
    """Return the number of instances that count, by type."""
    running = [{"Name": "instance-state-name", "Values": ["pending", "running"]}]
    found = (instance for each in aws.each("ec2", "describe_instances", "Reservations", Filters=running) for instance in each["Instances"])
    return Counter(each["InstanceType"] for each in found if not each.get("InstanceLifecycle") and _STANDARD.fullmatch(each["InstanceType"]))


def _sizes(aws: Aws, types: Iterable[str]) -> dict[str, int]:
    """Return the vCPUs of instance types."""
    names = sorted(types)
    found = aws.listed("ec2", "describe_instance_types", "InstanceTypes", InstanceTypes=names) if names else []
    return {each["InstanceType"]: int(each["VCpuInfo"]["DefaultVCpus"]) for each in found}


def _types(group: Mapping[str, Any]) -> list[str]:
    """Return the types of a node group that count. EKS's default is t3.medium (API reference, CreateNodegroup)."""
    return [name for name in group.get("instance_types") or ["t3.medium"] if _STANDARD.fullmatch(name)]


def _nodes(group: Mapping[str, Any]) -> int:
    """Return the number of nodes that a new node group has at least."""
    scaling = group.get("scaling") or {}
    return int(scaling.get("desired") or scaling.get("min") or 1)

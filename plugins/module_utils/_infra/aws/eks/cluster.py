# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage a cluster (module ``eks_cluster``)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from ipaddress import ip_network
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.keys import same
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import eventually
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import insights, plan, resources, state
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.cluster_spec import ClusterSpec, of
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.versions import Offered, Support, offered
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import (
    PROPAGATION,
    health,
    in_progress,
    not_propagated,
    run_update,
    settled,
    until_gone,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ENVIRONMENT, Owner, Resource

_MADE = ("arn", "platform_version", "endpoint", "certificate_authority", "security_group", "vpc_id", "oidc_issuer")
"""Results that only AWS can know, so check mode returns them as known later."""
MOVING = ("CREATING", "UPDATING", "PENDING")
Removed = tuple[dict[str, Any], tuple[str, ...], tuple[str, ...]]
_ATTACHED = (
    ("node groups", "list_nodegroups", "nodegroups"),
    ("Fargate profiles", "list_fargate_profiles", "fargateProfileNames"),
    ("capabilities", "list_capabilities", "capabilities"),
)


@dataclass(frozen=True)
class Result(Converged):
    """``certificate_authority``: PEM in base64. ``support``: of the cluster's present version. ``warnings``: Ansible shows them."""

    name: str = ""
    arn: str = ""
    status: str = "absent"
    version: str = ""
    platform_version: str = ""
    endpoint: str = ""
    certificate_authority: str = ""
    security_group: str = ""
    vpc_id: str = ""
    oidc_issuer: str = ""
    service_cidr: str = ""
    dns_address: str = ""
    support: Support = field(default_factory=Support)
    warnings: tuple[str, ...] = ()


def task(aws: Aws, params: Mapping[str, Any], check_mode: bool) -> Result:
    """Make the cluster match ``params`` (of eks_cluster). Raises the errors of _base/errors.py."""
    wanted = of(params)
    if params["state"] == "absent":
        before, warnings, actions = _remove(aws, wanted, check_mode)
        return Result(before, {}, actions, name=wanted.name, warnings=warnings)
    if "gateway_api" in (wanted.settings.get("auto_mode") or {}):
        aws.require("eks", "ElasticLoadBalancing", "gatewayApi")
    found = find(aws, wanted.name)
    if found:
        _refuse_foreign(aws, wanted.name, wanted.tags, found.get("tags") or {})
    if found and not check_mode:
        found = settled(aws, f"cluster {wanted.name}", lambda: find(aws, wanted.name), wanted.timeout, (*MOVING, "DELETING"), found)
    if found and found["status"] == "FAILED":
        raise NotReady(
            f"cluster {wanted.name} in {aws.region} is FAILED: {health(found) or 'EKS gives no cause'}; "
            f"fix the cause, delete it (state: absent), and run again",
            state="FAILED",
        )
    versions = offered(aws)
    if not found or found["status"] == "DELETING":
        return _make(aws, wanted, versions, check_mode)
    return _change(aws, wanted, found, versions, check_mode)


def find(aws: Aws, name: str) -> Mapping[str, Any] | None:
    """Return the cluster as DescribeCluster describes it."""
    answer = aws.find("eks", "describe_cluster", name=name)
    return answer["cluster"] if answer else None


def _make(aws: Aws, wanted: ClusterSpec, versions: Offered, check_mode: bool) -> Result:
    plan_ = plan.make(wanted, versions, aws.region)
    result = Result({}, {wanted.name: plan_.after}, ("create",), wanted.name)
    (step,) = plan_.steps
    _announce(aws, wanted.name, step)
    if check_mode:
        version = plan_.after["version"]
        later: dict[str, Any] = dict.fromkeys(_MADE, LATER)
        services = wanted.settings.get("service_cidr", LATER)
        result = replace(result, service_cidr=services, dns_address=dns_address(services))
        return replace(result, status="absent", version=version, support=versions.of(version), **later)
    eventually(aws, lambda: aws.call("eks", step.operation, **step.parameters), not_propagated, PROPAGATION)
    return _facts(result, _active(aws, wanted), versions)


def _change(aws: Aws, wanted: ClusterSpec, found: Mapping[str, Any], versions: Offered, check_mode: bool) -> Result:
    now = state.seen(found)
    key = wanted.settings.get("kms_key")
    if key and now["kms_key"] and same(aws, key, now["kms_key"]):
        wanted = replace(wanted, settings=wanted.settings | {"kms_key": now["kms_key"]})
    plan_ = plan.update(now, found.get("tags") or {}, wanted, versions, aws.region)
    _refuse_other_vpc(aws, plan_, found)
    warnings = []
    if plan_.upgrade and not wanted.ignore_insights:
        warnings += _readiness(aws, wanted, now["version"], plan_.upgrade, check_mode)
    retagged = plan_.before["tags"] != plan_.after["tags"]
    actions = (*(("tags",) if retagged else ()), *(step.what for step in plan_.steps))
    result = Result({wanted.name: plan_.before}, {wanted.name: plan_.after}, actions, wanted.name, warnings=tuple(warnings))
    if check_mode or not actions:
        for step in plan_.steps:
            _announce(aws, wanted.name, step)
        return _facts(result, found, versions)
    resources.retag(aws, found["arn"], plan_.before["tags"], plan_.after["tags"])
    for step in plan_.steps:
        _announce(aws, wanted.name, step)
        force = {"force": True} if step.operation == "update_cluster_version" and wanted.ignore_insights else {}
        run_update(aws, f"cluster {wanted.name}, {step.what}", step.operation, {**step.parameters, **force}, wanted.timeout, name=wanted.name)
    return _facts(result, _active(aws, wanted), versions)


def dns_address(services: str) -> str:
    """Return the address of the cluster's DNS server. EKS uses the tenth address of the service range (nodes get it as --cluster-dns)."""
    return services if services in ("", LATER) else str(ip_network(services)[10])


def _announce(aws: Aws, name: str, step: plan.Step) -> None:
    if step.note:
        aws.progress(f"cluster {name}, {step.what}: {step.note}")


def _readiness(aws: Aws, wanted: ClusterSpec, now: str, version: str, check_mode: bool) -> list[str]:
    """Refuse an upgrade that the cluster is not ready for, and return warnings. Check mode reads EKS's latest findings: a new check would be a request
    that changes something.
    """
    behind = [
        f"{each['nodegroupName']} ({each['version']})"
        for each in node_groups(aws, wanted.name)
        if each.get("version") != now and each["status"] not in ("DELETING", "DELETE_FAILED")
    ]
    if behind:
        raise Conflict(
            f"version: the cluster has {now}, but these node groups differ: {', '.join(behind)}; EKS upgrades a cluster only if its node groups have "
            f"its version: update them to {now} first",
            nodegroups=behind,
        )
    if not check_mode:
        insights.refresh(aws, wanted.name, wanted.timeout)
    return insights.refuse(wanted.name, version, insights.of_upgrade(aws, wanted.name, version))


def node_groups(aws: Aws, cluster: str) -> list[dict[str, Any]]:
    """Return the node groups as DescribeNodegroup describes them."""
    names = aws.listed("eks", "list_nodegroups", "nodegroups", clusterName=cluster)
    return aws.together(lambda name: aws.call("eks", "describe_nodegroup", clusterName=cluster, nodegroupName=name)["nodegroup"], names)


def _refuse_other_vpc(aws: Aws, plan_: plan.Plan, found: Mapping[str, Any]) -> None:
    """Refuse subnets of another VPC: a cluster can't leave its VPC (UpdateClusterConfig)."""
    added = sorted(set(plan_.after.get("subnets") or ()) - set(plan_.before.get("subnets") or ()) - {LATER})
    vpc = found["resourcesVpcConfig"].get("vpcId")
    if not added or not vpc:
        return
    foreign = [each["SubnetId"] for each in aws.listed("ec2", "describe_subnets", "Subnets", SubnetIds=added) if each.get("VpcId") != vpc]
    if foreign:
        raise Conflict(f"subnets: {', '.join(foreign)} are not in {vpc}, the cluster's VPC, which can't change; use subnets of that VPC")


def _active(aws: Aws, wanted: ClusterSpec) -> Mapping[str, Any]:
    found = settled(aws, f"cluster {wanted.name}", lambda: find(aws, wanted.name), wanted.timeout, MOVING)
    if found and found["status"] == "ACTIVE":
        return found
    cause = health(found or {})
    status = found["status"] if found else "gone"
    raise NotReady(
        f"cluster {wanted.name} in {aws.region} is {status}: {cause or 'EKS gives no cause'}; fix the cause, delete it (state: absent), and run again",
        state=status,
    )


def _facts(result: Result, found: Mapping[str, Any], versions: Offered) -> Result:
    vpc, version = found.get("resourcesVpcConfig") or {}, str(found.get("version", ""))
    support, seen = versions.of(version), state.seen(found)
    return replace(
        result,
        arn=found.get("arn", ""),
        status=found.get("status", ""),
        version=version,
        platform_version=found.get("platformVersion", ""),
        endpoint=found.get("endpoint", ""),
        certificate_authority=(found.get("certificateAuthority") or {}).get("data", ""),
        security_group=vpc.get("clusterSecurityGroupId", ""),
        vpc_id=vpc.get("vpcId", ""),
        oidc_issuer=((found.get("identity") or {}).get("oidc") or {}).get("issuer", ""),
        service_cidr=seen["service_cidr"],
        dns_address=dns_address(seen["service_cidr"]),
        support=support,
        warnings=(*result.warnings, *support.ending(result.name, seen["upgrade_policy"])),
    )


def _remove(aws: Aws, wanted: ClusterSpec, check_mode: bool) -> Removed:
    """Delete the cluster. Return its state by name, warnings and actions.

    Attached resources block the deletion. Check mode only warns, since they may be gone by the time of the real run.
    """
    name = wanted.name
    found = find(aws, name)
    if found:
        _refuse_foreign(aws, name, wanted.tags, found.get("tags") or {})
    if found and not check_mode:
        found = settled(aws, f"cluster {name}", lambda: find(aws, name), wanted.timeout, MOVING, found)
    if not found:
        return {}, (), ()
    before, warnings, actions = {name: state.seen(found) | {"tags": found.get("tags") or {}}}, [], ["delete"]
    if found["status"] != "DELETING":
        protected = bool(found.get("deletionProtection")) and found["status"] != "FAILED"
        if protected and not wanted.unprotect:
            raise Conflict(f"cluster {name} in {aws.region} is protected against deletion; set unprotect to delete it with everything in it", cluster=name)
        warnings = _attached(aws, name)
        if warnings and not check_mode:
            raise Conflict(f"cluster {name} in {aws.region} still has {'; '.join(warnings)}; delete them first")
        actions = ["deletion protection off", "delete"] if protected else ["delete"]
        if not check_mode:
            _delete(aws, wanted, protected)
    if not check_mode:
        _gone(aws, wanted)
    return before, tuple(f"cluster {name} has {each}; delete them first" for each in warnings), tuple(actions)


def _attached(aws: Aws, name: str) -> list[str]:
    found_names = []
    for what, operation, key in _ATTACHED:
        found = aws.listed("eks", operation, key, clusterName=name)
        names = [each if isinstance(each, str) else each["capabilityName"] for each in found]
        found_names += [f"{what} {', '.join(names)}"] if names else []
    return found_names


def _delete(aws: Aws, wanted: ClusterSpec, protected: bool) -> None:
    if protected:
        parameters = {"name": wanted.name, "deletionProtection": False}
        run_update(aws, f"cluster {wanted.name}, deletion protection off", "update_cluster_config", parameters, wanted.timeout, name=wanted.name)
    try:
        eventually(aws, lambda: aws.call("eks", "delete_cluster", name=wanted.name), in_progress, PROPAGATION)
    except NotFound:
        return


def _gone(aws: Aws, wanted: ClusterSpec) -> None:
    until_gone(aws, f"cluster {wanted.name}", lambda: find(aws, wanted.name), wanted.timeout, ["FAILED", "ACTIVE"])


def _refuse_foreign(aws: Aws, name: str, tags: Mapping[str, str], found: Mapping[str, str]) -> None:
    """Raise ``Conflict`` if the cluster is not ours. ``tags``: those that it should have; without tags of ours, accept any. ``found``: those that it has."""
    ours, has = tagging.ours(tags), tagging.ours(found)
    if Owner(tags, only_own=bool(ours)).owns(aws, Resource(kinds.CLUSTER, name, name, found)):
        return
    expected = ", ".join(f"{key}={value}" for key, value in sorted(ours.items()))
    if not has:
        raise Conflict(
            f"name: the cluster {name} in {aws.region} has none of the tags {expected}, so it belongs to somebody else; choose another name, or, "
            f"to take it over, add these tags by hand",
            cluster=name,
        )
    raise Conflict(
        f"name: the cluster {name} in {aws.region} belongs to the environment {has[ENVIRONMENT]}, not to {ours[ENVIRONMENT]}; choose another name, or "
        f"configure it alike in both inventories",
        cluster=name,
    )

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage the node groups of a cluster (module ``eks_nodegroup``)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, eventually, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import resources
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.resources import given, retag
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.versions import minor
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import (
    PROPAGATION,
    health,
    in_progress,
    not_propagated,
    run_update,
    until_gone,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner

Settings = dict[str, Any]
CLUSTER = "cluster"
"""Version that stands for the cluster's own."""
_FIXED = {
    "role_arn": "nodeRole",
    "subnets": "subnets",
    "instance_types": "instanceTypes",
    "ami_type": "amiType",
    "capacity_type": "capacityType",
    "disk_size": "diskSize",
    "launch_template": "launchTemplate",
}
_VERSIONS = {"version": "version", "release_version": "releaseVersion"}
_UNAVAILABLE = re.compile(r"([1-9]\d?|100)(%?)")


@dataclass(frozen=True)
class Result(Converged):
    """``nodegroups``: name, version, release_version, status and issues (one text) of each. ``warnings``: Ansible shows them."""

    nodegroups: tuple[dict[str, str], ...] = ()
    warnings: tuple[str, ...] = ()


def task(aws: Aws, params: Mapping[str, Any], check_mode: bool) -> Result:
    """Make the node groups match ``params`` (of eks_nodegroup)."""
    asked = wanted(params["nodegroups"])
    found = resources.own(aws, params, kinds.NODE_GROUP, "nodegroupArn", _found(aws, params, asked, check_mode))
    if params["state"] == "absent":
        there = [each for each in asked if found[each.name]]
        if not check_mode:
            aws.together(lambda each: _delete(aws, params, each.name), there)
        return Result({each.name: seen(found[each.name] or {}) for each in there}, {}, tuple(f"delete {each.name}" for each in there))
    version = params["cluster_version"] or _cluster_version(aws, params["cluster"], asked, found)
    tags = Owner.of(params).tags
    changes = [change(each, found[each.name], version, tags, params["purge_tags"]) for each in asked]
    if not check_mode:
        found = dict(aws.together(lambda each: _write(aws, params, each), changes))
    return _result(changes, [_shown(each) for each in found.values() if each])


def _result(changes: list[Change], shown: list[dict[str, str]]) -> Result:
    return Result(
        {each.wanted.name: each.before for each in changes if each.before},
        {each.wanted.name: each.after for each in changes},
        tuple(action for each in changes for action in _actions(each)),
        tuple(shown),
        tuple(f"node group {each['name']} is {each['status']}: {each['issues'] or 'EKS gives no reason'}" for each in shown if each["status"] != "ACTIVE"),
    )


def _found(aws: Aws, params: Mapping[str, Any], asked: list[NodeGroupSpec], check_mode: bool) -> dict[str, Mapping[str, Any] | None]:
    """Return the requested node groups as DescribeNodegroup describes them, once none of them is changing."""
    cluster, missing_is_fine = params["cluster"], check_mode or params["state"] == "absent"
    there = resources.listed(aws, cluster, "list_nodegroups", "nodegroups", missing_is_fine=missing_is_fine)
    return resources.at_rest(aws, params, [each.name for each in asked], there, "node group", lambda name: _describe(aws, cluster, name), check_mode)


def _describe(aws: Aws, cluster: str, name: str) -> Mapping[str, Any] | None:
    answer = aws.find("eks", "describe_nodegroup", clusterName=cluster, nodegroupName=name)
    return answer["nodegroup"] if answer else None


def _cluster_version(aws: Aws, cluster: str, asked: list[NodeGroupSpec], found: Mapping[str, Any]) -> str:
    """Return the cluster's version; "" if no node group depends on it."""

    def depends(each: NodeGroupSpec) -> bool:
        version, now = each.settings.get("version"), found[each.name]
        return version == CLUSTER or (version is not None and now is not None and version != now.get("version"))

    if not any(depends(each) for each in asked):
        return ""
    answer = aws.find("eks", "describe_cluster", name=cluster)
    return str(answer["cluster"]["version"]) if answer else LATER


def _actions(each: Change) -> list[str]:
    if not each.changed:
        return []
    if each.create:
        return [f"create {each.wanted.name}"]
    version = each.version.get("version") or each.version.get("releaseVersion")
    what = ["settings"] if each.config else []
    what += [f"version {version}"] if version else []
    return [f"change {each.wanted.name}: {', '.join(what) or 'tags'}"]


def _write(aws: Aws, params: Mapping[str, Any], each: Change) -> tuple[str, Mapping[str, Any] | None]:
    cluster, name, timeout = params["cluster"], each.wanted.name, params["timeout"]
    if each.found is not None and not each.changed:
        return name, each.found
    where = {"clusterName": cluster, "nodegroupName": name}
    if each.create:
        if each.recreate:
            _delete(aws, params, name)
        eventually(aws, lambda: aws.call("eks", "create_nodegroup", **where, **each.create), _later, PROPAGATION)
        return name, _ready(aws, cluster, name, timeout)
    # Update the settings first: they say how many nodes may be missing while the new version replaces them.
    for what, operation, parameters in (("settings", "update_nodegroup_config", each.config), ("version", "update_nodegroup_version", each.version)):
        if parameters:
            run_update(aws, f"node group {name}, {what}", operation, {**where, **parameters}, timeout, name=cluster, nodegroupName=name)
    retag(aws, str((each.found or {})["nodegroupArn"]), each.before["tags"], each.after["tags"])
    return name, _ready(aws, cluster, name, timeout) if each.config or each.version else each.found


def _later(error: SlipwayError) -> bool:
    return not_propagated(error) or in_progress(error)


def _ready(aws: Aws, cluster: str, name: str, timeout: float) -> Mapping[str, Any]:
    def look() -> Seen[Mapping[str, Any]]:
        found = _describe(aws, cluster, name) or {"status": "gone"}
        status = str(found["status"])
        over = status in ("CREATE_FAILED", "DEGRADED", "DELETE_FAILED", "gone")
        failure = (health(found) or "EKS gives no cause") if over else ""
        return Seen(found, status, done=status == "ACTIVE", failure=failure)

    return until_done(aws, f"node group {name}", look, timeout)


def _delete(aws: Aws, params: Mapping[str, Any], name: str) -> None:
    cluster = params["cluster"]
    aws.find("eks", "delete_nodegroup", clusterName=cluster, nodegroupName=name)
    until_gone(aws, f"node group {name}", lambda: _describe(aws, cluster, name), params["timeout"], ["DELETE_FAILED"])


def _shown(found: Mapping[str, Any]) -> dict[str, str]:
    return {
        "name": str(found.get("nodegroupName", "")),
        "version": str(found.get("version", "")),
        "release_version": str(found.get("releaseVersion", "")),
        "status": str(found.get("status", "")),
        "issues": health(found),
    }


@dataclass(frozen=True)
class NodeGroupSpec:
    name: str
    settings: Settings
    force: bool = False


@dataclass(frozen=True)
class Change:
    """``config``, ``version``: parameters of the two kinds of update, {} for no update. ``recreate``: its creation failed, so delete it first."""

    wanted: NodeGroupSpec
    before: Settings
    after: Settings
    found: Mapping[str, Any] | None = None
    create: Settings = field(default_factory=dict)
    config: Settings = field(default_factory=dict)
    version: Settings = field(default_factory=dict)
    recreate: bool = False

    @property
    def changed(self) -> bool:
        return self.before != self.after


def wanted(options: list[dict[str, Any]]) -> list[NodeGroupSpec]:
    """Return the node groups of the option. Raises ``InvalidInput`` that names the node group."""
    names = [each["name"] for each in options]
    twice = repeated(names)
    if twice:
        raise InvalidInput(f"nodegroups: {', '.join(twice)} is listed twice; give each a name of its own")
    found = []
    for number, each in enumerate(options):
        with wrong_at(f"nodegroups[{number}]"):
            found.append(_wanted(each))
    return found


def _wanted(option: Mapping[str, Any]) -> NodeGroupSpec:
    settings = {key: value for key, value in option.items() if value is not None and key not in ("name", "force")}
    if "subnets" in settings:
        settings["subnets"] = sorted(settings["subnets"])
    if "labels" in settings:
        settings["labels"] = {str(key): str(value) for key, value in settings["labels"].items()}
    if "taints" in settings:
        settings["taints"] = sorted(({"key": each["key"], "value": each["value"], "effect": each["effect"]} for each in settings["taints"]), key=_taint)
    if "scaling" in settings:
        settings["scaling"] = {key: value for key, value in settings["scaling"].items() if value is not None}
        _check_scaling(settings["scaling"])
    if "max_unavailable" in settings and not _UNAVAILABLE.fullmatch(settings["max_unavailable"]):
        raise InvalidInput(f"max_unavailable: {settings['max_unavailable']!r} is neither a number of nodes, 1 to 100, nor a share such as 33%")
    if settings.get("version", CLUSTER) not in (CLUSTER, LATER):
        minor(settings["version"])
    return NodeGroupSpec(option["name"], settings, option["force"])


def _check_scaling(scaling: Mapping[str, int]) -> None:
    low, high = scaling.get("min", 0), scaling.get("max", scaling.get("desired", scaling.get("min", 0)))
    if not 0 <= low <= scaling.get("desired", low) <= high:
        raise InvalidInput("scaling: write 0 <= min <= desired <= max")


def _taint(taint: Mapping[str, str]) -> tuple[str, str]:
    return taint["key"], taint["effect"]


def seen(found: Mapping[str, Any]) -> Settings:
    """Return the settings of a node group. ``found``: answer of DescribeNodegroup."""
    scaling, update = found.get("scalingConfig") or {}, found.get("updateConfig") or {}
    share = update.get("maxUnavailablePercentage")
    taints = [{"key": each.get("key", ""), "value": each.get("value") or "", "effect": each.get("effect", "")} for each in found.get("taints") or ()]
    return {
        "role_arn": found.get("nodeRole", ""),
        "subnets": sorted(found.get("subnets") or ()),
        "instance_types": list(found.get("instanceTypes") or ()),
        "ami_type": found.get("amiType", ""),
        "capacity_type": found.get("capacityType", "ON_DEMAND"),
        "disk_size": found.get("diskSize"),
        "launch_template": (found.get("launchTemplate") or {}).get("name", ""),
        "version": found.get("version", ""),
        "release_version": found.get("releaseVersion", ""),
        "scaling": {"min": scaling.get("minSize"), "max": scaling.get("maxSize"), "desired": scaling.get("desiredSize")},
        "labels": dict(found.get("labels") or {}),
        "taints": sorted(taints, key=_taint),
        "max_unavailable": f"{share}%" if share else str(update.get("maxUnavailable", 1)),
        "repair": bool((found.get("nodeRepairConfig") or {}).get("enabled")),
        "status": "ACTIVE" if found.get("status") in ("ACTIVE", "DEGRADED") else found.get("status", ""),
        "tags": dict(found.get("tags") or {}),
    }


def change(asked: NodeGroupSpec, found: Mapping[str, Any] | None, cluster_version: str, tags: Mapping[str, str], purge_tags: bool) -> Change:
    """Return the change. Raises ``Conflict`` for settings that can't change, and for a version that the node group can't have."""
    settings = dict(asked.settings)
    if settings.get("version") == CLUSTER:
        settings["version"] = cluster_version
    recreate = bool(found) and (found or {}).get("status") == "CREATE_FAILED"
    if found is None or recreate:
        after = settings | {"status": "ACTIVE", "tags": dict(tags)}
        before = _like(seen(found), after) if found else {}
        return Change(asked, before, after, found, create=_creation(asked.name, settings, tags), recreate=recreate)
    has = seen(found)
    _refuse(asked.name, has, settings, cluster_version)
    before = _like(has, settings) | {"status": has["status"], "tags": has["tags"]}
    after = settings | {"status": "ACTIVE", "tags": tagging.wanted(has["tags"], tags, purge_tags)}
    config = {} if before == after else _config(has, settings)
    version = {
        member: settings[key]
        for key, member in (("version", "version"), ("release_version", "releaseVersion"))
        if key in settings and settings[key] != has[key]
    }
    return Change(asked, before, after, found, config=config, version=version | ({"force": True} if version and asked.force else {}))


def _like(has: Settings, settings: Settings) -> Settings:
    return {key: {inner: has[key][inner] for inner in value} if key == "scaling" else has[key] for key, value in settings.items()}


def _refuse(name: str, has: Settings, settings: Settings, cluster_version: str) -> None:
    for key in _FIXED:
        if key in settings and settings[key] != has[key] and settings[key] != LATER and LATER not in (settings[key] if isinstance(settings[key], list) else ()):
            raise Conflict(
                f"nodegroups: {key} of {name} is {has[key]}, not {settings[key]}, which EKS can't change; "
                f"create another node group under another name, then delete this one"
            )
    version = str(settings.get("version", has["version"]))
    if version in (LATER, has["version"]):
        return
    if minor(version) < minor(has["version"]):
        raise Conflict(f"nodegroups: {name} has {has['version']}, not {version}; EKS can't downgrade node groups: create another one")
    if cluster_version and minor(version) > minor(cluster_version):
        raise Conflict(f"nodegroups: {name} can't have {version}, since the cluster has {cluster_version}; upgrade the cluster first")


def _creation(name: str, settings: Settings, tags: Mapping[str, str]) -> Settings:
    missing = [key for key in ("role_arn", "subnets") if not settings.get(key)]
    if missing:
        raise InvalidInput(f"nodegroups: there is no node group {name} yet; set its {' and '.join(missing)} to create it")
    parameters: Settings = {member: settings[key] for key, member in _FIXED.items() if key in settings}
    parameters |= {
        member: settings[key] for key, member in (("version", "version"), ("release_version", "releaseVersion"), ("labels", "labels")) if settings.get(key)
    }
    if "launch_template" in settings:
        parameters["launchTemplate"] = {"name": settings["launch_template"]}
    if settings.get("taints"):
        parameters["taints"] = [_api_taint(each) for each in settings["taints"]]
    if "scaling" in settings:
        # CreateNodegroup requires all three.
        scaling = settings["scaling"]
        low = scaling.get("min", scaling.get("desired", 1))
        desired = scaling.get("desired", low)
        parameters["scalingConfig"] = {"minSize": low, "desiredSize": desired, "maxSize": scaling.get("max", max(desired, 1))}
    return parameters | _update_config(settings) | given(tags)


def _config(has: Settings, settings: Settings) -> Settings:
    """Return the parameters of UpdateNodegroupConfig that differ."""
    parameters: Settings = {}
    if "labels" in settings and settings["labels"] != has["labels"]:
        added, removed = tagging.changes(has["labels"], settings["labels"])
        parameters["labels"] = {key: value for key, value in (("addOrUpdateLabels", added), ("removeLabels", removed)) if value}
    if "taints" in settings and settings["taints"] != has["taints"]:
        added_taints = [_api_taint(each) for each in settings["taints"] if each not in has["taints"]]
        kept = {_taint(each) for each in settings["taints"]}
        removed_taints = [_api_taint(each) for each in has["taints"] if _taint(each) not in kept]
        parameters["taints"] = {key: value for key, value in (("addOrUpdateTaints", added_taints), ("removeTaints", removed_taints)) if value}
    if "scaling" in settings and any(has["scaling"][key] != value for key, value in settings["scaling"].items()):
        scaling = has["scaling"] | settings["scaling"]
        # Keep values that the task does not set, as far as the new limits allow.
        desired = min(max(scaling["desired"], scaling["min"]), scaling["max"])
        parameters["scalingConfig"] = {"minSize": scaling["min"], "maxSize": scaling["max"], "desiredSize": desired}
    return parameters | _update_config({key: value for key, value in settings.items() if key in ("max_unavailable", "repair") and value != has[key]})


def _update_config(settings: Settings) -> Settings:
    parameters: Settings = {}
    match = _UNAVAILABLE.fullmatch(settings.get("max_unavailable", ""))
    if match:
        parameters["updateConfig"] = {"maxUnavailablePercentage" if match[2] else "maxUnavailable": int(match[1])}
    if "repair" in settings:
        parameters["nodeRepairConfig"] = {"enabled": settings["repair"]}
    return parameters


def _api_taint(taint: Mapping[str, str]) -> dict[str, str]:
    return {key: value for key, value in taint.items() if value}

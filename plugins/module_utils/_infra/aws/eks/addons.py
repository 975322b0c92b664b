# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage the add-ons of a cluster (module ``eks_addon``)."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, eventually, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import catalogue, resources
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.resources import given, retag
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

_RECOVERS = {"InsufficientNumberOfReplicas", "ClusterUnreachable", "InternalFailure"}  # these end once there are nodes, or once EKS has checked again
Associations = dict[str, str]
"""Role by service account."""


@dataclass(frozen=True)
class Result(Converged):
    """``addons``: name, version, status and issues (one text, "" for none) of each. ``warnings``: Ansible shows them."""

    addons: tuple[dict[str, str], ...] = ()
    warnings: tuple[str, ...] = ()


def task(aws: Aws, params: Mapping[str, Any], check_mode: bool) -> Result:
    """Make the add-ons match ``params`` (of eks_addon)."""
    asked, absent = wanted(params["addons"]), params["state"] == "absent"
    found = resources.own(aws, params, kinds.ADDON, "addonArn", _found(aws, params, asked, check_mode))
    if absent:
        return _remove(aws, params, asked, found, check_mode)
    changes = _changes(aws, params, asked, found)
    before = {each.wanted.name: each.before for each in changes if each.before}
    actions = [f"{'change' if each.found and not each.recreate else 'create'} {each.wanted.name}" for each in changes if each.changed]
    result = Result(before, {each.wanted.name: each.after for each in changes}, tuple(actions))
    if not check_mode:
        found = dict(aws.together(lambda each: _write(aws, params, each), changes))
    shown = [_shown(name, each) for name, each in found.items() if each]
    warnings = tuple(f"add-on {each['name']} is {each['status']}: {each['issues'] or 'EKS gives no reason'}" for each in shown if each["status"] != "ACTIVE")
    return Result(result.before, result.after, result.actions, tuple(shown), warnings)


def _found(aws: Aws, params: Mapping[str, Any], asked: list[AddonSpec], check_mode: bool) -> dict[str, Mapping[str, Any] | None]:
    """Return the requested add-ons as DescribeAddon describes them, once none of them is changing."""
    cluster, missing_is_fine = params["cluster"], check_mode or params["state"] == "absent"
    there = resources.listed(aws, cluster, "list_addons", "addons", missing_is_fine=missing_is_fine)
    return resources.at_rest(aws, params, [each.name for each in asked], there, "add-on", lambda name: _describe(aws, cluster, name), check_mode)


def _describe(aws: Aws, cluster: str, name: str) -> Mapping[str, Any] | None:
    answer = aws.find("eks", "describe_addon", clusterName=cluster, addonName=name)
    return answer["addon"] if answer else None


def _changes(aws: Aws, params: Mapping[str, Any], asked: list[AddonSpec], found: Mapping[str, Any]) -> list[Change]:
    """Plan all changes, so that everything that can be refused is refused before the first write."""
    tags = Owner.of(params).tags
    kubernetes = params["cluster_version"] or _kubernetes(aws, params["cluster"], asked, found)

    def one(each: AddonSpec) -> Change:
        there = found[each.name]
        version = _version(aws, each, there, kubernetes, params["upgrades"])
        roles = _roles(aws, params["cluster"], there) if there and each.pod_identity is not None else {}
        planned = change(each, version, there, roles, tags, params["purge_tags"])
        target = str(planned.parameters.get("addonVersion") or "")
        if each.configuration and "configurationValues" in planned.parameters and target and target != LATER:
            catalogue.check(aws, each.name, target, each.configuration)
        return planned

    return aws.together(one, asked)


def _kubernetes(aws: Aws, cluster: str, asked: list[AddonSpec], found: Mapping[str, Any]) -> str:
    """Return the cluster's Kubernetes version; "" if it is not needed or if there is no cluster yet."""
    if all(found[each.name] and each.version in (None, found[each.name]["addonVersion"]) for each in asked):
        return ""
    answer = aws.find("eks", "describe_cluster", name=cluster)
    return str(answer["cluster"]["version"]) if answer else ""


def _version(aws: Aws, each: AddonSpec, there: Mapping[str, Any] | None, kubernetes: str, moves: bool) -> str | None:
    """Return the version to install; None to leave it. A new add-on gets EKS's default unless the task names a version."""
    now = str(there["addonVersion"]) if there else ""
    asked = each.version or (None if there else catalogue.DEFAULT)
    if asked is None or asked == now:
        return asked
    if not kubernetes:
        return LATER if asked in (catalogue.DEFAULT, catalogue.NEWEST) else asked
    known = catalogue.versions(aws, each.name, kubernetes)
    is_held = not moves and asked in (catalogue.DEFAULT, catalogue.NEWEST) and now in known.compatible
    return now if is_held else known.resolved(asked, now)


def _roles(aws: Aws, cluster: str, there: Mapping[str, Any]) -> Associations:
    """Return the roles of the associations that the add-on owns.

    The ARN of an association is arn:aws:eks:<region>:<account>:podidentityassociation/<cluster>/<id>.
    """
    ids = [arn.rpartition("/")[2] for arn in there.get("podIdentityAssociations") or ()]
    read = aws.together(lambda each: aws.call("eks", "describe_pod_identity_association", clusterName=cluster, associationId=each)["association"], ids)
    return {each["serviceAccount"]: each["roleArn"] for each in read}


def _write(aws: Aws, params: Mapping[str, Any], each: Change) -> tuple[str, Mapping[str, Any] | None]:
    cluster, name, timeout = params["cluster"], each.wanted.name, params["timeout"]
    where = {"clusterName": cluster, "addonName": name}
    if each.recreate:
        _delete(aws, params, each.wanted)
    if each.found is None or each.recreate:
        eventually(aws, lambda: aws.call("eks", "create_addon", **where, **each.parameters), _later, PROPAGATION)
    else:
        if each.parameters:
            run_update(aws, f"add-on {name}", "update_addon", {**where, **each.parameters}, timeout, name=cluster, addonName=name)
        retag(aws, each.found["addonArn"], each.before["tags"], each.after["tags"])
    if each.found is not None and not each.changed and each.found["status"] == "ACTIVE":
        return name, each.found
    return name, _ready(aws, cluster, name, timeout) if params["wait"] else _describe(aws, cluster, name)


def _later(error: SlipwayError) -> bool:
    return not_propagated(error) or in_progress(error)


def _ready(aws: Aws, cluster: str, name: str, timeout: float) -> Mapping[str, Any]:
    """Wait until the add-on is ACTIVE. While it is DEGRADED, keep waiting unless an issue lasts."""

    def look() -> Seen[Mapping[str, Any]]:
        found = _describe(aws, cluster, name) or {"status": "gone"}
        status, issues = str(found["status"]), health(found)
        over = status in ("CREATE_FAILED", "UPDATE_FAILED", "DELETE_FAILED", "gone") or (status == "DEGRADED" and lasting(found))
        line = f"{status} ({issues})" if issues and not over else status
        return Seen(found, line, done=status == "ACTIVE", failure=(issues or "EKS gives no cause") if over else "")

    return until_done(aws, f"add-on {name}", look, timeout)


def _remove(aws: Aws, params: Mapping[str, Any], asked: list[AddonSpec], found: Mapping[str, Any], check_mode: bool) -> Result:
    there = [each for each in asked if found[each.name]]
    before = {each.name: seen(found[each.name], {}) for each in there}
    if not check_mode:
        aws.together(lambda each: _delete(aws, params, each), there)
    return Result(before, {}, tuple(f"delete {each.name}" for each in there))


def _delete(aws: Aws, params: Mapping[str, Any], each: AddonSpec) -> None:
    """Delete an add-on and wait until it is gone: before that, neither can it be created again nor the cluster be deleted."""
    where = {"clusterName": params["cluster"], "addonName": each.name}
    aws.find("eks", "delete_addon", **where, **({"preserve": True} if each.preserve else {}))
    describe = partial(_describe, aws, params["cluster"], each.name)
    until_gone(aws, f"add-on {each.name}", describe, params["timeout"], ["DELETE_FAILED"])


def _shown(name: str, found: Mapping[str, Any]) -> dict[str, str]:
    issues = health(found)
    return {"name": name, "version": str(found.get("addonVersion", "")), "status": str(found.get("status", "")), "issues": issues}


@dataclass(frozen=True)
class AddonSpec:
    """None: leave the setting alone. ``conflicts``: as in the API."""

    name: str
    version: str | None = None
    configuration: Mapping[str, Any] | None = None
    conflicts: str = "NONE"
    pod_identity: Mapping[str, str] | None = None
    namespace: str | None = None
    preserve: bool = False


@dataclass(frozen=True)
class Change:
    """Change of an add-on. ``parameters``: of CreateAddon or UpdateAddon, without the names. ``recreate``: its creation failed, so delete it first."""

    wanted: AddonSpec
    before: dict[str, Any]
    after: dict[str, Any]
    found: Mapping[str, Any] | None = None
    parameters: Mapping[str, Any] = field(default_factory=dict)
    recreate: bool = False

    @property
    def changed(self) -> bool:
        return self.before != self.after


def wanted(addons: list[dict[str, Any]]) -> list[AddonSpec]:
    """Return the add-ons of the option. Raises ``InvalidInput``."""
    names = [each["name"] for each in addons]
    twice = repeated(names)
    if twice:
        raise InvalidInput(f"addons: {', '.join(twice)} is listed twice; list each add-on once")
    return [_wanted(each) for each in addons]


def _wanted(option: Mapping[str, Any]) -> AddonSpec:
    pairs = option["pod_identity"]
    roles = None if pairs is None else {each["service_account"]: each["role_arn"] for each in pairs}
    if pairs is not None and roles is not None and len(roles) < len(pairs):
        raise InvalidInput(f"addons: pod_identity of {option['name']} lists a service account twice; each can have one role")
    return AddonSpec(option["name"], option["version"], option["configuration"], option["conflicts"].upper(), roles, option["namespace"], option["preserve"])


def configuration_of(text: str | None) -> Any:
    """Parse configurationValues, which may be JSON or YAML; {} if there are none."""
    try:
        return _yaml.read_one(text or "{}", "the configuration", MANIFESTS) or {}
    except Unreadable:
        return text


def lasting(found: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the issues of an add-on that last until somebody acts and has EKS try again."""
    return [issue for issue in (found.get("health") or {}).get("issues") or () if issue.get("code") not in _RECOVERS]


def seen(found: Mapping[str, Any], roles: Associations) -> dict[str, Any]:
    """Return an add-on's settings. ``found``: answer of DescribeAddon. ``roles``: those of the pod identity associations that the add-on owns."""
    return {
        "version": found.get("addonVersion", ""),
        "configuration": configuration_of(found.get("configurationValues")),
        "pod_identity": dict(sorted(roles.items())),
        "namespace": (found.get("namespaceConfig") or {}).get("namespace", ""),
        # Any other status is a difference to correct: in between, failed, or degraded by an issue that lasts.
        "status": "ACTIVE" if found.get("status") == "DEGRADED" and not lasting(found) else found.get("status", ""),
        "tags": dict(found.get("tags") or {}),
    }


def change(asked: AddonSpec, version: str | None, found: Mapping[str, Any] | None, roles: Associations, tags: Mapping[str, str], purge_tags: bool) -> Change:
    """Return the change. ``version``: resolved; None to leave it. Raises ``Conflict`` for another namespace, which EKS can't change."""
    settings: dict[str, Any] = {"version": version, "configuration": asked.configuration, "pod_identity": asked.pod_identity, "namespace": asked.namespace}
    settings = {key: dict(value) if isinstance(value, Mapping) else value for key, value in settings.items() if value is not None}
    if found is None:
        return Change(asked, {}, settings | {"status": "ACTIVE", "tags": dict(tags)}, parameters=_members(settings, asked) | given(tags))
    has = seen(found, roles)
    if asked.namespace is not None and has["namespace"] and has["namespace"] != asked.namespace:
        raise Conflict(
            f"addons: {asked.name} is in the namespace {has['namespace']}, not {asked.namespace}, which EKS can't change; "
            f"delete it with state: absent first, or set {has['namespace']}"
        )
    before = {key: has[key] for key in (*settings, "status", "tags")}
    after = settings | {"status": "ACTIVE", "tags": tagging.wanted(has["tags"], tags, purge_tags)}
    recreate = found.get("status") == "CREATE_FAILED"
    if recreate:
        kept = {key: value for key, value in has.items() if key in ("version", "configuration", "pod_identity") and value}
        return Change(asked, before, after, found, _members(kept | settings, asked) | given(after["tags"]), recreate=True)
    return Change(asked, before, after, found, _update(before, after, asked, found))


def _update(before: Mapping[str, Any], after: Mapping[str, Any], asked: AddonSpec, found: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parameters of UpdateAddon; {} if only tags differ. A role or configuration that is left out is reset to its default, so send both."""
    differing = {key: value for key, value in after.items() if key != "tags" and before[key] != value}
    if not differing:
        return {}
    kept = {key: found[key] for key in ("configurationValues", "serviceAccountRoleArn") if found.get(key)}
    return kept | {"addonVersion": after.get("version", found.get("addonVersion"))} | _members(differing, asked)


def _members(settings: Mapping[str, Any], asked: AddonSpec) -> dict[str, Any]:
    members: dict[str, Any] = {"resolveConflicts": asked.conflicts}
    if settings.get("version"):
        members["addonVersion"] = settings["version"]
    if "configuration" in settings:
        members["configurationValues"] = json.dumps(settings["configuration"], sort_keys=True, separators=(",", ":"))
    if "pod_identity" in settings:
        members["podIdentityAssociations"] = [{"serviceAccount": name, "roleArn": role} for name, role in sorted(settings["pod_identity"].items())]
    if settings.get("namespace"):
        members["namespaceConfig"] = {"namespace": settings["namespace"]}
    return members

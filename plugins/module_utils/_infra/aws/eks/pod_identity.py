# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage the IAM roles that the pods of a service account get: EKS Pod Identity associations, and the module ``eks_pod_identity_association``."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import eventually
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import resources
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.resources import carries, given, retag
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import PROPAGATION, not_propagated
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner, Resource

Key = tuple[str, str]
"""Namespace and service account."""
_MEMBERS = {"role_arn": "roleArn", "target_role_arn": "targetRoleArn", "session_tags": "disableSessionTags"}


@dataclass(frozen=True)
class Result(Converged):
    """``kept``: associations (``namespace/service account``) that are not requested but that purge leaves alone, each with the reason."""

    kept: tuple[dict[str, str], ...] = ()


@dataclass(frozen=True)
class Change:
    key: Key
    before: dict[str, Any]
    after: dict[str, Any]
    found: Mapping[str, Any] | None = None


def wanted(associations: list[dict[str, Any]], state: str) -> dict[Key, dict[str, Any]]:
    """Return the settings of each association. Raises ``InvalidInput``."""
    found: dict[Key, dict[str, Any]] = {}
    for number, each in enumerate(associations):
        key = (each["namespace"], each["service_account"])
        if key in found:
            raise InvalidInput(f"associations[{number}]: {name_of(key)} is listed twice; a service account has one role")
        if state == "present" and not each["role_arn"]:
            raise InvalidInput(f"associations[{number}].role_arn: {name_of(key)} needs a role; set its ARN")
        found[key] = {member: each[member] for member in _MEMBERS if each[member] is not None}
    return found


def name_of(key: Key) -> str:
    return "/".join(key)


def task(aws: Aws, params: Mapping[str, Any], check_mode: bool) -> Result:
    """Make the associations match ``params`` (of eks_pod_identity_association)."""
    cluster, absent = params["cluster"], params["state"] == "absent"
    asked = wanted(params["associations"], params["state"])
    there = _there(aws, cluster, missing_is_fine=check_mode or absent)
    _refuse_owned(asked, there)
    others = [key for key in _within_purge(there, params) if key not in asked]
    ids = {key: there[key]["associationId"] for key in (*asked, *others) if key in there}
    looked_at = [key for key in ids if not there[key].get("ownerArn")]
    found = dict(zip(looked_at, aws.together(lambda key: _read(aws, cluster, ids[key]), looked_at), strict=True))
    kept = _spared({key: there[key] for key in others}, found, params["purge_only"])
    gone = [key for key in found if (absent if key in asked else key not in kept)]
    gone = _guarded(aws, params, found, asked, gone)
    changes = [] if absent else [_change(key, given, found.get(key), params) for key, given in asked.items()]
    result = _result(changes, {key: found[key] for key in gone}, kept)
    if not check_mode and result.changed:
        aws.together(lambda each: _write(aws, cluster, each), [each for each in changes if each.before != each.after])
        delete = "delete_pod_identity_association"
        aws.together(lambda key: aws.find("eks", delete, clusterName=cluster, associationId=found[key]["associationId"]), gone)
    return result


def _within_purge(keys: Iterable[Key], params: Mapping[str, Any]) -> list[Key]:
    namespace = params.get("purge_namespace")
    return [key for key in keys if params["purge"] and namespace in (None, key[0])]


def _guarded(
    aws: Aws,
    params: Mapping[str, Any],
    found: Mapping[Key, Any],
    asked: Iterable[Key],
    gone: list[Key],
) -> list[Key]:
    """Refuse to change foreign associations, and return those of ``gone`` that may be deleted."""
    owner = Owner.of(params)
    owner.guard(aws, [as_resource(found[key]) for key in asked if key in found and key not in gone], deleting=False)
    spared = owner.guard(aws, [as_resource(found[key]) for key in gone], deleting=True)
    return [key for key in gone if name_of(key) not in spared]


def as_resource(association: Mapping[str, Any]) -> Resource:
    name = name_of((association["namespace"], association["serviceAccount"]))
    return Resource(kinds.ASSOCIATION, name, association["associationArn"], _tags(association))


def _there(aws: Aws, cluster: str, *, missing_is_fine: bool) -> dict[Key, dict[str, Any]]:
    listed = resources.listed(aws, cluster, "list_pod_identity_associations", "associations", missing_is_fine=missing_is_fine)
    return {(each["namespace"], each["serviceAccount"]): each for each in listed}


def _refuse_owned(asked: Mapping[Key, Any], there: Mapping[Key, Mapping[str, Any]]) -> None:
    for key in asked:
        owner = there.get(key, {}).get("ownerArn")
        if owner:
            raise Conflict(f"associations: {name_of(key)} belongs to the add-on {_addon(owner)}; set pod_identity of that add-on with eks_addon")


def _addon(arn: str) -> str:
    """Return the name of an add-on from its ARN: arn:aws:eks:<region>:<account>:addon/<cluster>/<name>/<id>"""
    return [*arn.split("/"), "", "", ""][2] or arn


def _spared(others: Mapping[Key, Any], found: Mapping[Key, Any], purge_only: Mapping[str, Any]) -> dict[Key, str]:
    """Return why a purge leaves associations alone. ``found`` describes all that no add-on owns."""
    owned = {key: f"it belongs to the add-on {_addon(others[key]['ownerArn'])}" for key in others if key not in found}
    foreign = [key for key in others if key in found and not carries(_tags(found[key]), purge_only)]
    return owned | dict.fromkeys(foreign, "it does not have the tags of purge_only")


def _read(aws: Aws, cluster: str, association: str) -> dict[str, Any]:
    found: dict[str, Any] = aws.call("eks", "describe_pod_identity_association", clusterName=cluster, associationId=association)["association"]
    return found


def _tags(found: Mapping[str, Any]) -> dict[str, str]:
    return dict(found.get("tags") or {})


def _seen(found: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "role_arn": found.get("roleArn", ""),
        "target_role_arn": found.get("targetRoleArn") or "",
        "session_tags": not found.get("disableSessionTags"),
    }


def _change(key: Key, given: Mapping[str, Any], found: Mapping[str, Any] | None, params: Mapping[str, Any]) -> Change:
    tags = Owner.of(params).tags
    if found is None:
        return Change(key, {}, {**given, "tags": tags})
    seen = _seen(found)
    before = {member: seen[member] for member in given} | {"tags": _tags(found)}
    return Change(key, before, {**given, "tags": tagging.wanted(_tags(found), tags, params["purge_tags"])}, found)


def _result(changes: list[Change], gone: Mapping[Key, Mapping[str, Any]], kept: Mapping[Key, str]) -> Result:
    before = {name_of(each.key): each.before for each in changes if each.before}
    before |= {name_of(key): _seen(found) | {"tags": _tags(found)} for key, found in gone.items()}
    actions = [f"{'change' if each.before else 'create'} {name_of(each.key)}" for each in changes if each.before != each.after]
    actions += [f"delete {name_of(key)}" for key in gone]
    reasons = tuple({"association": name_of(key), "reason": reason} for key, reason in kept.items())
    return Result(before, {name_of(each.key): each.after for each in changes}, tuple(actions), reasons)


def _members(state: Mapping[str, Any]) -> dict[str, Any]:
    return {_MEMBERS[key]: (not value) if key == "session_tags" else value for key, value in state.items() if key in _MEMBERS}


def _write(aws: Aws, cluster: str, each: Change) -> None:
    if each.found is None:
        namespace, account = each.key
        parameters = {"clusterName": cluster, "namespace": namespace, "serviceAccount": account, **given(each.after["tags"]), **_members(each.after)}
        eventually(aws, lambda: aws.call("eks", "create_pod_identity_association", **parameters), not_propagated, PROPAGATION)
        return
    differing = {key: value for key, value in each.after.items() if value != each.before[key]}
    members = _members(differing)
    if members:
        where = {"clusterName": cluster, "associationId": each.found["associationId"]}
        eventually(aws, lambda: aws.call("eks", "update_pod_identity_association", **where, **members), not_propagated, PROPAGATION)
    retag(aws, each.found["associationArn"], each.before["tags"], each.after["tags"])

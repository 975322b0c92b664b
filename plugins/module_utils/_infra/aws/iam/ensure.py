# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage roles (module ``iam_role``). Grant new permissions before revoking old ones, and detach everything before a removal."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import documents, tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import eventually
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.options import Request, Role
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource

_DELAY = 120.0  # seconds that IAM may need until a new principal or role is known everywhere
State = dict[str, Any]
_HOUR = 3600  # IAM's default for the maximum duration of a session, in seconds
_INHERITED = ":policy/slipway-boundary"
_PAGE = {"PageSize": 1000}


@dataclass(frozen=True)
class Result(Converged):
    """``roles``: by name, arn and instance_profile_arn ("" without one)."""

    roles: dict[str, dict[str, str]] = field(default_factory=dict)


def all_roles(aws: Aws) -> list[Any]:
    """Return all roles of the account, with their policies and tags."""
    return aws.listed(
        "iam",
        "get_account_authorization_details",
        "RoleDetailList",
        Filter=["Role"],
        PaginationConfig=_PAGE,
    )


def as_resource(details: Mapping[str, Any]) -> Resource:
    return Resource(kinds.ROLE, details["RoleName"], details["RoleName"], tags.mapping(details.get("Tags")))


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    listed = all_roles(aws)
    request = _bounded(aws, request, listed)
    found = _read(aws, request, listed)
    spared = request.owner.guard(aws, map(as_resource, found.values()), request.absent)
    found = {name: details for name, details in found.items() if name not in spared}
    before = {role.name: _state(role, found[role.name]) if role.name in found else {} for role in request.roles}
    after = {role.name: {} if request.absent else _wanted(role, before[role.name], aws.partition, request.purge_tags) for role in request.roles}
    for role in request.roles:
        if not request.absent:
            _refuse(role, before[role.name])
    plans = [list(_plan(role, before[role.name], after[role.name], found.get(role.name, {}))) for role in request.roles]
    made: list[dict[str, str]] = [{} for _role in plans]
    if not check_mode:
        made = aws.together(lambda steps: _take(aws, steps, request.absent), plans)
    roles = {} if request.absent else {role.name: _arns(role, found.get(role.name, {}), new) for role, new in zip(request.roles, made, strict=True)}
    return Result(before, after, tuple(step.text for steps in plans for step in steps), roles)


def _bounded(aws: Aws, request: Request, listed: Sequence[Mapping[str, Any]]) -> Request:
    """Pass the pipeline's boundary on if the caller has it: such a caller may write no role without it."""
    arns = {each["RoleName"]: _boundary_of(each) for each in listed if _boundary_of(each).endswith(_INHERITED)}
    if request.absent or not arns:
        return request
    kind, _, rest = str(aws.call("sts", "get_caller_identity")["Arn"]).partition("/")
    arn = arns.get(rest.partition("/")[0]) if kind.endswith(":assumed-role") else None
    bound = partial(replace, permissions_boundary=arn)
    roles = (bound(each) if each.permissions_boundary is None else each for each in request.roles)
    return replace(request, roles=tuple(roles))


def _boundary_of(found: Mapping[str, Any]) -> str:
    return str((found.get("PermissionsBoundary") or {}).get("PermissionsBoundaryArn", ""))


def _refuse(role: Role, before: State) -> None:
    if not before and role.trust is None:
        raise InvalidInput(f"roles: {role.name} does not exist yet, so it needs trust: the policy that says who may assume it")
    if before and before["path"] != role.path:
        raise InvalidInput(f"roles: {role.name} has path {before['path']}, which can't change to {role.path}; keep it, or create a role of another name")


def _plan(role: Role, before: State, after: State, found: Mapping[str, Any]) -> Iterator[Step]:
    if not after:
        yield from _removal(role, found)
    elif not before:
        yield _creation(role, after)
        # CreateRole has set everything else, so only add what it can't set.
        given = {"managed_policies": [], "inline_policies": {}, "instance_profile": False}
        yield from _changes(role, {**after, **given}, after, found)
    else:
        yield from _changes(role, before, after, found)


def _creation(role: Role, after: State) -> Step:
    given = {
        "Description": role.description,
        "MaxSessionDuration": role.max_session,
        "PermissionsBoundary": after.get("permissions_boundary"),
        "Tags": tags.pairs(after["tags"]),
    }
    parameters = {"RoleName": role.name, "Path": role.path, "AssumeRolePolicyDocument": documents.text(role.trust or {})}
    return _step(f"create role {role.name}", "create_role", **parameters, **{key: value for key, value in given.items() if value})


def _changes(role: Role, before: State, after: State, found: Mapping[str, Any]) -> Iterator[Step]:
    name = role.name

    def differs(field: str) -> bool:
        return field in after and before.get(field) != after[field]

    if differs("permissions_boundary"):  # first, since a caller with a boundary may change no role that lacks it
        yield _boundary(name, after["permissions_boundary"])
    if differs("trust"):
        yield _step(f"change the trust of {name}", "update_assume_role_policy", RoleName=name, PolicyDocument=documents.text(role.trust or {}))
    if differs("description") or differs("max_session"):
        # UpdateRole resets a value that is left out to its default (API reference), so send both.
        settings = {"Description": after.get("description", found.get("Description", "")), "MaxSessionDuration": after.get("max_session", _session(found))}
        yield _step(f"update role {name}", "update_role", RoleName=name, **settings)
    yield from _policies(role, before, after)
    added, removed = tags.changes(before["tags"], after["tags"])
    if added:
        yield _step(f"tag role {name}", "tag_role", RoleName=name, Tags=tags.pairs(added))
    if removed:
        yield _step(f"untag role {name}", "untag_role", RoleName=name, TagKeys=removed)
    if differs("instance_profile"):
        yield from (_profile(name) if after["instance_profile"] else _no_profile(name, name))


def _boundary(name: str, arn: str) -> Step:
    if not arn:
        return _step(f"remove the boundary of {name}", "delete_role_permissions_boundary", RoleName=name)
    return _step(f"set the boundary of {name}", "put_role_permissions_boundary", RoleName=name, PermissionsBoundary=arn)


def _policies(role: Role, before: State, after: State) -> Iterator[Step]:
    now, then = (set(each.get("managed_policies", ())) for each in (before, after))
    inline, asked = before.get("inline_policies", {}), after.get("inline_policies", {})
    for arn in sorted(then - now):
        yield _step(f"attach {_short(arn)} to {role.name}", "attach_role_policy", RoleName=role.name, PolicyArn=arn)
    for policy in sorted(each for each in asked if inline.get(each) != asked[each]):
        document = documents.text((role.inline_policies or {})[policy])
        yield _step(f"put policy {policy} on {role.name}", "put_role_policy", RoleName=role.name, PolicyName=policy, PolicyDocument=document)
    for arn in sorted(now - then) if "managed_policies" in after else ():
        yield _detach(role.name, arn)
    for policy in sorted(inline.keys() - asked.keys()) if "inline_policies" in after else ():
        yield _strip(role.name, policy)


def _detach(name: str, arn: str) -> Step:
    return _step(f"detach {_short(arn)} from {name}", "detach_role_policy", RoleName=name, PolicyArn=arn)


def _strip(name: str, policy: str) -> Step:
    return _step(f"delete policy {policy} of {name}", "delete_role_policy", RoleName=name, PolicyName=policy)


def _profile(name: str) -> Iterator[Step]:
    yield _step(f"create instance profile {name}", "create_instance_profile", InstanceProfileName=name)
    yield _step(f"add {name} to its instance profile", "add_role_to_instance_profile", InstanceProfileName=name, RoleName=name)


def _no_profile(name: str, profile: str) -> Iterator[Step]:
    """Detach the role; delete the instance profile only if it is ours (same name)."""
    yield _step(f"remove {name} from instance profile {profile}", "remove_role_from_instance_profile", InstanceProfileName=profile, RoleName=name)
    if profile == name:
        yield _step(f"delete instance profile {profile}", "delete_instance_profile", InstanceProfileName=profile)


def _removal(role: Role, found: Mapping[str, Any]) -> Iterator[Step]:
    if not found:
        return
    for each in found.get("InstanceProfileList") or ():
        yield from _no_profile(role.name, each["InstanceProfileName"])
    for each in found.get("AttachedManagedPolicies") or ():
        yield _detach(role.name, each["PolicyArn"])
    for each in found.get("RolePolicyList") or ():
        yield _strip(role.name, each["PolicyName"])
    yield _step(f"delete role {role.name}", "delete_role", RoleName=role.name)


def _step(text: str, operation: str, **parameters: Any) -> Step:
    return Step(text, "iam", operation, parameters)


def _session(found: Mapping[str, Any]) -> int:
    return int(found.get("MaxSessionDuration", _HOUR))


def _short(arn: str) -> str:
    return arn.rpartition("/")[2]


def _take(aws: Aws, steps: list[Step], absent: bool) -> dict[str, str]:
    """Make the calls, and return the ARNs of new resources by operation."""
    made: dict[str, str] = {}
    for step in steps:
        for part in _done(aws, step, absent).values():
            if isinstance(part, Mapping) and "Arn" in part:
                made[step.operation] = part["Arn"]
    return made


def _done(aws: Aws, step: Step, absent: bool) -> dict[str, Any]:
    try:
        return eventually(aws, lambda: aws.call("iam", step.operation, **step.parameters), lambda error: _not_propagated(aws, step, error, absent), _DELAY)
    except NotFound:
        if absent or step.operation.startswith(("delete_", "detach_", "remove_")):
            return {}
        raise
    except Conflict as error:
        # Created by a run that was interrupted before it added the role.
        if step.operation == "create_instance_profile" and error.facts.get("code") == "EntityAlreadyExists":
            return aws.call("iam", "get_instance_profile", **step.parameters)
        raise


def _not_propagated(aws: Aws, step: Step, error: SlipwayError, absent: bool) -> bool:
    """Return whether IAM may just not have propagated an earlier step: the role, a principal of its trust, or the removal of its policies."""
    code = error.facts.get("code")
    if absent:
        return code == "DeleteConflict"
    principal = code == "MalformedPolicyDocument" and "principal" in error.message.lower()
    # A policy that can't be attached is a permanent error.
    role = isinstance(error, NotFound) and "attachable" not in error.message
    if principal or role or code == "ConcurrentModification":
        aws.progress(Passing(f"{step.text}: IAM has not propagated {'a principal' if principal else 'an earlier step'} yet"))
        return True
    return False


def _arns(role: Role, found: Mapping[str, Any], made: Mapping[str, str]) -> dict[str, str]:
    profile = next((each["Arn"] for each in found.get("InstanceProfileList") or () if each["InstanceProfileName"] == role.name), "")
    wanted = {True: profile or made.get("create_instance_profile", LATER), False: "", None: profile}[role.instance_profile]
    return {"arn": found.get("Arn") or made.get("create_role", LATER), "instance_profile_arn": str(wanted)}


def _read(aws: Aws, request: Request, listed: Sequence[dict[str, Any]]) -> dict[str, dict[str, Any]]:
    """Return the roles of the request that exist, by name, as RoleDetail.

    Two calls read any number of roles: GetAccountAuthorizationDetails returns everything but the description and the maximum session duration, which
    ListRoles returns. Reading role by role takes four calls and one more for each inline policy: thirty for six roles with one policy each.
    In return, all roles of the account are read (in pages of up to 1,000), and the caller needs permission for both calls.
    """
    names = {role.name for role in request.roles}
    roles = {each["RoleName"]: each for each in listed if each["RoleName"] in names}
    if roles and not request.absent and any(role.description is not None or role.max_session is not None for role in request.roles):
        for each in aws.listed("iam", "list_roles", "Roles", PaginationConfig=_PAGE):
            if each["RoleName"] in roles:
                roles[each["RoleName"]] |= {key: each[key] for key in ("Description", "MaxSessionDuration") if key in each}
    return roles


def _state(role: Role, found: Mapping[str, Any]) -> State:
    """Return the settings to compare: those that the request sets, and the tags."""
    inline = {each["PolicyName"]: documents.policy(each["PolicyDocument"]) for each in found.get("RolePolicyList") or ()}
    profiles = {each["InstanceProfileName"] for each in found.get("InstanceProfileList") or ()}
    everything = {
        "path": found["Path"],
        "description": found.get("Description", ""),
        "trust": documents.policy(found.get("AssumeRolePolicyDocument")),
        "managed_policies": sorted(each["PolicyArn"] for each in found.get("AttachedManagedPolicies") or ()),
        "inline_policies": inline,
        "permissions_boundary": _boundary_of(found),
        "max_session": found.get("MaxSessionDuration", _HOUR),
        "instance_profile": role.name in profiles,
        "tags": tags.mapping(found.get("Tags")),
    }
    return {name: value for name, value in everything.items() if name in ("path", "tags") or getattr(role, name) is not None}


def _wanted(role: Role, before: State, partition: str, purge: bool) -> State:
    """Return the settings that the role should have. ``before``: {} for a new role, which gets IAM's defaults for everything that the request leaves out."""
    asked = {
        "path": role.path,
        "description": role.description,
        "trust": None if role.trust is None else documents.policy(role.trust),
        "managed_policies": None if role.managed_policies is None else sorted({_policy_arn(name, partition) for name in role.managed_policies}),
        "inline_policies": None if role.inline_policies is None else {name: documents.policy(each) for name, each in role.inline_policies.items()},
        "permissions_boundary": None if role.permissions_boundary is None else _policy_arn(role.permissions_boundary, partition),
        "max_session": role.max_session,
        "instance_profile": role.instance_profile,
    }
    kept = {name: value for name, value in asked.items() if value is not None}
    return {**kept, "tags": tags.wanted(before.get("tags", {}), role.tags, purge)}


def _policy_arn(name: str, partition: str) -> str:
    """Return the ARN of a policy; a bare name is one of AWS's own."""
    return name if not name or name.startswith(("arn:", "(")) else f"arn:{partition}:iam::aws:policy/{name}"

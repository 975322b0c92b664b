# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage the access entries of a cluster (module ``eks_access_entry``)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import eventually
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import resources
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.entries_effect import wait_for_administrator
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.resources import carries, given, is_caller, retag
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import PROPAGATION, not_propagated

Scope = tuple[str, ...]
"""Namespaces that a policy applies to; () is the whole cluster."""
Policies = Mapping[str, Scope]
"""Scopes by the policy's ARN."""
_PRINCIPAL = re.compile(r"arn:aws[\w-]*:iam::\d{12}:(role|user)/[\w+=,.@/-]+")
_RESERVED = ("system:", "eks:", "aws:", "amazon:", "iam:")
_WITH_POLICIES = ("STANDARD", "EC2")


@dataclass(frozen=True)
class Result(Converged):
    """``kept``: entries that are not requested but that purge leaves alone, each with the reason."""

    kept: tuple[dict[str, str], ...] = ()


def task(aws: Aws, params: Mapping[str, Any], check_mode: bool) -> Result:
    """Make the access entries match ``params`` (of eks_access_entry)."""
    cluster, entries = params["cluster"], wanted(params["entries"], aws.partition)
    missing_is_fine = check_mode or params["state"] == "absent"
    there = resources.listed(aws, cluster, "list_access_entries", "accessEntries", missing_is_fine=missing_is_fine)
    names = {entry.principal for entry in entries}
    looked_at = [arn for arn in there if arn in names or params["purge"]]
    standing = {found.entry.principal: found for found in aws.together(lambda arn: _read(aws, cluster, arn), looked_at)}
    tags = texts(params["tags"])
    gone, kept = _purged(aws, standing, names, params["purge_only"]) if params["purge"] else ([], [])
    changes: list[Change] = []
    if params["state"] == "absent":
        gone = [*(standing[entry.principal] for entry in entries if entry.principal in standing), *gone]
    else:
        changes = [change(entry, standing.get(entry.principal), tags, params["purge_tags"]) for entry in entries]
        _check_policies(aws, changes)
    result = _result(changes, gone, kept)
    if not check_mode and result.changed:
        aws.together(lambda each: _write(aws, cluster, each), [each for each in changes if each.before != each.after])
        aws.together(lambda each: aws.find("eks", "delete_access_entry", clusterName=cluster, principalArn=each.entry.principal), gone)
        if params["kubeconfig"] and params["state"] == "present":
            wait_for_administrator(aws, cluster, Path(params["kubeconfig"]), params["timeout"])
    return result


def _read(aws: Aws, cluster: str, principal: str) -> Standing:
    found = aws.call("eks", "describe_access_entry", clusterName=cluster, principalArn=principal)["accessEntry"]
    policies = aws.listed("eks", "list_associated_access_policies", "associatedAccessPolicies", clusterName=cluster, principalArn=principal)
    scopes = {each["policyArn"]: tuple(sorted((each.get("accessScope") or {}).get("namespaces") or ())) for each in policies}
    entry = Entry(principal, found.get("type", "STANDARD"), found.get("username", ""), tuple(sorted(found.get("kubernetesGroups") or ())), scopes)
    return Standing(entry, found.get("accessEntryArn", ""), found.get("tags") or {})


def _purged(aws: Aws, standing: Mapping[str, Standing], names: set[str], only: Mapping[str, str]) -> tuple[list[Standing], list[dict[str, str]]]:
    """Return the entries to purge, and the entries to keep although they are not requested."""
    gone, kept, caller = [], [], ""
    for principal, found in sorted(standing.items()):
        if principal in names:
            continue
        reason = _made_by_aws(found.entry) or ("" if carries(found.tags, only) else "it does not have the tags of purge_only")
        if not reason:
            caller = caller or str(aws.call("sts", "get_caller_identity")["Arn"])
            reason = "it belongs to the caller of this task" if is_caller(principal, caller) else ""
        if reason:
            kept.append({"principal_arn": principal, "reason": reason})
        else:
            gone.append(found)
    return gone, kept


def _made_by_aws(entry: Entry) -> str:
    if ":role/aws-service-role/" in entry.principal:
        return "AWS created it for a service"
    return f"it is of type {entry.type}, for nodes" if entry.type != "STANDARD" else ""


def _check_policies(aws: Aws, changes: list[Change]) -> None:
    """Refuse unknown policies before anything is written. Policies that are associated already need no check."""
    new = {arn for each in changes for arn in each.added}
    if not new:
        return
    known = {each["arn"]: each["name"] for each in aws.listed("eks", "list_access_policies", "accessPolicies")}
    for arn in sorted(new - known.keys()):
        name = arn.rpartition("/")[2]
        raise InvalidInput(f"entries: EKS has no access policy {name}; {did_you_mean(name, known.values())}", policy=name)


def _result(changes: list[Change], gone: list[Standing], kept: list[dict[str, str]]) -> Result:
    before = {each.entry.principal: each.before for each in changes if each.before}
    before |= {found.entry.principal: shown(found.entry, found.tags) for found in gone}
    actions = [f"{'create' if each.create else 'change'} {each.entry.principal}" for each in changes if each.before != each.after]
    actions += [f"delete {found.entry.principal}" for found in gone]
    return Result(before, {each.entry.principal: each.after for each in changes}, tuple(actions), tuple(kept))


def _write(aws: Aws, cluster: str, each: Change) -> None:
    where = {"clusterName": cluster, "principalArn": each.entry.principal}
    if each.create:
        more: dict[str, Any] = {"type": each.entry.type, **given(each.after["tags"])}
        more |= {"username": each.entry.username} if each.entry.username else {}
        more |= {"kubernetesGroups": list(each.entry.groups)} if each.entry.groups else {}
        _create(aws, {**where, **more})
    else:
        if each.update:
            aws.call("eks", "update_access_entry", **where, **each.update)
        retag(aws, each.arn, each.before["tags"], each.after["tags"])
    # Add policies before removing others, so that nobody loses access in between.
    for policy, namespaces in sorted(each.added.items()):
        scope = {"type": "namespace", "namespaces": list(namespaces)} if namespaces else {"type": "cluster"}
        aws.call("eks", "associate_access_policy", **where, policyArn=policy, accessScope=scope)
    for policy in each.dropped:
        aws.call("eks", "disassociate_access_policy", **where, policyArn=policy)


def _create(aws: Aws, parameters: Mapping[str, Any]) -> None:
    """Create an entry. EKS's error for a missing principal does not name it, so add its ARN."""
    try:
        eventually(aws, lambda: aws.call("eks", "create_access_entry", **parameters), not_propagated, PROPAGATION)
    except InvalidInput as error:
        if not not_propagated(error):
            raise
        raise InvalidInput(
            f"entries: {parameters['principalArn']} is not a role or user that EKS in {aws.region} knows; create it first, or correct its ARN ({error.message})"
        ) from None


@dataclass(frozen=True)
class Entry:
    """``username``, ``groups`` and ``policies``: None leaves them alone."""

    principal: str
    type: str = "STANDARD"
    username: str | None = None
    groups: tuple[str, ...] | None = None
    policies: Policies | None = None


@dataclass(frozen=True)
class Standing:
    """Existing entry."""

    entry: Entry
    arn: str = ""
    tags: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Change:
    """Change of an entry. ``dropped``: policies to remove. ``added``: policies to add or to give another scope."""

    entry: Entry
    before: dict[str, Any]
    after: dict[str, Any]
    arn: str = ""
    create: bool = False
    update: Mapping[str, Any] = field(default_factory=dict)
    dropped: tuple[str, ...] = ()
    added: Policies = field(default_factory=dict)


def wanted(entries: list[dict[str, Any]], partition: str) -> list[Entry]:
    """Return the entries of the option. Raises ``InvalidInput`` that names the entry."""
    found = []
    for number, each in enumerate(entries):
        with wrong_at(f"entries[{number}]"):
            found.append(_entry(each, partition))
    twice = repeated([entry.principal for entry in found if entry.principal != LATER])
    if twice:
        raise InvalidInput(f"entries: {', '.join(twice)} is listed twice; a principal has one entry, so combine its groups and policies")
    return found


def _entry(option: Mapping[str, Any], partition: str) -> Entry:
    principal, kind = option["principal_arn"], option["type"]
    if ":assumed-role/" in principal:
        raise InvalidInput(f"principal_arn: {principal} is the ARN of a session; write the ARN of its role, arn:aws:iam::<account>:role/<name>")
    if principal != LATER and not _PRINCIPAL.fullmatch(principal):
        raise InvalidInput(f"principal_arn: {principal!r} is not the ARN of an IAM role or user; write an ARN such as arn:aws:iam::123456789012:role/developer")
    if kind != "STANDARD" and (option["username"] is not None or option["groups"] is not None):
        raise InvalidInput(f"type: EKS sets username and groups of an entry of type {kind}; leave both out")
    if kind not in _WITH_POLICIES and option["policies"]:
        raise InvalidInput(f"type: an entry of type {kind} can't have policies; leave them out")
    for what, names in (("groups", option["groups"] or ()), ("username", [option["username"]] if option["username"] else ())):
        for name in names:
            if name.startswith(_RESERVED):
                raise InvalidInput(f"{what}: {name!r} begins with a prefix that EKS reserves ({', '.join(_RESERVED)}); write another name")
    groups = None if option["groups"] is None else tuple(sorted(option["groups"]))
    policies = None if option["policies"] is None else _policies(option["policies"], partition)
    return Entry(principal, kind, option["username"], groups, policies)


def _policies(options: list[dict[str, Any]], partition: str) -> Policies:
    twice = repeated([policy_arn(each["policy"], partition) for each in options])
    if twice:
        raise InvalidInput(f"policies: {', '.join(twice)} is listed twice; list each once, with all its namespaces")
    return {policy_arn(each["policy"], partition): tuple(sorted(each["namespaces"])) for each in options}


def policy_arn(name: str, partition: str) -> str:
    return name if name.startswith("arn:") else f"arn:{partition}:eks::aws:cluster-access-policy/{name}"


def change(entry: Entry, standing: Standing | None, tags: Mapping[str, str], purge_tags: bool) -> Change:
    """Return the change. Raises ``Conflict`` for another type, which EKS can't change."""
    if standing is None:
        return Change(entry, {}, shown(entry, tags), create=True, added=entry.policies or {})
    has = standing.entry
    if has.type != entry.type:
        raise Conflict(
            f"entries: the entry of {entry.principal} is of type {has.type}, not {entry.type}, which EKS can't change; "
            f"delete it with state: absent first, or set {has.type}"
        )
    old, new = has.policies or {}, entry.policies
    members = {
        key: value
        for key, value, now in (("username", entry.username, has.username), ("kubernetesGroups", entry.groups, has.groups))
        if value is not None and value != now
    }
    return Change(
        entry,
        shown(_like(has, entry), standing.tags),
        shown(entry, tagging.wanted(standing.tags, tags, purge_tags)),
        standing.arn,
        update={key: list(value) if isinstance(value, tuple) else value for key, value in members.items()},
        dropped=tuple(sorted(old.keys() - new.keys())) if new is not None else (),
        added={arn: scope for arn, scope in (new or {}).items() if old.get(arn) != scope},
    )


def shown(entry: Entry, tags: Mapping[str, str]) -> dict[str, Any]:
    """Return an entry as results show it, with the short names of its policies."""
    state: dict[str, Any] = {"type": entry.type, "tags": dict(tags)}
    state |= {"username": entry.username} if entry.username is not None else {}
    state |= {"groups": list(entry.groups)} if entry.groups is not None else {}
    if entry.policies is not None:
        state["policies"] = {arn.rpartition("/")[2]: list(scope) or "cluster" for arn, scope in sorted(entry.policies.items())}
    return state


def _like(has: Entry, entry: Entry) -> Entry:
    return Entry(
        has.principal,
        has.type,
        None if entry.username is None else has.username,
        None if entry.groups is None else has.groups,
        None if entry.policies is None else has.policies,
    )

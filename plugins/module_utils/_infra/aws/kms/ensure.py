# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage keys (module ``kms_key``). KMS can't describe several keys in a call, so list all aliases, then read what is compared."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import documents, tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import eventually
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.kms.options import MARK, Key, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource

State = dict[str, Any]
_DELAY = 60.0  # seconds that KMS may need until it knows a new principal or key
ENABLED, DISABLED, PENDING = "Enabled", "Disabled", "PendingDeletion"


@dataclass(frozen=True)
class LiveKey:
    """Existing key. ``aliased``: found by its alias, else by its tag. ``state``: {} if there is no key."""

    id: str = ""
    arn: str = ""
    aliased: bool = False
    state: State = field(default_factory=dict)


@dataclass(frozen=True)
class Result(Converged):
    """``keys``: id and ARN, by alias without "alias/"."""

    keys: dict[str, dict[str, str]] = field(default_factory=dict)


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    found = dict(zip((key.name for key in request.keys), _read(aws, request), strict=True))
    resources = [Resource(kinds.KEY, name, key.arn, key.state["tags"]) for name, key in found.items() if key.id]
    found |= dict.fromkeys(request.owner.guard(aws, resources, request.absent), LiveKey())
    before = {key.name: _before(found[key.name], request.absent) for key in request.keys}
    after = {key.name: {} if request.absent else _wanted(key, before[key.name], request.purge_tags) for key in request.keys}
    actions = tuple(text for key in request.keys for text in _actions(key, found[key.name], before[key.name], after[key.name], request))
    made = found
    if not check_mode:
        converged = aws.together(lambda key: _converge(aws, request, key, found[key.name], before[key.name], after[key.name]), request.keys)
        made = dict(zip(found, converged, strict=True))
    keys = {name: {"id": each.id or LATER, "arn": each.arn or LATER} for name, each in made.items()}
    return Result(before, after, actions, {} if request.absent else keys)


# -- read


def _read(aws: Aws, request: Request) -> list[LiveKey]:
    targets = {each["AliasName"]: each.get("TargetKeyId", "") for each in aws.listed("kms", "list_aliases", "Aliases")}
    orphans = _orphans(aws, [key.name for key in request.keys if not targets.get(key.alias)])
    return aws.together(lambda key: _look(aws, key, targets.get(key.alias, ""), orphans.get(key.name, ())), request.keys)


def _orphans(aws: Aws, names: list[str]) -> dict[str, list[str]]:
    """Return the ARNs of keys by the alias that they were created for, found by tag."""
    found: dict[str, list[str]] = {}
    if names:
        wanted = {"ResourceTypeFilters": ["kms:key"], "TagFilters": [{"Key": MARK, "Values": names}]}
        for each in aws.listed("resourcegroupstaggingapi", "get_resources", "ResourceTagMappingList", **wanted):
            found.setdefault(tags.mapping(each["Tags"])[MARK], []).append(each["ResourceARN"])
    return found


def _look(aws: Aws, key: Key, target: str, orphans: Any) -> LiveKey:
    """Return the key to manage. Ignore a key that has lost its alias and is pending deletion: a new one is created instead."""
    for name in [target] if target else orphans:
        # The tagging API still lists deleted keys. An alias leads to an existing key, though KMS may not have propagated it yet.
        answer = (aws.call if target else aws.find)("kms", "describe_key", KeyId=name)
        about = answer["KeyMetadata"] if answer else {"KeyState": PENDING}
        if target or about["KeyState"] != PENDING:
            if about.get("KeySpec", "SYMMETRIC_DEFAULT") != "SYMMETRIC_DEFAULT":
                raise InvalidInput(f"keys: {key.alias} leads to a key of type {about['KeySpec']}, which can't encrypt for other services; choose another alias")
            return LiveKey(about["KeyId"], about["Arn"], bool(target), _state(aws, key, about))
    return LiveKey()


def _state(aws: Aws, key: Key, about: Mapping[str, Any]) -> State:
    identifier = about["KeyId"]
    found: State = {"state": about["KeyState"]}
    if key.description is not None:
        found["description"] = about.get("Description", "")
    if key.policy is not None:
        found["policy"] = documents.policy(read_json(aws.call("kms", "get_key_policy", KeyId=identifier, PolicyName="default")["Policy"], "the policy"))
    if key.rotation is not None:
        found["rotation"] = aws.call("kms", "get_key_rotation_status", KeyId=identifier)["KeyRotationEnabled"]
    found["tags"] = tags.mapping(aws.listed("kms", "list_resource_tags", "Tags", KeyId=identifier), "TagKey", "TagValue")
    return found


def _before(found: LiveKey, absent: bool) -> State:
    """With ``state: absent``, a key that is pending deletion already counts as absent."""
    return {} if absent and found.state.get("state") == PENDING else found.state


# -- plan


def _wanted(key: Key, before: State, purge: bool) -> State:
    asked = {"description": key.description, "policy": documents.policy(key.policy), "rotation": key.rotation}
    kept = {name: value for name, value in asked.items() if value is not None}
    return {"state": ENABLED, **kept, "tags": tags.wanted(before.get("tags", {}), key.tags, purge)}


def _actions(key: Key, found: LiveKey, before: State, after: State, request: Request) -> Iterator[str]:
    if before and not after:
        yield f"schedule the deletion of {key.name} in {request.deletion_window} days"
    elif after and not before:
        yield f"create key {key.name}"
    elif after and not found.aliased:
        yield f"give key {found.id} the alias {key.name}"
    if before and after:
        yield from (f"{'keep' if name == 'state' else 'update'} {key.name}: {name}" for name in after if before.get(name) != after[name])


# -- apply


def _converge(aws: Aws, request: Request, key: Key, found: LiveKey, before: State, after: State) -> LiveKey:
    if not after:
        if before:
            aws.find("kms", "schedule_key_deletion", KeyId=found.id, PendingWindowInDays=request.deletion_window)
        return found
    if not before:
        found = _create(aws, key, after)
        # CreateKey has set everything else.
        before = {**after, "rotation": False} if "rotation" in after else after
    if not found.aliased:
        _write(aws, "create_alias", AliasName=key.alias, TargetKeyId=found.id)
    _update(aws, key, found.id, before, after)
    return found


def _create(aws: Aws, key: Key, after: State) -> LiveKey:
    given = {"Description": key.description, "Policy": documents.text(key.policy) if key.policy else None}
    parameters = {name: value for name, value in given.items() if value}
    made = _write(aws, "create_key", **parameters, Tags=tags.pairs(after["tags"], "TagKey", "TagValue"))["KeyMetadata"]
    return LiveKey(made["KeyId"], made["Arn"])


def _update(aws: Aws, key: Key, identifier: str, before: State, after: State) -> None:
    if before["state"] == PENDING:
        _write(aws, "cancel_key_deletion", KeyId=identifier)
    if before["state"] != ENABLED:
        _write(aws, "enable_key", KeyId=identifier)
    if before.get("description") != after.get("description"):
        _write(aws, "update_key_description", KeyId=identifier, Description=key.description)
    if before.get("policy") != after.get("policy"):
        _write(aws, "put_key_policy", KeyId=identifier, PolicyName="default", Policy=documents.text(key.policy or {}))
    if before.get("rotation") != after.get("rotation"):
        _write(aws, "enable_key_rotation" if key.rotation else "disable_key_rotation", KeyId=identifier)
    added, removed = tags.changes(before["tags"], after["tags"])
    if added:
        _write(aws, "tag_resource", KeyId=identifier, Tags=tags.pairs(added, "TagKey", "TagValue"))
    if removed:
        _write(aws, "untag_resource", KeyId=identifier, TagKeys=removed)


def _write(aws: Aws, operation: str, **parameters: Any) -> dict[str, Any]:
    return eventually(aws, lambda: aws.call("kms", operation, **parameters), _not_propagated, _DELAY)


def _not_propagated(error: SlipwayError) -> bool:
    """Return whether KMS may just not know a new principal or key yet."""
    return (error.facts.get("code") == "MalformedPolicyDocumentException" and "principal" in error.message.lower()) or isinstance(error, NotFound)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List, wait for, tag and purge the resources of a cluster: add-ons, node groups, access entries and others."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.waiting import settled
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Kind, Owner, Resource

Described = dict[str, Mapping[str, Any] | None]
MOVING = ("CREATING", "UPDATING", "DELETING")
"""States of add-ons and node groups that end by themselves."""


def no_cluster(aws: Aws, cluster: str) -> NotFound:
    return NotFound(f"there is no cluster {cluster} in {aws.region}; create it first with eks_cluster, or correct cluster", cluster=cluster)


def listed(aws: Aws, cluster: str, operation: str, key: str, *, missing_is_fine: bool) -> list[Any]:
    """Return ``key`` of all pages. If there is no cluster, raise ``NotFound``, or return [] with ``missing_is_fine``."""
    try:
        return aws.listed("eks", operation, key, clusterName=cluster)
    except NotFound:
        if missing_is_fine:
            return []
        raise no_cluster(aws, cluster) from None


def at_rest(
    aws: Aws, params: Mapping[str, Any], names: Sequence[str], there: Sequence[str], what: str, describe: Callable[[str], Any], check_mode: bool
) -> dict[str, Mapping[str, Any] | None]:
    """Return the answers of ``describe`` by name, once none of the resources is changing; None for a name that is not in ``there``.

    Check mode does not wait, and takes a resource that is being deleted for gone.
    """

    def one(name: str) -> Mapping[str, Any] | None:
        if name not in there:
            return None
        if check_mode:
            now: Mapping[str, Any] | None = describe(name)
            return now if now and now["status"] != "DELETING" else None
        return settled(aws, f"{what} {name}", lambda: describe(name), params["timeout"], MOVING)

    return dict(zip(names, aws.together(one, names), strict=True))


def own(aws: Aws, params: Mapping[str, Any], kind: Kind, arn_key: str, found: Described) -> Described:
    """Refuse foreign resources among those of ``at_rest``. For a deletion, take them for absent instead."""
    existing = [Resource(kind, name, live[arn_key], live.get("tags") or {}) for name, live in found.items() if live]
    spared = Owner.of(params).guard(aws, existing, deleting=params["state"] == "absent")
    return found | dict.fromkeys(spared)


def given(tags: Mapping[str, str]) -> dict[str, dict[str, str]]:
    """Return the tags as a member of a create request; EKS refuses empty tags."""
    return {"tags": dict(tags)} if tags else {}


def retag(aws: Aws, arn: str, before: Mapping[str, str], after: Mapping[str, str]) -> None:
    added, removed = tags.changes(before, after)
    if added:
        aws.call("eks", "tag_resource", resourceArn=arn, tags=added)
    if removed:
        aws.call("eks", "untag_resource", resourceArn=arn, tagKeys=removed)


def carries(tags: Mapping[str, str], only: Mapping[str, str]) -> bool:
    """Return whether a resource has all tags in ``only``; always true if ``only`` is empty."""
    return texts(only).items() <= tags.items()


def is_caller(principal: str, caller: str) -> bool:
    """Return whether an IAM ARN belongs to the caller. ``caller``: from GetCallerIdentity, where a role appears as a session, without its path."""
    if principal == caller:
        return True
    _, _, service, _, account, resource = (*caller.split(":", 5), *[""] * 6)[:6]
    if service != "sts" or not resource.startswith("assumed-role/"):
        return False
    ours = principal.split(":", 5)
    return len(ours) == 6 and ours[4] == account and ours[5].startswith("role/") and ours[5].rpartition("/")[2] == resource.split("/")[1]

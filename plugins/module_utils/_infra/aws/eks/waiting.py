# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for changes that EKS makes in the background, and report its causes of a failure (health issues, errors of updates) with a remedy."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, eventually, until_done

PROPAGATION = 60.0  # seconds until a new role is known everywhere
_REMEDIES = {
    "AccessDenied": "check the role's policies and service control policies",
    "ClusterUnreachable": "check security groups and routes between nodes and control plane",
    "ConfigurationConflict": "these fields were changed outside of EKS: set conflicts to overwrite or preserve",
    "EniLimitReached": "delete unused network interfaces or request a higher quota",
    "Ec2SubnetNotFound": "use existing subnets",
    "IamRoleNotFound": "create the role again; the cluster keeps its ARN",
    "InsufficientFreeAddresses": "free addresses in these subnets or use others: EKS needs up to five in each",
    "InsufficientNumberOfReplicas": "its pods do not run: check the events of the pods, and whether nodes have room for them",
    "InstanceLimitExceeded": "request a higher quota or choose other instance types",
    "IpNotAvailable": "free addresses in these subnets or use others: EKS needs up to five in each",
    "KmsKeyDisabled": "enable the key again",
    "KmsKeyMarkedForDeletion": "cancel the key's deletion at once",
    "NodeCreationFailure": "nodes started but did not join: check the role's policies, and the routes from their subnets to the cluster and to ECR",
    "PodEvictionFailure": "a PodDisruptionBudget keeps pods from being evicted: add replicas or set force",
    "SecurityGroupNotFound": "use existing security groups",
    "SubnetNotFound": "use existing subnets",
    "VpcIdNotFound": "create another cluster: its VPC is gone",
}


def causes(issues: Iterable[Mapping[str, Any]]) -> str:
    """Return health issues or errors of an update as one text; "" if there are none."""
    return "; ".join(_cause(issue) for issue in issues)


def health(found: Mapping[str, Any]) -> str:
    """Return the health issues of a cluster, an add-on or a node group as one text."""
    return causes((found.get("health") or {}).get("issues") or ())


def _cause(issue: Mapping[str, Any]) -> str:
    code = str(issue.get("code") or issue.get("errorCode") or "Unknown")
    message = str(issue.get("message") or issue.get("errorMessage") or "EKS gives no reason")
    about = ", ".join(issue.get("resourceIds") or ())
    remedy = _REMEDIES.get(code, "")
    return f"{code}: {message}{f' ({about})' if about else ''}{f'; {remedy}' if remedy else ''}"


def run_update(aws: Aws, what: str, operation: str, parameters: Mapping[str, Any], timeout: float, **of: str) -> None:
    """Send a request that EKS completes in the background, and wait. ``of``: name=cluster, and nodegroupName or addonName if it concerns one.

    Raises ``NotReady`` with EKS's errors. Repeats the request while the previous update is still ending.
    """
    update = eventually(aws, lambda: aws.call("eks", operation, **parameters), in_progress, PROPAGATION)["update"]

    def look() -> Seen[None]:
        found = aws.call("eks", "describe_update", updateId=update["id"], **of)["update"]
        status = found["status"]
        failed = status in ("Failed", "Cancelled")
        cause = causes(found.get("errors") or ()) or "EKS gives no cause; check the cluster's events and CloudTrail"
        return Seen(None, status, done=status == "Successful", failure=cause if failed else "")

    until_done(aws, what, look, timeout)


def settled(
    aws: Aws, what: str, look: Callable[[], Mapping[str, Any] | None], timeout: float, moving: Iterable[str], found: Mapping[str, Any] | None = None
) -> Mapping[str, Any] | None:
    """Return the answer of ``look`` once its status is none of ``moving``; None once the resource is gone. ``found``: answer from just before."""
    if found and found["status"] not in moving:
        return found

    def once() -> Seen[Mapping[str, Any] | None]:
        found = look()
        status = str(found["status"]) if found else "gone"
        return Seen(found, status, done=status not in moving)

    return until_done(aws, what, once, timeout)


def until_gone(aws: Aws, what: str, describe: Callable[[], Any], timeout: float, failed: Sequence[str]) -> None:
    """Wait until ``describe`` returns None. Raises ``NotReady`` at a status in ``failed``."""

    def look() -> Seen[None]:
        found = describe()
        status = str(found["status"]) if found else "gone"
        failure = (health(found) or "EKS gives no cause; delete it again") if status in failed else ""
        return Seen(None, status, done=found is None, failure=failure)

    until_done(aws, what, look, timeout)


def in_progress(error: SlipwayError) -> bool:
    """Return whether AWS is still busy with an earlier request."""
    return error.facts.get("code") == "ResourceInUseException" and "in progress" in error.message


def not_propagated(error: SlipwayError) -> bool:
    """Return whether AWS may just not know a new role fully yet. (Issues of several tools quote these messages.)"""
    messages = ("could not be assumed", "Error in role params", "EKS Managed Policies", "IAM role's policy must include", "invalid principal")
    known = any(each in error.message for each in messages) or re.search(r"role\S*,? .*does not exist", error.message, re.IGNORECASE)
    return error.facts.get("code") == "InvalidParameterException" and bool(known)

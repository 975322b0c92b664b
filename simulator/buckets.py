# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a bucket admits a call. moto admits every account, and takes each statement with a condition for a refusal.

S3 User Guide: "How Amazon S3 authorizes a request", "Verifying bucket ownership with bucket owner condition".
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from moto.iam.access_control import PermissionResult
from moto.s3.models import FakeBucket, s3_backends

from simulator.actions import Need
from simulator.world.eso.policy import Ask, UndecidedError, verdict


def install() -> None:
    FakeBucket.get_permission = lambda *_: PermissionResult.NEUTRAL  # type: ignore[method-assign]


def refusal(parameters: Mapping[str, Any], needed: Iterable[Need], account: str, principal: str) -> str:
    """Return the reason why the bucket refuses, or "". A caller of another account needs a statement of the bucket's policy, besides its own."""
    if (name := parameters.get("Bucket")) not in s3_backends.bucket_accounts:
        return ""
    partition, owner = s3_backends.bucket_accounts[name]
    if parameters.get("ExpectedBucketOwner") not in (None, owner):
        return f"the bucket {name} belongs to another account than the expected one"
    policy = s3_backends[owner][partition].buckets[name].policy
    context = {"aws:principalarn": principal, "aws:principalaccount": account, "aws:securetransport": "true"}
    caller = Ask("", "", frozenset({principal, account, f"arn:{partition}:iam::{account}:root"}), context)
    for need in needed:
        try:
            found = verdict([policy.decode()] if policy else [], replace(caller, action=need.action, resource=need.resource))
        except UndecidedError as error:
            return f"{need}: {error}"
        if found == "Deny" or (not found and account != owner):
            return f"{principal} is not authorized to perform: {need} " + ("with an explicit deny" if found else "because no resource-based policy allows it")
    return ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pull-through cache rules: ECR mirrors another registry under a prefix, and creates the repositories when an image is first pulled."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import documents
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.options import Request, Rule


@dataclass(frozen=True)
class Plan:
    """Plan for a repository or a rule. ``before`` and ``after``: {} if it does not exist."""

    name: str
    before: Mapping[str, Any]
    after: Mapping[str, Any]
    steps: tuple[Step, ...] = ()


def lifecycle_step(name: str, lifecycle: Mapping[str, Any] | None) -> Step:
    """Return the step that sets a lifecycle policy, or removes an empty one."""
    if lifecycle:
        parameters = {"repositoryName": name, "lifecyclePolicyText": documents.text(lifecycle)}
        return Step(f"set the lifecycle policy of {name}", "ecr", "put_lifecycle_policy", parameters)
    return Step(f"remove the lifecycle policy of {name}", "ecr", "delete_lifecycle_policy", {"repositoryName": name})


def plans(aws: Aws, request: Request) -> list[Plan]:
    """Return the plans for the rules of the request. Lists the existing rules once, and only if the request has any."""
    if not request.rules:
        return []
    listed = aws.listed("ecr", "describe_pull_through_cache_rules", "pullThroughCacheRules")
    there = {each["ecrRepositoryPrefix"]: each for each in listed}
    spared = _foreign(aws, request, there) if request.owner.only_own and not request.present else []
    rules = [rule for rule in request.rules if rule not in spared]
    return [_plan(aws, rule, there.get(rule.prefix), request.present) for rule in rules]


def _foreign(aws: Aws, request: Request, there: Mapping[str, Mapping[str, Any]]) -> list[Rule]:
    """A rule can't have tags, so only another upstream shows that it is somebody else's."""
    upstreams = {prefix: live["upstreamRegistryUrl"] for prefix, live in there.items()}
    foreign = [rule for rule in request.rules if upstreams.get(rule.prefix, rule.upstream) != rule.upstream]
    for rule in foreign:
        aws.progress(f"the pull-through cache rule {rule.prefix} points to {upstreams[rule.prefix]}, so it stays")
    return foreign


def _plan(aws: Aws, rule: Rule, found: Mapping[str, Any] | None, present: bool) -> Plan:
    what, prefix = f"pull-through {rule.prefix}", {"ecrRepositoryPrefix": rule.prefix}
    before = {"upstream": found["upstreamRegistryUrl"], "credential_arn": found.get("credentialArn", "")} if found else {}
    if not present:
        step = Step(f"delete the pull-through cache rule {rule.prefix}", "ecr", "delete_pull_through_cache_rule", prefix)
        return Plan(what, before, {}, (step,) if found else ())
    after = {"upstream": rule.upstream, "credential_arn": rule.credential_arn}
    if before == after:
        return Plan(what, before, after)
    credential = {"credentialArn": rule.credential_arn} if rule.credential_arn else {}
    if not found:
        ask = {**prefix, "upstreamRegistryUrl": rule.upstream, **credential}
        return Plan(what, {}, after, (Step(f"create the pull-through cache rule {rule.prefix}", "ecr", "create_pull_through_cache_rule", ask),))
    if before["upstream"] != rule.upstream or not credential:
        raise Conflict(
            f"pull_through {rule.prefix} in {aws.region} points to {before['upstream']}{' with a credential' if before['credential_arn'] else ''}, "
            f"not {rule.upstream}{' without one' if not credential else ''}; ECR can't change that, so delete the rule or choose another prefix"
        )
    return Plan(what, before, after, (Step(f"set the credential of {rule.prefix}", "ecr", "update_pull_through_cache_rule", {**prefix, **credential}),))

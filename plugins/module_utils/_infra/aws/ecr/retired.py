# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove retired lifecycle rules, also from our repositories that a task no longer lists."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.read import LiveRepository
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.rules import Plan, lifecycle_step
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner, Resource


def plans(aws: Aws, request: Request, listed: Iterable[LiveRepository]) -> list[Plan]:
    """Look only while a listed repository has such a rule, since it costs a call for each repository of the account.

    So the caller must apply these plans before those of the listed repositories.
    """
    if not any(_has_retired(live.lifecycle, request.retired_rules) for live in listed):
        return []
    names = {repository.name for repository in request.repositories}
    everything = aws.listed("ecr", "describe_repositories", "repositories", PaginationConfig={"PageSize": 1000})
    others = [item for item in everything if item["repositoryName"] not in names]
    return [plan for plan in aws.together(partial(_plan, aws, request), others) if plan]


def _has_retired(lifecycle: Mapping[str, Any], retired: Collection[str]) -> bool:
    return any(rule.get("description") in retired for rule in lifecycle.get("rules", ()))


def _plan(aws: Aws, request: Request, item: Mapping[str, Any]) -> Plan | None:
    name, arn = item["repositoryName"], item["repositoryArn"]
    try:
        answer = aws.find("ecr", "get_lifecycle_policy", repositoryName=name)
    except Denied:
        aws.progress(f"the lifecycle policy of {name} may not be read, so it stays")
        return None
    lifecycle = read_json(answer["lifecyclePolicyText"], "the lifecycle policy") if answer else {}
    if not _has_retired(lifecycle, request.retired_rules):
        return None
    its_tags = tags.mapping(aws.call("ecr", "list_tags_for_resource", resourceArn=arn).get("tags"))
    if not Owner.marking(request.owner.tags).owns(aws, Resource(request.kind, name, arn, its_tags)):
        return None
    kept = [rule for rule in lifecycle["rules"] if rule.get("description") not in request.retired_rules]
    after = {"rules": kept} if kept else {}
    return Plan(name, {"lifecycle": lifecycle}, {"lifecycle": after}, (lifecycle_step(name, after),))

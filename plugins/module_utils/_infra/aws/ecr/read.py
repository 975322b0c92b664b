# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the existing repositories: list them all, and fetch details only for those of the request."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.options import Repository, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource


@dataclass(frozen=True)
class LiveRepository:
    """Repository in AWS. ``lifecycle`` and ``policy``: {} if there is none or if it was not requested."""

    name: str
    arn: str
    uri: str
    mutability: str
    mutable_tags: tuple[str, ...]
    scan_on_push: bool
    encryption: str
    kms_key: str
    lifecycle: Mapping[str, Any] = field(default_factory=dict)
    policy: Mapping[str, Any] = field(default_factory=dict)
    tags: Mapping[str, str] = field(default_factory=dict)
    images: bool = False


def read(aws: Aws, request: Request) -> dict[str, LiveRepository]:
    """Return the repositories of the request that exist, by name. Refuse foreign ones; a deletion skips them."""
    wanted = {each.name: each for each in request.repositories}
    if not wanted:
        return {}
    everything = aws.listed("ecr", "describe_repositories", "repositories", PaginationConfig={"PageSize": 1000})
    there = [each for each in everything if each["repositoryName"] in wanted]
    found = aws.together(lambda each: _found(aws, each, wanted[each["repositoryName"]], request), there)
    resources = [Resource(request.kind, live.name, live.arn, live.tags) for live in found]
    spared = request.owner.guard(aws, resources, deleting=not request.present)
    return {each.name: each for each in found if each.name not in spared}


def _found(aws: Aws, item: Mapping[str, Any], wanted: Repository, request: Request) -> LiveRepository:
    name, arn = item["repositoryName"], item["repositoryArn"]
    encryption = item.get("encryptionConfiguration") or {}
    needs_tags = request.present or request.owner.only_own
    lifecycle = policy = None
    if request.present and wanted.lifecycle is not None:
        lifecycle = aws.find("ecr", "get_lifecycle_policy", repositoryName=name)
    if request.present and wanted.policy is not None:
        policy = aws.find("ecr", "get_repository_policy", repositoryName=name)
    return LiveRepository(
        name=name,
        arn=arn,
        uri=item["repositoryUri"],
        mutability=item.get("imageTagMutability", "MUTABLE"),
        mutable_tags=tuple(sorted(each["filter"] for each in item.get("imageTagMutabilityExclusionFilters") or ())),
        scan_on_push=bool((item.get("imageScanningConfiguration") or {}).get("scanOnPush")),
        encryption=encryption.get("encryptionType", "AES256"),
        kms_key=encryption.get("kmsKey", ""),
        lifecycle=read_json(lifecycle["lifecyclePolicyText"], "the lifecycle policy") if lifecycle else {},
        policy=read_json(policy["policyText"], "the policy") if policy else {},
        tags=tags.mapping(aws.call("ecr", "list_tags_for_resource", resourceArn=arn).get("tags")) if needs_tags else {},
        images=not (request.present or request.force) and bool(aws.call("ecr", "list_images", repositoryName=name, maxResults=1).get("imageIds")),
    )

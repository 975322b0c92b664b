# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The permissions that the role registry gives to other AWS accounts."""

from __future__ import annotations

import fnmatch
from typing import Any

from support.roles import variable

PROD = "444455556666"
ADA = f"arn:aws:iam::{PROD}:role/approvers"


def allowed(**inputs: Any) -> dict[str, set[str]]:
    """Return the permitted actions by principal."""
    (repository,) = variable("registry", "__registry_repositories", registry_repositories=["hello"], **inputs)
    statements = repository["policy"].get("Statement", [])
    return {principal: set(one["Action"]) for one in statements for principal in one["Principal"]["AWS"]}


def test_no_other_account_has_permissions_by_default() -> None:
    assert allowed() == {}


def test_other_accounts_can_promote_images_but_not_push() -> None:
    found = allowed(registry_pull_accounts=[int(PROD)])
    assert {"ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer", "ecr:ListImages"} < found[PROD]
    assert "ecr:PutImage" not in found[PROD]


def test_an_approver_of_another_account_can_attach_an_approval() -> None:
    assert {"ecr:BatchGetImage", "ecr:InitiateLayerUpload", "ecr:UploadLayerPart", "ecr:CompleteLayerUpload", "ecr:PutImage"} < allowed(
        registry_approvers=[ADA]
    )[ADA]


def fate(tags: list[str], **inputs: Any) -> int | None:
    """Return the number in the first rule that selects an image with these tags. ECR applies no later one."""
    (repository,) = variable("registry", "__registry_repositories", registry_repositories=["hello"], **inputs)
    for rule in sorted(repository["lifecycle"]["rules"], key=lambda each: each["rulePriority"]):
        patterns = rule["selection"].get("tagPatternList")
        if all(fnmatch.filter(tags, each) for each in patterns) if patterns else not tags:
            return int(rule["selection"]["countNumber"])
    return None


def test_only_builds_expire() -> None:
    for version in ("v1.4.0", "v1.4.0-rc.1", "2026.05.1", "26.5-rc.2"):
        assert fate(["sha-0123456789ab", "commit-0123456789ab", version], registry_cleanup=True) == 10000
    others = (["sha-0123456789ab"], ["dirty-0123456789ab"], [])
    assert [fate(each) for each in others] == [300, None, None]
    assert [fate(each, registry_cleanup=True) for each in others] == [300, 300, None]

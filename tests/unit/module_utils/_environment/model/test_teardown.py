# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list that a person reads before an environment on AWS is removed, and the parts that it keeps."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.teardown import Seen, Teardown
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.tree import CHECKOUT, load_yaml

DEV: dict[str, Any] = {"slipway_environment": "dev", "eks_name": "shared", "aws_account_id": "111122223333", "aws_region": "eu-central-1"}
NONPROD = DEV | {"aws_cluster_environment": "nonprod"}


def teardown(seen: Seen, purge: bool = False, **settings: Any) -> Teardown:
    return Teardown(Environment(Settings(**settings), Results({})), seen, purge)


def item(kind: str, arn: str, name: str = "", **more: str) -> dict[str, str]:
    return {"kind": kind, "id": arn, "name": name, **more}


@pytest.mark.parametrize(
    ("settings", "seen", "goes"),
    [
        (DEV, Seen("ACTIVE"), True),
        (NONPROD, Seen("ACTIVE", {"reached": True, "others": []}), True),
        (NONPROD, Seen("ACTIVE", {"reached": True, "others": ["hello-stage"]}), False),
        (NONPROD, Seen("ACTIVE", {"reached": False, "reason": "timed out"}), False),
        (NONPROD, Seen("absent"), True),
    ],
)
def test_a_shared_cluster_goes_with_the_last_who_use_it(settings: dict[str, str], seen: Seen, goes: bool) -> None:
    found = teardown(seen, **settings)
    assert found.takes_cluster is goes
    assert found.clusters == (["shared"] if goes else [])
    assert found.environments == (["dev", "nonprod"] if goes and settings is NONPROD else ["dev"])


def test_the_list_names_everything_once_and_says_how_to_be_rid_of_the_rest() -> None:
    looks = [
        {
            "left": [item("role", "arn:role/a", "a"), item("VPC", "vpc-1")],
            "kept": [
                item("repository", "arn:aws:ecr:eu-central-1:1:repository/slipway/redis", "slipway/redis"),
                item("database snapshot", "arn:aws:rds:eu-central-1:1:snapshot:rds:dev-2026-01-01", "rds:dev-2026-01-01"),
            ],
            "ending": [item("key", "arn:key/1", "alias/dev", ends="2026-02-01")],
        }
    ] * 2
    found = teardown(Seen("ACTIVE", {"reached": True, "removed": ["Namespace hello"], "kept": ["volume pvc-1"]}, looks, "slipway-dev-final"), **DEV)
    assert found.listing == [
        "parts of dev to remove, in AWS account 111122223333, eu-central-1, cluster shared:",
        "- Namespace hello",
        "- VPC vpc-1",
        "- role arn:role/a (a)",
        "to keep:",
        "- database snapshot slipway-dev-final, the last of slipway-dev",
        "- volume pvc-1",
        "- repository slipway/redis; remove it: aws ecr delete-repository --force --repository-name slipway/redis",
        "- key alias/dev until 2026-02-01; sooner is not possible; keep it: aws kms cancel-key-deletion --key-id arn:key/1",
    ]
    assert "- database snapshot slipway-dev-final, the last of slipway-dev" not in found.ending(), "by then it is one of those found"


def test_a_part_that_nobody_could_look_at_is_named() -> None:
    found = teardown(Seen("ACTIVE", {"reached": False, "reason": "timed out"}), **NONPROD)
    assert found.listing == [
        "nothing of dev is left in AWS account 111122223333, eu-central-1, cluster shared",
        "kept:",
        "- cluster shared, because its objects could not be checked",
        "not checked: the objects in cluster shared: timed out",
    ]


@pytest.mark.parametrize(
    ("purge", "settings", "stays"),
    [
        (False, DEV | {"registry_provider": "ecr"}, True),
        (True, DEV | {"registry_provider": "ecr"}, False),
        (True, DEV | {"registry_provider": "ecr", "aws_registry_environment": "nonprod"}, True),
        (True, DEV | {"registry_provider": "existing"}, True),
    ],
)
def test_a_purge_takes_the_registry_only_where_it_is_the_environments_own(purge: bool, settings: dict[str, str], stays: bool) -> None:
    found = teardown(Seen(), purge, **settings)
    assert ("repository" in found.keep) is found.registry_stays is stays
    assert ("alias/slipway-dev-database" in found.keep) is not purge


def test_teardown_and_the_role_eks_sweep_each_log_group_of_the_add_on() -> None:
    groups = load_yaml(CHECKOUT / "roles/observability/vars/main.yml")["__observability_aws_groups"]
    [sweep] = [task["slipway.platform.aws_sweep"] for task in load_yaml(CHECKOUT / "roles/eks/tasks/absent.yml") if "slipway.platform.aws_sweep" in task]
    prefixes = teardown(Seen("ACTIVE"), **DEV).log_groups
    assert [each.replace("{{ eks_name }}", "shared") for each in sweep["log_groups"]] == prefixes
    assert all(each.replace("{{ observability_cluster.name }}", "shared").startswith(tuple(prefixes)) for each in groups)

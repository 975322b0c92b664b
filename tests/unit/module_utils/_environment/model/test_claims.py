# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run looks up only the names in AWS that it uses for the first time."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Any

import pytest
from support.actions import run
from support.runs import PlaybookRun
from support.tree import CHECKOUT

SERVICES = ("hello", "herald")


@cache
def score() -> dict[str, Any]:
    services = [{"source": str(CHECKOUT / "examples" / name)} for name in SERVICES]
    return run("score_info", services=services, namespace="hello", domain="example.com")


def results(services: tuple[str, ...] = SERVICES) -> dict[str, Any]:
    secrets = [secret["name"] for secret in score()["resources"]["secret"]]
    return {
        "registry_result": {"provider": "ecr"},
        "image_result": {"images": {name: {} for name in services}},
        "eks_result": {"arn": "arn:cluster"},
        "postgres_result": {"instance_arn": "arn:aws:rds:eu-central-1:444455556666:db:slipway-prod"},
        "secrets_result": {"provider": "aws", "names": secrets},
        "observability_result": {"alarms": "slipway/prod/"},
        "backup_result": {"image": "restic"},
    }


def names(**given: Any) -> set[str]:
    run = PlaybookRun("site", "prod", __slipway_score=score(), **given)
    wanted = run.option("aws_ownership", "wanted")
    hosts = wanted["hosts"]["names"] if wanted["hosts"] else []
    return {*hosts, *(name for claim in wanted["claims"] for name in claim["names"])}


def test_an_unchanged_environment_needs_no_lookup() -> None:
    assert names(**results()) == set()


def test_only_the_new_names_of_an_environment_are_looked_up(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "config"))
    added = {"slipway_secrets": [{"name": "token"}], **results(services=("hello",))}
    assert names(**added) == {"herald", "slipway/prod/token"}, "without its profile, a run creates nothing in the second registry"
    (tmp_path / "config").write_text("[profile backups]\n")
    assert names(**added) == {"herald", "backups/herald", "slipway/prod/token"}


def test_only_the_roles_of_a_run_count() -> None:
    assert {"hello", "slipway-prod-nodes", "hello.example.com"} <= names()
    assert names(ansible_run_tags=["ingress"]) == {"hello.example.com", "herald.example.com"}
    assert "hello" in names(ansible_run_tags=["image"])

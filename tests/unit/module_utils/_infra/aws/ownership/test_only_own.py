# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each module with ``only_own`` refuses to change a foreign twin, never deletes it, and takes an adopted one."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.mute import Alarms
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import connection
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.store import open_store
from support import aws as simulated
from support.actions import run
from support.twins import FOREIGN_TAGS, Company, Tags, adopt, foreign_tags

OURS = {"slipway:environment": "prod", "team": "shop"}
STAGE = {"slipway:environment": "stage"}
TRUST = {
    "Version": "2012-10-17",
    "Statement": [{"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}],
}
Options = dict[str, Any]


@dataclass(frozen=True)
class Case:
    """``kind``: a method of ``Company``. ``emptied``: the options of a removal, if the module has no ``state``."""

    kind: str
    name: str
    module: str
    options: Callable[[Company], Options]
    emptied: Options | None = None

    def ensure(self, company: Company, **more: Any) -> Options:
        return run(self.module, **{"tags": OURS, "only_own": True, **self.options(company), **more})

    def remove(self, company: Company, **more: Any) -> Options:
        return self.ensure(company, **(self.emptied or {"state": "absent"}), **more)


def _database(company: Company) -> Options:
    size = {
        "instance_class": "db.t4g.micro",
        "storage_gib": 20,
        "final_snapshot": False,
        "lift_deletion_protection": True,
    }
    return {
        "name": "shop",
        "engine_version": "17",
        "subnets": company.account.subnets,
        "security_groups": [_group(company)],
        **size,
    }


def _group(company: Company) -> str:
    filters = [{"Name": "vpc-id", "Values": [company.account.vpc]}]
    return str(company.aws.client("ec2").describe_security_groups(Filters=filters)["SecurityGroups"][0]["GroupId"])


def _file_system(company: Company) -> Options:
    return {
        "name": "shop",
        "subnets": company.account.subnets[:1],
        "security_groups": [_group(company)],
        "keep_data": False,
    }


def _node_group(company: Company) -> Options:
    group = {"name": "shop", "role_arn": company.account.node_role, "subnets": company.account.subnets}
    return {"cluster": company.cluster, "nodegroups": [group]}


def _association(company: Company) -> Options:
    role = company.account.role_for("ours", "pods.eks.amazonaws.com")
    return {
        "cluster": company.cluster,
        "associations": [{"namespace": "shop", "service_account": "web", "role_arn": role}],
    }


ALARMS = {"prefix": "shop/", "alarms": [{"name": "down", "query": "up == 0"}]}
BOARDS = {"prefix": "shop_", "dashboards": {"web": {"widgets": [{"type": "text", "properties": {"markdown": "ours"}}]}}}
CASES = [
    Case("repository", "shop", "ecr_repository", lambda _: {"repositories": [{"name": "shop"}], "force": True}),
    Case("role", "shop", "iam_role", lambda _: {"roles": [{"name": "shop", "trust": TRUST}]}),
    Case("key", "shop", "kms_key", lambda _: {"keys": [{"alias": "shop", "rotation": True}]}),
    Case(
        "log_group",
        "/aws/eks/shop/cluster",
        "log_group",
        lambda _: {"groups": [{"name": "/aws/eks/shop/cluster", "retention": 1}]},
    ),
    Case("file_system", "shop", "efs_file_system", _file_system),
    Case(
        "security_group",
        "shop",
        "security_group",
        lambda company: {"vpc_id": company.account.vpc, "security_groups": [{"name": "shop"}]},
    ),
    Case("database", "shop", "rds_instance", _database),
    Case("subnet_group", "shop", "rds_instance", _database),
    Case("parameter_group", "shop-postgres17", "rds_instance", _database),
    Case(
        "secret",
        "shop",
        "secretsmanager_secret",
        lambda _: {"secrets": [{"name": "shop", "values": {"value": "ours"}}], "recovery_days": 0},
    ),
    Case("topic", "shop", "sns_topic", lambda _: {"topics": [{"name": "shop"}]}),
    Case("alarm", "shop/down", "cloudwatch_alarm", lambda _: ALARMS, {"alarms": []}),
    Case("dashboard", "shop_web", "cloudwatch_dashboard", lambda _: BOARDS, {"dashboards": {}}),
    Case(
        "addon",
        "vpc-cni",
        "eks_addon",
        lambda company: {"cluster": company.cluster, "addons": [{"name": "vpc-cni"}]},
    ),
    Case("node_group", "shop", "eks_nodegroup", _node_group),
    Case("association", "shop/web", "eks_pod_identity_association", _association),
]
every_kind = pytest.mark.parametrize("case", CASES, ids=lambda case: case.kind)


@pytest.fixture
def company(monkeypatch: pytest.MonkeyPatch) -> Iterator[Company]:
    with simulated.running() as aws:
        aws.into(monkeypatch)
        monkeypatch.setattr(connection, "Clock", lambda: Clock(aws.clock.monotonic, aws.clock.sleep, aws.clock.now))
        yield Company(aws)


def plant(company: Company, case: Case, tags: Tags) -> Any:
    twin = getattr(company, case.kind)(case.name, tags)
    case.options(company)
    company.aws.log.clear()
    return twin


def succeeded(result: Options) -> Options:
    assert not result.get("failed"), result["msg"]
    return result


@every_kind
@pytest.mark.parametrize("is_tagged", [False, True], ids=["untagged", "tagged"])
@pytest.mark.parametrize("tags", [OURS, {}], ids=["task with tags", "task without tags"])
def test_a_twin_stays_as_it_is_until_it_is_adopted(company: Company, case: Case, is_tagged: bool, tags: Tags) -> None:
    twin = plant(company, case, (foreign_tags(case.kind) or FOREIGN_TAGS[1]) if is_tagged else {})
    before = twin.look()
    refusal = case.ensure(company, tags=tags).get("msg", "")
    assert f" {case.name} in {company.aws.region} was not created by Slipway" in refusal
    assert not succeeded(case.remove(company, tags=tags))["changed"]
    assert (company.aws.writes, twin.look()) == ({}, before)

    adopt(company.aws, refusal)
    assert succeeded(case.ensure(company))["changed"]
    assert not succeeded(case.ensure(company))["changed"]
    assert succeeded(case.remove(company))["changed"]


@every_kind
def test_another_environment_keeps_its_own_and_shares_only_repositories(company: Company, case: Case) -> None:
    plant(company, case, STAGE)
    assert not succeeded(case.remove(company))["changed"]
    assert company.aws.writes == {}
    refusal = case.ensure(company).get("msg", "")
    assert ("belongs to the environment stage" in refusal) if case.kind != "repository" else not refusal


@every_kind
def test_a_module_without_the_option_takes_what_has_its_name(company: Company, case: Case) -> None:
    plant(company, case, FOREIGN_TAGS[1])
    assert succeeded(case.remove(company, only_own=False))["changed"]


@every_kind
def test_a_task_without_tags_knows_its_own_later(company: Company, case: Case) -> None:
    assert succeeded(case.ensure(company, tags={}))["changed"]
    assert not succeeded(case.ensure(company, tags={}))["changed"]
    assert succeeded(case.ensure(company))["changed"], "it gets the tags"


def test_an_instance_that_was_restored_into_our_subnets_is_ours(company: Company) -> None:
    options = {"tags": OURS, "only_own": True, **_database(company)}
    succeeded(run("rds_instance", **options))
    company.database("restored", {}, subnet_group="shop")
    assert succeeded(run("rds_instance", **options | {"name": "restored"}))["changed"]


def test_foreign_alarms_below_the_prefix_are_neither_deleted_nor_muted(company: Company) -> None:
    twin = company.alarm("shop/theirs", {})
    before = twin.look()
    succeeded(run("cloudwatch_alarm", **ALARMS, tags=OURS, only_own=True))
    alarms = Alarms(connection.Aws(connection.Access(company.aws.region)), "shop/")
    assert (alarms.loud(), twin.look()) == (["shop/down"], before)


@pytest.mark.parametrize("tags", [OURS, {}], ids=["with tags", "without tags"])
def test_the_secret_store_leaves_a_foreign_secret(company: Company, tags: Tags) -> None:
    twin = company.secret("slipway/prod/token", {})
    before = twin.look()
    given = {"region": company.aws.region, "profile": "", "prefix": "slipway/prod", "tags": tags}
    store = open_store(given, lambda _line: None)
    with pytest.raises(Conflict, match="To adopt it"):
        store.put("token", "ours", check_mode=False)
    assert not store.remove("token", check_mode=False)
    assert not store.retire(re.compile(".*"), check_mode=False)
    saved: Any = type("Saved", (), {"exported": {"token": {"text": json.dumps({"value": "old"}), "tags": {}}}})
    store.put_back(saved, over=True)
    assert twin.look() == before


def test_a_cache_rule_for_another_upstream_stays(company: Company) -> None:
    rule = {"ecrRepositoryPrefix": "cache", "upstreamRegistryUrl": "quay.io"}
    company.aws.client("ecr").create_pull_through_cache_rule(**rule)
    for upstream, is_deleted in (("registry.k8s.io", False), ("quay.io", True)):
        rules = [{"prefix": "cache", "upstream": upstream}]
        removal = succeeded(run("ecr_repository", pull_through=rules, state="absent", only_own=True))
        assert removal["changed"] == is_deleted


def test_a_sweep_takes_the_untagged_leftovers_only_of_a_cluster_that_was_ours(company: Company) -> None:
    def doomed() -> set[str]:
        swept = run("aws_sweep", check_mode=True, clusters=["shop"], log_groups=["/aws/eks/shop/"], only_own=True)
        return {left["id"] for left in succeeded(swept)["left"]}

    leftovers = {company.volume("shop", {}).name, company.log_group("/aws/eks/shop/cluster", {}).name}
    company.log_group("/aws/eks/shop/audit", FOREIGN_TAGS[1])
    company.network("shop", {})
    assert doomed() == set()
    succeeded(run("kms_key", keys=[{"alias": "shop-secrets"}], tags=OURS))
    succeeded(run("kms_key", keys=[{"alias": "shop-secrets"}], state="absent"))
    assert doomed() == leftovers
    company.account.cluster("shop")
    assert doomed() == set(), "somebody has taken the name since"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs and teardowns in a simulated account that has resources of others, or those of an earlier commit."""

from __future__ import annotations

import json
import random
import shutil
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner, Resource
from support import aws
from support.environment import ACCOUNTS, Environment, environment
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT
from support.twins import FOREIGN_TAGS, Company, Twin, adopt

from simulator.rehearsal import role

pytestmark = pytest.mark.slow
EARLIER = "e21c0ba8"
CLUSTER = "slipway-prod"
FILLED_IN: dict[str, Any] = {"eks_endpoint_public_cidrs": ["203.0.113.7/32"], "registry_pull_accounts": []}


@pytest.fixture
def prod(tmp_path: Path) -> Iterator[Environment]:
    with aws.running(account_id=ACCOUNTS["prod"]) as simulated, environment(simulated, tmp_path) as empty:
        yield empty


@pytest.fixture(scope="module")
def earlier(tmp_path_factory: pytest.TempPathFactory) -> Path:
    checkout = tmp_path_factory.mktemp("earlier")
    archive = subprocess.run(["git", "archive", EARLIER], cwd=CHECKOUT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"this clone lacks the commit {EARLIER}")
    subprocess.run(["tar", "--extract"], cwd=checkout, input=archive.stdout, check=True)
    return checkout


def said(done: subprocess.CompletedProcess[str]) -> str:
    return " ".join(done.stdout.split())


def fill(prod: Environment, company: Company, seed: int) -> list[Twin]:
    """Create a twin of each kind whose name is known before the cluster exists."""
    name = prod.called
    names: Mapping[Callable[..., Twin], list[str]] = {
        company.repository: ["hello", "slipway/postgres-client"],
        company.role: [
            f"{CLUSTER}-nodes",
            f"{CLUSTER}-amazon-cloudwatch-observability",
            f"slipway-{name}-external-secrets",
        ],
        company.key: [f"{CLUSTER}-secrets", f"slipway-{name}-database"],
        company.log_group: [
            f"/aws/eks/{CLUSTER}/cluster",
            f"/aws/cwagent/{CLUSTER}/otlp",
            f"/aws/rds/instance/slipway-{name}/postgresql",
        ],
        company.database: [f"slipway-{name}"],
        company.subnet_group: [f"slipway-{name}"],
        company.parameter_group: [f"slipway-{name}-postgres17"],
        company.secret: [f"slipway/{name}/session"],
        company.topic: [f"slipway-{name}-page"],
        company.alarm: [f"slipway/{name}/PodPending"],
        company.dashboard: [f"slipway_{name}_hello"],
    }
    chance = random.Random(seed)
    twins = [create(twin, chance.choice(FOREIGN_TAGS)) for create, its_names in names.items() for twin in its_names]
    return [*twins, company.record("hello.example.com", prod.zone)]


def beside(prod: Environment, company: Company, seed: int) -> list[Twin]:
    """Create what no run needs, but a teardown could take for the environment's."""
    chance = random.Random(seed)
    return [
        company.network(CLUSTER, chance.choice(FOREIGN_TAGS)),
        company.security_group(f"slipway-{prod.called}-database", chance.choice(FOREIGN_TAGS)),
        company.file_system(CLUSTER, chance.choice(FOREIGN_TAGS)),
        company.log_group(f"/aws/eks/{CLUSTER}/audit", FOREIGN_TAGS[1]),
        company.role(f"slipway-{prod.called}-backups", chance.choice(FOREIGN_TAGS)),
    ]


def looks(twins: list[Twin]) -> list[tuple[str, Any]]:
    """Reading a secret changes the day of its last access, so look twice."""
    return [(twin.name, (twin.look(), twin.look())[1]) for twin in twins]


def check(prod: Environment, **extra: Any) -> subprocess.CompletedProcess[str]:
    """Plan site.yml with the permissions of the pipeline's role."""
    prod.aws.simulator.permissions = permissions = role.permissions(CHECKOUT, refuses=False)
    done = prod.run(CHECKOUT / "site.yml", "--check", **FILLED_IN, **extra)
    prod.aws.simulator.permissions = None
    assert permissions.missing == []
    return done


@pytest.mark.parametrize("seed", [94])
def test_twins_stop_a_run_before_any_change_and_outlive_a_teardown(prod: Environment, seed: int) -> None:
    company = Company(prod.aws)
    twins = fill(prod, company, seed)
    others = [*beside(prod, company, seed), company.volume(CLUSTER, {})]
    before = looks([*twins, *others])
    prod.aws.log.clear()

    planned = check(prod)
    assert [twin.name for twin in twins if f" {twin.name} " not in said(planned)] == [], planned.stdout
    assert planned.returncode != 0
    refused = prod.run(CHECKOUT / "site.yml", "--tags", "registry,eks", **FILLED_IN)
    assert "nothing was changed, since resources of others" in said(refused)
    assert prod.writes == []

    # A teardown only begins if something is left of the environment.
    prod.aws.client("logs").create_log_group(logGroupName="left", tags={"slipway:environment": prod.called})
    prod.aws.log.clear()
    removed = prod.teardown(confirm=prod.called, slipway_purge=True)
    assert removed.returncode == 0, removed.stdout
    assert prod.writes == ["DeleteLogGroup"]
    assert looks([*twins, *others]) == before
    assert f"{prod.called}/session in eu-central-1 was not created by Slipway, so it stays" in said(removed)


def test_adopted_twins_pass_the_first_check(prod: Environment) -> None:
    company = Company(prod.aws)
    company.repository("hello", FOREIGN_TAGS[1])
    company.role(f"{CLUSTER}-nodes", {})
    refused = check(prod, slipway_backups=False)
    adopt(prod.aws, said(refused))
    passed = check(prod, slipway_backups=False)
    assert (refused.returncode, passed.returncode) == (2, 0), passed.stdout


def test_the_cluster_of_another_environment_is_not_emptied(prod: Environment) -> None:
    Company(prod.aws).account.cluster(CLUSTER, tags={"slipway:cluster": CLUSTER, "slipway:environment": "other"})
    prod.aws.log.clear()
    refused = prod.teardown(confirm=prod.called)
    assert f"the EKS cluster {CLUSTER} in eu-central-1 belongs to the environment other" in said(refused)
    assert (prod.writes, prod.deleted) == ([], [])


def test_an_environment_of_an_earlier_commit_stays_ours(prod: Environment, earlier: Path) -> None:
    made = prod.run(earlier / "tests/fixtures/teardown/make.yml", code=earlier)
    assert made.returncode == 0, made.stdout
    ours = prod.left()
    company = Company(prod.aws)
    company.log_group(f"/aws/otel/containerinsights/{CLUSTER}/performance", {})  # as CloudWatch's agent creates it
    company.volume(CLUSTER, {})
    others = [*beside(prod, company, 1), company.alarm(f"slipway/{prod.called}/theirs", {})]
    theirs = {kind: Counter(names) - Counter(ours.get(kind, ())) for kind, names in prod.left().items()}
    before = looks(others)

    prod.make()
    removed = prod.teardown(confirm=prod.called, slipway_purge=True, save=False)
    assert removed.returncode == 0, removed.stdout
    assert looks(others) == before
    theirs["logs"] = Counter([f"/aws/eks/{CLUSTER}/audit"])
    left = {kind: Counter(names) for kind, names in prod.left().items()}
    assert left == {kind: names for kind, names in theirs.items() if names}
    assert prod.aws.client("ec2").describe_volumes()["Volumes"] == []
    assert prod.aws.client("ecr").describe_repositories()["repositories"] == []
    assert f"log group /aws/eks/{CLUSTER}/audit (not created by Slipway)" in said(removed)


def test_the_first_check_knows_each_name_that_the_roles_use(prod: Environment) -> None:
    """An environment with another tag is foreign in every part."""
    done = prod.run(CHECKOUT / "tests/fixtures/teardown/make.yml", aws_tags={"slipway:environment": "other"})
    assert done.returncode == 0, done.stdout
    shutil.rmtree(prod.state_dir)
    keys = ("RoleName", "AliasName", "logGroupName", "TopicName", "Name", "AlarmName", "DashboardName", "addonName")
    keys += ("DBInstanceIdentifier", "DBSubnetGroupName", "DBParameterGroupName")
    services = ("iam", "kms", "logs", "sns", "secretsmanager", "cloudwatch", "rds", "eks")
    calls = [call for call in prod.aws.log if call.service in services and call.write and "slipway" in call.agent]
    names = {call.parameters[key].removeprefix("alias/") for call in calls for key in keys if key in call.parameters}
    assert len(names) > 20
    refusal = said(check(prod))
    of_the_cluster = ["kube-state-metrics", "metrics-server", "snapshot-controller"]  # add-ons that are new with it
    assert sorted(name for name in names if f" {name} in " not in refusal) == of_the_cluster, refusal


UNTAGGED_ROLES = {
    "registry": ("main.yml", {"registry_provider": "ecr", "registry_repositories": ["shop"]}),
    "postgres": ("rds/server.yml", {"postgres_name": "shop", "postgres_kubeconfig": "", "postgres_registry": {}}),
    "secrets": ("aws/secrets_manager.yml", {"secrets_prefix": "shop", "secrets_wanted": [{"name": "session"}]}),
}


def test_what_roles_of_an_earlier_commit_made_without_tags_stays_ours(prod: Environment, earlier: Path) -> None:
    company = Company(prod.aws)
    group = company.aws.client("ec2").create_security_group(
        GroupName="nodes",
        Description="nodes",
        VpcId=company.account.vpc,
    )
    network = {"vpc_id": company.account.vpc, "subnets": company.account.subnets, "security_groups": [group["GroupId"]]}
    tasks = [
        {"ansible.builtin.include_role": {"name": f"slipway.platform.{name}", "tasks_from": file}, "vars": inputs}
        for name, (file, inputs) in UNTAGGED_ROLES.items()
    ]
    defaults = {"group/slipway.platform.aws": {"region": aws.REGION}}
    play = prod.folder / "play.yml"
    play.write_text(
        yaml.safe_dump([{"hosts": "all", "gather_facts": False, "module_defaults": defaults, "tasks": tasks}]),
    )
    given = {"postgres_network": network, "secrets_cluster": company.cluster, "secrets_kubeconfig": ""}
    for checkout in (earlier, CHECKOUT):
        prod.aws.log.clear()
        environ = prod.aws.environ | {"ANSIBLE_CONFIG": str(checkout / "ansible.cfg")}
        done = ansible_playbook(*HERE, play, extra=given, environ=environ, meanwhile=lambda: prod.aws.clock.advance(60))
        assert done.returncode == 0, done.stdout
        if checkout == earlier:
            # Nothing tells an untagged secret or association from another team's, so they have to be adopted.
            refused = ansible_playbook(*HERE, play, extra=given, environ=prod.aws.environ)
            assert "the secret shop/session in eu-central-1 was not created by Slipway" in said(refused)
            adopted = [{"Key": "slipway:managed", "Value": "true"}]
            prod.aws.client("secretsmanager").tag_resource(SecretId="shop/session", Tags=adopted)
            eks = prod.aws.client("eks")
            [association] = eks.list_pod_identity_associations(clusterName=company.cluster)["associations"]
            eks.tag_resource(resourceArn=association["associationArn"], tags={"slipway:managed": "true"})
    assert {operation for operation in prod.writes if "Tag" not in operation} <= {"PutLifecyclePolicy"}
    assert "TagRole" in prod.writes, "the earlier commit has set no tags"


EARLIER_BACKUPS = """
import json, sys
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr import ensure as ecr, options
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import ensure as iam
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.options import Request, Role

assert ecr.__file__.startswith(sys.argv[1])
aws = Aws(Access("eu-central-1"))
ecr.ensure(aws, options.Request((options.Repository("backups/used"), options.Repository("backups/empty"))), False)
role = Role("slipway-prod-backups", trust=json.loads(sys.argv[2]), tags={"slipway:environment": "prod"})
iam.ensure(aws, Request((role,)), False)
iam.ensure(aws, Request((Role(role.name, inline_policies={}),)), False)
"""


def test_the_untagged_parts_of_earlier_backups_stay_ours(prod: Environment, earlier: Path, monkeypatch: Any) -> None:
    """The earlier code makes the calls with which it saved images and retired a role."""
    prod.aws.into(monkeypatch)
    condition = {"StringEquals": {"aws:SourceAccount": prod.aws.account_id}}
    statement = {"Effect": "Allow", "Principal": {"Service": "pods.eks.amazonaws.com"}, "Action": "sts:AssumeRole"}
    trust = json.dumps({"Version": "2012-10-17", "Statement": [statement | {"Condition": condition}]})
    subprocess.run(
        [sys.executable, "-c", EARLIER_BACKUPS, str(earlier), trust],
        cwd=earlier / "collections",
        check=True,
    )
    ecr, company = prod.aws.client("ecr"), Company(prod.aws)
    company.repository("backups/theirs", {})
    ecr.create_repository(
        repositoryName="backups/locked",
        imageTagMutability="IMMUTABLE",
        imageScanningConfiguration={"scanOnPush": True},
    )
    for name, tag in (("backups/used", f"saved-{'a' * 32}"), ("backups/locked", "v1")):
        manifest = {
            "schemaVersion": 2,
            "mediaType": "application/vnd.docker.distribution.manifest.v2+json",
            "layers": [],
        }
        ecr.put_image(repositoryName=name, imageManifest=json.dumps(manifest), imageTag=tag)

    def owns(kind: Any, name: str) -> bool:
        return Owner.marking({}).owns(Aws(Access(aws.REGION)), Resource(kind, name, name, {}))

    names = ("used", "empty", "theirs", "locked")
    assert [name for name in names if owns(kinds.BACKUP_REPOSITORY, f"backups/{name}")] == ["used", "empty"]
    assert not prod.aws.client("iam").list_role_tags(RoleName="slipway-prod-backups")["Tags"]
    assert owns(kinds.ROLE, "slipway-prod-backups")
    iam, names = prod.aws.client("iam"), ("slipway-prod-velero-backups", "slipway-prod-backups-read")
    for name in names:  # a company's roles for pods, with our names
        iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust)
    of_buckets = {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}
    rights = json.dumps({"Version": "2012-10-17", "Statement": [of_buckets]})
    iam.put_role_policy(RoleName=names[0], PolicyName="velero", PolicyDocument=rights)
    policy = iam.create_policy(PolicyName="buckets", PolicyDocument=rights)["Policy"]
    iam.attach_role_policy(RoleName=names[1], PolicyArn=policy["Arn"])
    assert [name for name in names if owns(kinds.ROLE, name)] == []

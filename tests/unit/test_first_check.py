# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first check names all that a run lacks, refuses only for what the run uses, and writes nothing."""

from __future__ import annotations

import json
import os
import random
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support import aws as simulated
from support import kube_api
from support.actions import run
from support.playbooks import ansible_playbook
from support.runs import PlaybookRun
from support.tree import CHECKOUT

from simulator.faults import Fault

EXAMPLE, OWN = "444455556666", "123456789012"
SIGNER = {"name": "prod", "kms_key": "alias/slipway-prod", "kms_region": simulated.REGION}
USED_BY = {
    "eks_endpoint_public_cidrs": {"eks"},
    "eks_access": {"eks"},
    "ingress_aws": {"ingress"},
    "slipway_backups": {"backup"},
    "registry_pull_accounts": {"registry"},
    "promotion_signer": {"image", "release"},
    "promotion_from": set(),
}
USER = ("unshare", "--map-user=1000", "--map-group=1000") if os.geteuid() == 0 else ()
NEVER_NEEDED = {"slipway_domain", "slipway_login", "policy"}


@pytest.fixture
def account(monkeypatch: pytest.MonkeyPatch) -> Iterator[simulated.Aws]:
    with simulated.running(account_id=OWN) as running:
        running.into(monkeypatch)
        running.client("cloudwatch").start_o_tel_enrichment()
        running.log.clear()
        yield running


@pytest.fixture
def project(tmp_path: Path) -> Path:
    made = ansible_playbook("slipway.platform.new", extra={"path": str(tmp_path / "shop"), "service": "shop"})
    assert made.returncode == 0, made.stdout
    return tmp_path / "shop"


def checked(folder: Path, playbook: str = "site", **given: Any) -> tuple[list[str], list[str]]:
    """Return the findings and the warnings for the shipped prod in an account of one's own."""
    prod = PlaybookRun(playbook, "prod", **{"aws_account_id": OWN, "slipway_state_dir": str(folder), **given})
    derived = prod.defaults("preflight")
    options = {name: derived[name] for name in ("problems", "prerequisites")}
    result = run("preflight", environment="prod", aws=derived["aws"] | {"attempts": 1}, **options)
    assert "findings" in result or not result.get("failed"), result
    return result.get("findings", []), list(result.get("warnings", ()))


def variables(lines: list[str]) -> set[str]:
    return {re.split(r"\W", line)[0] for line in lines}


def create_zone(account: simulated.Aws, reference: str = "a", **options: Any) -> None:
    account.client("route53").create_hosted_zone(Name="example.com", CallerReference=reference, **options)


@pytest.mark.parametrize("credentials", [EXAMPLE, OWN])
def test_a_new_project_hears_of_everything_in_its_first_run(project: Path, credentials: str) -> None:
    mistakes = {"promotion_signer": SIGNER, "eks_nat": "sometimes", "eks_zones": ["eu-central-1a"]}
    with simulated.running(account_id=credentials) as account:
        done = ansible_playbook("site.yml", "-i", "prod", folder=project, extra=mistakes, environ=account.environ)
        assert (done.returncode, account.writes) == (2, {})
    said = " ".join(done.stdout.split())
    named = [
        "EKS needs two zones",
        "eks_endpoint_public_cidrs is empty",
        *(f"arn:aws:iam::{credentials}:role/slipway-{role}, which" for role in ("admins", "deliver-prod", "readers")),
        f"account {credentials} has no public hosted zone example.com",
        "slipway_domain is in example.com",
        "slipway_backups.recipients is empty",
        "slipway_backups.store.account is the example account 777788889999",
        "slipway_backups.registry.host is in the example account 777788889999",
        "promotion_from has the example account 111122223333",
        "the key alias/slipway-prod can't sign",
        "signing keys that do not exist (ci, stage, prod, alice, bob, carol)",
        "slipway_login is not set",
        "the alarms of SLOs can't fire",
        "add a receiver to observability_receivers",
    ]
    assert [text for text in named if text not in said] == [], done.stdout
    assert ("correct aws_account_id" in said) == (credentials == OWN)
    assert not (project / ".slipway/prod").exists()


def test_a_check_of_a_new_project_needs_neither_root_nor_keys(project: Path) -> None:
    filled_in = {"eks_endpoint_public_cidrs": ["203.0.113.7/32"], "eks_access": []}
    with simulated.running(account_id=EXAMPLE) as account:
        create_zone(account)
        account.client("cloudwatch").start_o_tel_enrichment()
        account.log.clear()
        command = ("site.yml", "-i", "prod", "--check")
        done = ansible_playbook(*command, folder=project, extra=filled_in, environ=account.environ, through=USER)
        assert (done.returncode, account.writes) == (0, {}), done.stdout
    assert "slipway_backups.recipients is empty" in " ".join(done.stdout.split())


def test_a_check_of_the_embedded_cluster_needs_no_root(project: Path, tmp_path: Path) -> None:
    def check(*more: str) -> tuple[int, str]:
        own = {"HOME": str(tmp_path / "home"), "PATH": "/usr/bin:/bin", "XDG_CACHE_HOME": "", "XDG_DATA_HOME": ""}
        own["SLIPWAY_OUTPUT"] = "short"
        done = ansible_playbook("site.yml", "-i", "local", *more, folder=project, environ=own, through=USER)
        return done.returncode, " ".join(done.stdout.split())

    (tmp_path / "home").mkdir()
    status, said = check("--check")
    assert status == 0, said
    unseen = ("this run needs root", "only root can see the containers", "only root can see the nodes")
    assert [text for text in (*unseen, "would create or update local") if text not in said] == []
    assert [path.name for path in (tmp_path / "home").iterdir()] == [".ansible"]
    assert not (project / ".slipway").exists()

    (project / ".slipway/local").mkdir(parents=True, mode=0)  # as after a run of root
    status, said = check("--check")
    assert (status, "it is unknown what a run would change" in said, "would have" in said) == (0, True, False), said
    assert "would change nothing" not in said
    (project / "services/shop/score.yaml").write_text("containers: 1")
    status, said = check("--check", "--tags", "release")
    assert (status, "score.yaml" in said, "does not exist yet" in said) == (2, True, False), said

    status, said = check()
    assert (status, "run it again as root" in said, "run the command as its owner" in said) == (2, True, True), said


@pytest.mark.parametrize("packages", [["boto3", "botocore"], ["boto3", "botocore", "kubernetes", "jsonschema"]])
def test_missing_packages_hide_no_other_finding(project: Path, tmp_path: Path, packages: list[str]) -> None:
    (tmp_path / "sitecustomize.py").write_text(f"import sys\nsys.modules.update(dict.fromkeys({packages}))\n")
    extra = {"promotion_signer": SIGNER, "eks_zones": ["eu-central-1a"]}
    done = ansible_playbook(
        "site.yml",
        "-i",
        "prod",
        folder=project,
        extra=extra,
        environ={"PYTHONPATH": str(tmp_path)},
    )
    said = " ".join(done.stdout.split())
    missing, *_ = re.findall(r"these Python packages are missing: (.*?); install with: pip install", said) or [said]
    assert set(missing.split(", ")) == set(packages) - {"botocore"}
    named = ("EKS needs two zones", "slipway_backups.recipients is empty", "eks_access could not be checked")
    assert [text for text in named if text not in said] == [], said


@pytest.mark.parametrize(
    ("given", "named"),
    [
        ({}, "name the key that signs the record"),
        ({"promotion_signer": SIGNER}, "the key alias/slipway-prod can't sign"),
        ({"promotion_signer": {"name": "prod", "key_file": "lost.key"}}, "lost.key can't be read"),
        ({"signer": "ada"}, "say where the key of ada is"),
    ],
)
def test_a_promotion_hears_of_its_key_with_all_else(project: Path, given: dict[str, Any], named: str) -> None:
    with simulated.running(account_id=OWN) as account:
        extra = {"aws_account_id": OWN, **given}
        done = ansible_playbook("promote.yml", "-i", "prod", folder=project, extra=extra, environ=account.environ)
    _, _, findings = " ".join(done.stdout.split()).partition("problems prevent this run")
    others = ("name the version to promote", "promotion_from has the example account", "names signing keys")
    assert [text for text in (named, *others) if text not in findings] == [], done.stdout


@pytest.mark.parametrize(
    "source",
    [
        "https://registry.test",
        "registry.test/",
        "registry.test/Stage",
        "registry.test/a:1",
        "stage",
        "1234.dkr.ecr.eu-west-1.amazonaws.com",
    ],
)
def test_a_malformed_source_stops_only_a_promotion(account: simulated.Aws, tmp_path: Path, source: str) -> None:
    findings, warnings = checked(tmp_path, promotion_from=source)
    assert ("promotion_from" in variables(findings), "promotion_from" in variables(warnings)) == (False, True)
    findings, _ = checked(tmp_path, "promote", promotion_from=source)
    assert f"promotion_from is {source!r}, which" in findings[0]


def test_a_load_balancer_for_an_own_cluster_takes_its_network_from_the_inventory(project: Path, tmp_path: Path) -> None:
    with (project / "prod/group_vars/all.yml").open("a") as inventory:
        inventory.write("ingress_cidrs: [10.77.0.0/16]\n")
    with simulated.running(account_id=EXAMPLE) as account, kube_api.running() as cluster:
        create_zone(account)
        own = {"cluster_provider": "existing", "cluster_kubeconfig": str(cluster.kubeconfig(tmp_path))}
        own |= {"postgres_provider": "local", "observability_profile": "off", "slipway_backups": False}
        command = ("site.yml", "-i", "prod", "--check", "--tags", "registry,ingress")
        done = ansible_playbook(*command, folder=project, extra=own, environ=account.environ)
    assert done.returncode == 0, done.stdout
    assert "ingress_cidrs" not in done.stdout


@pytest.mark.parametrize("seed", range(12))
def test_only_the_roles_of_a_run_stop_it(account: simulated.Aws, tmp_path: Path, seed: int) -> None:
    tags = random.Random(seed).sample(["registry", "image", "eks", "ingress", "postgres", "release", "backup"], 2)
    given = {"promotion_signer": SIGNER, "registry_pull_accounts": [111122223333]}
    findings, warnings = checked(tmp_path, ansible_run_tags=tags, **given)
    used = {name for name, roles in USED_BY.items() if roles.intersection(tags)}
    assert variables(findings) == used
    assert variables(warnings) == USED_BY.keys() - used | NEVER_NEEDED


@pytest.mark.parametrize(
    ("playbook", "given", "refused"),
    [
        ("build", {}, set()),
        ("promote", {}, {"promotion_from", "policy"}),
        ("promote", {"rollback": True}, {"policy"}),
        ("backup", {}, set()),
    ],
)
def test_other_playbooks_stop_for_less(account, tmp_path: Path, playbook: str, given: Any, refused: Any) -> None:
    findings, _ = checked(tmp_path, playbook, **given)
    assert variables(findings) == refused


@pytest.mark.parametrize("fault", [{"kind": "error", "code": "AccessDenied", "status": 403}, {"kind": "failed"}])
def test_a_lookup_without_an_answer_is_a_warning(account: simulated.Aws, tmp_path: Path, fault: dict[str, Any]) -> None:
    account.faults.extend(Fault(service=service, times=None, **fault) for service in ("route53", "iam", "kms"))
    findings, warnings = checked(tmp_path, promotion_signer=SIGNER)
    account.violations.clear()  # not every service documents these errors
    assert variables(findings) == {"eks_endpoint_public_cidrs", "slipway_backups"}
    unknown = [line for line in warnings if "could not be" in line]
    assert variables(unknown) == {"eks_access", "ingress_aws", "promotion_signer"}


@pytest.mark.parametrize(
    ("given", "stops"),
    [({}, True), ({"ansible_check_mode": True}, False), ({"eks_nodes": "managed"}, False)],
)
def test_the_free_plan_is_named(account: simulated.Aws, tmp_path: Path, given: Any, stops: bool) -> None:
    def named() -> list[bool]:
        return [any("is on AWS's Free plan" in line for line in lines) for lines in checked(tmp_path, **given)]

    assert named() == [False, False]
    account.client("freetier").upgrade_account_plan(accountPlanType="FREE")
    assert named() == [stops, not stops]


@pytest.mark.parametrize(("code", "warns"), [("AccessDeniedException", True), ("ResourceNotFoundException", False)])
def test_an_unknown_plan_stops_nothing(account: simulated.Aws, tmp_path: Path, code: str, warns: bool) -> None:
    account.faults.append(Fault("error", "freetier", code=code, status=400, times=None))
    findings, warnings = checked(tmp_path)
    assert "Free plan" not in " ".join(findings)
    unknown = " ".join(line for line in warnings if "may be on AWS's Free plan" in line)
    assert ("freetier:GetAccountPlanState" in unknown) == warns


def test_another_real_account_is_not_searched(account: simulated.Aws, tmp_path: Path) -> None:
    findings, warnings = checked(tmp_path, aws_account_id="999999999999", promotion_signer=SIGNER)
    assert list(account.counts) == ["sts GetCallerIdentity"]
    assert {"the", "eks_endpoint_public_cidrs", "slipway_backups"} == variables(findings)
    assert {"eks_access", "ingress_aws", "promotion_signer"} <= variables(warnings)


def test_an_example_may_pull_only_the_images_of_an_example(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    given = {"aws_account_id": EXAMPLE, "registry_pull_accounts": ["111122223333"], "ansible_run_tags": ["registry"]}
    for credentials in (EXAMPLE, OWN):
        with simulated.running(account_id=credentials) as account:
            account.into(monkeypatch)
            findings, _ = checked(tmp_path, **given)
        assert ("registry_pull_accounts" in variables(findings)) == (credentials == OWN)


def test_the_zone_must_be_public_and_the_only_one(account: simulated.Aws, tmp_path: Path) -> None:
    def findings(**given: Any) -> str:
        return " ".join(checked(tmp_path, ansible_run_tags=["ingress"], **given)[0])

    [vpc] = account.client("ec2").describe_vpcs()["Vpcs"]
    inside = {"VPCRegion": account.region, "VPCId": vpc["VpcId"]}
    create_zone(account, "private", HostedZoneConfig={"PrivateZone": True}, VPC=inside)
    assert "has no public hosted zone example.com" in findings()
    create_zone(account, "first")
    assert findings() == ""
    create_zone(account, "second")
    assert "ingress_aws.zone: this account has 2 public zones" in findings()
    assert f"ingress_aws.zone_id: account {OWN} has no hosted zone Z1" in findings(ingress_aws={"zone_id": "Z1"})


@pytest.mark.parametrize("seed", range(4))
def test_zones_without_eks_are_refused_by_their_ids(account: simulated.Aws, tmp_path: Path, seed: int) -> None:
    chance, region = random.Random(seed), "us-east-1"
    offered = account.client("ec2", region_name=region).describe_availability_zones()["AvailabilityZones"]
    names = {zone["ZoneId"]: zone["ZoneName"] for zone in offered}
    refused = names.pop("use1-az3")
    good = chance.sample(sorted(names.values()), chance.randint(2, 4))

    def named(zones: list[str], role: str = "eks") -> list[list[str]]:
        said = checked(tmp_path, aws_region=region, eks_zones=zones, ansible_run_tags=[role])
        return [[line for line in lines if line.startswith("eks_zones")] for lines in said]

    assert named(good) == [[], []]
    wrong = chance.sample([*good, refused], len(good) + 1)
    [[finding], []] = named(wrong)
    cause, _, advice = finding.partition("replace it with ")
    assert (refused in cause, "use1-az3" in cause) == (True, True)
    assert set(advice.split(" or ")) == set(names.values()) - set(good)
    assert named(wrong, "ingress")[0] == []
    assert account.writes == {}


def test_keys_that_exist_pass(account: simulated.Aws, tmp_path: Path) -> None:
    key = account.client("kms").create_key(KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY")["KeyMetadata"]
    account.client("kms").create_alias(AliasName=SIGNER["kms_key"], TargetKeyId=key["KeyId"])
    builder = {"name": "ci", "key_file": str(tmp_path / "ci.key")}
    backups = {"store": {"bucket": "shop", "region": "eu-west-1"}, "recipients": [str(tmp_path / "ada.pub")]}
    given = {"promotion_signer": SIGNER, "promotion_builder": builder, "slipway_backups": backups}
    given["ansible_run_tags"] = ["image", "release", "backup"]
    assert variables(checked(tmp_path, **given)[0]) == {"promotion_builder", "slipway_backups"}
    (tmp_path / "ci.key").write_text("key")
    (tmp_path / "ada.pub").write_text("ssh-ed25519 AAAA")
    assert checked(tmp_path, **given)[0] == []


def test_an_environment_that_exists_costs_one_lookup(account: simulated.Aws, tmp_path: Path) -> None:
    (tmp_path / "kubeconfig").write_text(json.dumps({"clusters": [{"cluster": {"server": "https://a.example"}}]}))
    findings, _ = checked(tmp_path)
    asked = ("sts GetCallerIdentity", "eks DescribeCluster", "route53 ListHostedZonesByName", "cloudwatch GetOTelEnrichment")
    assert account.counts == dict.fromkeys(asked, 1)
    assert not {"eks_access", "eks_endpoint_public_cidrs"} & variables(findings)


@pytest.mark.parametrize("value", [1, "text", [1], [{"principal_arn": 1}], {"store": 1, "zone": [], "key_file": 1}])
def test_a_wrong_type_does_not_end_the_check(account: simulated.Aws, tmp_path: Path, value: Any) -> None:
    findings, _ = checked(tmp_path, **dict.fromkeys([*USED_BY, "promotion_builder", "promotion_policy"], value))
    assert findings


@pytest.mark.parametrize("file", ["prod/group_vars/all.yml", "nonprod.yml"])
def test_each_marked_line_has_a_check(file: str) -> None:
    marked = re.findall(r"^[# ]*(\w+): .*# fill in", (CHECKOUT / "inventories" / file).read_text(), re.MULTILINE)
    assert set(marked) <= {"account", "host", "profile", "recipients", "observability_receivers", *USED_BY, *NEVER_NEEDED}


@pytest.mark.parametrize(
    ("given", "stops"),
    [
        ({}, True),
        ({"ansible_check_mode": True}, True),
        ({"slipway_waivers": {"blind_alarms": ["eu-central-1"]}}, False),
        ({"observability_profile": "off"}, False),
    ],
)
def test_alarms_that_could_not_fire(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, given: Any, stops: bool) -> None:
    with simulated.running(account_id=OWN) as account:
        account.into(monkeypatch)
        findings, _ = checked(tmp_path, **given)
    assert any("blind_alarms: [eu-central-1]" in line for line in findings) == stops

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A proof on AWS: its record, the comparison with the simulator, and its steps. An AWS in this process takes the place of the real one."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from support.world import running

from simulator.playbook import Ran
from simulator.proof import exchanges, replay
from simulator.proof.__main__ import main
from simulator.proof.exchanges import ProofError, Recording
from simulator.proof.recorder import recording
from simulator.proof.run import Proof, Wanted

PASSWORD = "do-not-tell-anybody"
# IAM escapes this document in its answers: the account follows a letter there, and the address a digit.
TRUST = {
    "Version": "2012-10-17",
    "Statement": [
        {
            "Effect": "Allow",
            "Action": "sts:AssumeRole",
            "Principal": {"AWS": "arn:aws:iam::123456789012:root"},
            "Condition": {"IpAddress": {"aws:SourceIp": "8.8.8.8"}},
        }
    ],
}


@pytest.fixture
def recorded(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Recording:
    """The calls of a client that reaches AWS through the recorder. The account had a hosted zone and a role before."""
    for name in ("http_proxy", "https_proxy", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
        monkeypatch.delenv(name.upper(), raising=False)
    with running(tmp_path / "world") as world:
        world.into(monkeypatch)
        world.client("iam").create_role(RoleName="readers", AssumeRolePolicyDocument=json.dumps(TRUST))
        world.client("route53").create_hosted_zone(Name="example.com", CallerReference="x")
        with recording(tmp_path / "tls") as (recorder, variables):
            for name, value in variables.items():
                monkeypatch.setenv(name, value)
            ec2, eks, secrets, iam, dns = (world.client(service) for service in ("ec2", "eks", "secretsmanager", "iam", "route53"))
            vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
            assert ec2.describe_vpcs(VpcIds=[vpc])["Vpcs"][0]["State"] == "available"
            secrets.create_secret(Name="shop/db", SecretString=PASSWORD)
            assert secrets.get_secret_value(SecretId="shop/db")["SecretString"] == PASSWORD
            with pytest.raises(eks.exceptions.ResourceNotFoundException):
                eks.describe_cluster(name="shop")
            iam.get_role(RoleName="readers")
            zone = dns.list_hosted_zones_by_name(DNSName="example.com")["HostedZones"][0]["Id"]
            record = {"Name": "www.example.com", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "10.0.0.1"}]}
            batch = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
            change = dns.change_resource_record_sets(HostedZoneId=zone, ChangeBatch=batch)["ChangeInfo"]["Id"]
            assert dns.get_change(Id=change)["ChangeInfo"]["Status"] == "PENDING"
            world.clock.advance(120)
            assert dns.get_change(Id=change)["ChangeInfo"]["Status"] == "INSYNC"
    return recorder.recording


def test_calls_are_recorded_without_secrets(recorded: Recording, tmp_path: Path) -> None:
    assert [(each.service, each.operation, each.error) for each in recorded.exchanges] == [
        ("ec2", "CreateVpc", ""),
        ("ec2", "DescribeVpcs", ""),
        ("secretsmanager", "CreateSecret", ""),
        ("secretsmanager", "GetSecretValue", ""),
        ("eks", "DescribeCluster", "ResourceNotFoundException"),
        ("iam", "GetRole", ""),
        ("route53", "ListHostedZonesByName", ""),
        ("route53", "ChangeResourceRecordSets", ""),
        ("route53", "GetChange", ""),
        ("route53", "GetChange", ""),
    ]
    file = tmp_path / "proof.json"
    exchanges.write(file, "eu-central-1", [], recorded, [])
    assert PASSWORD not in file.read_text()
    assert "123456789012" not in file.read_text()
    assert "8.8.8.8" not in file.read_text()


def test_what_existed_before_and_the_time_that_aws_takes_make_no_difference(recorded: Recording, tmp_path: Path) -> None:
    file = tmp_path / "proof.json"
    exchanges.write(file, "eu-central-1", [], recorded, [])
    assert [each.operation for each in exchanges.read(file).exchanges] == [each.operation for each in recorded.exchanges]
    assert replay.differences(exchanges.read(file)) == []


def test_other_answers_are_found(recorded: Recording) -> None:
    made, shown, *more, absent = recorded.exchanges[:5]
    (vpc,) = shown.answer["Vpcs"]
    changed = replace(shown, answer={"Vpcs": [{**vpc, "State": "pending", "IsDefault": True, "OwnerId": ""}]})
    refused = replace(absent, error="AccessDeniedException")
    assert set(map(str, replay.differences(Recording(recorded.began, [made, changed, *more, refused])))) == {
        "ec2 DescribeVpcs: Vpcs[].IsDefault is True at AWS, and False in the simulator",
        "ec2 DescribeVpcs: Vpcs[].OwnerId is only in the simulator",
        "ec2 DescribeVpcs: Vpcs[].State is pending at AWS, and available in the simulator",
        "eks DescribeCluster: ends with AccessDeniedException at AWS, and with ResourceNotFoundException in the simulator",
    }


def test_accounts_and_people_get_other_names() -> None:
    text = "arn:aws:sts::210987654321:assumed-role/Admin/carol@shop.test 210987654321 998877665544 10.0.0.1 8.8.8.8 vpc-0210987654321aaaa"
    same = exchanges.anonymous(text)
    assert same == "arn:aws:sts::000000000001:assumed-role/Admin/somebody@example.com 000000000001 000000000002 10.0.0.1 203.0.113.1 vpc-0210987654321aaaa"


@pytest.mark.parametrize(("content", "says"), [("{", "is not a recording of"), ('{"format": 2}', "has format 2, and this version reads format 1")])
def test_other_files_are_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str], content: str, says: str) -> None:
    (tmp_path / "x.json").write_text(content)
    assert main(["--replay", str(tmp_path / "x.json")]) == 2
    assert says in capsys.readouterr().err


# --- steps


LOOKED = ["simulator/proof/look.yml", "site.yml --check"]


class Runs:
    """Playbooks that end as the test says. ``asked``: their names, in order."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.asked = folder, list[str]()
        self.found = {"environment": "prod", "region": "eu-central-1", "cluster": "absent", "monthly": 730.0}
        self.status: dict[str, int] = {}
        self.interrupted = ""
        self.changed = 0

    def __call__(self, playbook: str, arguments: Sequence[str], environment: Mapping[str, str], seconds: float | None) -> Ran:
        assert json.dumps({"slipway_state_dir": str(self.folder / "state")}) in arguments, "the environment's own folder is left alone"
        playbook = f"{playbook} --check" if "--check" in arguments else playbook
        self.asked.append(playbook)
        if playbook.endswith("look.yml"):
            (self.folder / "found.json").write_text(json.dumps(self.found))
        if playbook == self.interrupted:
            raise KeyboardInterrupt
        changed = 9 if self.asked.count(playbook) == 1 else self.changed
        return Ran(playbook, self.status.get(playbook, 0), 1.0, (), {"changed": changed})


@pytest.fixture
def runs(tmp_path: Path) -> Runs:
    return Runs(tmp_path / "proof")


def prove(runs: Runs, tmp_path: Path, said: list[str] | None = None, agreed: bool = True, **more: Any) -> int:
    proof = Proof(tmp_path, runs.folder, (said if said is not None else []).append, lambda _question: agreed, runs)
    return proof.run(Wanted("inventories/prod", more.pop("budget", 10.0), tmp_path / "proof.json", **more))


def test_everything_is_removed_at_the_end(runs: Runs, tmp_path: Path) -> None:
    said: list[str] = []
    assert prove(runs, tmp_path, said, promotion=("--extra-vars", "version=v1.0.0")) == 0
    assert runs.asked == [*LOOKED, "site.yml", "site.yml", "playbooks/verify.yml", "promote.yml", "playbooks/teardown.yml"]
    assert said[1].startswith("prod costs about $1.00 an hour")
    assert [each["name"] for each in json.loads((tmp_path / "proof.json").read_text())["steps"]] == ["create", "run again", "verify", "promote", "remove"]


def test_after_a_failure_too(runs: Runs, tmp_path: Path) -> None:
    runs.status["site.yml"] = 2
    assert prove(runs, tmp_path) == 1
    assert runs.asked == [*LOOKED, "site.yml", "playbooks/teardown.yml"]


def test_a_second_run_that_changes_something_is_a_failure(runs: Runs, tmp_path: Path) -> None:
    runs.changed = 1
    assert prove(runs, tmp_path) == 1


@pytest.mark.parametrize(
    ("found", "budget", "says"),
    [
        ({"cluster": "ACTIVE"}, 10.0, "the cluster of prod is ACTIVE, and a proof removes everything at its end"),
        ({"cluster": "unknown"}, 10.0, "the cluster of prod is unknown"),
        ({}, 2.5, "allow at least $3.00"),
    ],
)
def test_what_is_in_use_or_too_expensive_is_not_touched(runs: Runs, tmp_path: Path, found: dict[str, Any], budget: float, says: str) -> None:
    runs.found |= found
    with pytest.raises(ProofError) as caught:
        prove(runs, tmp_path, budget=budget)
    assert says in str(caught.value)
    assert runs.asked == LOOKED[: len(runs.asked)]


def test_an_interrupted_proof_removes_everything_and_is_a_failure(runs: Runs, tmp_path: Path) -> None:
    runs.interrupted = "playbooks/verify.yml"
    assert prove(runs, tmp_path) == 1
    assert runs.asked[-2:] == ["playbooks/verify.yml", "playbooks/teardown.yml"]


def test_the_file_of_another_proof_is_kept(runs: Runs, tmp_path: Path) -> None:
    (tmp_path / "proof.json").write_text("calls that cost money")
    with pytest.raises(ProofError, match="exists; move it"):
        prove(runs, tmp_path)
    assert (runs.asked, (tmp_path / "proof.json").read_text()) == ([], "calls that cost money")


def test_nothing_is_created_without_a_yes(runs: Runs, tmp_path: Path) -> None:
    assert prove(runs, tmp_path, agreed=False) == 1
    assert runs.asked == LOOKED


def test_what_site_would_refuse_is_not_begun(runs: Runs, tmp_path: Path) -> None:
    runs.status["site.yml --check"] = 2
    with pytest.raises(ProofError, match="nothing was created"):
        prove(runs, tmp_path)
    assert runs.asked == LOOKED

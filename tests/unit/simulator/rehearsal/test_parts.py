# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pieces of ``simulator.rehearsal`` that need no cluster. A rehearsal runs a playbook against a simulated AWS.

The sections test its choice of ports, DNS for pods, the prepared account, the final report, the simulator's process,
and the command's refusals and lock.
"""

from __future__ import annotations

import configparser
import importlib.util
import json
import os
import signal
import subprocess
import sys
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from support.aws import running
from support.tree import CHECKOUT

from simulator.record import Call
from simulator.rehearsal import account, backups, facts, lock, process, report, resolver
from simulator.rehearsal.facts import Facts, RehearsalError
from simulator.rehearsal.run import Rehearsal
from simulator.world.parts import REAL, Component

ACCOUNT = "444455556666"
REGION = "eu-central-1"
SIMULATOR_ACCOUNT = "123456789012"  # the account of ``running()``
EXAMPLE_BACKUP_ACCOUNT = "777788889999"  # a placeholder in the example inventories, which a rehearsal replaces
STAND_IN_BACKUP_ACCOUNT = "999900001111"

# The configuration of CoreDNS in a new cluster.
COREFILE = """.:53 {
    errors
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
    }
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30
}
"""


def call(service: str, operation: str, resource: str, write: bool = False, source: str = "moto") -> Call:
    """A successful call, as the simulated AWS records it."""
    return Call(
        at="2026-11-22T00:00:00+00:00",
        service=service,
        region=REGION,
        account="1",
        operation=operation,
        write=write,
        resource=resource,
        status=200,
        error="",
        source=source,
        parameters={},
        milliseconds=1.0,
        agent="",
    )


def facts_of(account: str, *, zone: str, people: tuple[str, ...]) -> Facts:
    """Return a rehearsal's view of an inventory. ``people``: the ARNs that get access to the cluster."""
    return Facts(account=account, region=REGION, profile="", zone=zone, people=people)


def test_the_backups_go_to_another_account_than_the_example(tmp_path: Path) -> None:
    replaced, unchanged = (EXAMPLE_BACKUP_ACCOUNT, STAND_IN_BACKUP_ACCOUNT), ("123456789012", "123456789012")
    for written, simulated_account in (replaced, unchanged):
        (tmp_path / "backups.json").write_text(json.dumps({"store": {"bucket": "shop", "account": written}}))
        store = backups.variables(tmp_path, REGION, ACCOUNT)["slipway_backups"]["store"]
        assert store == {"bucket": "shop", "account": simulated_account}


# -- ports


def test_ports_are_a_free_block_and_stay(tmp_path: Path) -> None:
    file = tmp_path / "prod.aws" / "ports.json"
    usual = facts.ports(tmp_path / "usual.json", "prod", lambda _: True)
    found = facts.ports(file, "prod", lambda port: port != usual.api)
    usual_block = {usual.registry, usual.pull, usual.api}
    assert usual_block.isdisjoint({found.registry, found.pull, found.api}), "one taken port rules out its block"
    assert facts.ports(file, "prod", lambda _: False) == found, "the rehearsal itself uses its saved ports"
    assert facts.ports(tmp_path / "dev.json", "dev", lambda _: True) != usual, "each environment starts elsewhere"


def test_no_free_ports(tmp_path: Path) -> None:
    with pytest.raises(RehearsalError, match="no free ports"):
        facts.ports(tmp_path / "ports.json", "prod", lambda _: False)
    assert not (tmp_path / "ports.json").exists()


def test_facts_come_back_as_the_playbook_wrote_them(tmp_path: Path) -> None:
    known = facts_of(ACCOUNT, zone="example.com", people=(f"arn:aws:iam::{ACCOUNT}:role/admins",))
    (tmp_path / "facts.json").write_text(json.dumps(asdict(known)))
    assert facts.read(tmp_path / "facts.json") == known


# -- DNS


def test_pods_ask_the_simulated_aws() -> None:
    wanted = resolver.forwarded(COREFILE, "10.89.0.1:5353")
    assert wanted == COREFILE.replace("/etc/resolv.conf", "10.89.0.1:5353")
    assert resolver.forwarded(wanted, "10.89.0.1:5353") == wanted
    assert resolver.forwarded("    forward . 1.1.1.1\n", "10.89.0.1:5353") == "    forward . 10.89.0.1:5353\n"


def test_a_coredns_that_forwards_nothing() -> None:
    with pytest.raises(RehearsalError, match="forwards no queries"):
        resolver.forwarded(".:53 {\n    errors\n}\n", "10.89.0.1:53")


# -- the account


def test_an_account_has_its_zone_and_its_people() -> None:
    people = ("arn:aws:iam::123456789012:role/team/admins", "arn:aws:iam::123456789012:user/ada")
    with running() as aws:
        known = facts_of(SIMULATOR_ACCOUNT, zone="example.com", people=people)
        keys = "[default]\naws_access_key_id = AKIASIMULATOR0000001\naws_secret_access_key = simulated/simulated/simulated/simulated0\n"
        assert account.prepare(aws.url, keys, known) == ["the hosted zone example.com, delegated", "the role admins", "the user ada"]
        before = dict(aws.writes)
        assert sorted(before) == ["iam Role admins", "iam User ada", "route53 HostedZone example.com."]
        account.prepare(aws.url, keys, known)
        assert aws.writes == before, "what is there is left alone"


@pytest.mark.parametrize(
    ("arn", "said"),
    [
        ("arn:aws:iam::999999999999:role/admins", "belongs to account 999999999999"),
        ("arn:aws:sts::123456789012:assumed-role/a/b", "is not an IAM role or user"),
        ("admins", "is not an IAM role or user"),
    ],
)
def test_only_roles_and_users_of_the_account_can_get_access(arn: str, said: str) -> None:
    known = facts_of(SIMULATOR_ACCOUNT, zone="", people=(arn,))
    with running() as aws, pytest.raises(RehearsalError, match=said):
        account.prepare(aws.url, "aws_access_key_id = A\naws_secret_access_key = B\n", known)


def test_the_profile_of_the_inventory_has_the_key_and_no_other() -> None:
    keys = "[default]\naws_access_key_id = A\naws_secret_access_key = B\n"
    assert account.with_profile(keys, "") == keys
    found = configparser.ConfigParser()
    found.read_string(account.with_profile(keys, "company-prod"))
    assert found.sections() == ["company-prod"]
    assert dict(found["company-prod"]) == {"aws_access_key_id": "A", "aws_secret_access_key": "B"}


# -- the report


def test_what_a_run_ends_with() -> None:
    made = [
        call("eks", "DescribeCluster", "Cluster prod"),
        call("eks", "CreateCluster", "Cluster prod", write=True, source="own"),
        call("ec2", "CreateSubnet", "Subnet vpc-1", write=True),
        call("ec2", "CreateSubnet", "Subnet vpc-1", write=True),
    ]
    tasks = [
        {"name": "Ensure the EKS cluster", "status": "changed", "why": ""},
        {"name": "Ensure the kind cluster", "status": "skipped", "why": "cluster_provider == 'kind'"},
    ]
    ran = report.Ran("site.yml", status=0, seconds=61.4, tasks=tasks, totals={"changed": 1, "failures": 0})
    asked = report.Asked(
        calls=made,
        violations=["eks CreateCluster: no such parameter"],
        parts=[Component("ECR", REAL, "a registry")],
        notes=["PostgreSQL is another"],
    )
    said = report.lines(ran, asked, ["curl https://hello.example.com/"])
    assert said[0] == "Rehearsed: site.yml in 61 s, status 0, changed 1, failures 0"
    text = "\n".join(said)
    for line in (
        "AWS received 4 calls, 3 of them writes",
        "  ec2     2 calls    2 writes",
        "  ec2 Subnet vpc-1: CreateSubnet (2x)",
        "  eks Cluster prod: CreateCluster",
        "Tasks: 1 executed, 1 skipped:",
        "  Ensure the kind cluster: cluster_provider == 'kind'",
        "  PostgreSQL is another",
        "Violations of AWS's models: 1",
        "  eks CreateCluster: no such parameter",
        "  curl https://hello.example.com/",
    ):
        assert f"\n{line}" in text


def test_a_run_that_did_nothing() -> None:
    asked = report.Asked(calls=[], violations=[], parts=[], notes=[])
    said = report.lines(report.Ran("site.yml", status=4, seconds=0.6), asked, [])
    assert said[0] == "Rehearsed: site.yml in 1 s, status 4"
    assert {"Written: nothing", "Tasks: 0 executed, 0 skipped", "Violations of AWS's models: none"} <= set(said)


def plugin() -> Any:
    """Load the Ansible callback that records the tasks of a rehearsal."""
    path = CHECKOUT / "simulator" / "rehearsal" / "callback" / "rehearsal.py"
    spec = importlib.util.spec_from_file_location("rehearsal_callback", path)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module.CallbackModule()


def test_a_task_that_ran_once_is_executed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_REHEARSAL_RECORD", str(tmp_path / "tasks.json"))
    noting = plugin()

    def result(name: str, **said: Any) -> Any:
        return SimpleNamespace(task=SimpleNamespace(get_path=lambda: f"{name}.yml:1", get_name=lambda: name, action="debug"), result=said)

    noting.v2_runner_on_skipped(result("a", false_condition="x == 'y'"))
    noting.v2_runner_on_skipped(result("b", skip_reason="No items in the list"))
    noting.v2_runner_on_ok(result("b", changed=True))
    noting.v2_runner_on_ok(result("b", changed=False))
    noting.v2_runner_on_failed(result("c"))
    stats = {"ok": {"localhost": 3}, "changed": {"localhost": 1}, "skipped": {}, "failures": {"localhost": 1}, "dark": {}, "rescued": {}}
    noting.v2_playbook_on_stats(SimpleNamespace(**stats))
    noted = json.loads((tmp_path / "tasks.json").read_text())
    assert [(each["name"], each["status"], each["why"]) for each in noted["tasks"]] == [("a", "skipped", "x == 'y'"), ("b", "changed", ""), ("c", "failed", "")]
    assert noted["totals"]["changed"] == 1


# -- the process


def fake_process(proc: Path, pid: int, *words: str) -> None:
    """Add a process with this command line to a stand-in for /proc."""
    (proc / str(pid)).mkdir(parents=True)
    (proc / str(pid) / "cmdline").write_bytes(b"\0".join(word.encode() for word in words) + b"\0")


def test_a_simulator_is_known_by_its_folder(tmp_path: Path) -> None:
    fake_process(tmp_path, 12, "python", "-m", "simulator", "--world", "/srv/prod.aws/world", "--speed", "60")
    fake_process(tmp_path, 13, "python", "-m", "simulator", "--world", "/srv/stage.aws/world")
    fake_process(tmp_path, 14, "tail", "-f", "/srv/prod.aws/world/log")
    assert process.running(Path("/srv/prod.aws/world"), tmp_path) == [12]
    assert process.running(Path("/srv/dev.aws/world"), tmp_path) == []


def test_a_simulated_aws_starts_once_and_ends(tmp_path: Path) -> None:
    world = tmp_path / "world"
    try:
        assert process.start(world, {"address": "127.0.0.1"}, ACCOUNT, REGION)
        pid = process.state(world)["pid"]
        assert not process.start(world, {"address": "127.0.0.1"}, ACCOUNT, REGION), "it is there"
        assert process.running(world) == [pid]
        os.kill(pid, signal.SIGKILL)
        while process.running(world):
            pass
        assert not process.ready(world), "the saved state belongs to a dead process"
        assert process.start(world, {"address": "127.0.0.1"}, ACCOUNT, REGION)
    finally:
        process.stop(world)
    assert process.running(world) == []
    assert process.state(world) == {}


def test_a_simulated_aws_that_cannot_start_says_why(tmp_path: Path) -> None:
    with pytest.raises(process.ProcessError, match="it has nonsense"):
        process.start(tmp_path / "world", {"nonsense": 1}, "", "")
    assert process.running(tmp_path / "world") == []


# -- the command


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        ((), "there is no environment (none was named); choose one of dev, local, prod, stage"),
        (("prdo",), "there is no environment prdo"),
        (("prod", "--playbook", "sight.yml"), "there is no playbook sight.yml"),
        (("prod", "--faults", "none.json"), "the faults file none.json does not exist"),
    ],
)
def test_what_cannot_be_rehearsed_touches_nothing(arguments: tuple[str, ...], said: str) -> None:
    told = subprocess.run([sys.executable, "-m", "simulator.rehearsal", *arguments], cwd=CHECKOUT, capture_output=True, text=True, timeout=60, check=False)
    assert (told.returncode, told.stdout) == (2, "")
    assert f"rehearse: {said}" in told.stderr


def test_an_environment_of_this_machine_is_not_rehearsed() -> None:
    folder = CHECKOUT / ".slipway" / "rehearsal" / "local.aws"
    with pytest.raises(RehearsalError) as caught:
        Rehearsal(CHECKOUT, "local", say=lambda _: None).have()
    said = str(caught.value)
    assert said.startswith("local is not rehearsed: its cluster_provider is kind and its registry_provider local, but a rehearsal needs eks and ecr")
    assert len(said.splitlines()) == 1
    assert not folder.exists(), "nothing was begun"


def test_the_machine_is_known_by_its_address_on_the_network_of_the_nodes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """podman is asked with Slipway's own configuration: the user's knows no such network."""
    told = json.dumps([{"name": "nodes", "subnets": [{"subnet": "10.89.0.0/24", "gateway": "10.89.0.1"}]}])
    for name, script in {"podman": f'[ -s "$CONTAINERS_CONF" ] && [ "$*" = "network inspect nodes" ] && echo \'{told}\'', "runc": "exit 0"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.delenv("CONTAINERS_CONF", raising=False)
    assert process.gateway("nodes") == "10.89.0.1"


def test_only_one_process_at_a_time_changes_a_rehearsal(tmp_path: Path) -> None:
    path = tmp_path / "run" / "prod.lock"
    other = (
        "import sys, pathlib; from simulator.rehearsal import lock; lock.take(pathlib.Path(sys.argv[1]), 'it'); print('taken', flush=True); sys.stdin.read()"
    )
    with subprocess.Popen([sys.executable, "-c", other, path], cwd=CHECKOUT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout
        assert holder.stdout.readline() == b"taken\n"
        with pytest.raises(RehearsalError, match=f"the rehearsal of prod is being changed by process {holder.pid}; wait until it ends"):
            lock.take(path, "the rehearsal of prod")
        holder.kill()
    lock.take(path, "the rehearsal of prod")
    lock.take(path, "the rehearsal of prod")
    (tmp_path / "file").touch()
    with pytest.raises(RehearsalError, match="this user cannot write the lock of the rehearsal of prod"):
        lock.take(tmp_path / "file" / "prod.lock", "the rehearsal of prod")


@pytest.mark.parametrize(
    ("here", "eks", "warns"), [("v1.34.3", "1.35", True), ("v1.9.9", "1.35", True), ("v1.35.0", "1.35", False), ("v1.36.8", "1.35", False)]
)
def test_a_rehearsal_says_when_its_kubernetes_is_older(here: str, eks: str, warns: bool) -> None:
    assert (f"Kubernetes {here}, which is older than eks_version {eks}" in facts.older_than_eks(here, eks)) == warns

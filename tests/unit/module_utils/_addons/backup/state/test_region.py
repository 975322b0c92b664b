# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a failover before and after its rebuild, against the simulated AWS. tests/rehearsal has the whole of it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import region, task
from ansible_collections.slipway.platform.plugins.module_utils._base import documented, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, Unreachable
from support import aws
from support.eks import Account
from support.playbooks import ansible_playbook

LOST, STANDBY = "eu-west-1", aws.REGION
SETTINGS = {"store": {"bucket": "shop-backups", "region": STANDBY}, "standby": {"region": STANDBY}, "registry": {"host": "r.example.com"}}


@pytest.fixture
def account(monkeypatch: pytest.MonkeyPatch) -> Iterator[aws.Aws]:
    with aws.running(account_id="444455556666") as running:
        running.into(monkeypatch)
        yield running


def params(folder: Path, region: str, **settings: Any) -> dict[str, Any]:
    there = {"region": region, "profile": ""}
    backups = {"settings": SETTINGS | settings, "environment": "prod", "project_dir": folder, "eks": "shop", "aws": there}
    home = {"environment": "prod", "provider": "eks", "kubeconfig": folder / "kubeconfig", "state_dir": folder, "namespace": "kube-system"}
    given = {
        "environment": {"backups": backups, "rds_name": "shop"},
        "state_backend": home | {"cluster": "shop", "aws": there | {"account_id": "444455556666"}},
    }
    return documented.defaults(documented.options("backup_region")) | given | {"zones": [f"{region}a", f"{region}c"]}


def step(name: str, folder: Path, region: str, **settings: Any) -> Any:
    return task.backup_region(params(folder, region, **settings) | {"step": name, "registry_provider": "ecr"}, False, lambda _: None)


def test_the_zones_keep_their_letters_unless_the_inventory_names_others(tmp_path: Path) -> None:
    moved = {"aws_region": STANDBY, "eks_zones": [f"{STANDBY}a", f"{STANDBY}c"]}
    assert [step("choose", tmp_path, region).variables for region in (LOST, STANDBY)] == [moved, moved]
    zones = [f"{STANDBY}b", f"{STANDBY}d"]
    assert step("choose", tmp_path, LOST, standby={"region": STANDBY, "zones": zones}).variables["eks_zones"] == zones


@pytest.mark.parametrize(
    ("settings", "told"),
    [
        ({"standby": {}}, "names no standby region"),
        ({"standby": {"region": STANDBY, "zones": [f"{LOST}a"]}}, "a zone of slipway_backups.standby.zones"),
        ({"registry": {}}, "names no second registry"),
        ({"registry": {"host": f"444455556666.dkr.ecr.{LOST}.amazonaws.com/b"}}, f"registry is in {LOST}"),
        ({"store": {"bucket": "shop-backups", "region": LOST}}, f"storage s3://shop-backups is in {LOST}"),
        ({"store": {"bucket": "shop-backups", "endpoint": f"https://s3.{LOST}.amazonaws.com", "credentials": "s3"}}, f"is in {LOST}"),
    ],
)
def test_backups_that_share_the_fate_of_the_region_are_refused(tmp_path: Path, settings: dict[str, Any], told: str) -> None:
    with pytest.raises(InvalidInput, match=told):
        step("choose", tmp_path, LOST, **settings)


def test_only_the_files_of_another_region_are_put_aside(tmp_path: Path) -> None:
    (tmp_path / "results").mkdir()
    (tmp_path / "ledger.jsonl").touch()
    (tmp_path / "kubeconfig").write_text(f"args: [--region, {LOST}]")
    assert not step("leave", tmp_path, LOST).changed
    assert [step("leave", tmp_path, STANDBY).changed for _ in range(2)] == [True, False]
    assert sorted(each.name for each in tmp_path.glob("lost-*/*")) == ["kubeconfig", "results"]
    assert (tmp_path / "ledger.jsonl").exists()


def test_no_run_provisions_while_the_region_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(*_: object) -> None:
        raise Unreachable("no answer")

    monkeypatch.setattr(region, "_note", silent)
    given = Given.of({"settings": {}, "environment": "prod", "project_dir": "/"})
    with pytest.raises(InvalidInput, match=r"unknown_region: \[prod\]"):
        region.check(given, print, provisions=True)
    region.check(given, print)
    with waivers.applied({"unknown_region": ["prod"]}):
        region.check(given, print, provisions=True)


def test_a_run_in_the_region_that_was_left_is_refused(tmp_path: Path, account: aws.Aws) -> None:
    assert not step("check", tmp_path, LOST).changed, "a first run has no bucket"
    account.client("s3").create_bucket(Bucket="shop-backups", CreateBucketConfiguration={"LocationConstraint": STANDBY})
    step("check", tmp_path, LOST)
    assert [step("move", tmp_path, STANDBY).changed for _ in range(2)] == [True, False]
    step("check", tmp_path, STANDBY)
    with pytest.raises(Conflict, match=rf"write aws_region: {STANDBY} and eks_zones: \[{STANDBY}a, {STANDBY}c\]"):
        step("check", tmp_path, LOST)


@pytest.mark.slow
def test_an_instance_from_an_earlier_time_never_takes_the_place_of_the_backups(tmp_path: Path, account: aws.Aws) -> None:
    login = {"MasterUsername": "ada", "ManageMasterUserPassword": True}
    account.client("rds").create_db_instance(DBInstanceIdentifier="shop", DBInstanceClass="db.t4g.small", Engine="postgres", AllocatedStorage=20, **login)
    with pytest.raises(Conflict, match="already has the RDS instance shop"):
        step("plan", tmp_path, STANDBY)


@pytest.mark.slow
def test_a_cluster_that_a_killed_run_has_begun_counts_as_none(tmp_path: Path, account: aws.Aws) -> None:
    cloud = Account(account)
    cloud.cluster("shop")
    assert task._place(params(tmp_path, STANDBY), print).cluster is None
    cloud.eks.create_addon(clusterName="shop", addonName="snapshot-controller")
    with pytest.raises(Unreachable, match="gives no answer"):
        assert task._place(params(tmp_path, STANDBY), print).cluster


@pytest.mark.slow
@pytest.mark.parametrize(
    ("extra", "told"),
    [
        ({}, "prod-backups does not exist"),
        ({"postgres_kms_key": "arn:aws:kms:eu-central-1:444455556666:key/1"}, "the lost region is still named in postgres_kms_key"),
        ({"service": "hello"}, "moves the whole environment"),
    ],
)
def test_the_playbook_stops_before_it_touches_anything(tmp_path: Path, account: aws.Aws, extra: dict[str, str], told: str) -> None:
    (tmp_path / "kubeconfig").write_text("of eu-central-1")
    extra = extra | {"slipway_state_dir": str(tmp_path), "confirm": "prod"}
    done = ansible_playbook("playbooks/failover.yml", "-i", "inventories/prod", extra=extra, environ=account.environ)
    assert done.returncode
    assert told in " ".join(done.stdout.split()), done.stdout
    assert (account.writes, [each for each in account.log if each.region == "eu-central-1"]) == ({}, [])
    assert (tmp_path / "kubeconfig").exists()

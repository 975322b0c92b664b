# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Instances that come from backups, with the real modules of amazon.aws against the simulator."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds.instances import Instances
from ansible_collections.slipway.platform.plugins.module_utils._base import documented, modules
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import backups, fields
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.ensure import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import request
from support.aws_core import TAGS, Account, account
from support.eks import refused

STANDBY = "eu-west-1"


def execute(name: str, options: dict[str, Any]) -> Any:
    module = f"ansible_collections.amazon.aws.plugins.modules.{name.rpartition('.')[2]}"
    done = subprocess.run([sys.executable, "-m", module], input=json.dumps({"ANSIBLE_MODULE_ARGS": options}), capture_output=True, text=True, check=False)
    return json.loads(done.stdout)


@pytest.fixture
def rds(monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    for name in ("rds.CREATING", "rds.MODIFYING", "rds.DELETING", "rds_backups.SAVING"):
        monkeypatch.setattr(f"simulator.corrections.{name}", timedelta(seconds=2))
    monkeypatch.setattr(modules.RUN, "execute", execute)
    with account(monkeypatch, documented.options("rds_instance"), request, ensure) as found:
        yield found


def wanted(rds: Account, **more: Any) -> dict[str, Any]:
    ec2 = rds.aws.client("ec2")
    subnets = sorted(each["SubnetId"] for each in ec2.describe_subnets()["Subnets"])[:2]
    if not (groups := ec2.describe_security_groups(Filters=[{"Name": "group-name", "Values": ["shop"]}])["SecurityGroups"]):
        groups = [ec2.create_security_group(GroupName="shop", Description="shop")]
    own = {"name": "shop", "engine_version": "17", "instance_class": "db.t4g.medium", "backup_days": 7, "multi_az": True, "tags": TAGS}
    return own | {"subnets": subnets, "security_groups": [groups[0]["GroupId"]]} | more


def settings(instance: Any) -> dict[str, Any]:
    return {name: fields.now(instance, name) for name in ("security_groups", "parameter_group", "managed_password")} | {
        "subnets": fields.subnet_group(instance)
    }


def test_a_copy_has_the_groups_of_its_source_and_a_password_and_a_killed_run_finds_it(rds: Account) -> None:
    rds.run(**wanted(rds))
    instances, [log] = Instances(rds.aws, "shop"), backups.logs(rds.aws, "shop")
    at = rds.simulated.clock.now()  # RDS has not uploaded this part of the log yet
    copy = instances.from_log("drill", replace(log, last=at - timedelta(seconds=1)), at)
    assert settings(copy) == settings(instances.live())
    assert (copy["BackupRetentionPeriod"], copy["MultiAZ"], copy["DeletionProtection"]) == (0, False, False)
    assert instances.from_log("drill", log, at)["DbiResourceId"] == copy["DbiResourceId"]

    other = instances.from_snapshot("drill", backups.take_snapshot(rds.aws, "shop", "now", TAGS, 60))
    assert [(label, each["DbiResourceId"]) for label, each in instances.copies()] == [("drill", other["DbiResourceId"])]
    rds.run(name="shop", state="absent", lift_deletion_protection=True)
    assert rds.client("rds").describe_db_instances()["DBInstances"] == [], "a copy that a killed drill left does not outlive its source"


def test_the_final_snapshot_comes_back_under_the_same_name(rds: Account) -> None:
    rds.run(**wanted(rds))
    before = settings(Instances(rds.aws, "shop").live())
    with pytest.raises(Conflict, match="exists, so shop-final can't be restored"):
        rds.run(**wanted(rds, snapshot="shop-final"))
    rds.run(name="shop", state="absent", lift_deletion_protection=True)
    assert [each.id for each in backups.final_snapshots(rds.aws, "shop")] == ["shop-final"]
    (warning,) = rds.run(check=True, **wanted(rds)).warnings
    assert "starts empty, but the final snapshot shop-final has its data" in warning
    with rds.counted() as calls:
        assert rds.run(check=True, **wanted(rds, snapshot="shop-final")).changed
        with pytest.raises(NotFound, match="no snapshot shop-finl; the newest of shop are shop-final"):
            rds.run(**wanted(rds, snapshot="shop-finl"))
    assert rds.writes(calls) == []
    assert rds.run(**wanted(rds, snapshot="shop-final")).secret_arn
    live = Instances(rds.aws, "shop").live()
    assert (settings(live), live["DeletionProtection"], live["MultiAZ"]) == (before, True, True)
    assert not rds.run(**wanted(rds, snapshot="shop-final")).changed
    assert not rds.run(**wanted(rds)).changed


def test_an_instance_that_was_restored_by_hand_keeps_what_it_shares_with_its_source(rds: Account) -> None:
    keys = [rds.client("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2)]
    rds.run(**wanted(rds, kms_key=keys[0]))
    source = {"SourceDBInstanceIdentifier": "shop", "UseLatestRestorableTime": True}
    rds.client("rds").restore_db_instance_to_point_in_time(**source, TargetDBInstanceIdentifier="lost")
    with pytest.raises(Conflict, match="subnet group is none, not lost"):
        rds.run(**wanted(rds, name="lost"))
    rds.client("rds").restore_db_instance_to_point_in_time(**source, TargetDBInstanceIdentifier="again", DBSubnetGroupName="shop")
    again = wanted(rds, name="again", kms_key=keys[1], keep_kms_key=True)
    assert rds.run(**again).secret_arn
    assert rds.run(name="shop", state="absent", lift_deletion_protection=True).shared_with == ["again"]
    assert not rds.run(**again).changed


def test_the_standby_region_restores_without_the_first(rds: Account) -> None:
    first = rds.aws
    standby = Aws(replace(first.access, region=STANDBY), clock=first.clock)
    key = standby.call("kms", "create_key")["KeyMetadata"]["Arn"]
    replicated = wanted(rds, replicate_backups={"region": STANDBY, "kms_key": key})
    assert [rds.run(**replicated).changed for _ in range(2)] == [True, False]
    rds.run(name="shop", state="absent", lift_deletion_protection=True, final_snapshot=False)
    assert backups.logs(first, "shop") == []

    rds.aws, begin = standby, len(rds.simulated.log)
    [log] = backups.logs(standby, "shop")
    assert rds.run(**wanted(rds, snapshot=log.source["SourceDBInstanceAutomatedBackupsArn"], kms_key=key)).secret_arn
    assert {call.region for call in rds.simulated.log[begin:]} == {STANDBY}


def test_the_simulator_refuses_what_rds_refuses(rds: Account) -> None:
    rds.run(**wanted(rds))
    here, there = rds.client("rds"), Aws(replace(rds.aws.access, region=STANDBY)).client("rds")
    moment = {"SourceDBInstanceIdentifier": "shop", "TargetDBInstanceIdentifier": "copy"}
    for at in (rds.simulated.clock.now() + timedelta(days=days) for days in (-1, 1)):
        assert refused(here.restore_db_instance_to_point_in_time, **moment, RestoreTime=at)[0] == "InvalidRestoreFault"
    assert refused(here.restore_db_instance_to_point_in_time, **moment)[0] == "InvalidParameterCombination"
    arn = here.create_db_snapshot(DBInstanceIdentifier="shop", DBSnapshotIdentifier="now")["DBSnapshot"]["DBSnapshotArn"]
    assert refused(here.restore_db_instance_from_db_snapshot, DBInstanceIdentifier="copy", DBSnapshotIdentifier="now")[0] == "InvalidDBSnapshotState"
    rds.simulated.clock.advance(60)
    assert refused(there.copy_db_snapshot, SourceDBSnapshotIdentifier=arn, TargetDBSnapshotIdentifier="far")[0] == "KMSKeyNotAccessibleFault"
    assert refused(there.restore_db_instance_from_db_snapshot, DBInstanceIdentifier="copy", DBSnapshotIdentifier=arn)[0] == "DBSnapshotNotFound"
    rds.run(**wanted(rds, name="bare", backup_days=0))
    bare = moment | {"SourceDBInstanceIdentifier": "bare", "UseLatestRestorableTime": True}
    assert refused(here.restore_db_instance_to_point_in_time, **bare)[0] == "PointInTimeRestoreNotEnabled"

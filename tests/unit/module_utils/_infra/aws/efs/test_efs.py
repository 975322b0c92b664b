# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""File systems of EFS, asked from outside with boto3."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs.ensure import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs.options import request
from support.aws_core import TAGS, Account, account


class Network:
    """Subnets in three zones, and two security groups."""

    def __init__(self, found: Account) -> None:
        ec2 = found.client("ec2")
        vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
        self.subnets = [
            ec2.create_subnet(VpcId=vpc, CidrBlock=f"10.0.{number}.0/24", AvailabilityZone=f"eu-central-1{zone}")["Subnet"]["SubnetId"]
            for number, zone in enumerate("abc")
        ]
        self.groups = [ec2.create_security_group(GroupName=name, Description=name, VpcId=vpc)["GroupId"] for name in ("efs", "other")]
        self.wanted: dict[str, Any] = {"name": "shop", "subnets": self.subnets[:2], "security_groups": self.groups[:1], "tags": TAGS}


@pytest.fixture
def efs(monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    with account(monkeypatch, documented.options("efs_file_system"), request, ensure) as found:
        yield found


@pytest.fixture
def network(efs: Account) -> Network:
    return Network(efs)


def mounted(efs: Account, identifier: str) -> dict[str, list[str]]:
    client = efs.client("efs")
    targets = client.describe_mount_targets(FileSystemId=identifier)["MountTargets"]
    return {each["SubnetId"]: client.describe_mount_target_security_groups(MountTargetId=each["MountTargetId"])["SecurityGroups"] for each in targets}


def test_made_and_then_left_alone(efs: Account, network: Network) -> None:
    foreseen = efs.run(check=True, **network.wanted)
    assert foreseen.file_system_id == LATER
    made = efs.run(**network.wanted)
    assert (made.changed, made.before, made.after, made.actions) == (True, foreseen.before, foreseen.after, foreseen.actions)
    [found] = efs.client("efs").describe_file_systems()["FileSystems"]
    assert (found["FileSystemId"], found["Encrypted"], found["ThroughputMode"]) == (made.file_system_id, True, "elastic")
    assert {each["Key"]: each["Value"] for each in found["Tags"]} == {"Name": "shop", **TAGS}
    assert mounted(efs, made.file_system_id) == dict.fromkeys(network.subnets[:2], network.groups[:1])
    with efs.counted() as calls:
        again = efs.run(**network.wanted)
    assert (again.changed, again.file_system_id) == (False, made.file_system_id)
    assert calls == {"DescribeFileSystems": 1, "DescribeMountTargets": 1, "DescribeMountTargetSecurityGroups": 2}


def test_what_differs_is_changed(efs: Account, network: Network) -> None:
    made = efs.run(**network.wanted)
    other = {**network.wanted, "subnets": network.subnets[1:], "security_groups": network.groups[1:], "tags": {**TAGS, "team": "shop"}}
    foreseen = efs.run(check=True, **other)
    result = efs.run(**other)
    assert (result.after, result.actions, result.file_system_id) == (foreseen.after, foreseen.actions, made.file_system_id)
    assert mounted(efs, made.file_system_id) == dict.fromkeys(network.subnets[1:], network.groups[1:])
    assert not efs.run(**other).changed


def test_data_outlives_the_network_unless_it_is_purged(efs: Account, network: Network) -> None:
    made = efs.run(**network.wanted)
    closed = efs.run(name="shop", state="absent")
    assert (closed.changed, closed.file_system_id, mounted(efs, made.file_system_id)) == (True, made.file_system_id, {})
    assert not efs.run(name="shop", state="absent").changed
    assert efs.run(**network.wanted).file_system_id == made.file_system_id
    purged = efs.run(name="shop", state="absent", keep_data=False)
    assert (purged.file_system_id, purged.actions[-1]) == ("", "delete file system shop with its data")
    assert efs.client("efs").describe_file_systems()["FileSystems"] == []
    assert not efs.run(name="shop", state="absent", keep_data=False).changed


@pytest.mark.parametrize(("wrong", "said"), [({"name": "x" * 65}, "65 characters"), ({"subnets": []}, "subnets and security_groups")])
def test_mistakes_are_refused(efs: Account, network: Network, wrong: dict[str, Any], said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        efs.run(**{**network.wanted, **wrong})

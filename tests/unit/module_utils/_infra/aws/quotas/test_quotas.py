# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the quotas of an account with the needs of a new cluster."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from support import actions
from support.aws import Aws, running

from simulator.corrections.quotas import Granted
from simulator.faults import Fault

NEW = {"cluster": "shop", "elastic_ips": 3, "auto_mode_vcpus": 6}
REQUEST = "aws service-quotas request-service-quota-increase --service-code ec2 --quota-code"


@pytest.fixture
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[Aws]:
    with running() as simulated:
        simulated.into(monkeypatch)
        yield simulated


def compared(aws: Aws, **options: Any) -> dict[str, Any]:
    result = actions.run("aws_quota_info", **aws.params(), **(NEW | options))
    assert (result.get("msg"), result["changed"]) == (None, False)
    return result


def grant(aws: Aws, vcpus: int = 100, elastic_ips: int = 100) -> None:
    aws.world.state(Granted, aws.account_id, aws.region).values = {"L-1216C47A": float(vcpus), "L-0263D0A3": float(elastic_ips)}


def start(aws: Aws, instance_type: str, **options: Any) -> None:
    aws.client("ec2").run_instances(ImageId="ami-12345678", InstanceType=instance_type, MinCount=1, MaxCount=1, **options)


def test_a_new_account_is_told_to_request_vcpus_and_goes_on(aws: Aws) -> None:
    result = compared(aws)
    assert result["too_small"] == ()
    (warning,) = result["warnings"]
    assert "the account may have 5 in eu-central-1, 0 are in use, and shop needs 6 more" in warning
    assert warning.endswith(f"{REQUEST} L-1216C47A --desired-value 6 --region eu-central-1")
    assert sum(aws.counts.values()) == 4, "a few questions to AWS"


def test_enough_is_not_mentioned(aws: Aws) -> None:
    grant(aws, vcpus=6, elastic_ips=3)
    result = compared(aws)
    assert (result["too_small"], result["warnings"]) == ((), [])
    assert [(each["code"], each["needed"], each["value"], each["used"]) for each in result["quotas"]] == [("L-0263D0A3", 3, 3, 0), ("L-1216C47A", 6, 6, 0)]


def test_addresses_in_use_leave_too_few(aws: Aws) -> None:
    grant(aws, elastic_ips=5)
    for _ in range(3):
        aws.client("ec2").allocate_address(Domain="vpc")
    (refusal,) = compared(aws)["too_small"]
    assert refusal.endswith(f"{REQUEST} L-0263D0A3 --desired-value 6 --region eu-central-1")


def test_addresses_of_an_interrupted_run_are_there_already(aws: Aws) -> None:
    grant(aws, elastic_ips=3)
    own = [{"ResourceType": "elastic-ip", "Tags": [{"Key": "slipway:cluster", "Value": "shop"}]}]
    for _ in range(2):
        aws.client("ec2").allocate_address(Domain="vpc", TagSpecifications=own)
    assert compared(aws)["too_small"] == ()
    assert len(compared(aws, cluster="other")["too_small"]) == 1


@pytest.mark.parametrize(("vcpus", "certain"), [(5, True), (6, False)])
def test_auto_mode_needs_a_node_at_least(aws: Aws, vcpus: int, certain: bool) -> None:
    """An m5.xlarge has four of them. GPU instances, and spot instances, have quotas of their own."""
    grant(aws, vcpus=vcpus)
    start(aws, "m5.xlarge")
    start(aws, "g4dn.xlarge")
    start(aws, "m5.xlarge", InstanceMarketOptions={"MarketType": "spot"})
    result = compared(aws)
    assert (len(result["too_small"]), len(result["warnings"])) == ((1, 0) if certain else (0, 1))
    assert "--desired-value 10 " in (*result["too_small"], *result["warnings"])[0]


def test_node_groups_need_all_of_their_nodes(aws: Aws) -> None:
    groups = [
        {"name": "workers", "instance_types": ["m5.xlarge", "m5.large"], "scaling": {"min": 2, "max": 4}},
        {"name": "default", "scaling": {"min": 1, "desired": 1}},
        {"name": "spot", "capacity_type": "SPOT", "scaling": {"min": 9}},
        {"name": "gpu", "instance_types": ["g4dn.xlarge"]},
    ]
    (refusal,) = compared(aws, auto_mode_vcpus=0, nodegroups=groups)["too_small"]
    assert "shop needs 6 more" in refusal, "two m5.large and a t3.medium, with two vCPUs each"


def test_a_quota_that_can_not_be_read_is_neither_enough_nor_too_small(aws: Aws) -> None:
    aws.faults.append(Fault("error", "service-quotas", "GetServiceQuota", code="AccessDeniedException", status=400, message="not allowed", times=None))
    result = compared(aws)
    assert result["too_small"] == ()
    assert [each["value"] for each in result["quotas"]] == [None, None]
    assert len(result["warnings"]) == 2
    assert all("could not be compared" in each and "grant the caller servicequotas:GetServiceQuota" in each for each in result["warnings"])

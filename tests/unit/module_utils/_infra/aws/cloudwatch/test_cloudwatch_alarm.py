# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alarms in CloudWatch, asked from outside with boto3."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.ensure import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.options import request
from support.aws_core import TAGS, Account, account

TOPIC = "arn:aws:sns:eu-central-1:123456789012:page"
PENDING = {"name": "PodPending", "query": "pods > 0", "pending": 900, "description": "waits", "actions": [TOPIC]}
REQUESTS = {"name": "Requests", "query": '{__name__="RequestCount","@instrumentation.@name"="cloudwatch.aws/elasticloadbalancing"} > 0'}


@pytest.fixture
def alarms(monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    with account(monkeypatch, documented.options("cloudwatch_alarm"), request, ensure) as found:
        yield found


def run(alarms: Account, *wanted: dict[str, Any], **more: Any) -> Any:
    return alarms.run(alarms=list(wanted), **{"prefix": "shop/prod/", "tags": TAGS, **more})


def found(alarms: Account) -> dict[str, dict[str, Any]]:
    return {each["AlarmName"]: each for each in alarms.client("cloudwatch").describe_alarms()["MetricAlarms"]}


def test_made_and_then_left_alone(alarms: Account) -> None:
    foreseen = run(alarms, PENDING, check=True)
    assert found(alarms) == {}
    made = run(alarms, PENDING)
    assert (made.before, made.after, made.actions) == (foreseen.before, foreseen.after, foreseen.actions)
    alarm = found(alarms)["shop/prod/PodPending"]
    assert alarm["EvaluationCriteria"] == {"PromQLCriteria": {"Query": "pods > 0", "PendingPeriod": 900, "RecoveryPeriod": 300}}
    assert (alarm["AlarmActions"], alarm["OKActions"], alarm["AlarmDescription"], alarm["EvaluationInterval"]) == ([TOPIC], [TOPIC], "waits", 60)
    with alarms.counted() as calls:
        again = run(alarms, PENDING)
    assert (again.changed, calls) == (False, {"DescribeAlarms": 1, "ListTagsForResource": 1})


@pytest.mark.parametrize(
    ("more", "writes"),
    [
        ({"query": "pods > 1"}, ["!PutMetricAlarm"]),
        ({"pending": 60}, ["!PutMetricAlarm"]),
        ({"interval": 600}, ["!PutMetricAlarm"]),
        ({"actions": []}, ["!PutMetricAlarm"]),
    ],
)
def test_what_differs_is_changed(alarms: Account, more: dict[str, Any], writes: list[str]) -> None:
    run(alarms, PENDING)
    with alarms.counted() as calls:
        assert run(alarms, {**PENDING, **more}).actions == ("change alarm shop/prod/PodPending",)
    assert alarms.writes(calls) == writes
    assert not run(alarms, {**PENDING, **more}).changed


def test_tags_are_changed_apart(alarms: Account) -> None:
    run(alarms, PENDING)
    assert run(alarms, PENDING, tags={"slipway:environment": "other"}).actions == ("tag alarm shop/prod/PodPending", "untag alarm shop/prod/PodPending")
    assert not run(alarms, PENDING, tags={"slipway:environment": "other"}).changed


def test_the_set_is_complete_and_others_stay(alarms: Account) -> None:
    run(alarms, PENDING, {**PENDING, "name": "Old"})
    run(alarms, PENDING, prefix="shop/prod-eu/")
    assert run(alarms, PENDING).actions == ("delete alarm shop/prod/Old",)
    assert set(found(alarms)) == {"shop/prod/PodPending", "shop/prod-eu/PodPending"}
    assert run(alarms).changed
    assert set(found(alarms)) == {"shop/prod-eu/PodPending"}


def test_alarms_that_can_not_fire_are_named(alarms: Account) -> None:
    [warning] = run(alarms, PENDING, REQUESTS, check=True).warnings
    assert warning.startswith("shop/prod/Requests can't fire: PromQL does not have the metrics of AWS services in eu-central-1 yet")
    alarms.client("cloudwatch").start_o_tel_enrichment()
    assert run(alarms, PENDING, REQUESTS).warnings == ()


@pytest.mark.parametrize(
    ("more", "told"),
    [
        ({"query": "x" * 10_001}, r"PodPending\.query: has 10001 characters"),
        ({"interval": 90}, r"PodPending\.interval: 90 is not possible; write 10, 20, 30 or a multiple of 60"),
        ({"pending": -1}, r"PodPending\.pending: -1 is not possible"),
    ],
)
def test_bad_input_never_reaches_aws(alarms: Account, more: dict[str, Any], told: str) -> None:
    with alarms.counted() as calls, pytest.raises(InvalidInput, match=told):
        run(alarms, {**PENDING, **more})
    assert not calls


@pytest.mark.parametrize("prefix", ["", "/", "shop"])
def test_a_set_needs_a_prefix_of_its_own(alarms: Account, prefix: str) -> None:
    with pytest.raises(InvalidInput, match="could match alarms of others"):
        run(alarms, prefix=prefix)


FREE = {"namespace": "AWS/RDS", "name": "FreeStorageSpace", "dimensions": {"DBInstanceIdentifier": "shop"}, "comparison": "below", "threshold": 5}


@pytest.mark.parametrize(("pending", "interval", "periods"), [(0, 60, 1), (90, 60, 2), (86400, 86400, 1)])
def test_an_alarm_on_a_metric_is_made_once_and_can_become_a_query(alarms: Account, pending: int, interval: int, periods: int) -> None:
    wanted = {"name": "PodPending", "metric": FREE, "pending": pending, "interval": interval}
    run(alarms, wanted)
    alarm = found(alarms)["shop/prod/PodPending"]
    assert (alarm["ComparisonOperator"], alarm["Threshold"], alarm["Period"], alarm["EvaluationPeriods"]) == ("LessThanThreshold", 5, interval, periods)
    assert [run(alarms, each).changed for each in (wanted, wanted | {"metric": FREE | {"threshold": 6}}, PENDING, PENDING)] == [False, True, True, False]
    with pytest.raises(InvalidInput, match="a query or a metric"):
        run(alarms, PENDING | {"metric": FREE})

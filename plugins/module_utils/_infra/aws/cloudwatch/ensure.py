# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage alarms (module ``cloudwatch_alarm``). List them with one call, and read the tags of each with another."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step, take
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import enrichment
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner, Resource

State = dict[str, Any]
AT_ONCE = 100  # names that DeleteAlarms and DeleteDashboards accept
_COMPARISONS = {"above": "GreaterThanThreshold", "below": "LessThanThreshold"}
_VENDED = '"@instrumentation.@name"="cloudwatch.aws/'


@dataclass(frozen=True)
class Result(Converged):
    warnings: tuple[str, ...] = field(default=())


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    found = {each["AlarmName"]: each for each in aws.listed("cloudwatch", "describe_alarms", "MetricAlarms", AlarmNamePrefix=request.prefix)}
    before: dict[str, State] = dict(zip(found, aws.together(lambda each: _state(aws, each), found.values()), strict=True))
    resources = [Resource(kinds.ALARM, name, alarm["AlarmArn"], before[name]["tags"]) for name, alarm in found.items()]
    for name in spared(aws, request.owner, resources, request.alarms):
        del before[name]
    after: dict[str, State] = {name: {} for name in before}
    for name, wanted in request.alarms.items():
        after[name] = {**wanted, "tags": tags.wanted(before.get(name, {}).get("tags", {}), request.tags, request.purge_tags)}
        before.setdefault(name, {})
    steps = list(_plan(before, after, found))
    if not check_mode:
        take(aws, steps)
    return Result(before, after, tuple(step.text for step in steps), tuple(_warnings(aws, request)))


def spared(aws: Aws, owner: Owner, resources: Sequence[Resource], wanted: Container[str]) -> set[str]:
    """Refuse foreign resources that have a wanted name. Return the other foreign ones below the prefix, which stay."""
    owner.guard(aws, [resource for resource in resources if resource.name in wanted], deleting=False)
    return owner.guard(aws, [resource for resource in resources if resource.name not in wanted], deleting=True)


def _state(aws: Aws, alarm: Mapping[str, Any]) -> State:
    """Return the settings of an alarm. An alarm of another type has neither query nor metric."""
    criteria = (alarm.get("EvaluationCriteria") or {}).get("PromQLCriteria") or {}
    return {
        "query": criteria.get("Query", ""),
        "pending": criteria.get("PendingPeriod", 0),
        "recovery": criteria.get("RecoveryPeriod", 0),
        "interval": alarm.get("EvaluationInterval", 0),
        "description": alarm.get("AlarmDescription", ""),
        "actions": alarm.get("AlarmActions") or [],
        "tags": tags_of(aws, alarm["AlarmArn"]),
        **(_of_metric(alarm) if alarm.get("MetricName") else {}),
    }


def _of_metric(alarm: Mapping[str, Any]) -> State:
    metric = {
        "namespace": alarm["Namespace"],
        "name": alarm["MetricName"],
        "dimensions": {each["Name"]: each["Value"] for each in alarm.get("Dimensions") or ()},
        "statistic": alarm.get("Statistic", ""),
        "comparison": next((word for word, name in _COMPARISONS.items() if name == alarm["ComparisonOperator"]), alarm["ComparisonOperator"]),
        "threshold": alarm.get("Threshold"),
        "missing": alarm.get("TreatMissingData", "missing"),
    }
    return {"metric": metric, "interval": alarm["Period"], "pending": alarm["Period"] * alarm["EvaluationPeriods"]}


def tags_of(aws: Aws, arn: str) -> dict[str, str]:
    return tags.mapping(aws.call("cloudwatch", "list_tags_for_resource", ResourceARN=arn).get("Tags"))


def as_resource(aws: Aws, alarm: Mapping[str, Any]) -> Resource:
    return Resource(kinds.ALARM, alarm["AlarmName"], alarm["AlarmArn"], tags_of(aws, alarm["AlarmArn"]))


def tagging(what: str, arn: str, now: State, wanted: State) -> Iterator[Step]:
    """Yield the steps that change the tags of an alarm or a dashboard, which their own calls only set at first."""
    added, removed = tags.changes(now["tags"], wanted["tags"])
    if added:
        yield Step(f"tag {what}", "cloudwatch", "tag_resource", {"ResourceARN": arn, "Tags": tags.pairs(added)})
    if removed:
        yield Step(f"untag {what}", "cloudwatch", "untag_resource", {"ResourceARN": arn, "TagKeys": removed})


def _plan(before: Mapping[str, State], after: Mapping[str, State], found: Mapping[str, Mapping[str, Any]]) -> Iterator[Step]:
    for name, wanted in after.items():
        now = before[name]
        if wanted and {**wanted, "tags": 0} != {**now, "tags": 0}:
            yield Step(f"{'change' if now else 'create'} alarm {name}", "cloudwatch", "put_metric_alarm", _parameters(name, wanted, new=not now))
        if wanted and now:
            yield from tagging(f"alarm {name}", found[name]["AlarmArn"], now, wanted)
    gone = [name for name, wanted in after.items() if not wanted]
    for start in range(0, len(gone), AT_ONCE):
        names = gone[start : start + AT_ONCE]
        yield Step(f"delete alarm {', '.join(names)}", "cloudwatch", "delete_alarms", {"AlarmNames": names})


def _parameters(name: str, wanted: State, new: bool) -> dict[str, Any]:
    """Return the parameters of PutMetricAlarm, which replaces all settings of an alarm except its tags."""
    return {
        "AlarmName": name,
        "AlarmDescription": wanted["description"],
        **_condition(wanted),
        "AlarmActions": wanted["actions"],
        "OKActions": wanted["actions"],
        **({"Tags": tags.pairs(wanted["tags"])} if new else {}),
    }


def _condition(wanted: State) -> dict[str, Any]:
    if not (metric := wanted.get("metric")):
        criteria = {"Query": wanted["query"], "PendingPeriod": wanted["pending"], "RecoveryPeriod": wanted["recovery"]}
        return {"EvaluationCriteria": {"PromQLCriteria": criteria}, "EvaluationInterval": wanted["interval"]}
    return {
        "Namespace": metric["namespace"],
        "MetricName": metric["name"],
        "Dimensions": [{"Name": name, "Value": value} for name, value in metric["dimensions"].items()],
        "Statistic": metric["statistic"],
        "ComparisonOperator": _COMPARISONS[metric["comparison"]],
        "Threshold": metric["threshold"],
        "TreatMissingData": metric["missing"],
        "Period": wanted["interval"],
        "EvaluationPeriods": wanted["pending"] // wanted["interval"],
    }


def _warnings(aws: Aws, request: Request) -> Iterator[str]:
    """Yield a warning if alarms need metrics of AWS services, but the account does not offer them to PromQL: these alarms could never fire."""
    names = [name for name, alarm in request.alarms.items() if _VENDED in alarm["query"]]
    if names and not enrichment.is_running(aws):
        cause = f"PromQL does not have the metrics of AWS services in {aws.region} yet"
        yield f"{', '.join(names)} can't fire: {cause}; {enrichment.REMEDY}"

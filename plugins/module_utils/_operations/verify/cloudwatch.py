# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that CloudWatch shows the requests of a service, and has the alarms, log groups and dashboard that the role observability made.

Sources: "CloudWatch metrics for your Application Load Balancer"; CloudWatch user guide, "Transaction Search" (the log group aws/spans) and "OTLP ingestion"
(spans need Transaction Search).
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import dashboards
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.gateway import target_groups
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import judge, observed
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

CLAIM = "CloudWatch counts its requests and has its logs, its dashboard and the environment's alarms"
ASKED = ("read the alarms, log groups and dashboards", "read the load balancer's count of requests to its target groups", "searched the logs for this id")
_COUNTED_SECONDS = 240.0  # a load balancer reports once a minute, and late
_LOGGED_SECONDS = _TRACED_SECONDS = 60.0
_PAUSE = 5.0
_SPANS = "aws/spans"


@dataclass(frozen=True)
class CloudWatch:
    """``made``: the result of the role observability on AWS."""

    aws: Aws
    made: Mapping[str, Any]

    @classmethod
    def of(cls, result: Mapping[str, Any], profile: str) -> CloudWatch:
        region = next(iter(result["topics"].values())).split(":")[3]
        return cls(Aws(Access(region=region, profile=profile)), result)

    def absent(self, service: str) -> Iterator[str]:
        """Yield each part that the role made and that is gone."""
        yield from (*self.absent_alarms(), *self.absent_groups(), *self.absent_dashboards([service]))

    def absent_alarms(self) -> Iterator[str]:
        prefix, own = self.made["alarms"], self.made["cloudwatch"]
        alarms = {each["AlarmName"] for each in self.aws.listed("cloudwatch", "describe_alarms", "MetricAlarms", AlarmNamePrefix=prefix)}
        yield from (f"the alarm {prefix}{name}" for name in own["alarms"] if prefix + name not in alarms)

    def absent_groups(self) -> Iterator[str]:
        for name in self.made["log_groups"]:
            groups = self.aws.listed("logs", "describe_log_groups", "logGroups", logGroupNamePrefix=name)
            if not any(each["logGroupName"] == name and each.get("retentionInDays") for each in groups):
                yield f"the retention of {name}"

    def absent_dashboards(self, services: Sequence[str]) -> Iterator[str]:
        own = self.made["cloudwatch"]
        boards = [own["dashboards"] + service for service in services if service in own["target_groups"]]
        there = dashboards.listed(self.aws, own["dashboards"]) if boards else {}
        yield from (f"the dashboard {board}" for board in boards if board not in there)

    def requests(self, groups: Sequence[str], since: datetime) -> float:
        """Return the number of requests to these target groups, from the minute of ``since`` on."""
        balancer = {"Name": "LoadBalancer", "Value": self.made["cloudwatch"]["load_balancer"].partition(":loadbalancer/")[2]}
        metrics = (
            {"Namespace": "AWS/ApplicationELB", "MetricName": "RequestCount", "Dimensions": [{"Name": "TargetGroup", "Value": name}, balancer]}
            for name in groups
        )
        queries = [{"Id": f"group{number}", "MetricStat": {"Metric": metric, "Period": 60, "Stat": "Sum"}} for number, metric in enumerate(metrics)]
        times = {"StartTime": since.replace(second=0, microsecond=0), "EndTime": since + timedelta(minutes=10)}
        found = self.aws.listed("cloudwatch", "get_metric_data", "MetricDataResults", MetricDataQueries=queries, **times)
        return float(sum(value for each in found for value in each["Values"]))

    def logged(self, word: str, since: datetime, group: str = "") -> bool:
        """Return whether a log group, by default that of the containers, has an event with this word."""
        asked = {"logGroupName": group or self.made["log_groups"][0], "filterPattern": f'"{word}"', "startTime": int(since.timestamp() - 60) * 1000}
        return next(self.aws.each("logs", "filter_log_events", "events", **asked), None) is not None


def check(cluster: Cluster, subject: Subject, url: str, ca_file: Path | None, watch: CloudWatch, guarded: bool) -> tuple[Judgement, dict[str, Any]]:
    """Send requests to ``url`` that carry a random id, and search for them. ``guarded``: the company's login answers instead of the service."""
    if absent := list(watch.absent(subject.service)):
        return Judgement(FAIL, f"CloudWatch lacks {', '.join(absent)}; run `site.yml --tags observability`"), {"absent": absent}
    balancer, addresses = watch.made["cloudwatch"]["load_balancer"], {pod["status"].get("podIP", "") for pod in subject.pods}
    groups = [arn.rpartition(":")[2] for arn in target_groups(watch.aws, balancer, addresses)] if balancer else []
    if not groups:
        return Judgement(UNKNOWN, "the alarms and log groups exist, but no target group of a load balancer has its pods, so nothing counts its requests"), {}
    since, word, trace = utc_now(), f"verify-{secrets.token_hex(12)}", secrets.token_hex(16)
    answered = observed.send(HttpEndpoint(url, ca_file), {"X-Request-Id": word}, {"traceparent": f"00-{trace}-{secrets.token_hex(8)}-01"})
    counted = cluster.wait(lambda: watch.requests(groups, since) >= answered, _COUNTED_SECONDS, _PAUSE)
    quiet = observed.own_output(cluster, subject) == b""
    logged = cluster.wait(lambda: watch.logged(word, since), 0 if quiet else _LOGGED_SECONDS, _PAUSE)
    has_logs = logged is not None or any(watch.logged(pod["metadata"]["name"], since - timedelta(days=1)) for pod in subject.pods)
    invented = watch.logged(f"verify-{secrets.token_hex(12)}", since)
    found = judge.observed(judge.Observed(answered, counted, logged, has_logs, invented, down=(), quiet=quiet))
    facts = {"request_id": word, "requests": answered, "counted_after_seconds": counted, "logged_after_seconds": logged, "target_groups": groups}
    if found.verdict != PASS:
        return found, facts
    shown = watch.made["cloudwatch"]["target_groups"].get(subject.service, "")
    if not all(re.fullmatch(shown, name) for name in groups):
        return Judgement(UNKNOWN, f"{found.reason}, but no dashboard selects its target groups {', '.join(groups)}; run `site.yml --tags observability`"), facts
    unchecked = ["that alarms fire and reach somebody", "that the dashboard's queries find data"]
    if watch.aws.call("xray", "get_trace_segment_destination").get("Destination") != "CloudWatchLogs":
        unchecked.append("traces, which AWS refuses until Transaction Search is on")
    elif guarded:
        unchecked.append("traces")
    elif cluster.wait(lambda: watch.logged(trace, since, _SPANS), _TRACED_SECONDS, _PAUSE) is None:
        found = Judgement(UNKNOWN, f"{found.reason}, but not in {_SPANS}: let it continue the trace and send spans to $OTEL_EXPORTER_OTLP_ENDPOINT")
    else:
        found = replace(found, reason=f"{found.reason}; a trace has its spans")
    exist = f"{len(watch.made['cloudwatch']['alarms'])} alarms and its dashboard exist"
    return replace(found, reason=f"{found.reason}; {exist}; not checked: {'; '.join(unchecked)}"), {**facts, "trace_id": trace, "unchecked": unchecked}

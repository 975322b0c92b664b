# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the alerts of an environment on AWS into PromQL alarms of CloudWatch, and their receivers into subscriptions of SNS topics.

- The EKS add-on amazon-cloudwatch-observability has the metrics of kube-state-metrics under their own names, so alerts on these keep their expressions.
- Requests are counted by the Application Load Balancer, for each of its target groups. No metric says which service a target group belongs to, so all get the
  limits of the strictest objective, and CloudWatch evaluates each by itself.

Sources, in the CloudWatch user guide: "Querying vended AWS metrics with PromQL", "Querying histogram metrics", "Supported AWS resources and metrics" of OTel
enrichment (names, labels and types), "PromQL alarms". The metrics of objects: kube-state-metrics, docs/metrics.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import period
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import alerts, objectives, receivers
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, RUNBOOKS, TICKET, Rule
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import Service
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.objectives import LEAST, Burn, Limit
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.tuning import Tuning, Tunings

_MINUTE, _DAY = 60, 86_400
# A query costs by the samples that it reads, so those that look far back run less often: each reads a few million samples a month.
_INTERVALS = {"1h": _MINUTE, "6h": 10 * _MINUTE, "3d": 60 * _MINUTE}
_RUN = 30 * _MINUTE  # time for a job that saves
_DESCRIPTION = 1024  # characters that CloudWatch accepts

_TAKES: receivers.Takes = {"webhook": (("url",), ()), "email": (("to",), ())}

_OBJECTS = re.compile(r"\b((?:kube|container)_\w+)(\{)?")
_TEXT = re.compile(r'"[^"]*"')
_METRIC = re.compile(r"\b[a-z]+(?:_[a-z0-9]+)+\b(?!\s*\()")
_PLACEHOLDER = re.compile(r"\{\{\s*\$(?:labels\.)?(\w+).*?\}\}")


@dataclass(frozen=True)
class Metric:
    """A metric of an AWS service with its threshold, as the module ``cloudwatch_alarm`` takes it."""

    namespace: str
    name: str
    dimensions: Mapping[str, str]
    statistic: str
    comparison: str
    threshold: float
    missing: str = "ignore"


@dataclass(frozen=True)
class Alarm:
    """``pending``: seconds for which the condition must last; ``interval``: seconds between two evaluations. It has a query or a metric."""

    name: str
    severity: str
    query: str
    pending: int
    interval: int
    description: str
    metric: Metric | None = None

    @property
    def alert(self) -> str:
        """Several alarms of one alert have a suffix."""
        return self.name.partition("-")[0]


@dataclass(frozen=True)
class Cluster:
    """``namespaces``: those of the environment, if it shares the cluster with others."""

    name: str
    namespaces: tuple[str, ...] = ()


def alarms(services: Iterable[Service], cluster: Cluster, load_balancer: str) -> list[Alarm]:
    """Return all alarms. ``load_balancer``: ARN of the Application Load Balancer of the services; "" if they have none."""
    return [*_on_objects(cluster), _on_silence(cluster), *(_on_requests(services, load_balancer) if load_balancer else ())]


def tuned(built_in: Iterable[Alarm], tunings: Tunings) -> Iterator[Alarm]:
    for alarm in built_in:
        tuning = tunings.get(alarm.alert, Tuning())
        if tuning.keeps(alarm.alert, alarm.severity):
            pending = alarm.pending if tuning.seconds is None else tuning.seconds
            yield replace(alarm, severity=tuning.severity or alarm.severity, pending=pending)


# -- Kubernetes' objects


def _on_objects(cluster: Cluster) -> Iterator[Alarm]:
    """Yield an alarm for each alert that only needs kube-state-metrics. Rules with the same name become one alarm."""
    rules = [rule for group in alerts.groups(()) for rule in group["rules"] if _only_objects(rule["expr"])]
    for name, same in groupby(rules, key=lambda rule: str(rule["alert"])):
        found = list(same)
        yield Alarm(
            name=name,
            severity=found[0]["labels"]["severity"],
            query=" or ".join(f"({of_cluster(cluster, rule['expr'])})" if len(found) > 1 else of_cluster(cluster, rule["expr"]) for rule in found),
            pending=max(_seconds(rule.get("for", "0s")) for rule in found),
            interval=_MINUTE,
            description=_description([_plain(rule["annotations"]["summary"]) for rule in found], found[0]),
        )


def _on_silence(cluster: Cluster) -> Alarm:
    """A query that finds nothing is no problem, so all other alarms on objects are quiet if the add-on sends nothing."""
    query = of_cluster(cluster, 'absent_over_time(kube_node_status_condition{condition="Ready"}[10m])')
    return Alarm("TargetMissing", TICKET, query, 10 * _MINUTE, 5 * _MINUTE, described("the add-on sends no metrics of the cluster", "TargetMissing"))


def described(summary: str, runbook: str) -> str:
    return f"{summary}. See {RUNBOOKS}/{runbook}.md"


def _only_objects(expression: str) -> bool:
    names = _METRIC.findall(re.sub(r"\b(?:by|on)\s*\([^)]*\)|\{[^}]*\}", "", _TEXT.sub("", expression)))
    return bool(names) and all(name.startswith("kube_") for name in names)


def of_cluster(cluster: Cluster, expression: str) -> str:
    """Select only metrics of this cluster, since all clusters of an account have the same, and only those of the environment's namespaces."""

    def limited(found: re.Match[str]) -> str:
        labels = f'"@resource.k8s.cluster.name"="{cluster.name}"'
        if cluster.namespaces and not found[1].startswith("kube_node_"):
            labels += f',namespace=~"{"|".join(cluster.namespaces)}"'
        return f"{found[1]}{{{labels}{',' if found[2] else '}'}"

    return _OBJECTS.sub(limited, expression)


def _seconds(text: str) -> int:
    return int(period(text, zero=True).total_seconds())


def _plain(text: str) -> str:
    """Replace placeholders, which only Prometheus fills in, by their names. CloudWatch shows the labels beside the description."""
    return _PLACEHOLDER.sub(r"<\1>", text)


def _description(summaries: Sequence[str], rule: Rule) -> str:
    return f"{'; '.join(summaries)}. See {rule['annotations']['runbook']}"[:_DESCRIPTION]


# -- backups


def on_backups(cluster: Cluster, seconds: Mapping[str, int], services: str, database: str, others: Iterable[str] = ()) -> Iterator[Alarm]:
    """Yield the alarms on the age of backups and drills. ``seconds``: the objectives; ``services`` and ``database``: namespaces, the latter that of RDS' dumps.

    The add-on knows no figures of Slipway's. But each part has a CronJob, and each drill leaves a ConfigMap whose name tells its outcome.
    ``others``: the names of the services' own CronJobs.
    """
    alike = "|".join(name for name in others if name.startswith("backup-"))
    jobs = 'cronjob=~"backup-.+"' + (f',cronjob!~"{alike}"' if alike else "")
    kinds = [(f'namespace!="{database}"', seconds["files_rpo"]), *([(f'namespace="{database}"', seconds["dumps_rpo"])] if database else [])]
    saved, created = "kube_cronjob_status_last_successful_time", "kube_cronjob_created"

    def older(metric: str) -> str:
        return " or ".join(f"time() - {metric}{{{where},{jobs}}} > {age + _RUN}" for where, age in kinds)

    drill, failed = (f'kube_configmap_created{{namespace="{services}",configmap=~"slipway-drill-{outcome}.+"}}' for outcome in ("", "failed-"))
    for name, query, pending, summary in (
        ("BackupTooOld", older(saved), 0, "the last backup of <namespace>/<cronjob> is older than its objective"),
        ("BackupMissing", f"({older(created)}) unless on (namespace, cronjob) {saved}", 0, "<namespace>/<cronjob> has never saved its backup target"),
        ("DrillFailed", failed, 0, "the last drill failed"),
        ("DrillOverdue", f"time() - {drill} > {seconds['drill']}", 0, "no drill has restored the backups in time"),
        ("DrillOverdue-never", f"absent({drill})", _DAY, "no drill is known"),
    ):
        yield Alarm(name, TICKET, of_cluster(cluster, query), pending, 5 * _MINUTE, described(summary, name.partition("-")[0]))


# -- requests


def _on_requests(services: Iterable[Service], load_balancer: str) -> Iterator[Alarm]:
    """Yield an alarm for each kind of objective and each window, with the lowest limit of all services."""
    found = [(limit, service) for service in services for limit in objectives.limits(service)]
    strictest: dict[tuple[str, Burn], Limit] = {}
    for limit, _service in found:
        key = (limit.objective.alert, limit.burn)
        strictest[key] = min(strictest.get(key, limit), limit, key=lambda each: each.share)
    milliseconds = min((service.objectives["latency"]["milliseconds"] for _limit, service in found if "latency" in service.objectives), default=0)
    for (name, burn), limit in strictest.items():
        slow = name == "LatencyBudgetBurn"
        verb = f"take longer than {milliseconds} ms" if slow else "fail"
        yield Alarm(
            name=f"{name}-{burn.long}",
            severity=burn.severity,
            query=_slow(load_balancer, limit, milliseconds / 1000) if slow else _failed(load_balancer, limit),
            pending=0,
            interval=_INTERVALS[burn.long],
            description=described(f"more than {100 * limit.share:g} % of the requests to a target group {verb}, measured over {burn.long}", name),
        )


def _failed(balancer: str, limit: Limit) -> str:
    """Select target groups whose pods answer with errors, and the load balancer itself if it finds no pod that could answer."""

    def by_target(window: str) -> tuple[str, str]:
        return total(balancer, "HTTPCode_Target_5XX_Count", window, ".+"), total(balancer, "RequestCount", window, ".+")

    def by_balancer(window: str) -> tuple[str, str]:
        unanswered, answered = (total(balancer, metric, window) for metric in ("HTTPCode_ELB_5XX_Count", "RequestCount"))
        # A load balancer that reaches no pod at all has no RequestCount.
        return unanswered, f"({unanswered} + ({answered} or 0 * {unanswered}))"

    return f"({_burning(limit, by_target)}) or ({_burning(limit, by_balancer)})"


def _burning(limit: Limit, counts: Callable[[str], tuple[str, str]]) -> str:
    """Compare both windows. ``counts`` returns the bad requests and all requests in a window."""
    long, short = counts(limit.burn.long), counts(limit.burn.short)
    return " and ".join([*(f"{bad} / {every} > {limit.share:g}" for bad, every in (long, short)), f"{long[0]} >= {LEAST}"])


def _slow(balancer: str, limit: Limit, seconds: float) -> str:
    """More than a share of the requests is slower than a time if the quantile of all others is."""
    long, short = (total(balancer, "TargetResponseTime", window, ".+") for window in (limit.burn.long, limit.burn.short))
    slower = [f"histogram_quantile({1 - limit.share:.9g}, {times}) > {seconds:g}" for times in (long, short)]
    return " and ".join([*slower, f"histogram_count({long}) * {limit.share:g} >= {LEAST}"])


def total(balancer: str, metric: str, window: str, groups: str = "") -> str:
    """Add up a metric of a load balancer, for each target group that matches ``groups``.

    CloudWatch also has it for each zone, and for all target groups together: an empty label selects the series without it.
    """
    labels = [
        f'__name__="{metric}"',
        '"@instrumentation.@name"="cloudwatch.aws/elasticloadbalancing"',
        f'LoadBalancer="{balancer.partition(":loadbalancer/")[2] or balancer}"',
        'AvailabilityZone=""',
        f'TargetGroup=~"{groups}"' if groups else 'TargetGroup=""',
    ]
    series, days = f"{{{','.join(labels)}}}", period(window).days
    # A range may have 24 hours at most (https://dev.classmethod.jp/en/articles/cloudwatch-promql-30day-query-window/), so add up single days.
    daily = (f'label_replace(sum_over_time({series}[1d]{f" offset {day}d" if day else ""}),"day","{day}","day","")' for day in range(days))
    return f"sum{' by (TargetGroup)' if groups else ''} ({' or '.join(daily) if days > 1 else f'sum_over_time({series}[{window}])'})"


# -- receivers


def subscriptions(given: Sequence[Mapping[str, Any]]) -> dict[str, list[dict[str, str]]]:
    """Return the protocol and endpoint of each receiver by severity. Raise ``InvalidInput`` for receivers that SNS can't reach."""
    for index, each in enumerate(given):
        if (kind := receivers.kind_of(each)) not in _TAKES:
            raise InvalidInput(f"receivers[{index}] ({each['name']}): SNS can't send to {kind}; write type email, with the address that it has for alerts")
        if each["heartbeat"]:
            raise InvalidInput(f"receivers[{index}] ({each['name']}): CloudWatch only reports changes, so there is no heartbeat on AWS; remove the receiver")
    receivers.check(given, _TAKES)
    return {severity: [_subscription(each) for each in given if severity in each["severities"]] for severity in (PAGE, TICKET)}


def _subscription(receiver: Mapping[str, Any]) -> dict[str, str]:
    if receiver["type"] == "email":
        return {"protocol": "email", "endpoint": receiver["to"]}
    return {"protocol": receiver["url"].partition(":")[0].lower(), "endpoint": receiver["url"]}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts as PromQL alarms of CloudWatch."""

from __future__ import annotations

import json
import random
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.estimate import ALARMS
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import (
    boards,
    cloudwatch,
    cloudwatch_boards,
    cloudwatch_resources,
    expression,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.cloudwatch import Alarm, Cluster
from support.go import program
from support.observability import service
from support.tree import CHECKOUT

BALANCER = "arn:aws:elasticloadbalancing:eu-central-1:123456789012:loadbalancer/app/gateway/0123"
OBJECTIVES = {"files_rpo": 600, "dumps_rpo": 86400, "drill": 3600}
STRICT = service("hello", objectives={"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 500}})
LOOSE = service("herald", objectives={"availability": 99, "latency": {"quantile": 0.95, "milliseconds": 300}})


def alarms(*services: Any, namespaces: tuple[str, ...] = (), balancer: str = BALANCER) -> dict[str, Alarm]:
    return {alarm.name: alarm for alarm in cloudwatch.alarms(services, Cluster("shop", namespaces), balancer)}


def test_every_alarm_is_one_that_cloudwatch_takes() -> None:
    found = alarms(STRICT, LOOSE, namespaces=tuple(f"namespace-{number}" for number in range(8)))
    assert {"ContainerCrashLoop", "PodPending", "ReleaseStuck", "NodeNotReady", "ErrorBudgetBurn-1h", "LatencyBudgetBurn-3d"} <= found.keys()
    assert {"CronJobFailed", "CronJobMissed"} <= found.keys()
    for alarm in found.values():
        assert expression.fault(alarm.query) == ""
        assert len(alarm.query) <= 10_000
        assert len(alarm.description) <= 1024
        assert "{{" not in alarm.description
        assert (CHECKOUT / alarm.description.rpartition(" ")[2]).exists(), "it names a runbook"


def test_alerts_on_metrics_that_the_add_on_lacks_are_left_out() -> None:
    assert not {"PostgresDown", "VolumeAlmostFull", "NodeSaturated", "TargetDown", "DeadMansSwitch", "RulesFailing"} & alarms().keys()


def test_metrics_of_other_clusters_and_environments_are_left_out() -> None:
    cluster = '"@resource.k8s.cluster.name"="shop"'
    found = alarms(namespaces=("hello-dev", "redis-dev"))
    assert found["PodPending"].query == f'kube_pod_status_phase{{{cluster},namespace=~"hello-dev|redis-dev",phase="Pending"}} == 1'
    assert found["NodeNotReady"].query == f'kube_node_status_condition{{{cluster},condition="Ready",status="true"}} == 0'
    assert f"kube_statefulset_replicas{{{cluster}}}" in alarms()["ReleaseStuck"].query


def test_the_strictest_objective_counts_for_all() -> None:
    found = alarms(STRICT, LOOSE)
    assert "> 0.0144 and" in found["ErrorBudgetBurn-1h"].query
    assert found["ErrorBudgetBurn-1h"].query == alarms(STRICT)["ErrorBudgetBurn-1h"].query
    assert found["LatencyBudgetBurn-1h"].query.startswith("histogram_quantile(0.856, sum by (TargetGroup)")
    assert "> 0.3 and" in found["LatencyBudgetBurn-1h"].query
    assert 'LoadBalancer="app/gateway/0123"' in found["LatencyBudgetBurn-1h"].query


def test_queries_that_look_far_back_run_less_often() -> None:
    found = alarms(STRICT)
    assert [found[f"ErrorBudgetBurn-{window}"].interval for window in ("1h", "6h", "3d")] == [60, 600, 3600]


@pytest.mark.parametrize("services", [(), (service(objectives={"availability": 99.9}, routes=()),)])
def test_nothing_watches_requests_without_objectives_or_routes(services: tuple[Any, ...]) -> None:
    assert not any("Budget" in name for name in alarms(*services))
    assert not any("Budget" in name for name in alarms(STRICT, balancer=""))


def counted(metric: str, value: int, group: str = "", zone: str = "") -> dict[str, str]:
    """A metric of the load balancer, with this value each minute. CloudWatch has it with and without each of these labels."""
    labels = {
        "@instrumentation.@name": "cloudwatch.aws/elasticloadbalancing",
        "LoadBalancer": "app/gateway/0123",
        "TargetGroup": group,
        "AvailabilityZone": zone,
    }
    return {"series": f"{metric}{{{','.join(f'{json.dumps(name)}={json.dumps(text)}' for name, text in labels.items() if text)}}}", "values": f"{value}x90"}


HEALTHY = [counted("RequestCount", 100, "herald"), counted("RequestCount", 200)]


@pytest.mark.parametrize(
    ("series", "found"),
    [
        ([], {}),
        ([counted("RequestCount", 100, "hello"), counted("HTTPCode_Target_5XX_Count", 1, "hello")], {}),
        # The figures of the zones are not added to those of the target group.
        (
            [counted(metric, value, "hello", zone) for zone in ("", "a", "b") for metric, value in (("RequestCount", 100), ("HTTPCode_Target_5XX_Count", 2))],
            {'{TargetGroup="hello"}': 0.02},
        ),
        ([counted("HTTPCode_ELB_5XX_Count", 50)], {"{}": 0.2}),
    ],
    ids=["none", "few", "a service", "no pod"],
)
def test_failures_are_found_for_each_target_group(tmp_path: Path, series: list[dict[str, str]], found: dict[str, float]) -> None:
    evaluate(tmp_path, [*HEALTHY, *series], {alarms(STRICT)[f"ErrorBudgetBurn-{window}"].query: found for window in ("1h", "3d") if found or window == "1h"})


def evaluate(tmp_path: Path, series: list[dict[str, str]], expected: dict[str, dict[str, float]]) -> None:
    """Compare the result of each query after 80 minutes, in a real engine."""
    queries = [
        {"expr": query, "eval_time": "80m", "exp_samples": [{"labels": labels, "value": value} for labels, value in found.items()]}
        for query, found in expected.items()
    ]
    (tmp_path / "any.rules").write_text(json.dumps({"groups": [{"name": "needed", "rules": [{"record": "one", "expr": "1"}]}]}))
    tests = [{"interval": "1m", "input_series": series, "metricsql_expr_test": queries}]
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["any.rules"], "evaluation_interval": "1m", "tests": tests}))
    tool = program(CHECKOUT / "roles/observability/files/victoria", "vmalert-tool", "github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert-tool")
    done = subprocess.run([tool, "unittest", f"--files={tmp_path}/test.yml"], capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_old_backups_and_drills_are_found(tmp_path: Path) -> None:
    def since(metric: str, namespace: str, name: str, time: int) -> dict[str, str]:
        labels = f'"@resource.k8s.cluster.name"="shop",namespace="{namespace}",{metric.split("_")[1]}="{name}"'
        return {"series": f"{metric}{{{labels}}}", "values": f"{time}x90"}

    # The engine's clock begins in the year 2000.
    start, saved, created = 946684800, "kube_cronjob_status_last_successful_time", "kube_cronjob_created"
    jobs = {("shop", "backup-old"): start, ("shop", "backup-new"): start + 4000, ("postgres", "backup-dump"): start, ("shop", "backup-weekly"): start}
    series = [since(metric, *job, time) for job, last in jobs.items() for metric, time in ((saved, last), (created, start))]
    series += [since(created, "shop", "backup-never", start), since("kube_configmap_created", "shop", "slipway-drill-passed-1", start)]
    found = {each.name: each.query for each in cloudwatch.on_backups(Cluster("shop"), OBJECTIVES, "shop", "postgres", ["backup-weekly"])}
    expected: dict[str, dict[str, float]] = {
        "BackupTooOld": {'{cronjob="backup-old"}': 1},
        "BackupMissing": {'{cronjob="backup-never"}': 1},
        "DrillOverdue": {"{}": 1},
        "DrillFailed": {},
        "DrillOverdue-never": {},
    }
    evaluate(tmp_path, series, {f"count by (cronjob) ({query})": expected[name] for name, query in found.items()})


def of_database(**size: Any) -> dict[str, Alarm]:
    return {each.name: each for each in cloudwatch_resources.on_database({"instance_arn": "arn:db:shop", "size": {"storage_gib": 100, **size}})}


@pytest.mark.parametrize(
    ("size", "threshold"),
    [
        ({"instance_class": "db.t4g.micro"}, 76),
        ({"instance_class": "db.m7g.2xlarge"}, 2451),
        ({"instance_class": "db.r7g.8xlarge"}, 4000),
        ({"instance_class": "db.x2g.large", "max_connections": "200"}, 160),
        ({"instance_class": "db.x2g.large"}, None),
        ({"instance_class": "db.t4g.micro", "max_connections": "{DBInstanceClassMemory/2}"}, None),
    ],
)
def test_the_limit_of_connections_is_watched_or_named_as_unknown(size: dict[str, str], threshold: int | None) -> None:
    alarm = of_database(**size).get("PostgresConnections")
    assert (alarm and alarm.metric and alarm.metric.threshold) == threshold
    assert bool(list(cloudwatch_resources.warnings({"instance_arn": "arn:db:shop", "size": size}))) == (threshold is None)


def test_the_estimate_counts_the_alarms_on_metrics_and_each_has_a_runbook() -> None:
    found = {"database": list(of_database(instance_class="db.m7g.large").values()), "certificate": list(cloudwatch_resources.on_certificate("arn"))}
    assert {name: len(each) for name, each in found.items()} == ALARMS
    for alarm in (*found["database"], *found["certificate"], *cloudwatch.on_backups(Cluster("shop"), OBJECTIVES, "shop", "")):
        assert (CHECKOUT / alarm.description.rpartition(" ")[2]).exists()


def test_no_range_is_longer_than_a_day_and_no_query_too_long() -> None:
    for alarm in alarms(STRICT, balancer=f"{BALANCER.partition('app/')[0]}app/{'n' * 32}/{'0' * 16}").values():
        assert set(re.findall(r"\[(\d+)d\]", alarm.query)) <= {"1"}
        assert len(alarm.query) <= 10_000


def test_a_dashboard_has_the_local_panels_and_the_target_groups_of_its_service() -> None:
    chance, titles = random.Random(37), [panel.title for row in boards.boards("shop", ())[0].rows for panel in row.panels]
    for _ in range(20):
        name, namespace = ("a" + "".join(chance.choices("ab1-", k=chance.randrange(20))) + "z" for _ in range(2))
        one = service(name, routes=(f"{name}-web",))
        widgets = cloudwatch_boards.body(one, [one], Cluster("shop"), namespace, BALANCER)["widgets"]
        charts = [each["properties"] for each in widgets if each["type"] == "chart"]
        assert [each["title"].partition(" (")[0] for each in charts] == titles
        for query in (each["query"] for chart in charts for each in chart["data"]["queries"]):
            assert (expression.fault(query), re.findall(r"traefik|\$service", query)) == ("", [])
            assert 'k8s.cluster.name"="shop"' in query or "LoadBalancer=" in query
        group = f"targetgroup/k8s-{namespace.replace('-', '')[:8]}-{(name.replace('-', '') + 'web')[:8]}-0123456789/abc"
        assert re.fullmatch(cloudwatch_boards.target_groups(namespace, one), group)
        assert not re.fullmatch(cloudwatch_boards.target_groups(namespace, service("other", routes=("other-web",))), group)


def test_a_dashboard_names_services_that_it_can_not_tell_apart_and_has_no_requests_without_a_route() -> None:
    every = [*(service(name, routes=(f"{name}-web",)) for name in ("payments-api", "payments-web")), service("worker", routes=())]
    first, _, worker = (json.dumps(cloudwatch_boards.body(one, every, Cluster("shop"), "shop", BALANCER)) for one in every)
    assert "include those of payments-web" in first
    assert "RequestCount" not in worker


def receiver(**more: Any) -> dict[str, Any]:
    empty = dict.fromkeys(documented.options("cloudwatch_config")["receivers"]["options"])
    return {**empty, "name": "duty", "severities": ["page", "ticket"], "heartbeat": False, **more}


def test_receivers_become_subscriptions() -> None:
    mail, hook = receiver(type="email", to="a@example.org", severities=["page"]), receiver(name="b", type="webhook", url="https://b.example.org/x")
    hooked = {"protocol": "https", "endpoint": "https://b.example.org/x"}
    assert cloudwatch.subscriptions([mail, hook]) == {"page": [{"protocol": "email", "endpoint": "a@example.org"}, hooked], "ticket": [hooked]}


@pytest.mark.parametrize(
    ("more", "message"),
    [
        ({"type": "pagerduty", "secret": "key"}, r"receivers\[0\] \(duty\): SNS can't send to pagerduty; write type email"),
        ({"type": "webhook", "url": "https://a.example.org", "heartbeat": True}, "there is no heartbeat on AWS; remove the receiver"),
        ({"type": "webhook", "url": "https://a.example.org", "secret": "token"}, "a receiver of type webhook has no `secret`; remove it"),
        ({"type": "email", "to": "a@example.org", "smarthost": "mail:25"}, "a receiver of type email has no `smarthost`; remove it"),
        ({"type": "webhook", "url_secret": "hook"}, "`url_secret` is only for a webhook of Slipway's Alertmanager"),
        ({"type": "email"}, "a receiver of type email needs `to`"),
    ],
)
def test_receivers_that_sns_can_not_reach_are_refused(more: dict[str, Any], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        cloudwatch.subscriptions([receiver(**more)])

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every alert fires when its cause is in the metrics, and is quiet when it is not. vmalert's own test program evaluates the rules over made-up series."""

from __future__ import annotations

import json
import re
import subprocess
from collections import Counter
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import operator_objects, rules, scrape
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.own_files import OwnFiles
from support.go import program
from support.observability import scene
from support.prometheus_operator import promtool
from support.tree import CHECKOUT

OBJECTIVES = {"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 300}}
WEB = 'namespace="store",pod="web-1",container="web"'
CERTIFICATE = 'source="file",name="web.pem"'
PULL = "ImagePullBackOff"
START = 946684800
"""The tool's clock begins with the year 2000."""

Series = dict[str, str]


@dataclass(frozen=True)
class Case:
    """``fires`` and ``quiet``: series in the tool's notation, a value for each minute (``0+60x9`` is a counter). ``minute``: when it must fire.

    ``where``: labels of the alert, if others of this name may fire, too.
    """

    alert: str
    minute: int
    fires: Series
    quiet: Series | None
    where: dict[str, str] = field(default_factory=dict)

    def __str__(self) -> str:
        return " ".join([self.alert, *self.where.values()])


def waits(reason: str, values: str = "1x30") -> Series:
    return {f'kube_pod_container_status_waiting_reason{{{WEB},reason="{reason}"}}': values}


def requests(failed: float, every: int = 6000) -> Series:
    """Requests each minute, with this share of failed ones."""
    return {
        'traefik_router_requests_total{service="hello",code="200"}': f"0+{every * (1 - failed):g}x60",
        'traefik_router_requests_total{service="hello",code="503"}': f"0+{every * failed:g}x60",
    }


def durations(slow: float, every: int = 6000) -> Series:
    """Requests each minute, with this share that takes longer than 300 ms."""
    bucket = 'traefik_router_request_duration_seconds_bucket{{service="hello",le="{}"}}'
    counts = {bucket.format("0.3"): f"0+{every * (1 - slow):g}x60", bucket.format("1"): f"0+{every}x60", bucket.format("+Inf"): f"0+{every}x60"}
    return {**requests(0, every), **counts}


def node(used: str, resource: str, values: str, capacity: int) -> Series:
    return {f'{used}{{node="n1"}}': values, f'kube_node_status_allocatable{{node="n1",resource="{resource}"}}': f"{capacity}x30"}


def disk(used: int) -> Series:
    return {'container_fs_usage_bytes{id="/",node="n1"}': f"{used}x30", 'container_fs_limit_bytes{id="/",node="n1"}': "100x30"}


def volume(space: int, files: int = 50) -> Series:
    of = '{namespace="store",persistentvolumeclaim="data"}'
    figures = {"available_bytes": space, "capacity_bytes": 100, "inodes_free": files, "inodes": 100}
    return {f"kubelet_volume_stats_{name}{of}": f"{value}x30" for name, value in figures.items()}


def cache(hits: int, misses: int) -> Series:
    """A cache that evicts keys, with these requests each minute."""
    counts = {"keyspace_hits": hits, "keyspace_misses": misses, "evicted_keys": 5}
    return {f'redis_{name}_total{{pod="a"}}': f"0+{value}x30" for name, value in counts.items()}


def server(ready: int, namespace: str = "mysql") -> Series:
    return {f'kube_statefulset_status_replicas_ready{{namespace="{namespace}",statefulset="shop-db"}}': f"{ready}x30"}


def mysql(connections: int) -> Series:
    return {'mysql_global_status_threads_connected{pod="a"}': f"{connections}x30", 'mysql_global_variables_max_connections{pod="a"}': "100x30"}


def served(days: int) -> Series:
    return {'probe_ssl_earliest_cert_expiry{job="probes"}': f"{START + days * 86400}x9"}


def behind(kind: str, wanted: str, ready: str, number: int) -> Series:
    of = f'{{namespace="store",{kind}="web"}}'
    return {f"kube_{kind}_{wanted}{of}": "2x30", f"kube_{kind}_{ready}{of}": f"{number}x30"}


def connections(number: int) -> Series:
    of = 'job="postgres",namespace="postgres"'
    return {f'pg_stat_activity_count{{{of},datname="hello"}}': f"{number}x30", f"pg_settings_max_connections{{{of}}}": "100x30"}


def certificate(**figures: str) -> Series:
    return {f"slipway_certificate_{name}{{{CERTIFICATE}}}": values for name, values in figures.items()}


def problem(code: str) -> Series:
    return {f'slipway_certificate_problem{{{CERTIFICATE},code="{code}"}}': "1x90"}


def runs(*results: str, suspended: int = 0) -> Series:
    """The runs of a scheduled job, oldest first."""
    found = {'kube_cronjob_spec_suspend{namespace="store",cronjob="tidy"}': f"{suspended}x9"}
    for number, result in enumerate(results):
        of = f'namespace="store",job_name="tidy-{number}"'
        found |= {f'kube_job_owner{{{of},owner_kind="CronJob",owner_name="tidy"}}': "1x9", f"kube_job_status_start_time{{{of}}}": f"{START + number}x9"}
        found |= {f'kube_job_{result}{{{of},condition="true"}}': "1x9"} if result else {}
    return found


def due(**seconds: int) -> Series:
    return {f'kube_cronjob_{name}_time{{namespace="store",cronjob="tidy"}}': f"{START + value}x30" for name, value in seconds.items()}


MIB, DAY = 1 << 20, 86400
FRESH = f"{START - 12}+60x70"
"""The archived heartbeat of a healthy server."""


def archive(**figures: object) -> Series:
    """The figures of a PostgreSQL server with backups. Without arguments, all is well."""
    of = '{job="postgres",namespace="postgres"}'
    well = {"archived_timestamp_seconds": FRESH, "saved_timestamp_seconds": START - DAY, "size_bytes": 900 * MIB, "free_bytes": 2000 * MIB}
    found = {**well, **dict.fromkeys(("waiting_bytes", "damaged", "failed"), 0), **figures}
    return {f"pg_up{of}": "1x70"} | {f"slipway_backup_{name}{of}": f"{value}x70" if isinstance(value, int) else str(value) for name, value in found.items()}


def away(mib: int, free: int = 2000) -> Series:
    """The store is away from the start, and the log grows by this much each minute."""
    return archive(archived_timestamp_seconds=START, waiting_bytes=f"0+{mib * MIB}x70", free_bytes=f"{free * MIB}-{mib * MIB}x70")


def saves(saved: int, due: int) -> Series:
    of = '{namespace="store",part="uploads"}'
    return {f"slipway_backup_saved_timestamp_seconds{of}": f"{saved}x70", f"slipway_backup_due_timestamp_seconds{of}": f"{due}x70"}


def sizes(before: int, now: int) -> Series:
    """The pod of a job, which the next run replaces after a few minutes."""
    of = '{namespace="store",part="uploads",pod="a"}'
    return {f"slipway_backup_previous_size_bytes{of}": f"{before}x2", f"slipway_backup_size_bytes{of}": f"{now}x2"}


def drilled(days: int, passed: int = 1, minutes: int = 9) -> Series:
    return {"slipway_drill_timestamp_seconds": f"{START - days * DAY}x{minutes}", "slipway_drill_passed": f"{passed}x{minutes}"}


UP = {f'up{{job="{job}",namespace="{job}",instance="a:{port}"}}': "1x30" for job, port in (("ingress", 8082), ("postgres", 9187))}

CASES = (
    # A container that ends a few times until its database is ready needs nobody.
    Case("ContainerCrashLoop", 12, waits("CrashLoopBackOff"), waits("CrashLoopBackOff", "1x2 0x30")),
    Case("ImagePullFailing", 12, waits(PULL), waits(PULL, "1x2 0x30")),
    Case("PodPending", 16, {f'kube_pod_status_phase{{{WEB},phase="Pending"}}': "1x30"}, {f'kube_pod_status_phase{{{WEB},phase="Pending"}}': "1x9 0x30"}),
    Case(
        "ReleaseStuck",
        12,
        behind("deployment", "spec_replicas", "status_replicas_updated", 1),
        behind("deployment", "spec_replicas", "status_replicas_updated", 2),
    ),
    Case("ReleaseStuck", 12, behind("statefulset", "replicas", "status_replicas_ready", 1), behind("statefulset", "replicas", "status_replicas_ready", 2)),
    Case(
        "ReleaseStuck",
        12,
        behind("daemonset", "status_desired_number_scheduled", "status_number_available", 0),
        behind("daemonset", "status_desired_number_scheduled", "status_number_available", 2),
    ),
    Case("CronJobFailed", 2, runs("complete", "failed", ""), runs("failed", "complete", "")),
    Case("CronJobFailed", 2, runs("failed"), runs("failed", suspended=1)),
    Case("CronJobMissed", 8, due(next_schedule=0), due(next_schedule=3600)),
    Case("CronJobMissed", 8, due(next_schedule=0, status_last_successful=-60), due(next_schedule=0, status_last_successful=60)),
    Case(
        "NodeNotReady",
        7,
        {'kube_node_status_condition{node="n1",condition="Ready",status="true"}': "0x30"},
        {'kube_node_status_condition{node="n1",condition="Ready",status="true"}': "0x2 1x30"},
    ),
    Case(
        "NodePressure",
        4,
        {'kube_node_status_condition{node="n1",condition="DiskPressure",status="true"}': "1x30"},
        {'kube_node_status_condition{node="n1",condition="DiskPressure",status="true"}': "0x30"},
    ),
    Case(
        "NodeSaturated",
        18,
        node("node_cpu_usage_seconds_total", "cpu", "0+115x30", 2),
        node("node_cpu_usage_seconds_total", "cpu", "0+60x30", 2),
        {"resource": "cpu"},
    ),
    Case(
        "NodeSaturated",
        17,
        node("node_memory_working_set_bytes", "memory", "95x30", 100),
        node("node_memory_working_set_bytes", "memory", "60x30", 100),
        {"resource": "memory"},
    ),
    Case("NodeSaturated", 17, disk(90), disk(50), {"resource": "disk"}),
    Case("VolumeAlmostFull", 7, volume(10), volume(50), {"severity": "ticket"}),
    Case("VolumeAlmostFull", 7, volume(50, files=1), volume(50), {"severity": "page"}),
    Case("PostgresDown", 4, {'pg_up{namespace="postgres"}': "0x30"}, {'pg_up{namespace="postgres"}': "1x30"}),
    Case("PostgresDown", 4, {}, {'pg_up{namespace="postgres"}': "1x30"}),
    Case("PostgresConnections", 7, connections(90), connections(50)),
    Case("BackupLogBehind", 4, archive(archived_timestamp_seconds=START), archive()),
    # An empty server in the place of the old one archives nothing.
    Case("BackupLogBehind", 4, archive(archived_timestamp_seconds=0), archive(archived_timestamp_seconds=f"0 {START + 48}+60x9")),
    # Segments of 16 MiB fill the volume in 21 minutes. A bulk load that is archived in time is no reason.
    Case("BackupLogFillsVolume", 6, away(96), away(96) | {name: FRESH for name in archive() if "archived" in name}),
    # Segments of 1 MiB need more than five hours: the alert comes four hours before the end.
    Case("BackupLogFillsVolume", 60, away(6, free=1700), away(6, free=20000)),
    Case("BackupTooOld", 7, archive(saved_timestamp_seconds=START - 3 * DAY), archive()),
    Case("BackupTooOld", 7, saves(START - 9000, START - 1800), saves(START - 7200, START), {"part": "uploads"}),
    Case("BackupMissing", 62, archive(saved_timestamp_seconds=0), archive(saved_timestamp_seconds=f"0x20 {START}x50")),
    Case("BackupMissing", 62, {'pg_up{job="postgres",namespace="postgres"}': "1x70"}, archive()),
    Case("BackupMissing", 62, saves(0, START - 1800), saves(0, START + DAY), {"part": "uploads"}),
    Case("BackupFailed", 17, archive(failed=1), archive(failed="1x5 0x30")),
    Case("BackupShrank", 30, archive(size_bytes=f"{900 * MIB}x5 {400 * MIB}x30"), archive(size_bytes=f"{900 * MIB}x5 {500 * MIB}x30")),
    Case("BackupShrank", 30, sizes(900 * MIB, 400 * MIB), sizes(400 * MIB, 900 * MIB), {"part": "uploads"}),
    Case("BackupShrank", 30, sizes(9000, 0), sizes(9000, 1000), {"part": "uploads"}),
    Case("BackupDamagedPage", 1, archive(damaged=1), archive()),
    Case("DrillFailed", 1, drilled(0, passed=0), drilled(0)),
    Case("DrillOverdue", 1, drilled(8), drilled(6)),
    Case("DrillOverdue", 1445, {}, drilled(0, minutes=1450)),
    Case("RedisDown", 4, {'redis_up{namespace="redis"}': "0x30"}, {'redis_up{namespace="redis"}': "1x30"}),
    Case("RedisMemory", 29, cache(hits=10, misses=90), cache(hits=90, misses=10)),
    Case("RedisConnections", 7, {'redis_connected_clients{pod="a"}': "9000x30"}, {'redis_connected_clients{pod="a"}': "90x30"}),
    Case("ServerDown", 4, server(ready=0), server(ready=1)),
    Case("ServerDown", 4, server(ready=0, namespace="s3-stage"), server(ready=0, namespace="store")),
    Case("MysqlConnections", 7, mysql(connections=90), mysql(connections=50)),
    Case("AmqpBlocked", 4, {'rabbitmq_alarms_memory_used_watermark{pod="a"}': "1x30"}, {'rabbitmq_alarms_memory_used_watermark{pod="a"}': "0x30"}),
    Case("PageDown", 4, {'probe_success{job="probes"}': "0x30"}, {'probe_success{job="probes"}': "1x30"}),
    Case("ServedCertificateExpiresSoon", 1, served(days=2), served(days=20)),
    Case("DeadMansSwitch", 1, {}, None),
    Case("TargetDown", 7, {'up{job="pods",instance="a:1"}': "0x30"}, {'up{job="pods",instance="a:1"}': "0x2 1x30"}),
    Case("TargetMissing", 12, {}, UP, {"job": "postgres"}),
    Case(
        "TargetOverLimit",
        7,
        {'up{job="pods",instance="a:1"}': "0x30", 'scrape_samples_scraped{job="pods",instance="a:1"}': "9000x30"},
        {'up{job="pods",instance="a:1"}': "1x30", 'scrape_samples_scraped{job="pods",instance="a:1"}': "400x30"},
    ),
    Case("RulesFailing", 14, {"vmalert_alerting_rules_errors_total": "0+2x30"}, {"vmalert_alerting_rules_errors_total": "0x30"}),
    Case("NotificationsFailing", 9, {"alertmanager_notifications_failed_total": "0+2x30"}, {"alertmanager_notifications_failed_total": "0x30"}),
    # The share that may fail is 0.1 %, so the windows have the limits 1.44 %, 0.6 % and 0.1 %.
    Case("ErrorBudgetBurn", 5, requests(0.02), requests(0.01), {"window": "1h"}),
    Case("ErrorBudgetBurn", 5, requests(0.01), requests(0.005), {"window": "6h"}),
    Case("ErrorBudgetBurn", 5, requests(0.005), requests(0.0005), {"window": "3d"}),
    # 1 % may be slow: 14.4 %, 6 % and 1 %.
    Case("LatencyBudgetBurn", 5, durations(0.2), durations(0.1), {"window": "1h"}),
    Case("LatencyBudgetBurn", 5, durations(0.1), durations(0.05), {"window": "6h"}),
    Case("LatencyBudgetBurn", 5, durations(0.05), durations(0.005), {"window": "3d"}),
    Case("CertificateExpired", 1, certificate(verdict="4x90"), certificate(verdict="0x90")),
    Case("CertificateExpiresSoon", 1, problem("expires_soon"), problem("weak_key")),
    Case(
        "CertificateRenewalOverdue",
        95,
        certificate(verdict="1x120", renew_at_timestamp_seconds=f"{START}x120", not_after_timestamp_seconds=f"{START + 7200}x120"),
        certificate(verdict="1x120", renew_at_timestamp_seconds=f"{START}x120", not_after_timestamp_seconds=f"{START + 720000}x120"),
    ),
    Case("CertificateRefused", 12, certificate(verdict="3x90"), certificate(verdict="3x90") | problem("expires_soon")),
    Case("CertificateUnknown", 62, certificate(verdict="2x90"), certificate(verdict="0x90")),
    Case(
        "RolloutWaits",
        1445,
        {f'kube_deployment_spec_replicas{{namespace="store",deployment="{name}"}}': "1x1450" for name in ("web", "web-next")},
        {'kube_deployment_spec_replicas{namespace="store",deployment="web-next"}': "1x1450"},
    ),
    Case("CertificatesNotLookedAt", 1445, {}, {'node_textfile_mtime_seconds{file="certificates.prom"}': f"{START + 86400}x1450"}),
    Case(
        "CertificatesNotLookedAt",
        1,
        {'node_textfile_mtime_seconds{file="/a/certificates.prom"}': f"{START - 180000}x9"},
        {'node_textfile_mtime_seconds{file="/a/certificates.prom"}': f"{START}x9"},
    ),
)


def rule_files() -> dict[str, dict[str, Any]]:
    environment = scene(objectives=OBJECTIVES)
    return rules.files(environment, scrape.targets(environment, alertmanager=True), {})


def test_alerts_fire_for_their_cause_alone(tmp_path: Path) -> None:
    """If it fails, the tool's output has the query of each case that went wrong. Each alert is evaluated without the others, which is much faster."""
    groups = [group for content in rule_files().values() for group in content["groups"]]
    for alert in {case.alert for case in CASES}:
        (tmp_path / f"{alert}.rules").write_text(json.dumps({"groups": _rules(alert, groups)}))
        tests = [
            _test(case, series, fires)
            for case in CASES
            for series, fires in ((case.fires, True), (case.quiet, False))
            if case.alert == alert and series is not None
        ]
        (tmp_path / f"{alert}.yml").write_text(json.dumps({"rule_files": [f"{alert}.rules"], "evaluation_interval": "1m", "tests": tests}))
    tool = program(CHECKOUT / "roles/observability/files/victoria", "vmalert-tool", "github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert-tool")
    done = subprocess.run([tool, "unittest", f"--files={tmp_path}/*.yml"], capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def _rules(alert: str, groups: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the groups with this alert, with the recorded rates that it may need."""
    kept = [{**group, "rules": [rule for rule in group["rules"] if rule.get("alert", alert) == alert]} for group in groups]
    return [group for group in kept if any("alert" in rule for rule in group["rules"])]


def _test(case: Case, series: Series, fires: bool) -> dict[str, Any]:
    labels = {"alertname": case.alert, "alertstate": "firing", **case.where}
    query = f"count(ALERTS{{{','.join(f'{name}={json.dumps(value)}' for name, value in labels.items())}}}) > bool 0"
    return {
        "interval": "1m",
        "input_series": [{"series": name, "values": values} for name, values in series.items()],
        "metricsql_expr_test": [{"expr": query, "eval_time": f"{case.minute}m", "exp_samples": [{"labels": "{}", "value": 1}] if fires else []}],
    }


@pytest.mark.slow
def test_a_teams_prometheus_fires_for_the_same_causes_in_this_environment_alone(tmp_path: Path) -> None:
    environment = replace(scene(objectives=OBJECTIVES), watched=("store", "s3-stage"))
    objects = operator_objects.render(environment, OwnFiles({}, (), ()), operator_objects.Stack({})).objects
    groups = [group for each in objects if each["kind"] == "PrometheusRule" for group in each["spec"]["groups"]]
    for alert in {rule.get("alert") for group in groups for rule in group["rules"]} - {None}:
        # The clock of promtool begins with 1970.
        text = json.dumps({"groups": _rules(alert, groups)}).replace("time()", f"(time() + {START})").replace("timestamp(", f"{START} + timestamp(")
        (tmp_path / f"{alert}.rules").write_text(text)
        tests = [test for case in CASES if case.alert == alert for test in _tests_among_others(case)]
        (tmp_path / f"{alert}.yml").write_text(json.dumps({"rule_files": [f"{alert}.rules"], "evaluation_interval": "1m", "tests": tests}))
    done = promtool("test", "rules", *tmp_path.glob("*.yml"))
    assert done.returncode == 0, re.sub(r"Unit Testing: .*\s+SUCCESS\s+", "", done.stdout)


def _tests_among_others(case: Case) -> list[dict[str, Any]]:
    """Another environment has the opposite series in the same Prometheus."""
    where = {name: {"page": "critical", "ticket": "warning"}.get(value, value) for name, value in case.where.items()}
    pairs = [(case.fires, case.quiet or {}, True), *([(case.quiet, case.fires, False)] if case.quiet is not None else [])]
    found = [_test(replace(case, where=where), _of("local", ours) | _of("stage", theirs), fires) for ours, theirs, fires in pairs]
    return [{key.replace("metricsql", "promql"): value for key, value in test.items()} for test in found]


def _of(environment: str, series: Series) -> Series:
    """Label the series as a team's Prometheus has them."""

    def labelled(name: str) -> str:
        if name.startswith(("kube_", "kubelet_")):
            return name if environment == "local" else re.sub('namespace="[^"]*', rf"\g<0>-{environment}", name)
        metric, _, labels = name.partition("{")
        return f'{metric}{{environment="{environment}",{labels or "}"}'

    return {labelled(name): values for name, values in series.items()}


def test_every_rule_has_a_case() -> None:
    """The rules of TargetMissing, one for each target, are made alike."""
    made = Counter(rule["alert"] for content in rule_files().values() for group in content["groups"] for rule in group["rules"] if "alert" in rule)
    assert Counter({**made, "TargetMissing": 1}) <= Counter(case.alert for case in CASES)

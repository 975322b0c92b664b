# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts on the platform: pods, releases, nodes, volumes, databases, caches, message brokers, and monitoring itself.

Only a problem that users notice at once, or that leaves no time, pages somebody. Each alert has a page in ``docs/runbooks``.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.schedule import LATE_SECONDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import queries
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, TICKET, Rule, alert
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.scrape import Target
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.tuning import Tunings, wait_in_words

HEARTBEAT = "DeadMansSwitch"

_POD = "{{ $labels.namespace }}/{{ $labels.pod }}"
_WAITING = "max_over_time(kube_pod_container_status_waiting_reason"


def groups(targets: Iterable[Target], tunings: Tunings | None = None) -> list[dict[str, Any]]:
    """Create all rules that do not depend on the services. ``targets`` are those that must always exist.

    ``tunings`` only give the durations in descriptions; ``tuning.groups`` applies the rest.
    """
    expected = list(targets)
    named = {
        "pods": _pods(tunings or {}),
        "releases": _releases(tunings or {}),
        "jobs": _jobs(),
        "nodes": _nodes(),
        "volumes": _volumes(),
        "postgres": _postgres(expected),
        "redis": _redis(),
        "servers": _servers(),
        "pages": _pages(),
        "monitoring": _monitoring(expected),
    }
    return [{"name": name, "rules": rules} for name, rules in named.items()]


def _pods(tunings: Tunings) -> list[Rule]:
    pending = wait_in_words(tunings, "PodPending", "15 minutes")
    return [
        alert(
            "ContainerCrashLoop",
            TICKET,
            # A container in a crash loop runs now and then, so a wait counts for some minutes. Alone, it does not make an alert.
            f'{_WAITING}{{reason="CrashLoopBackOff"}}[5m]) > 0',
            (f"the container {{{{ $labels.container }}}} of {_POD} keeps ending", "Kubernetes restarts it again and again, with growing pauses."),
            "10m",
        ),
        alert(
            "ImagePullFailing",
            TICKET,
            f'{_WAITING}{{reason=~"ErrImagePull|ImagePullBackOff|InvalidImageName|ErrImageNeverPull"}}[5m]) > 0',
            (f"the image of {_POD} can't be pulled", "The container {{ $labels.container }} cannot start: {{ $labels.reason }}."),
            "10m",
        ),
        alert(
            "PodPending",
            TICKET,
            'kube_pod_status_phase{phase="Pending"} == 1',
            (f"{_POD} does not start", f"It has been waiting for a node, a volume or an image for {pending}."),
            "15m",
        ),
    ]


def _releases(tunings: Tunings) -> list[Rule]:
    waited = wait_in_words(tunings, "RolloutWaits", "a day")
    stuck = wait_in_words(tunings, "ReleaseStuck", "10 minutes")
    behind = {
        "deployment": "kube_deployment_status_replicas_updated < kube_deployment_spec_replicas"
        " or kube_deployment_status_replicas_available < kube_deployment_spec_replicas",
        "statefulset": "kube_statefulset_status_replicas_ready < kube_statefulset_replicas",
        "daemonset": "kube_daemonset_status_number_available < kube_daemonset_status_desired_number_scheduled",
    }
    beside, all_names = (f'label_replace(kube_deployment_spec_replicas,"service","$1","deployment","(.+){end}")' for end in ("-next", ""))
    return [
        alert(
            "RolloutWaits",
            TICKET,
            f"{beside} > 0 and on (namespace, service) {all_names}",
            (
                "the rollout of {{ $labels.namespace }}/{{ $labels.service }} makes no progress",
                f"For {waited}, only some of its users have had the new version. Between two runs, nothing watches it.",
            ),
            "1d",
        ),
        *(
            alert(
                "ReleaseStuck",
                TICKET,
                expr,
                (
                    f"the {kind} {{{{ $labels.namespace }}}}/{{{{ $labels.{kind} }}}} does not become ready",
                    f"Only {{{{ $value }}}} of its pods are new and ready. The release has not progressed for {stuck}.",
                ),
                "10m",
            )
            for kind, expr in behind.items()
        ),
    ]


def _jobs() -> list[Rule]:
    failed, succeeded = (
        'max by (namespace, owner_name) (kube_job_owner{owner_kind="CronJob"} * on (namespace, job_name) group_left () '
        f'max by (namespace, job_name) (kube_job_status_start_time) and on (namespace, job_name) {result}{{condition="true"}} == 1)'
        for result in ("kube_job_failed", "kube_job_complete")
    )
    newest = f'label_replace({failed} unless {succeeded} > {failed},"cronjob","$1","owner_name","(.+)")'
    due, job = "kube_cronjob_next_schedule_time", "the job {{ $labels.namespace }}/{{ $labels.cronjob }}"
    return [
        alert(
            "CronJobFailed",
            TICKET,
            f"{newest} unless on (namespace, cronjob) kube_cronjob_spec_suspend == 1",
            (f"{job} failed", "Its last run ended with an error, or took too long. The alert ends when a run succeeds."),
        ),
        alert(
            "CronJobMissed",
            TICKET,
            f"time() - {due} > {LATE_SECONDS} unless kube_cronjob_status_last_successful_time > {due}",
            (f"{job} missed a run", "The run before had not ended, or the cluster could not start it in time. It is not made up for."),
            "1m",
        ),
    ]


def _nodes() -> list[Rule]:
    limits = {"cpu": 0.9, "memory": 0.9, "disk": 0.85}
    return [
        alert(
            "NodeNotReady",
            TICKET,
            'kube_node_status_condition{condition="Ready",status="true"} == 0',
            ("the node {{ $labels.node }} is not ready", "Kubernetes moves its pods to other nodes."),
            "5m",
        ),
        alert(
            "NodePressure",
            TICKET,
            'kube_node_status_condition{condition=~"MemoryPressure|DiskPressure|PIDPressure",status="true"} == 1',
            ("the node {{ $labels.node }} reports {{ $labels.condition }}", "Kubernetes ends pods on it to free resources."),
            "2m",
        ),
        *(
            alert(
                "NodeSaturated",
                TICKET,
                f"{queries.NODE_USE[resource]} > {limit}",
                (f"the node {{{{ $labels.node }}}} uses {{{{ $value | humanizePercentage }}}} of its {resource}", "Pods on it become slow, or are ended soon."),
                "15m",
                {"resource": resource},
            )
            for resource, limit in limits.items()
        ),
    ]


def _volumes() -> list[Rule]:
    inodes = "kubelet_volume_stats_inodes_free / kubelet_volume_stats_inodes"
    summary = "the volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has only {{ $value | humanizePercentage }} left"
    return [
        alert("VolumeAlmostFull", severity, f"{queries.VOLUME_FREE} < {share} or {inodes} < {share}", (summary, "Of its space, or of its files."), "5m")
        for severity, share in ((PAGE, 0.03), (TICKET, 0.15))
    ]


def _postgres(targets: Iterable[Target]) -> list[Rule]:
    # Without a pod, nothing reports that the server is down.
    gone = (f'absent(pg_up{{namespace="{target.namespace}"}})' for target in targets if target.job == "postgres")
    used = "sum by (job, namespace) (pg_stat_activity_count) / min by (job, namespace) (pg_settings_max_connections)"
    return [
        alert(
            "PostgresDown",
            PAGE,
            " or ".join(["pg_up == 0", *gone]),
            ("PostgreSQL in {{ $labels.namespace }} does not respond", "All services that use this server fail."),
            "2m",
        ),
        alert(
            "PostgresConnections",
            TICKET,
            f"{used} > 0.8",
            (
                "{{ $value | humanizePercentage }} of the connections to PostgreSQL in {{ $labels.namespace }} are in use",
                "When none is left, the server refuses new ones.",
            ),
            "5m",
        ),
    ]


def _redis() -> list[Rule]:
    lost, missed, hit = (f"rate(redis_{name}_total[10m])" for name in ("evicted_keys", "keyspace_misses", "keyspace_hits"))
    # Redis does not tell its limit, which is 10,000 connections.
    full = "redis_connected_clients > 8000 or increase(redis_rejected_connections_total[10m]) > 0"
    return [
        alert(
            "RedisDown",
            TICKET,
            "redis_up == 0",
            (f"Redis in {_POD} does not respond", "Its service lacks its cache or its queue."),
            "2m",
        ),
        alert(
            "RedisMemory",
            TICKET,
            # A full cache is normal. It is too small if it evicts what is asked for again.
            f"{missed} > {hit} and {lost} > 0",
            (f"the cache {_POD} is too small", "It evicts keys to make room, and more than half of the requests find nothing."),
            "15m",
        ),
        alert(
            "RedisConnections",
            TICKET,
            full,
            (f"Redis in {_POD} has no connections left, or soon will", "It refuses new connections beyond its limit of 10,000."),
            "5m",
        ),
    ]


def _servers() -> list[Rule]:
    """Create the alerts on servers that keep data. On a shared cluster, their namespaces end with the environment's name."""
    namespaces = f'namespace=~"({"|".join(SERVERS)})(-.+)?"'
    return [
        alert(
            "ServerDown",
            PAGE,
            f"kube_statefulset_status_replicas_ready{{{namespaces}}} == 0",
            ("the server {{ $labels.namespace }}/{{ $labels.statefulset }} does not respond", "Services that use it fail."),
            "2m",
        ),
        alert(
            "MysqlConnections",
            TICKET,
            "mysql_global_status_threads_connected / mysql_global_variables_max_connections > 0.8",
            (f"{{{{ $value | humanizePercentage }}}} of the connections to {_POD} are in use", "When none is left, MariaDB refuses new ones."),
            "5m",
        ),
        alert(
            "AmqpBlocked",
            PAGE,
            "rabbitmq_alarms_memory_used_watermark > 0 or rabbitmq_alarms_free_disk_space_watermark > 0",
            (f"RabbitMQ in {_POD} accepts no messages", "It has too little memory or disk space, and services that send messages wait."),
            "2m",
        ),
    ]


def _pages() -> list[Rule]:
    """Create the alerts on what clients see. The metrics exist if the profile has probes."""
    return [
        alert(
            "PageDown",
            PAGE,
            'probe_success{job="probes"} == 0',
            (
                "https://{{ $labels.instance }}/ does not respond",
                "The gateway refuses requests, answers with status 500 or above, or its certificate is invalid.",
            ),
            "2m",
        ),
        alert(
            "ServedCertificateExpiresSoon",
            PAGE,
            'probe_ssl_earliest_cert_expiry{job="probes"} - time() < 3 * 86400',
            ("the certificate of https://{{ $labels.instance }}/ expires within three days", "Afterwards, clients refuse the connection."),
        ),
    ]


def _monitoring(targets: Iterable[Target]) -> list[Rule]:
    failed = ("vmalert_alerting_rules_errors_total", "vmalert_recording_rules_errors_total")
    unsent = ("vmalert_alerts_send_errors_total", "alertmanager_notifications_failed_total")
    return [
        alert(HEARTBEAT, "none", "vector(1)", ("alerts work", "This alert always fires. If it stops, no other alert arrives either.")),
        alert(
            "TargetDown",
            TICKET,
            "up == 0",
            ("{{ $labels.job }} at {{ $labels.instance }} returns no metrics", "Its alerts cannot fire, and its dashboards have gaps."),
            "5m",
        ),
        *(_missing(target) for target in targets),
        alert(
            "CertificatesNotLookedAt",
            TICKET,
            'absent(node_textfile_mtime_seconds{file="certificates.prom"})',
            ("certificates have never been checked", "The alerts on certificates cannot fire. Run ansible-playbook certificates.yml every day."),
            "1d",
        ),
        alert(
            "TargetOverLimit",
            TICKET,
            # After a limit refuses a scrape, `up` is 0 although samples arrived.
            "(scrape_samples_scraped > 0 and up == 0) or scrape_series_limit_samples_dropped > 0",
            (
                "{{ $labels.job }} at {{ $labels.instance }} returns too many metrics",
                "All of them, or the new ones, are refused. Often a label has a value for each user or request.",
            ),
            "5m",
        ),
        alert("RulesFailing", TICKET, _increased(failed), ("rules can't be evaluated", "The alerts of these rules cannot fire."), "10m"),
        alert("NotificationsFailing", TICKET, _increased(unsent), ("notifications can't be sent", "Some alerts do not reach their receivers."), "5m"),
    ]


def _missing(target: Target) -> Rule:
    """Create an alert for the case that no target is left, because discovery finds none, or because none responds."""
    texts = (f"nothing returns the metrics of {target.job}", "Its alerts cannot fire, and its dashboards are empty.")
    return alert("TargetMissing", TICKET, f"absent({target.query})", texts, "10m", {"job": target.job})


def _increased(counters: Iterable[str]) -> str:
    return " or ".join(f"sum(increase({name}[10m])) > 0" for name in counters)

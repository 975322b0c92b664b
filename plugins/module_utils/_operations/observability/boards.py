# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's dashboards. Service metrics come from the gateway, so they exist for every service with a route."""

from __future__ import annotations

from collections.abc import Container

from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import queries
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import SERVICE, Dashboard, Panel, Query, Row


def boards(namespace: str, roles: Container[str]) -> tuple[Dashboard, ...]:
    """Create the dashboards of an environment with the services in this namespace. ``roles``: those with metrics."""
    servers = [board() for role, board in (("mysql", _mysql), ("amqp", _amqp)) if role in roles]
    return (services(namespace), _postgres(), _redis(), *servers, _gateway(), _cluster(), _delivery(namespace))


def _panel(title: str, unit: str, *queries: tuple[str, str], width: int = 6, description: str = "") -> Panel:
    return Panel(title, tuple(Query(*query) for query in queries), unit, width, description)


def _none(query: str) -> tuple[str, str]:
    """Create a line at 0 for the time in which a query finds nothing, so that "none" does not look like missing data."""
    return f"absent({query}) - 1", "none"


def services(namespace: str) -> Dashboard:
    routed = f'service=~"{SERVICE}"'
    requests, failures = queries.requests(routed), queries.failures(routed)
    pods = f'namespace="{namespace}",pod=~"({SERVICE})-.+",container!=""'
    memory = f'sum by (pod) (container_memory_working_set_bytes{{{pods}}}) / sum by (pod) (kube_pod_container_resource_limits{{{pods},resource="memory"}})'
    throttled = (
        f"sum by (pod) (rate(container_cpu_cfs_throttled_periods_total{{{pods}}}[5m])) / sum by (pod) (rate(container_cpu_cfs_periods_total{{{pods}}}[5m]))"
    )
    releases = f'count by (created_by_name) (kube_pod_info{{namespace="{namespace}",created_by_kind="ReplicaSet",created_by_name=~"({SERVICE})-.+"}})'
    requests_row = (
        _panel("Requests", "req/s", (requests, "{{service}}"), width=4),
        _panel(
            "Failed requests",
            "%",
            (f"100 * ({failures} or 0 * {requests}) / {requests}", "{{service}}"),
            width=4,
            description="Responses with status 500 and above.",
        ),
        _panel(
            "Duration",
            "s",
            (queries.duration(0.5, routed), "{{service}} 50 %"),
            (queries.duration(0.99, routed), "{{service}} 99 %"),
            width=4,
            description="Half of the requests, and 99 % of them, take no longer than this.",
        ),
    )
    saturation = (
        _panel("CPU", "cores", (f"sum by (pod) (rate(container_cpu_usage_seconds_total{{{pods}}}[5m]))", "{{pod}}"), width=4),
        _panel("CPU time refused because of the limit", "%", (f"100 * {throttled}", "{{pod}}"), width=4),
        _panel("Memory of the limit", "%", (f"100 * {memory}", "{{pod}}"), width=4),
    )
    restarts = f"sum by (pod) (increase(kube_pod_container_status_restarts_total{{{pods}}}[1h]))"
    release = (
        _panel("Pods of each release", "", (releases, "{{created_by_name}}"), width=4, description="The end of the name is the hash of the release."),
        _panel("Requests to a version that is being rolled out", "%", (f"100 * {queries.next_share(routed)}", "{{service}}"), width=4),
        _panel("Restarts within an hour", "", (restarts, "{{pod}}"), width=4),
    )
    return Dashboard("services", "Services", (Row("Requests", requests_row), Row("Saturation", saturation), Row("Releases", release)))


def _postgres() -> Dashboard:
    hits, reads = "sum by (datname) (rate(pg_stat_database_blks_hit[5m]))", "sum by (datname) (rate(pg_stat_database_blks_read[5m]))"
    return Dashboard(
        "postgresql",
        "PostgreSQL",
        (
            Row(
                "Sessions",
                (
                    _panel("Connections", "", ("sum by (datname) (pg_stat_activity_count)", "{{datname}}"), ("min(pg_settings_max_connections)", "limit")),
                    _panel("Connections by state", "", ("sum by (state) (pg_stat_activity_count)", "{{state}}")),
                    _panel("Longest transaction", "s", ("max by (datname) (pg_stat_activity_max_tx_duration)", "{{datname}}")),
                    _panel("Locks", "", ("sum by (mode) (pg_locks_count)", "{{mode}}")),
                ),
            ),
            Row(
                "Work",
                (
                    _panel("Transactions", "1/s", ("sum by (datname) (rate(pg_stat_database_xact_commit[5m]))", "{{datname}}"), width=4),
                    _panel("Rollbacks", "1/s", ("sum by (datname) (rate(pg_stat_database_xact_rollback[5m]))", "{{datname}}"), width=4),
                    _panel("Deadlocks within an hour", "", ("sum by (datname) (increase(pg_stat_database_deadlocks[1h]))", "{{datname}}"), width=4),
                    _panel("Reads from memory", "%", (f"100 * {hits} / ({hits} + {reads})", "{{datname}}")),
                    _panel("Size", "bytes", ("max by (datname) (pg_database_size_bytes)", "{{datname}}")),
                ),
            ),
        ),
    )


def _redis() -> Dashboard:
    hits, misses = (f"sum by (pod) (rate(redis_keyspace_{name}_total[5m]))" for name in ("hits", "misses"))
    return Dashboard(
        "redis",
        "Redis",
        (
            Row(
                "Caches",
                (
                    _panel("Requests that find a key", "%", (f"100 * {hits} / ({hits} + {misses})", "{{pod}}"), width=4),
                    _panel("Commands", "1/s", ("sum by (pod) (rate(redis_commands_processed_total[5m]))", "{{pod}}"), width=4),
                    _panel("Connections", "", ("sum by (pod) (redis_connected_clients)", "{{pod}}"), width=4),
                    _panel("Memory of the limit", "%", ("100 * redis_memory_used_bytes / redis_memory_max_bytes", "{{pod}}"), description="Full is normal."),
                    _panel("Evicted keys", "1/s", ("sum by (pod) (rate(redis_evicted_keys_total[5m]))", "{{pod}}")),
                ),
            ),
        ),
    )


def _mysql() -> Dashboard:
    reads, requests = (f"rate(mysql_global_status_innodb_buffer_pool_{name}[5m])" for name in ("reads", "read_requests"))
    connections = ("mysql_global_status_threads_connected", "{{pod}}"), ("min(mysql_global_variables_max_connections)", "limit")
    return Dashboard(
        "mysql",
        "MariaDB",
        (
            Row(
                "Databases",
                (
                    _panel("Queries", "1/s", ("rate(mysql_global_status_queries[5m])", "{{pod}}")),
                    _panel("Queries of more than 10 s within an hour", "", ("increase(mysql_global_status_slow_queries[1h])", "{{pod}}")),
                    _panel("Connections", "", *connections),
                    _panel("Reads from memory", "%", (f"100 * (1 - {reads} / {requests})", "{{pod}}")),
                ),
            ),
        ),
    )


def _amqp() -> Dashboard:
    return Dashboard(
        "amqp",
        "RabbitMQ",
        (
            Row(
                "Message brokers",
                (
                    _panel("Messages that wait", "", ("rabbitmq_queue_messages_ready", "{{pod}}"), width=4),
                    _panel("Messages without an acknowledgement", "", ("rabbitmq_queue_messages_unacked", "{{pod}}"), width=4),
                    _panel("Connections", "", ("rabbitmq_connections", "{{pod}}"), width=4),
                    _panel("Consumers", "", ("rabbitmq_consumers", "{{pod}}")),
                    _panel(
                        "Memory of the limit",
                        "%",
                        ("100 * rabbitmq_process_resident_memory_bytes / rabbitmq_resident_memory_limit_bytes", "{{pod}}"),
                        description="Above the limit, services that send messages wait.",
                    ),
                ),
            ),
        ),
    )


def _gateway() -> Dashboard:
    duration = "histogram_quantile(0.99, sum by (entrypoint, le) (rate(traefik_entrypoint_request_duration_seconds_bucket[5m])))"
    return Dashboard(
        "gateway",
        "Gateway",
        (
            Row(
                "Traffic",
                (
                    _panel("Requests by status", "req/s", ("sum by (code) (rate(traefik_entrypoint_requests_total[5m]))", "{{code}}")),
                    _panel("Duration of 99 %", "s", (duration, "{{entrypoint}}")),
                    _panel("Open connections", "", ("sum by (entrypoint) (traefik_open_connections)", "{{entrypoint}}")),
                    _panel(
                        "Bytes",
                        "bytes/s",
                        ("sum(rate(traefik_entrypoint_requests_bytes_total[5m]))", "received"),
                        ("sum(rate(traefik_entrypoint_responses_bytes_total[5m]))", "sent"),
                    ),
                ),
            ),
            Row(
                "Public host names, probed through the gateway (profile full)",
                (
                    _panel("Status", "", ('probe_http_status_code{job="probes"}', "{{instance}}"), width=4),
                    _panel("Duration", "s", ('probe_duration_seconds{job="probes"}', "{{instance}}"), width=4),
                    _panel("Certificate: time left", "days", ('(probe_ssl_earliest_cert_expiry{job="probes"} - time()) / 86400', "{{instance}}"), width=4),
                ),
            ),
            Row(
                "Configuration",
                (
                    _panel("Time since the last change", "s", ("time() - max by (pod) (traefik_config_last_reload_success)", "{{pod}}")),
                    _panel("Certificates: time left", "days", ("min by (cn) (traefik_tls_certs_not_after - time()) / 86400", "{{cn}}")),
                ),
            ),
        ),
    )


def _cluster() -> Dashboard:
    requested = 'sum by (node) (kube_pod_container_resource_requests{resource="cpu"}) / sum by (node) (kube_node_status_allocatable{resource="cpu"})'
    largest = 'topk(10, sum by (namespace, pod) (container_memory_working_set_bytes{container!=""}))'
    busiest = 'topk(10, sum by (namespace, pod) (rate(container_cpu_usage_seconds_total{container!=""}[5m])))'
    return Dashboard(
        "cluster",
        "Cluster",
        (
            Row(
                "Nodes",
                (
                    _panel("CPU", "%", (f"100 * {queries.NODE_USE['cpu']}", "{{node}}"), width=3),
                    _panel("CPU that pods request", "%", (f"100 * {requested}", "{{node}}"), width=3),
                    _panel("Memory", "%", (f"100 * {queries.NODE_USE['memory']}", "{{node}}"), width=3),
                    _panel("Disk", "%", (f"100 * {queries.NODE_USE['disk']}", "{{node}}"), width=3),
                ),
            ),
            Row(
                "Pods",
                (
                    _panel("Pods by phase", "", ("sum by (phase) (kube_pod_status_phase)", "{{phase}}"), width=4),
                    _panel("Most memory", "bytes", (largest, "{{namespace}}/{{pod}}"), width=4),
                    _panel("Most CPU", "cores", (busiest, "{{namespace}}/{{pod}}"), width=4),
                ),
            ),
            Row("Volumes", (_panel("Space in use", "%", (f"100 * (1 - {queries.VOLUME_FREE})", "{{namespace}}/{{persistentvolumeclaim}}"), width=12),)),
        ),
    )


def _delivery(namespace: str) -> Dashboard:
    here = f'namespace="{namespace}"'
    versions = f'count by (created_by_name) (last_over_time(kube_pod_info{{{here},created_by_kind="ReplicaSet"}}[1d]))'
    by_service = f'count by (service) (label_replace({versions}, "service", "$1", "created_by_name", "(.+)-[^-]+"))'
    waiting = "sum by (reason) (kube_pod_container_status_waiting_reason)"
    firing = 'ALERTS{alertstate="firing",alertname!="DeadMansSwitch"}'
    return Dashboard(
        "delivery",
        "Delivery",
        (
            Row(
                "Releases",
                (
                    _panel("Releases that ran within a day", "", (by_service, "{{service}}")),
                    _panel(
                        "Pods that are not of the new release, or not ready",
                        "",
                        (f"kube_deployment_spec_replicas{{{here}}} - kube_deployment_status_replicas_updated{{{here}}}", "{{deployment}}: old"),
                        (f"kube_deployment_status_replicas_unavailable{{{here}}}", "{{deployment}}: not ready"),
                    ),
                    _panel("Failed migrations and other jobs", "", (f"kube_job_status_failed{{{here}}}", "{{job_name}}")),
                    _panel("Containers that wait", "", (waiting, "{{reason}}"), _none(waiting)),
                ),
            ),
            Row(
                "Alerts",
                (
                    _panel(
                        "Alerts that fire",
                        "",
                        (f"count by (alertname, severity) ({firing})", "{{alertname}} ({{severity}})"),
                        _none(firing),
                        width=12,
                    ),
                ),
            ),
        ),
    )

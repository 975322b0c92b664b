# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expressions in PromQL that alerts and dashboards share."""

from __future__ import annotations

GATEWAY_SECONDS = 5
"""Time between two readings of the gateway's metrics. A rollout notices a bad version by them."""
GATEWAY = "ingress"
"""The role whose metrics describe the requests to all services."""

NODE_USE = {
    "cpu": 'sum by (node) (rate(node_cpu_usage_seconds_total[5m])) / sum by (node) (kube_node_status_allocatable{resource="cpu"})',
    "memory": 'sum by (node) (node_memory_working_set_bytes) / sum by (node) (kube_node_status_allocatable{resource="memory"})',
    "disk": 'max by (node) (container_fs_usage_bytes{id="/"} / container_fs_limit_bytes{id="/"})',
}
"""Share of each resource that a node uses."""

VOLUME_FREE = "kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes"

WINDOW_SECONDS = 300
"""The time over which requests are measured."""
_WINDOW = f"{WINDOW_SECONDS // 60}m"


def requests(selector: str) -> str:
    """Return the requests per second of each service, as the gateway counts them. ``selector``: conditions on labels."""
    return f"sum by (service) (rate(traefik_router_requests_total{{{selector}}}[{_WINDOW}]))"


def durations(selector: str) -> str:
    """Return the histogram of the durations of these requests."""
    return f"sum by (service, le) (rate(traefik_router_request_duration_seconds_bucket{{{selector}}}[{_WINDOW}]))"


def failures(selector: str) -> str:
    """Return those of these requests that fail."""
    return requests(f'{selector},code=~"5.."')


def duration(quantile: float, selector: str) -> str:
    """Return the seconds within which this share of them is answered."""
    return f"histogram_quantile({quantile}, {durations(selector)})"


def backend(namespace: str, service: str) -> str:
    """Return the condition for the requests that the gateway passes to a Kubernetes Service.

    Traefik names backends ``httproute-...-svc-<namespace>-<service>-<number>@...``, and before 3.7.6 ``<namespace>-<service>-http-<port>@...``.
    """
    return f'backend=~".+-svc-{namespace}-{service}-[0-9]+@.+|{namespace}-{service}-http-[0-9]+@.+"'


def next_share(selector: str) -> str:
    """Return the share of the requests that the new version of a service gets, beside the old one."""
    beside = f'{selector},backend=~".+-(next|canary)(-http)?-[0-9]+@.+"'
    return " / ".join(f"sum by (service) (rate(traefik_service_requests_total{{{chosen}}}[1m]))" for chosen in (beside, selector))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dashboard "Services" as a dashboard of CloudWatch for each service.

Panels on pods keep their queries. Those on requests ask the load balancer instead of the gateway.

Sources: CloudWatch user guide, "Dashboard Body Structure and Syntax" (text and chart widgets, the grid of 24 columns); aws-load-balancer-controller,
pkg/gateway/model/model_build_target_group.go (names of target groups).
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import boards
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.cloudwatch import Cluster, of_cluster, total
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import SERVICE, Config, Panel
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import Service

_HEIGHT = 6


def target_groups(namespace: str, service: Service) -> str:
    """Return a regular expression for the target groups of a service. Their names have eight letters of its route, or else of its Service."""
    return f"targetgroup/k8s-{_short(namespace)}-({'|'.join(sorted(_names(service)))})-.+" if service.routes else ""


def _names(service: Service) -> set[str]:
    return {_short(name) for name in (service.name, *service.routes)} if service.routes else set()


def _short(name: str) -> str:
    return re.sub("[^a-z0-9]", "", name)[:8]


def body(service: Service, services: Sequence[Service], cluster: Cluster, namespace: str, balancer: str) -> Config:
    """Create the body of a service's dashboard. CloudWatch places its widgets from left to right. ``balancer``: an ARN, or ""."""
    groups = target_groups(namespace, service) if balancer else ""
    alike = [other.name for other in services if groups and other.name != service.name and _names(other) & _names(service)]
    shared = f" The requests include those of {', '.join(alike)}, whose target groups have names that begin alike." if alike else ""
    widgets = [_text(f"# {service.name}\nSlipway overwrites changes to this dashboard.{shared}", 2)]
    for row in boards.boards(namespace, ())[0].rows:
        charts = [_chart(panel, queries) for panel in row.panels if (queries := _queries(panel, service, cluster, balancer, groups))]
        widgets += [_text(f"## {row.title}", 1), *charts] if charts else []
    return {"start": "-PT6H", "widgets": widgets}


def _queries(panel: Panel, service: Service, cluster: Cluster, balancer: str, groups: str) -> list[tuple[str, str]]:
    """Return each query with its label. Without one, CloudWatch names the lines by their series."""
    if not any("traefik_" in query.expr for query in panel.queries):
        return [(of_cluster(Cluster(cluster.name), query.expr.replace(SERVICE, service.name)), "") for query in panel.queries]
    if not groups:
        return []
    requests, failures, times = (total(balancer, metric, "5m", groups) for metric in ("RequestCount", "HTTPCode_Target_5XX_Count", "TargetResponseTime"))
    return {
        "Requests": [(f"{requests} / 300", "")],
        "Failed requests": [(f"100 * ({failures} or 0 * {requests}) / {requests}", "")],
        "Duration": [(f"histogram_quantile({share / 100}, sum({times}))", f"{share} %") for share in (50, 99)],
        # Each version has a target group of its own.
        "Requests to a version that is being rolled out": [(f"100 * {requests} / scalar(sum({requests}))", "")],
    }[panel.title]


def _text(markdown: str, height: int) -> Config:
    return {"type": "text", "width": 24, "height": height, "properties": {"markdown": markdown}}


def _chart(panel: Panel, queries: Sequence[tuple[str, str]]) -> Config:
    asked: list[dict[str, Any]] = [
        {"id": f"q{number}", "type": "cloudwatch-metrics", "language": "PromQL", "query": query, **({"label": label} if label else {})}
        for number, (query, label) in enumerate(queries)
    ]
    title = f"{panel.title} ({panel.unit})" if panel.unit else panel.title
    return {"type": "chart", "width": 2 * panel.width, "height": _HEIGHT, "properties": {"title": title, "view": "line", "data": {"queries": asked}}}

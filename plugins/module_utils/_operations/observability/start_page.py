# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that the start page needs besides its scripts: the expected services, all queries, the runbooks, and the look of Slipway's other pages.

The scripts are in ``roles/observability/files/otlp/page``. They contain no query, so the page measures as the alerts and dashboards do.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

import jinja2
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import TEMPLATES
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import PRIMARY
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import queries
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.queries import GATEWAY
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import alert, alerts, asleep, boards, dashboards, objectives, scrape
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import MonitoredEnvironment, Service

FRESH = "1m"
"""Older samples do not count. It is four times the interval of scrapes."""
TOLERATED = 0.05
"""The share of requests that may fail in a service without an objective."""

_RUNBOOKS = ROOT / alert.RUNBOOKS
_ICONS = ("good", "bad", "plan", "warn", "unknown", "asleep")
_SOURCES = {"objects": scrape.OBJECTS, "gateway": GATEWAY, "logs": "logs"}


def files(monitored: MonitoredEnvironment) -> dict[str, str]:
    """Return the texts of the files by name."""
    return {"start.json": json.dumps(plan(monitored), separators=(",", ":")), "page.css": (TEMPLATES / "page.css").read_text(), "icons.svg": _icons()}


def plan(monitored: MonitoredEnvironment) -> dict[str, Any]:
    """Return what to ask and what to expect. The size of a query does not grow with the number of services."""
    budgets = {budget.name: budget.query for service in monitored.services for budget in objectives.budgets(service)}
    return {
        "environment": monitored.environment,
        "namespace": monitored.namespace,
        "services": {service.name: _expected(service) for service in monitored.services},
        "counted": scrape.counts_requests(monitored),
        "figures": _together(_figures(monitored)),
        "budgets": _together(budgets),
        "fresh": FRESH,
        "least": objectives.LEAST / queries.WINDOW_SECONDS,
        "heartbeat": alerts.HEARTBEAT,
        "paging": [alert.PAGE, alert.CRITICAL],
        "dashboard": dashboards.vmui(boards.services(monitored.namespace), dashboards.SERVICE),
        "logs": f'kubernetes.pod_namespace:="{monitored.namespace}" "kubernetes.pod_labels.app.kubernetes.io/instance":="{dashboards.SERVICE}"',
        "runbooks": {f"{alert.RUNBOOKS}/{path.name}": path.read_text() for path in sorted(_RUNBOOKS.glob("*.md"))},
    }


def _expected(service: Service) -> dict[str, Any]:
    """``pods``: by process; that of the service itself has no name. ``tolerated``: the share of failed requests above which an alert would follow."""
    shares = [limit.share for limit in objectives.limits(service) if limit.objective.alert == objectives.ERRORS]
    return {
        "addresses": service.addresses,
        "pods": {"": service.replicas, **service.processes},
        "jobs": service.jobs,
        "tolerated": max(shares, default=TOLERATED),
        "budgets": [{"figure": budget.name, "allowed": budget.allowed, "text": budget.text} for budget in objectives.budgets(service)],
    }


def _figures(monitored: MonitoredEnvironment) -> dict[str, str]:
    here, every = f'namespace="{monitored.namespace}"', 'service!=""'
    ours = f'{here},label_app_kubernetes_io_managed_by="slipway",label_app_kubernetes_io_component=~"service|next|process|cron"'
    name = "label_app_kubernetes_io_name"
    copies = f'timestamp(kube_deployment_labels{{{here},{name}=~".+{PRIMARY}",label_app_kubernetes_io_managed_by=""}})'
    of_flagger = f'label_replace({copies},"{name}","$1","{name}","(.+){PRIMARY}")'
    counts = {"wanted": "spec_replicas", "pods": "status_replicas", "ready": "status_replicas_ready", "updated": "status_replicas_updated"}
    return {
        "now": "vector(time())",
        **{name: f'max(up{{job="{job}"}})' for name, job in _SOURCES.items()},
        # vmalert keeps showing its last alerts when it can't ask the store.
        "evaluated": f'max(last_over_time(ALERTS{{alertname="{alerts.HEARTBEAT}"}}[5m]))',
        "asleep": asleep.series(monitored.namespace),
        "muted": asleep.muting(monitored.namespace),
        # After a restart of the store, the series with the version before does not end at once.
        "deployments": f"topk by (deployment) (1, timestamp(kube_deployment_labels{{{ours}}}) or {of_flagger})",
        **{name: f"max by (deployment) (kube_deployment_{metric}{{{here}}})" for name, metric in counts.items()},
        "jobs": f"kube_cronjob_labels{{{ours}}}",
        "suspended": f"max by (cronjob) (kube_cronjob_spec_suspend{{{here}}})",
        "succeeded": f"max by (cronjob) (kube_cronjob_status_last_successful_time{{{here}}})",
        "requests": queries.requests(every),
        "failures": queries.failures(every),
        "duration": queries.duration(0.99, every),
        "next": queries.next_share(every),
    }


def _together(named: Mapping[str, str]) -> str:
    """Join queries, so that their results are of the same moment. The label ``figure`` tells them apart."""
    return " or ".join(f'label_replace({query}, "figure", "{name}", "", "")' for name, query in named.items())


def _icons() -> str:
    template = "{% from 'icons.html.j2' import icon %}{% for name in names %}<symbol id='{{ name }}'>{{ icon(name) }}</symbol>{% endfor %}"
    symbols = jinja2.Environment(loader=jinja2.FileSystemLoader(TEMPLATES), autoescape=True).from_string(template).render(names=_ICONS)
    return f'<svg xmlns="http://www.w3.org/2000/svg">{symbols}</svg>'

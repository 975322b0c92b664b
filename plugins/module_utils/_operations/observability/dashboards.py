# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dashboards as data, and their two forms: for the web page of victoria-metrics (vmui), and for Grafana.

Sources: app/vmui/README.md of VictoriaMetrics, section "Predefined dashboards"; Grafana's JSON model, version 39.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

Config = dict[str, Any]

COLUMNS = 12
SERVICE = "$service"
"""Stands for the services in an expression: a variable in Grafana, and all services in vmui, which has no variables."""

_HEIGHT = 8
_SOURCE = {"type": "prometheus", "uid": "${datasource}"}
_UNITS = {"%": "percent", "req/s": "reqps", "s": "s", "bytes": "bytes", "bytes/s": "Bps"}


@dataclass(frozen=True)
class Query:
    """``legend``: text with labels in double braces, or "" for all labels."""

    expr: str
    legend: str = ""


@dataclass(frozen=True)
class Panel:
    """A chart. ``width``: columns of 12."""

    title: str
    queries: tuple[Query, ...]
    unit: str = ""
    width: int = 6
    description: str = ""
    legend: bool = True


@dataclass(frozen=True)
class Row:
    title: str
    panels: tuple[Panel, ...]


@dataclass(frozen=True)
class Dashboard:
    """``name``: that of its files, without a suffix."""

    name: str
    title: str
    rows: tuple[Row, ...]


def rewritten(dashboard: Dashboard, change: Callable[[str], str]) -> Dashboard:
    """Change each expression. Leave out those for which ``change`` returns "", and the panels and rows that are empty then."""

    def queries(panel: Panel) -> tuple[Query, ...]:
        return tuple(replace(query, expr=expr) for query in panel.queries if (expr := change(query.expr)))

    rows = (Row(row.title, tuple(replace(panel, queries=found) for panel in row.panels if (found := queries(panel)))) for row in dashboard.rows)
    return replace(dashboard, rows=tuple(row for row in rows if row.panels))


def vmui(dashboard: Dashboard, services: str) -> Config:
    """Create the file for vmui. ``services``: regular expression for the names of all services."""
    return {
        "title": dashboard.title,
        "rows": [{"title": row.title, "panels": [_vmui_panel(panel, services) for panel in row.panels]} for row in dashboard.rows],
    }


def _vmui_panel(panel: Panel, services: str) -> Config:
    return {
        "title": panel.title,
        **({"description": panel.description} if panel.description else {}),
        **({"unit": panel.unit} if panel.unit else {}),
        "expr": [query.expr.replace(SERVICE, services) for query in panel.queries],
        "alias": [query.legend for query in panel.queries],
        "showLegend": panel.legend,
        "width": panel.width,
    }


def grafana(dashboard: Dashboard, services: str) -> Config:
    """Create the JSON model for an import into Grafana. It asks for the data source."""
    variables: list[Config] = [{"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus"}]
    if any(SERVICE in query.expr for row in dashboard.rows for panel in row.panels for query in panel.queries):
        names = services.split("|")
        everything = {"selected": True, "text": "All", "value": "$__all"}
        options = [everything, *({"selected": False, "text": name, "value": name} for name in names)]
        more = {"includeAll": True, "allValue": services, "multi": True, "current": everything, "options": options}
        variables.append({"name": SERVICE[1:], "label": "Service", "type": "custom", "query": ",".join(names), **more})
    return {
        # An import replaces the dashboard with the same uid, which has at most 40 letters and digits.
        "uid": hashlib.sha256(f"slipway {dashboard.name}".encode()).hexdigest()[:40],
        "title": dashboard.title,
        "tags": ["slipway"],
        "schemaVersion": 39,
        "time": {"from": "now-6h", "to": "now"},
        "refresh": "30s",
        "templating": {"list": variables},
        "panels": _grafana_panels(dashboard),
    }


def _grafana_panels(dashboard: Dashboard) -> list[Config]:
    """Place the panels from left to right. Grafana has 24 columns."""
    placed: list[Config] = []
    y = 0
    for row in dashboard.rows:
        placed.append({"id": len(placed) + 1, "type": "row", "title": row.title, "gridPos": {"h": 1, "w": 24, "x": 0, "y": y}, "panels": []})
        x, y = 0, y + 1
        for panel in row.panels:
            if x + panel.width > COLUMNS:
                x, y = 0, y + _HEIGHT
            placed.append(_grafana_panel(panel, len(placed) + 1) | {"gridPos": {"h": _HEIGHT, "w": 2 * panel.width, "x": 2 * x, "y": y}})
            x += panel.width
        y += _HEIGHT
    return placed


def _grafana_panel(panel: Panel, number: int) -> Config:
    return {
        "id": number,
        "type": "timeseries",
        "title": panel.title,
        "description": panel.description,
        "datasource": _SOURCE,
        "fieldConfig": {"defaults": {"unit": _UNITS.get(panel.unit, f"suffix: {panel.unit}" if panel.unit else "short")}, "overrides": []},
        "options": {"legend": {"showLegend": panel.legend, "displayMode": "list", "placement": "bottom"}},
        "targets": [
            {"refId": _letter(index), "datasource": _SOURCE, "expr": query.expr, "legendFormat": query.legend or "__auto"}
            for index, query in enumerate(panel.queries)
        ],
    }


def _letter(index: int) -> str:
    """Return A to Z, then A1 to Z1 and so on."""
    return f"{chr(ord('A') + index % 26)}{index // 26 or ''}"

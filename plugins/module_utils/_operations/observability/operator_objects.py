# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scrape jobs, rules and dashboards of an environment, as objects for a team's Prometheus operator and Grafana.

That Prometheus holds other series, too. So each target gets the label ``environment``, and each expression selects the series of this environment.
Sources: https://prometheus-operator.dev/docs/api-reference/api/, and the default values of the chart kube-prometheus-stack 88.5.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import promql
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import (
    boards,
    dashboards,
    expression,
    monitors,
    own_dashboards,
    rules,
    scrape,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import CRITICAL, PAGE, TICKET, Rule
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alerts import HEARTBEAT
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dashboards import Dashboard
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import MonitoredEnvironment
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.own_files import OwnFiles
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.scrape import Target

Config = dict[str, Any]

KINDS = (*monitors.KINDS, "PrometheusRule")
"""The kinds of ``monitors.API`` that the cluster must have."""

_SEVERITIES = {PAGE: CRITICAL, CRITICAL: CRITICAL, TICKET: "warning"}
"""The chart's alerts and its Alertmanager use these words, so a team's routes know them."""
_NOT_OURS = ("kube_node_", "node_cpu_", "node_memory_", "container_fs_", "vmalert_", "alertmanager_", "probe_")
"""Metrics without rules and panels here: the team watches its nodes and its monitoring, and no probes run."""
BORROWED = {"kube-state-metrics": "kube_pod_info", "kubelet": "container_memory_working_set_bytes"}
"""The team's own jobs that our rules and dashboards need, each with one of its metrics."""
_GROUP_KEYS = {"name": "name", "interval": "interval", "limit": "limit", "eval_delay": "query_offset"}
"""The keys of a group in vmalert that Prometheus has, too."""
_RULE_FILE = MIB // 2
"""Bytes of a PrometheusRule. The operator puts each into half of a ConfigMap."""


@dataclass(frozen=True)
class Grafana:
    """``labels``: those that Grafana's sidecar looks for; ``namespace``: where it looks, or "" for all namespaces."""

    labels: Mapping[str, str] = field(default_factory=lambda: {"grafana_dashboard": "1"})
    namespace: str = ""


@dataclass(frozen=True)
class Stack:
    """``labels``: those by which Prometheus selects monitors and rules; ``programs``: those of ours that run."""

    labels: Mapping[str, str]
    programs: tuple[str, ...] = (scrape.OBJECTS,)
    grafana: Grafana | None = field(default_factory=Grafana)


@dataclass(frozen=True)
class Rendered:
    objects: list[Config]
    targets: list[Target]
    warnings: list[str]


def render(monitored: MonitoredEnvironment, own: OwnFiles, stack: Stack) -> Rendered:
    """Create all objects. Raise ``InvalidInput`` if a team's file is too large for one."""
    namespaces = sorted({*_annotated(monitored), *(endpoint.namespace for endpoint in monitored.endpoints), *monitored.watched})
    monitored = replace(monitored, hostnames=(), watched=())  # each monitor names its own namespaces
    ours = {*stack.programs, *(endpoint.role for endpoint in monitored.endpoints)}
    targets = [target for target in scrape.targets(monitored, alertmanager=False) if target.job in ours or target.stage == "deploy"]

    def scoped(expr: str) -> str:
        return promql.scoped(expr, monitored.environment, namespaces)

    return Rendered(
        objects=[
            *(_object(monitored, kind, name, stack.labels, spec=spec) for kind, name, spec in _monitors(monitored, stack, namespaces)),
            *(_object(monitored, "PrometheusRule", name, stack.labels, spec=spec) for name, spec in _rule_files(monitored, own, targets, scoped)),
            *(_config_maps(monitored, own, stack.grafana, scoped) if stack.grafana else ()),
        ],
        targets=[replace(target, query=scoped(target.query)) for target in targets],
        warnings=[*_left_out(own), *(own_dashboards.doubts(own.exports) if stack.grafana else own.unshown)],
    )


def _object(monitored: MonitoredEnvironment, kind: str, name: str, labels: Mapping[str, str], namespace: str = "", **content: Any) -> Config:
    metadata = {"name": _name(monitored.environment, name), "namespace": namespace or monitored.monitoring, "labels": {**monitors.OURS, **labels}}
    return {"apiVersion": monitors.API if kind in KINDS else "v1", "kind": kind, "metadata": metadata, **content}


def _name(*parts: str) -> str:
    """Return a valid name. The hash keeps apart the parts that differ only in case, in signs, or at the end."""
    words = re.sub(r"[^a-z0-9]+", "-", "-".join(("slipway", *parts)).lower())
    return f"{words[:54].rstrip('-')}-{hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:8]}"


# -- monitors


def _annotated(monitored: MonitoredEnvironment) -> list[str]:
    """Return the namespaces in which pods may ask for a scrape by annotation."""
    return sorted({monitored.namespace, monitored.monitoring, f"{monitored.monitoring}-agents"})


def _monitors(monitored: MonitoredEnvironment, stack: Stack, namespaces: list[str]) -> Iterator[tuple[str, str, Config]]:
    """Yield the kind, name and spec of a monitor for each job, except those for nodes."""
    declared = iter(monitored.endpoints)
    for job in scrape.configuration(monitored)["scrape_configs"]:
        name, role = job["job_name"], job["kubernetes_sd_configs"][0]["role"]
        if role == "endpointslice":
            yield "ServiceMonitor", name, monitors.spec("ServiceMonitor", job, [next(declared).namespace], monitored.environment)
        elif name == scrape.OBJECTS and name in stack.programs:
            # The team's kube-state-metrics has the series kube_*, and its queries would count them twice. The program sees the whole cluster.
            only = [
                {"action": "keep", "source_labels": ["__name__"], "regex": "slipway_.+|node_textfile_mtime_seconds"},
                {"action": "drop", "if": f'{{__name__=~"slipway_backup_.+",namespace!~"{"|".join(namespaces)}"}}'},
            ]
            yield "PodMonitor", name, monitors.spec("PodMonitor", job | {"metric_relabel_configs": only}, [monitored.monitoring], monitored.environment)
        elif role == "pod" and name != scrape.OBJECTS:
            yield "PodMonitor", name, monitors.spec("PodMonitor", job, _annotated(monitored), monitored.environment)


# -- rules


def _is_ours(expr: str) -> bool:
    return not any(metric.startswith(_NOT_OURS) for metric in expression.metrics(expr))


def _rule_files(monitored: MonitoredEnvironment, own: OwnFiles, targets: list[Target], scoped: Callable[[str], str]) -> Iterator[tuple[str, Config]]:
    borrowed = [Target(job, "", 0, 1, "provision", f"count({metric})") for job, metric in BORROWED.items()]
    # A metric that a team records with its own value for the label would otherwise count as that of another environment.
    whole = {rule["record"] for group in own.groups for _, rule in group.rules() if "record" in rule and "environment" in rule["labels"]}
    for name, content in rules.files(monitored, [*targets, *borrowed], own.rules, metricsql=False).items():
        groups = []
        for group in content["groups"]:
            if name in own.rules:
                found = [rule | {"expr": promql.scoped_loosely(rule["expr"], monitored.environment, whole)} for rule in group["rules"]]
            else:
                found = [rule | {"expr": scoped(rule["expr"])} for rule in group["rules"] if rule.get("alert") != HEARTBEAT and _is_ours(rule["expr"])]
            if found:
                keys = {theirs: group[ours] for ours, theirs in _GROUP_KEYS.items() if ours in group}
                groups.append(keys | {"rules": [_rule(rule, group, monitored.namespace) for rule in found]})
        if (size := len(json.dumps(groups))) > _RULE_FILE:
            raise InvalidInput(f"{name} has {size // 1024} KiB of rules, and a PrometheusRule holds {_RULE_FILE // 1024} KiB: split it into several files")
        if groups:
            yield name.removesuffix(".rules.yml"), {"groups": groups}


def _rule(rule: Rule, group: Config, namespace: str) -> Rule:
    """Add the labels that vmalert adds. Prometheus 2 has no labels for a group, and no signs in their names."""
    labels, texts = _plain(group["labels"] | rule.get("labels", {})), _plain(rule.get("annotations", {}))
    if "alert" in rule:
        # The chart's Alertmanager groups and inhibits by namespace, so that alerts without one would hide those of other environments.
        labels = {"alertgroup": group["name"], "namespace": f'{{{{ or $labels.namespace "{namespace}" }}}}'} | labels
        if severity := _SEVERITIES.get(labels.get("severity", "").lower()):
            labels["severity"] = severity
    return rule | {"labels": labels} | ({"annotations": texts} if texts else {})


def _plain(values: Mapping[str, str]) -> dict[str, str]:
    return {re.sub(r"\W", "_", name): value for name, value in values.items()}


def _left_out(own: OwnFiles) -> Iterator[str]:
    for group in own.groups:
        for key in sorted(group.data.keys() - {*_GROUP_KEYS, "rules", "labels", "type"}):
            yield str(group.document.at_key((*group.path, key), "is left out, because only vmalert reads it"))


# -- dashboards


def _config_maps(monitored: MonitoredEnvironment, own: OwnFiles, grafana: Grafana, scoped: Callable[[str], str]) -> Iterator[Config]:
    """Yield a ConfigMap for each dashboard. The sidecar writes the keys of all ConfigMaps into one folder."""
    platform = boards.boards(monitored.namespace, {endpoint.role for endpoint in monitored.endpoints})
    shown = [
        *(dashboards.rewritten(board, lambda expr: scoped(expr) if _is_ours(expr) else "") for board in platform),
        *(dashboards.rewritten(board, lambda expr: promql.scoped_loosely(expr, monitored.environment)) for board in own.dashboards),
    ]
    titles = Counter(board.title for board in shown)
    files = {board.name: (_name(monitored.environment, board.name), _model(monitored, board, titles[board.title] > 1)) for board in shown}
    # A team's file has the same uid in each environment. With one key, Grafana gets it once; two would stop its updates of all dashboards.
    files |= {export.name: (_name(export.name), own_dashboards.fitted(export)) for export in own.exports}
    for name, (key, text) in files.items():
        yield _object(monitored, "ConfigMap", name, grafana.labels, grafana.namespace, data={f"{key}.json": text})


def _model(monitored: MonitoredEnvironment, board: Dashboard, has_twin: bool) -> str:
    """Return the JSON for Grafana, with a uid and a title that no other dashboard has."""
    title = f"{board.title} ({monitored.environment}, {board.name})" if has_twin else f"{board.title} ({monitored.environment})"
    return json.dumps(dashboards.grafana(replace(board, name=f"{monitored.environment} {board.name}", title=title), monitored.routed), indent=2)

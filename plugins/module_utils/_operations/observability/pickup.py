# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether a team's Prometheus operator would pick up our monitors and rules, and with which labels.

Source: PrometheusSpec in https://prometheus-operator.dev/docs/api-reference/api/. A missing selector selects no object, or only Prometheus' own namespace.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import monitors
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.operator_objects import KINDS

_SELECTORS = {"ServiceMonitor": "serviceMonitor", "PodMonitor": "podMonitor", "PrometheusRule": "rule"}


@dataclass(frozen=True)
class Pickup:
    """``labels``: those for monitors and rules; ``certain``: a Prometheus object selects them."""

    labels: dict[str, str]
    certain: bool = False
    obstacles: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def look(client: Client, theirs: str, ours: str, labels: Mapping[str, str] | None) -> Pickup:
    """``theirs``, ``ours``: the namespaces of Prometheus and of our objects. ``labels``: those of the inventory, if it has any."""
    given = dict(labels or {})
    if missing := [name for name in KINDS if client.kind(monitors.API, name) is None]:
        advice = "install the Prometheus operator, for example with the chart kube-prometheus-stack, or write observability_provider: local"
        return Pickup(given, obstacles=[f"the cluster lacks the kinds {', '.join(missing)} of {monitors.API}: {advice}"])
    kind = client.kind(monitors.API, "Prometheus")
    try:
        found = client.find(kind) if kind else []
        own = [each for each in found if each["metadata"]["namespace"] == theirs]
        empty = not own and not client.find(POD, theirs)
    except Denied:
        found, own, empty = [], [], False
    if empty:
        others = ", ".join(sorted({each["metadata"]["namespace"] for each in found}))
        advice = f"write that of Prometheus' pods{f' ({others})' if others else ''}, which may then read the metrics"
        return Pickup(given, obstacles=[f"observability_prometheus.namespace is {theirs}, where no pod runs: {advice}"])
    if not own:
        doubt = f"no Prometheus object can be read in the namespace {theirs}, so it is unknown whether anything evaluates the alerts"
        return Pickup(given, warnings=[f"{doubt}; look for the PrometheusRules of the namespace {ours} on its page of rules"])
    live = client.get(NAMESPACE, None, ours) or {"metadata": {}}
    of_namespace = {NAMESPACE_NAME: ours, **(live["metadata"].get("labels") or {})}
    return min((judge(each, of_namespace, labels) for each in own), key=lambda each: len(each.obstacles))


def judge(prometheus: Object, of_namespace: Mapping[str, str], labels: Mapping[str, str] | None) -> Pickup:
    """Without ``labels``, take those that the selectors ask for."""
    chosen = dict(label for prefix in _SELECTORS.values() for label in _asked(prometheus["spec"].get(f"{prefix}Selector"))) if labels is None else dict(labels)
    name = "Prometheus {namespace}/{name}".format(**prometheus["metadata"])
    obstacles = [f"{name} {text}" for text in _obstacles(prometheus["spec"], of_namespace, {**monitors.OURS, **chosen})]
    return Pickup(chosen, not obstacles, obstacles)


def _asked(selector: Object | None) -> Iterator[tuple[str, str]]:
    for rule in (selector or {}).get("matchExpressions") or ():
        if rule["operator"] in ("In", "Exists"):
            yield rule["key"], (rule.get("values") or ["true"])[0]
    yield from ((selector or {}).get("matchLabels") or {}).items()


def _obstacles(spec: Object, of_namespace: Mapping[str, str], labels: Mapping[str, str]) -> Iterator[str]:
    ours = of_namespace[NAMESPACE_NAME]
    for kind, prefix in _SELECTORS.items():
        objects, places = spec.get(f"{prefix}Selector"), spec.get(f"{prefix}NamespaceSelector")
        if objects is None:
            yield f"takes no {kind}: set its {prefix}Selector"
        elif not selects(objects, labels):
            yield f"takes only a {kind} with {json.dumps(objects)}: write such labels in observability_prometheus.labels, or remove that key"
        if places is None:
            yield f"takes a {kind} only from its own namespace: set its {prefix}NamespaceSelector to one that selects {ours}"
        elif not selects(places, of_namespace):
            yield f"takes a {kind} only from namespaces with {json.dumps(places)}: create the namespace {ours} with such labels"
    for key in ("ignoreNamespaceSelectors", "enforcedNamespaceLabel"):
        if spec.get(key):
            yield f"has {key}, which confines monitors or rules to the namespace {ours}; Slipway's cover all namespaces of the environment"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the logs, metrics, dashboards and alerts of others are about the workloads."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.availability import takes_pods
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    each_workload,
    labels_of,
    matches,
    name_of,
    notes_of,
    ports_of,
    selecting,
    selects_namespace,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.tools import installed, program_of, running
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects

_LOGS = (
    "fluent-bit",
    "aws-for-fluent-bit",
    "fluentd",
    "fluentd-kubernetes-daemonset",
    "promtail",
    "vector",
    "filebeat",
    "alloy",
)
_FOLDERS = ("", "/var", "/var/log", "/var/log/pods", "/var/log/containers")
_LEFT_OUT = {("fluentbit.io/exclude", "true"), ("vector.dev/exclude", "true"), ("co.elastic.logs/enabled", "false")}
_SCRAPERS = ("prometheus", "victoria-metrics", "vmagent")
_AGENTS = ("cloudwatch-agent", "metricbeat")
_PROMETHEUS, _VICTORIA = "monitoring.coreos.com", "operator.victoriametrics.com"
_MONITORS = (
    f"ServiceMonitor.{_PROMETHEUS}",
    f"PodMonitor.{_PROMETHEUS}",
    f"VMServiceScrape.{_VICTORIA}",
    f"VMPodScrape.{_VICTORIA}",
)
_SELECTED_BY = {"ServiceMonitor": "serviceMonitor", "PodMonitor": "podMonitor", "PrometheusRule": "rule"}
_SERIES = re.compile(r"(?<![\w:])([a-zA-Z_:][\w:]{0,200})\s*(?:\{([^{}]{0,1000})\})?")
_QUERY = re.compile(r'"expr":\s*"((?:[^"\\]|\\.)*)"')
_MATCHER = re.compile(r"(\w+)\s*(=~|!~|!=|=)\s*[\"']([^\"']*)[\"']")
_OF_ALL_PODS = re.compile(r"kube_(?:pod|deployment|statefulset|daemonset)_|container_(?:cpu|memory)_|up\Z")
_NAMING = ("job", "service", "app", "application", "deployment", "statefulset", "workload", "pod", "container")
_COLLECTORS = ("kube-state-metrics", "kubelet", "cadvisor", "kubernetes-cadvisor")

Judge = Callable[[AuditContext, Workload], Iterable[Fact]]


def _with(context: AuditContext, tool: Sequence[Fact], judge: Judge) -> Iterator[Fact]:
    """A tool that runs holds only together with the evidence for each lasting workload."""
    if not tool[0].good:
        yield from tool
        return
    facts = list(each_workload(context, lambda context, one: judge(context, one) if one.lasting else ()))
    yield from facts
    yield from tool if any(not fact.fallback for fact in facts) else ()


def logs(context: AuditContext) -> Iterator[Fact]:
    return _with(context, running(context, _LOGS, "a log agent on the nodes", ["DaemonSet"]), _logged)


def _reads_logs(agent: Workload) -> bool:
    """Alloy can also ask the API server for them."""
    paths = [dig(one, "hostPath").get("path", "").rstrip("/") for one in agent.volumes if "hostPath" in one]
    return program_of(agent, _LOGS) == "alloy" or any(path in _FOLDERS for path in paths)


def _agents(context: AuditContext) -> tuple[list[Workload], set[str]]:
    """Return the agents that read the logs of pods, and the nodes of their ready pods."""
    agents = list(filter(_reads_logs, installed(context, _LOGS, ["DaemonSet"])))
    own = [one for each in agents for one in context.cluster.workloads(each.namespace) if str(one) == str(each)]
    return agents, {pod["spec"].get("nodeName") for one in own for pod in one.pods if is_ready(pod)}


def _nodes(context: AuditContext) -> int:
    return sum(map(takes_pods, context.cluster.everywhere("Node")))


def _logged(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    agents, nodes = context.once("log agents", lambda: _agents(context))
    if not agents:
        yield unknown("cluster", "its log agent mounts no folder with the logs of pods")
        return
    states = [dig(one.object, "status") for one in agents]
    ready, wanted = (sum(one.get(key, 0) for one in states) for key in ("numberReady", "desiredNumberScheduled"))
    used = {node for pod in workload.pods if (node := pod["spec"].get("nodeName"))}
    notes, look = notes_of(workload.template), f"kubectl describe -n {agents[0].namespace} DaemonSet {agents[0].name}"
    if ready < wanted:
        yield failed(agents[0], f"is ready on {ready} of {wanted} nodes", look)
    elif nodes and used - nodes:
        yield failed(workload, f"has a pod on the node {min(used - nodes)}, where no log agent is ready", look)
    elif not (nodes and used) and ready < context.once("nodes", lambda: _nodes(context)):
        yield unknown(workload, f"may run on a node without a log agent: only {ready} have one", look)
    elif _LEFT_OUT & (notes | workload.labels).items():
        yield unknown(workload, "asks the log agent to leave it out")
    else:
        coverage = Coverage.of(f"the nodes of {agents[0]}", without=["the agent's filters, and whether lines arrive"])
        yield configured(workload, "a log agent is ready on its nodes", coverage)


def metrics(context: AuditContext) -> Iterator[Fact]:
    return _with(context, running(context, (*_SCRAPERS, *_AGENTS), "a collector of metrics"), _scraped)


def _all(context: AuditContext, *kinds: str) -> list[Object]:
    return [one for kind in kinds for one in context.cluster.everywhere(kind)]


def _is_read(context: AuditContext, one: Object) -> bool:
    """Tell whether a Prometheus of the operator selects a monitor or a file of rules."""
    key, home = _SELECTED_BY.get(one["kind"]), one["metadata"]["namespace"]
    servers = _all(context, f"Prometheus.{_PROMETHEUS}", f"PrometheusAgent.{_PROMETHEUS}")
    for server in servers if key else ():
        wanted, places = (server["spec"].get(f"{key}{end}Selector") for end in ("", "Namespace"))
        near = server["metadata"]["namespace"] == home if places is None else selects_namespace(context, places, home)
        if near and wanted is not None and selects(wanted, labels_of(one)):
            return True
    return not key or not servers  # VictoriaMetrics converts them


def _monitors(context: AuditContext, namespace: str) -> dict[tuple[str, ...], list[Object]]:
    """Return the monitors by a label that they need, which keeps the time linear."""

    def looks_here(one: Object) -> bool:
        places = dig(one, "spec", "namespaceSelector")
        return bool(places.get("any")) or namespace in (places.get("matchNames") or [one["metadata"]["namespace"]])

    index: dict[tuple[str, ...], list[Object]] = {}
    for one in (one for one in _all(context, *_MONITORS) if looks_here(one) and _is_read(context, one)):
        index.setdefault(max(dig(one, "spec", "selector", "matchLabels").items(), default=()), []).append(one)
    return index


def _scrapes(monitor: Object, workload: Workload, services: Sequence[Object]) -> bool:
    """A monitor must select the pods or their Service, and name one of their ports."""
    spec = monitor["spec"]
    wanted = {each.get("port") for each in spec.get("endpoints") or spec.get("podMetricsEndpoints") or []}
    if "Pod" in monitor["kind"]:
        ports = {port for one in workload.containers for port in ports_of(one)}
        return selects(dig(spec, "selector"), workload.labels) and bool(wanted & {None, *ports})
    selected = [one for one in services if selects(dig(spec, "selector"), labels_of(one))]
    return any(wanted & {None, port.get("name")} for one in selected for port in one["spec"].get("ports") or [])


def _scraped(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    services = selecting(context, "Service", workload)
    monitors = context.once(f"monitors of {workload.namespace}", lambda: _monitors(context, workload.namespace))
    keys = [(), *(label for one in (workload.template, *services) for label in labels_of(one).items())]
    found = [named(one) for key in keys for one in monitors.get(key, ()) if _scrapes(one, workload, services)]
    # A Prometheus of the operator ignores annotations.
    if any(notes_of(one).get("prometheus.io/scrape") == "true" for one in (workload.template, *services)):
        servers = context.cluster.everywhere(f"Prometheus.{_PROMETHEUS}")
        if not servers or any(one["spec"].get("additionalScrapeConfigs") for one in servers):
            found.append("the annotation prometheus.io/scrape")
    agents = context.once("agents", lambda: running(context, _AGENTS, "an agent", ["DaemonSet"]))
    found += [fact.subject for fact in agents if fact.good]
    if found:
        coverage = Coverage.of(found[0], without=["the collector's own configuration, and whether samples arrive"])
        yield configured(workload, f"its metrics are collected by {found[0]}", coverage)
    else:
        yield unknown(workload, "no monitor that a collector reads, and no annotation, was seen to select it")


@dataclass
class _Queries:
    """The sources of the queries about a namespace: by the name that they ask for, or under "" if they ask for all."""

    namespace: str
    sources: dict[str, str] = field(default_factory=dict)

    def add(self, source: Object, query: str) -> None:
        for metric, inside in _SERIES.findall(query):
            matchers = _MATCHER.findall(inside)
            places = [(sign, _patterns(value)) for label, sign, value in matchers if label.endswith("namespace")]
            if any(matches(self.namespace, patterns) == sign.startswith("!") for sign, patterns in places):
                continue
            asked = [value for label, sign, value in matchers if label in _NAMING and "!" not in sign]
            names = {name.rstrip("-*") for value in asked for name in _patterns(value)} - {"", *_COLLECTORS}
            here = any(self.namespace in patterns for _, patterns in places)
            for name in names or ([""] if here or _OF_ALL_PODS.match(metric) else []):
                self.sources.setdefault(name.removeprefix(f"{self.namespace}/"), named(source))

    def about(self, context: AuditContext, workload: Workload) -> str:
        names = (workload.name, *map(name_of, selecting(context, "Service", workload)), "")
        return next((self.sources[name] for name in names if name in self.sources), "")


def _patterns(value: str) -> list[str]:
    """Return the alternatives of an expression as patterns of a shell. A variable of a dashboard fits everything."""
    return re.sub(r"\.[*+]|\$\w+", "*", value).strip("^$()").split("|")


def _asked(find: Callable[[], Iterable[tuple[Object, str]]], what: str, gap: str) -> Judge:
    def judge(context: AuditContext, workload: Workload) -> Iterator[Fact]:
        def read() -> _Queries:
            queries = _Queries(workload.namespace)
            for source, query in context.once(what, lambda: list(find())):
                queries.add(source, re.sub(r"\$\{(\w+)[^}]*\}", r"$\1", query))
            return queries

        if source := context.once(f"{what} of {workload.namespace}", read).about(context, workload):
            yield configured(workload, f"{source} has a query about it", Coverage.of(source, without=[gap]))
        else:
            yield unknown(workload, f"no {what} was seen to ask for its metrics")

    return judge


def dashboards(context: AuditContext) -> Iterator[Fact]:
    def find() -> Iterator[tuple[Object, str]]:
        homes = [one.namespace for one in installed(context, ["grafana"])]
        maps = context.cluster.visible("ConfigMap", list(dict.fromkeys([*homes, *context.namespaces])))
        maps = [one for one in maps if "grafana_dashboard" in labels_of(one)]
        files = [(one, text) for one in maps for text in dig(one, "data").values()]
        boards = _all(context, "GrafanaDashboard.grafana.integreatly.org")
        files += [(one, dig(one, "spec").get("json", "")) for one in boards]
        for one, text in files:
            yield from ((one, query.replace('\\"', '"')) for query in _QUERY.findall(text))

    judge = _asked(find, "dashboard", "whether the queries find data")
    return _with(context, running(context, ["grafana"], "Grafana"), judge)


def alerts(context: AuditContext) -> Iterator[Fact]:
    def find() -> Iterator[tuple[Object, str]]:
        files = _all(context, f"PrometheusRule.{_PROMETHEUS}", f"VMRule.{_VICTORIA}")
        for one in (one for one in files if _is_read(context, one)):
            rules = [rule for group in dig(one, "spec").get("groups") or [] for rule in group.get("rules") or []]
            yield from ((one, str(rule.get("expr", ""))) for rule in rules if "alert" in rule)

    judge = _asked(find, "alert rule", "the receivers of the alerts")
    return _with(context, running(context, ["alertmanager"], "an Alertmanager"), judge)

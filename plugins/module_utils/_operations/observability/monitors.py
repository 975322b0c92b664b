# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the Prometheus operator's objects ServiceMonitor and PodMonitor into scrape jobs, and back.

Source: https://prometheus-operator.dev/docs/api-reference/api/
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.scrape import INTERVAL, LABEL_LIMIT

Config = dict[str, Any]

API = "monitoring.coreos.com/v1"
OURS = {PART_OF: "slipway", COMPONENT: "observability"}
"""Labels of the objects that Slipway writes for a team's Prometheus. Our own store has these jobs already."""


@dataclass(frozen=True)
class _Form:
    """Differences between the kinds: key of the endpoints, role of the discovery, and the discovered labels for objects and ports."""

    endpoints: str
    role: str
    labels: str
    port: str


_META = "__meta_kubernetes"
KINDS = {
    "ServiceMonitor": _Form("endpoints", "endpointslice", f"{_META}_service", f"{_META}_endpointslice_port_name"),
    "PodMonitor": _Form("podMetricsEndpoints", "pod", f"{_META}_pod", f"{_META}_pod_container_port_name"),
}
_COPIED = {"path": "metrics_path", "scheme": "scheme", "interval": "scrape_interval", "scrapeTimeout": "scrape_timeout", "params": "params"}
_KNOWN = {*_COPIED, "port", "targetPort", "portNumber", "honorLabels", "relabelings", "metricRelabelings", "tlsConfig", "filterRunning"}
"""Keys of an endpoint. Those for credentials are missing: victoria-metrics reads no secrets of other namespaces."""


def jobs(monitors: Iterable[Mapping[str, Any]], limits: Config) -> tuple[list[Config], list[str]]:
    """Return the scrape jobs, and a warning for each endpoint that is ignored. ``limits`` are added to each job."""
    found, ignored = [], []
    for monitor in monitors:
        form, metadata, spec = KINDS[monitor["kind"]], monitor["metadata"], monitor["spec"]
        if OURS.items() <= (metadata.get("labels") or {}).items():
            continue
        name = f"{monitor['kind']} {metadata['namespace']}/{metadata['name']}"
        for index, endpoint in enumerate(spec.get(form.endpoints) or ()):
            if unsupported := _unsupported(endpoint):
                ignored.append(f"{name}: {form.endpoints}[{index}] is ignored, because `{unsupported}` is not supported")
                continue
            relabel = [
                *_selected(form, metadata["namespace"], spec),
                _port(form, endpoint),
                *_labels(form, monitor),
                *map(_relabeling, endpoint.get("relabelings") or ()),
            ]
            found.append(
                {
                    "job_name": f"{name}/{index}",
                    "kubernetes_sd_configs": [{"role": form.role}],
                    **limits,
                    **{ours: endpoint[theirs] for theirs, ours in _COPIED.items() if endpoint.get(theirs)},
                    **({"honor_labels": True} if endpoint.get("honorLabels") else {}),
                    **({"tls_config": {"insecure_skip_verify": True}} if (endpoint.get("tlsConfig") or {}).get("insecureSkipVerify") else {}),
                    "relabel_configs": relabel,
                    "metric_relabel_configs": [_relabeling(rule) for rule in endpoint.get("metricRelabelings") or ()],
                }
            )
    return found, ignored


def _unsupported(endpoint: Mapping[str, Any]) -> str:
    """Return the first key with a value that no job can have here, or ""."""
    other = [key for key, value in endpoint.items() if value and key not in _KNOWN]
    other += [f"tlsConfig.{key}" for key, value in (endpoint.get("tlsConfig") or {}).items() if value and key != "insecureSkipVerify"]
    return other[0] if other else ""


def _selected(form: _Form, own: str, spec: Mapping[str, Any]) -> Iterator[Config]:
    """Select namespaces and objects."""
    namespaces = spec.get("namespaceSelector") or {}
    if not namespaces.get("any"):
        yield _select("keep", f"{_META}_namespace", "|".join(map(re.escape, namespaces.get("matchNames") or [own])))
    selector = spec.get("selector") or {}
    for label, value in (selector.get("matchLabels") or {}).items():
        yield _select("keep", _label(form, label), re.escape(value))
    for rule in selector.get("matchExpressions") or ():
        label, values = _label(form, rule["key"]), "|".join(map(re.escape, rule.get("values") or ()))
        present = label.replace("_label_", "_labelpresent_", 1)
        match rule["operator"]:
            case "In":
                yield _select("keep", label, values)
            case "NotIn":
                yield _select("drop", label, values)
            case "Exists":
                yield _select("keep", present, "true")
            case "DoesNotExist":
                yield _select("drop", present, "true")
    yield _select("drop", f"{_META}_pod_phase", "Pending|Succeeded|Failed")


def _port(form: _Form, endpoint: Mapping[str, Any]) -> Config:
    """Select the port by its name, or by the number that the container opens."""
    if endpoint.get("port"):
        return _select("keep", form.port, re.escape(endpoint["port"]))
    port = str(endpoint.get("portNumber") or endpoint.get("targetPort") or ".+")
    return _select("keep", f"{_META}_pod_container_port_{'number' if port.isdecimal() else 'name'}", port)


def _labels(form: _Form, monitor: Mapping[str, Any]) -> Iterator[Config]:
    """Add the labels that the operator adds."""
    copied = {"namespace": "namespace", "pod_name": "pod", "pod_node_name": "node", "service_name": "service", "pod_container_name": "container"}
    for source, target in copied.items():
        yield _copy(f"{_META}_{source}", target)
    yield _copy(form.port, "endpoint")
    yield {"target_label": "job", "replacement": f"{monitor['metadata']['namespace']}/{monitor['metadata']['name']}"}
    yield _copy(f"{_META}_service_name", "job")
    if monitor["spec"].get("jobLabel"):
        yield _copy(_label(form, monitor["spec"]["jobLabel"]), "job")


def _relabeling(rule: Mapping[str, Any]) -> Config:
    """Convert a rule. Its keys are those of Prometheus in another spelling: ``sourceLabels`` is ``source_labels``."""
    return {re.sub(r"[A-Z]", lambda capital: f"_{capital[0].lower()}", key): value.lower() if key == "action" else value for key, value in rule.items()}


def _label(form: _Form, label: str) -> str:
    return f"{form.labels}_label_{re.sub(r'[^a-zA-Z0-9_]', '_', label)}"


def _select(action: str, source: str, regex: str) -> Config:
    return {"action": action, "source_labels": [source], "regex": regex}


def _copy(source: str, target: str) -> Config:
    return {"source_labels": [source], "regex": "(.+)", "target_label": target}


# -- from a job to a monitor


def spec(kind: str, job: Config, namespaces: list[str], environment: str) -> Config:
    """Create the spec of a monitor that yields the same series as one of our jobs. It selects by the job's relabelling, within the namespaces."""
    # The operator's own labels would push those of the series aside: the gateway's `service` would become `exported_service`.
    first = [
        {"action": "labeldrop", "regex": "container|endpoint|namespace|pod|service"},
        {"target_label": "job", "replacement": job["job_name"]},
        {"target_label": "environment", "replacement": environment},
    ]
    endpoint = {
        "interval": INTERVAL,
        **{theirs: job[ours] for theirs, ours in _COPIED.items() if ours in job},
        **({"honorLabels": True} if job.get("honor_labels") else {}),
        "relabelings": _for_operator([*first, *job["relabel_configs"]]),
        "metricRelabelings": _for_operator(job.get("metric_relabel_configs", ())),
    }
    return {
        "namespaceSelector": {"matchNames": namespaces},
        "selector": {},
        "sampleLimit": job["sample_limit"],
        "labelLimit": LABEL_LIMIT,
        KINDS[kind].endpoints: [{key: value for key, value in endpoint.items() if value}],
    }


def _for_operator(rules: Iterable[Config]) -> list[Config]:
    plain = (each for rule in rules for each in (_without_if(rule) if "if" in rule else [rule]))
    return [{"action": "replace"} | {re.sub(r"_(.)", lambda part: part[1].upper(), key): value for key, value in rule.items()} for rule in plain]


def _without_if(rule: Config) -> list[Config]:
    """Spell out VictoriaMetrics' ``if``. Prometheus can't negate a regular expression, so a label marks the exceptions for a moment."""
    conditions, mark = re.findall(r'(\w+)(=~|!~)"([^"]*)"', rule["if"]), "__tmp_exception"
    if len(conditions) != rule["if"].count('"') // 2:
        raise ValueError(f"only =~ and !~ can be spelt out: {rule['if']}")
    wanted = [(label, regex) for label, operator, regex in conditions if operator == "=~"]
    marks = [{"source_labels": [label], "regex": regex, "target_label": mark, "replacement": "1"} for label, operator, regex in conditions if operator == "!~"]
    chosen = {"source_labels": [mark, *(label for label, _ in wanted)], "regex": "".join(f";(?:{regex})" for _, regex in wanted)}
    return [*marks, {"action": rule["action"], **chosen}, {"action": "labeldrop", "regex": mark}]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that several judges share: visit each workload, and find the objects that select it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, fallback, guarded, passed_over, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects

_LATER = "audit it when services run there"
_WATCHED = re.compile(r"metric|prom(?:etheus)?\b|monitoring|telemetry|health|probe|liveness|readiness|pprof|exporter")
"""The name of a port for monitoring."""
_Index = dict[tuple[str, ...], dict[tuple[str | None, ...], list[tuple[Object, Object]]]]


def each_workload(context: AuditContext, judge: Callable[[AuditContext, Workload], Iterable[Fact]]) -> Iterator[Fact]:
    """Judge each workload. Kinds that can't be read leave the item unknown, and so do namespaces in which the judge finds nothing to say."""
    for namespace in context.namespaces:
        facts = [unknown(gap.facts["subject"], gap.message, gap.facts["fix"]) for gap in context.cluster.gaps(namespace)]
        facts += [fact for one in context.cluster.workloads(namespace) for fact in guarded(one, partial(judge, context, one))]
        subject = f"Namespace {namespace}"
        if context.cluster.workloads(namespace):
            yield from facts or [fallback(unknown(subject, "has nothing that this applies to"))]
        else:
            yield from facts or [replace(passed_over(subject, "has no workloads"), fix=_LATER)]


def each_namespace(context: AuditContext, judge: Callable[[AuditContext, str], Iterable[Fact]]) -> Iterator[Fact]:
    for namespace in context.namespaces:
        yield from guarded(f"Namespace {namespace}", partial(judge, context, namespace))


def selecting(context: AuditContext, kind: str, workload: Workload) -> list[Object]:
    """Return the Services, NetworkPolicies or PodDisruptionBudgets that select a workload's pods. The index keeps the time linear."""
    index: _Index = context.once(f"{kind} in {workload.namespace}", lambda: _indexed(context.cluster.of(kind, workload.namespace)))
    near = [pair for keys, by_values in index.items() for pair in by_values.get(tuple(map(workload.labels.get, keys)), ())]
    return [one for one, selector in near if selects(selector, workload.labels)]


def _indexed(objects: Iterable[Object]) -> _Index:
    index: _Index = {}
    for one in objects:
        selector = dig(one, "spec", "podSelector") if one["kind"] == "NetworkPolicy" else dig(one, "spec").get("selector")
        if one["kind"] == "Service":
            selector = {"matchLabels": selector} if selector else None
        if selector is not None:
            labels = dict(sorted(dig(selector, "matchLabels").items()))
            index.setdefault(tuple(labels), {}).setdefault(tuple(labels.values()), []).append((one, selector))
    return index


def serves(context: AuditContext, workload: Workload) -> bool:
    """Tell whether a workload takes requests. Its Services decide; without one, the ports of its containers do."""
    if selecting(context, "Service", workload):
        return bool(served_ports(context, workload))
    return any(map(listens, workload.spec["containers"]))


def served_ports(context: AuditContext, workload: Workload) -> set[int | str]:
    """Return the numbers and names of the pod's ports to which Services send anything but monitoring."""
    declared = [port for one in workload.containers for port in one.get("ports") or []]
    watched = {port.get(key) for port in declared if is_watched(port) for key in ("name", "containerPort")}
    services = [one for one in selecting(context, "Service", workload) if not _is_for_metrics(one, workload)]
    ports = [port for one in services for port in one["spec"].get("ports") or [] if not is_watched(port)]
    return {port.get("targetPort") or port["port"] for port in ports} - watched


def _is_for_metrics(service: Object, workload: Workload) -> bool:
    return "metrics" in name_of(service) and "metrics" not in workload.name


def is_watched(port: Object) -> bool:
    return bool(_WATCHED.search(port.get("name") or ""))


def listens(container: Object) -> bool:
    return not all(map(is_watched, container.get("ports") or []))


def ports_of(container: Object) -> set[int | str]:
    """Return the numbers and the names of the ports that a container declares."""
    return {port[key] for port in container.get("ports") or [] for key in ("name", "containerPort") if key in port}


def labels_of(one: Object) -> dict[str, str]:
    return dig(one, "metadata", "labels")


def notes_of(one: Object) -> dict[str, str]:
    return dig(one, "metadata", "annotations")


def by_name(context: AuditContext, kind: str, namespace: str = "") -> dict[str, Object]:
    """Return the objects of a namespace, or without one of the cluster."""

    def read() -> dict[str, Object]:
        found = context.cluster.of(kind, namespace) if namespace else context.cluster.everywhere(kind)
        return {name_of(one): one for one in found}

    return context.once(f"{kind} by name in {namespace}", read)


def selects_namespace(context: AuditContext, selector: Object, namespace: str) -> bool:
    """Read the namespace, which takes a right, only if the selector asks for more than its name."""
    keys = {*dig(selector, "matchLabels"), *(each["key"] for each in selector.get("matchExpressions") or [])}
    own = labels_of(context.cluster.namespace(namespace)) if keys - {NAMESPACE_NAME} else {}
    return selects(selector, own | {NAMESPACE_NAME: namespace})


def matches(text: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(text, pattern) for pattern in patterns)


def condition(one: Object, name: str) -> Object:
    return next((each for each in dig(one, "status").get("conditions") or [] if each.get("type") == name), {})


def name_of(one: Object) -> str:
    return str(one["metadata"]["name"])


def program(image: str) -> str:
    """Return the last part of an image's repository: ``postgres`` of ``docker.io/library/postgres:17``."""
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that several judges share: visit each workload, and find the objects that select it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, fallback, guarded, unknown
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig

_Index = dict[tuple[str, ...], dict[tuple[str | None, ...], list[tuple[Object, Object]]]]


def each_workload(context: AuditContext, judge: Callable[[AuditContext, Workload], Iterable[Fact]]) -> Iterator[Fact]:
    """Judge each workload. Kinds that can't be read leave the item unknown, and so do namespaces in which the judge finds nothing to say."""
    for namespace in context.namespaces:
        facts = [unknown(gap.facts["subject"], gap.message, gap.facts["fix"]) for gap in context.cluster.gaps(namespace)]
        facts += [fact for one in context.cluster.workloads(namespace) for fact in guarded(one, partial(judge, context, one))]
        empty = ("has nothing that this applies to", "") if context.cluster.workloads(namespace) else ("has no workloads", "audit it when services run there")
        yield from facts or [fallback(unknown(f"Namespace {namespace}", *empty))]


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
    """Tell whether a workload takes requests."""
    return any(map(listens, workload.spec["containers"])) or bool(selecting(context, "Service", workload))


def listens(container: Object) -> bool:
    return any("metrics" not in port.get("name", "") for port in container.get("ports") or [])


def condition(one: Object, name: str) -> Object:
    return next((each for each in dig(one, "status").get("conditions") or [] if each.get("type") == name), {})


def name_of(one: Object) -> str:
    return str(one["metadata"]["name"])


def program(image: str) -> str:
    """Return the last part of an image's repository: ``postgres`` of ``docker.io/library/postgres:17``."""
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]

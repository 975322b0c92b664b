# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether a workload outlasts load, the loss of a node and that of a zone."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, guarded, passed_over, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    by_name,
    condition,
    each_namespace,
    each_workload,
    labels_of,
    name_of,
    selecting,
    serves,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import DATABASE, state_of, stores
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import KINDS, Workload, dig, named, owner
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects

_REPLICATED = ("Deployment", "StatefulSet", "ReplicaSet")
_ROLES = ("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master")


def _is_replicated(workload: Workload) -> bool:
    """The pods of an operator count, but not those whose ReplicaSet can't be read."""
    by_operator = workload.kind == "Pod" and workload.lasting and owner(workload.object)[0] not in ("", "Node", *KINDS)
    return workload.kind in _REPLICATED or by_operator


def _replicas(workload: Workload) -> int:
    return sum(each.replicas for each in workload.group)


def _second_pod(workload: Workload) -> str:
    """Return the advice for a single replica."""
    kind, name = owner(workload.object)
    if kind:
        return f"ask for a second instance in the {kind} {name}"
    if state := state_of(workload):
        ways = "use its own replication, an operator or a hosted service, or waive this"
        return f"do not only raise its replicas, since it {state}: {ways}"
    return "replicas: 2"


def _single(context: AuditContext, workload: Workload, result: str) -> Iterator[Fact]:
    """An autoscaler decides the replicas, whatever they are now."""
    unread = _replicas(workload) == 1 and context.cluster.gaps(workload.namespace, ["HorizontalPodAutoscaler"])
    scalers = [] if unread else _scalers_of(context, workload)
    if scalers and scalers[0]["spec"].get("minReplicas", 1) < 2 and workload.replicas and not state_of(workload):
        text = f"{'has' if _replicas(workload) == 1 else 'may be scaled to'} a single replica, so {result}"
        yield failed(workload, text, f"minReplicas: 2 in {named(scalers[0])}")
    elif _replicas(workload) == 1:
        yield failed(workload, f"has a single replica, so {result}", _second_pod(workload))


def autoscaling(context: AuditContext) -> Iterator[Fact]:
    yield from each_workload(context, _autoscaler)
    yield from each_namespace(context, _lost_autoscalers)


def _scalers(context: AuditContext, namespace: str) -> dict[tuple[str, str], list[Object]]:
    def read() -> dict[tuple[str, str], list[Object]]:
        found: dict[tuple[str, str], list[Object]] = {}
        for one in context.cluster.of("HorizontalPodAutoscaler", namespace):
            target = one["spec"]["scaleTargetRef"]
            found.setdefault((target["kind"], target["name"]), []).append(one)
        return found

    return context.once(f"autoscalers in {namespace}", read)


def _scalers_of(context: AuditContext, workload: Workload) -> list[Object]:
    every = _scalers(context, workload.namespace)
    return every.get((workload.kind, workload.name)) or every.get(owner(workload.object)) or []


def _autoscaler(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    scalers = _scalers_of(context, workload)
    databases = [store for _, store in stores(workload) if store.sure and store.kind == DATABASE]
    if not scalers:
        yield from _unscaled(context, workload)
    elif len(scalers) > 1:
        text = f"has the autoscalers {', '.join(map(name_of, scalers))}, which stop each other"
        yield failed(workload, text, "keep only one of them")
    elif databases and workload.kind == "Deployment":
        text = f"scales {workload}, a database, whose pods do not share their data"
        yield failed(named(scalers[0]), text, "remove it, and give the database more CPU and memory instead")
    else:
        yield _scales(context, workload, scalers[0])


def _unscaled(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    (kind, name), text = owner(workload.object), "takes requests, but has no HorizontalPodAutoscaler"
    if not _is_replicated(workload) or not serves(context, workload):
        return
    if state := state_of(workload):
        yield passed_over(workload, f"{state}, so replicas do not scale it")
    elif kind == "Revision":
        yield passed_over(workload, "Knative scales it")
    elif workload.ours:
        yield failed(workload, text, "write autoscaling: {max: 6} into its item of slipway_services")
    elif kind:
        yield failed(workload, text, f"turn on autoscaling for the {kind} {name}")
    else:
        least = max(2, workload.replicas)  # a lower bound would take pods away
        target = f"{workload.kind.lower()} -n {workload.namespace} {workload.name}"
        yield failed(workload, text, f"kubectl autoscale {target} --min={least} --max={3 * least}")


def _scales(context: AuditContext, workload: Workload, scaler: Object) -> Fact:
    least, most = scaler["spec"].get("minReplicas", 1), scaler["spec"]["maxReplicas"]
    active, able = condition(scaler, "ScalingActive"), condition(scaler, "AbleToScale")
    metrics = "give each container requests, and check that the metrics API answers"
    if least >= most:
        return failed(named(scaler), f"can't scale: its least and most replicas are both {most}", "raise maxReplicas")
    if active.get("status") == "False" and active.get("reason") != "ScalingDisabled":
        return failed(named(scaler), f"can't scale: {active.get('reason')}", metrics)
    if able.get("status") == "False" and str(able.get("reason")).startswith("Failed"):
        return failed(named(scaler), f"can't scale: {able['reason']}", "correct scaleTargetRef")
    text = f"scales from {least} to {most} pods"
    if active.get("status") == "True":
        return configured(workload, f"{text}, and its autoscaler gets its metrics", Coverage.of(named(scaler)))
    if _lacks_requests(workload, scaler) and not context.cluster.of("LimitRange", workload.namespace):
        return failed(named(scaler), "can't scale: it measures a share of requests that a container lacks", metrics)
    return configured(workload, text, Coverage.of(named(scaler), without=["whether the autoscalers get metrics"]))


def _lacks_requests(workload: Workload, scaler: Object) -> bool:
    measured = [dig(each, "resource") for each in scaler["spec"].get("metrics") or []]
    shares = {each["name"] for each in measured if dig(each, "target").get("type") == "Utilization"}
    amounts = [dig(one, "resources") for one in workload.spec["containers"]] * ("resources" not in workload.spec)
    return any(shares - {*dig(each, "requests"), *dig(each, "limits")} for each in amounts)


def _lost_autoscalers(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for (kind, name), scalers in _scalers(context, namespace).items():
        if kind in _REPLICATED[:2] and name not in by_name(context, kind, namespace):
            yield failed(named(scalers[0]), f"scales the {kind} {name}, which does not exist", "correct scaleTargetRef")


def disruption_budgets(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.kind == "Pod" and workload.lasting and not owner(workload.object)[0]:
        yield failed(workload, "has no controller, so nothing starts it again after a drain", "run it as a Deployment")
    if not _is_replicated(workload):
        return
    yield from guarded(workload, lambda: _single(context, workload, "a drain stops it"))
    budgets = selecting(context, "PodDisruptionBudget", workload)
    if not budgets:
        own = dig(workload.object, "spec", "selector", "matchLabels") or workload.labels
        shared = {key: value for key, value in own.items() if not key.endswith("-hash")}  # else it ends with a version
        fix = f"kubectl create pdb -n {workload.namespace} {workload.name} --selector={labels.matching(shared)}"
        by_owner = f"ask for one in the {' '.join(owner(workload.object))}"
        fix = by_owner if workload.kind == "Pod" else f"{fix} --max-unavailable=1"
        yield failed(workload, "has no PodDisruptionBudget", fix)
    elif len(budgets) > 1:
        text = f"has the budgets {', '.join(map(name_of, budgets))}, and a pod with several can't be evicted"
        yield failed(workload, text, "keep only one of them")
    else:
        yield from _budget(context, workload, budgets[0])


def _budgeted(context: AuditContext, namespace: str) -> dict[str, list[Workload]]:
    """Return the workloads below each budget."""
    if gaps := context.cluster.gaps(namespace, _REPLICATED):
        raise gaps[0]
    found: dict[str, list[Workload]] = {}
    for workload in filter(_is_replicated, context.cluster.workloads(namespace)):
        for budget in selecting(context, "PodDisruptionBudget", workload):
            found.setdefault(name_of(budget), []).append(workload)
    return found


def _budget(context: AuditContext, workload: Workload, budget: Object) -> Iterator[Fact]:
    """A budget counts the pods of all workloads that it selects."""
    below = context.once(f"budgets in {workload.namespace}", lambda: _budgeted(context, workload.namespace))
    selected, subject = below[name_of(budget)], named(budget)
    total = sum(each.replicas for each in selected) or 2  # it is scaled to zero for now
    evictable, own = _evictable(budget["spec"], total), _replicas(workload) or 2
    if evictable <= 0 and workload.kind == "Pod" and own > 1:
        text = f"lets a drain take no pod of {workload}; its operator may hand the pod's work to another first"
        yield unknown(subject, text, "drain a node to try it, and waive this if the drain ends")
    elif evictable <= 0:
        fix = _second_pod(workload) if workload.kind == "Pod" else "maxUnavailable: 1"
        yield failed(subject, f"lets a drain take no pod of {workload}", fix)
    elif evictable >= max(total, own, 2):
        yield failed(subject, f"lets a drain take all pods of {workload}", "maxUnavailable: 1")
    elif evictable >= max(own, 2) and not _share_a_service(context, selected):
        text = f"lets a drain take {evictable} of {total} pods, which may be all of {workload}"
        yield unknown(subject, text, "give each workload a budget of its own, with maxUnavailable: 1")
    else:
        yield configured(workload, f"{subject} lets a drain take {evictable} of {total} pods", Coverage.of(subject))


def _share_a_service(context: AuditContext, workloads: Sequence[Workload]) -> bool:
    return bool(set.intersection(*({*map(name_of, selecting(context, "Service", each))} for each in workloads)))


def _evictable(budget: Object, replicas: int) -> int:
    def pods(value: int | str) -> int:
        return math.ceil(int(value.removesuffix("%")) * replicas / 100) if isinstance(value, str) else value

    if "maxUnavailable" in budget:
        return pods(budget["maxUnavailable"])
    return replicas - pods(budget.get("minAvailable", 0))


def zones(context: AuditContext) -> Iterator[Fact]:
    yield from guarded("cluster", lambda: _nodes(context))
    yield from each_workload(context, _spread)


def _zone(context: AuditContext, node: str) -> str:
    return labels_of(by_name(context, "Node").get(node, {})).get(labels.ZONE, "")


def takes_pods(node: Object) -> bool:
    """Tell whether a node is ready, and neither cordoned nor kept for the control plane."""
    kept = any(taint["key"] in _ROLES for taint in dig(node, "spec").get("taints") or [])
    return is_ready(node) and not kept and not dig(node, "spec").get("unschedulable")


def _nodes(context: AuditContext) -> Iterator[Fact]:
    ready = list(filter(takes_pods, context.cluster.everywhere("Node")))
    names = sorted({zone for one in ready if (zone := labels_of(one).get(labels.ZONE))})
    kernels = {dig(one, "status", "nodeInfo").get("bootID") or name_of(one) for one in ready}
    if len(names) < 2:
        text = f"all nodes that take pods are in the zone {names[0]}" if names else ""
        yield failed("cluster", text or f"no ready node has the label {labels.ZONE}", "add nodes in a second zone")
    elif any(_is_replicated(one) for name in context.namespaces for one in context.cluster.workloads(name)):
        text, coverage = f"its nodes are in the zones {', '.join(names)}", Coverage.of(f"{len(ready)} nodes")
        if len(kernels) > 1:
            yield proven("cluster", text, coverage)
        else:
            yield configured("cluster", f"{text}, but only by their labels: they share a single machine", coverage)


def _spread(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if not _is_replicated(workload):
        return
    apart, replicas = dig(workload.spec, "affinity", "podAntiAffinity"), _replicas(workload)
    terms = [each.get("podAffinityTerm", each) for terms in apart.values() for each in terms or []]
    every = [*(workload.spec.get("topologySpreadConstraints") or []), *terms]
    rules = [rule for rule in every if rule.get("topologyKey") == labels.ZONE]
    # DoNotSchedule would stop a pod whose volume lies in one zone, and all pods on nodes without a zone.
    fix = f"maxSkew: 1, topologyKey: {labels.ZONE}, whenUnsatisfiable: ScheduleAnyway, labelSelector: its selector"
    yield from guarded(workload, lambda: _single(context, workload, "it runs in a single zone"))
    if not any(_spreads(rule, workload) for rule in rules):
        why = ": its rule for zones selects other pods, or lets all be in one" if rules else ""
        text = f"has no rule that spreads its pods over zones{why}"
        yield failed(workload, text, f"topologySpreadConstraints: [{{{fix}}}]")
    elif zone := _pinned(workload.spec):
        yield failed(workload, f"may run only in the zone {zone}", "allow a second zone, unless its volumes lie there")
    elif replicas != 1:
        yield _placed(context, workload)


def _spreads(rule: Object, workload: Workload) -> bool:
    own = rule.get("labelSelector") is not None and selects(rule["labelSelector"], workload.labels)
    here = workload.namespace in (rule.get("namespaces") or [workload.namespace]) or "namespaceSelector" in rule
    return own and here and rule.get("maxSkew", 1) < max(_replicas(workload), 2)


def _pinned(spec: Object) -> str:
    """Return the only zone in which the pods may run, or ""."""
    required = dig(spec, "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
    allowed: set[str] = set()
    for term in required.get("nodeSelectorTerms") or []:  # any of them is enough
        rules = [each for each in term.get("matchExpressions") or [] if each["key"] == labels.ZONE]
        allowed |= {zone for each in rules if each["operator"] == "In" for zone in each["values"]} or {"", "any"}
    return str(dig(spec, "nodeSelector").get(labels.ZONE) or (allowed.pop() if len(allowed) == 1 else ""))


def _placed(context: AuditContext, workload: Workload) -> Fact:
    pods = [pod for each in workload.group for pod in each.pods if is_ready(pod)]
    placed = [zone for pod in pods if (zone := _zone(context, pod["spec"].get("nodeName")))]
    names = sorted(set(placed))
    if len(names) > 1:
        return proven(workload, f"has ready pods in {', '.join(names)}", Coverage.of(f"{len(placed)} ready pods"))
    if len(placed) > 1:
        fix = "see that a second zone has room, then set whenUnsatisfiable: DoNotSchedule"
        fix = "move a replica with its volume to a second zone" if workload.claim_templates or workload.claims else fix
        return failed(workload, f"all its ready pods are in the zone {names[0]}", fix)
    coverage = Coverage.of("its rule for zones", without=[f"the zones of the pods of {workload}"])
    return configured(workload, "has a rule that spreads its pods", coverage)

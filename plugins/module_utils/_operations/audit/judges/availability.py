# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether a workload outlasts load, the loss of a node and that of a zone, and whether its data outlives its pods."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, configured, failed, guarded, proven
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.judges.common import (
    condition,
    each_namespace,
    each_workload,
    name_of,
    program,
    selecting,
    serves,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig, named, owner

_REPLICATED = ("Deployment", "StatefulSet", "ReplicaSet")
_DATABASES = {"postgres", "postgresql", "mysql", "mariadb", "mongo", "mongodb", "elasticsearch", "opensearch", "cassandra", "minio"}
_ADD_A_CLAIM = "keep the data in a PersistentVolumeClaim"


def autoscaling(context: AuditContext) -> Iterator[Fact]:
    yield from each_workload(context, _autoscaler)
    yield from each_namespace(context, _lost_autoscalers)


def _scalers(context: AuditContext, namespace: str) -> dict[tuple[str, str], Object]:
    def read() -> dict[tuple[str, str], Object]:
        found = context.cluster.of("HorizontalPodAutoscaler", namespace)
        return {(one["spec"]["scaleTargetRef"]["kind"], one["spec"]["scaleTargetRef"]["name"]): one for one in found}

    return context.once(f"autoscalers in {namespace}", read)


def _autoscaler(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    scaler = _scalers(context, workload.namespace).get((workload.kind, workload.name))
    if scaler is None:
        if workload.kind == "Deployment" and serves(context, workload):
            command = f"kubectl autoscale deployment -n {workload.namespace} {workload.name} --min=2 --max=6"
            ours = workload.labels.get(labels.MANAGED) == "slipway"
            own = "write autoscaling: {max: 6} into its item of slipway_services"
            yield failed(workload, "takes requests, but has no HorizontalPodAutoscaler", own if ours else command)
        return
    least, most, active = scaler["spec"].get("minReplicas", 1), scaler["spec"]["maxReplicas"], condition(scaler, "ScalingActive")
    if least >= most:
        yield failed(named(scaler), f"can't scale: its least and most replicas are both {most}", "raise maxReplicas")
    elif active.get("status") == "False" and active.get("reason") != "ScalingDisabled":
        yield failed(named(scaler), f"can't scale: {active.get('reason')}", "give each container requests, and check that the metrics API answers")
    else:
        yield configured(workload, f"scales from {least} to {most} pods{', and its autoscaler gets its metrics' if active.get('status') == 'True' else ''}")


def _lost_autoscalers(context: AuditContext, namespace: str) -> Iterator[Fact]:
    there = {(kind, name_of(one)) for kind in _REPLICATED[:2] for one in context.cluster.of(kind, namespace)}
    for (kind, name), scaler in _scalers(context, namespace).items():
        if kind in _REPLICATED[:2] and (kind, name) not in there:
            yield failed(named(scaler), f"scales the {kind} {name}, which does not exist", "correct scaleTargetRef")


def disruption_budgets(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.kind == "Pod" and workload.lasting and not owner(workload.object)[0]:
        yield failed(workload, "has no controller, so nothing starts it again after a drain", "run it as a Deployment")
    if workload.kind not in _REPLICATED:
        return
    if workload.replicas == 1:
        yield failed(workload, "has a single replica, so a drain stops it", "replicas: 2")
    budgets = selecting(context, "PodDisruptionBudget", workload)
    if not budgets:
        selector = labels.matching(dig(workload.object, "spec", "selector", "matchLabels"))
        yield failed(
            workload, "has no PodDisruptionBudget", f"kubectl create pdb -n {workload.namespace} {workload.name} --selector={selector} --max-unavailable=1"
        )
    elif len(budgets) > 1:
        yield failed(workload, f"has the budgets {', '.join(map(name_of, budgets))}, and a pod with several can't be evicted", "keep only one of them")
    else:
        replicas = workload.replicas or 2  # it is scaled to zero for now
        if 0 < (evictable := _evictable(budgets[0]["spec"], replicas)) < max(replicas, 2):
            yield configured(workload, f"{named(budgets[0])} lets a drain take {evictable} of {replicas} pods")
        else:
            yield failed(named(budgets[0]), f"lets a drain take {'all pods' if evictable > 0 else 'no pod'} of {workload}", "maxUnavailable: 1")


def _evictable(budget: Object, replicas: int) -> int:
    def pods(value: int | str) -> int:
        return math.ceil(int(value.removesuffix("%")) * replicas / 100) if isinstance(value, str) else value

    return pods(budget["maxUnavailable"]) if "maxUnavailable" in budget else replicas - pods(budget.get("minAvailable", 0))


def zones(context: AuditContext) -> Iterator[Fact]:
    yield from guarded("cluster", lambda: _nodes(context))
    yield from each_workload(context, _spread)


def _zones(context: AuditContext) -> dict[str, str]:
    """Return the zones of the nodes that have one."""
    nodes = context.cluster.everywhere("Node")
    return context.once("zones", lambda: {name_of(one): zone for one in nodes if (zone := dig(one, "metadata", "labels").get(labels.ZONE))})


def _nodes(context: AuditContext) -> Iterator[Fact]:
    ready = [one for one in context.cluster.everywhere("Node") if is_ready(one)]
    names = sorted({zone for one in ready if (zone := _zones(context).get(name_of(one)))})
    kernels = {dig(one, "status", "nodeInfo").get("bootID") or name_of(one) for one in ready}
    if len(names) < 2:
        yield failed(
            "cluster", f"all ready nodes are in the zone {names[0]}" if names else f"no ready node has the label {labels.ZONE}", "add nodes in a second zone"
        )
    elif any(context.cluster.workloads(namespace) for namespace in context.namespaces):
        text = f"its nodes are in the zones {', '.join(names)}"
        yield proven("cluster", text) if len(kernels) > 1 else configured("cluster", f"{text}, but only by their labels: they share a single machine")


def _spread(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.kind not in _REPLICATED:
        return
    apart = dig(workload.spec, "affinity", "podAntiAffinity")
    rules = [*(workload.spec.get("topologySpreadConstraints") or []), *(each.get("podAffinityTerm", each) for terms in apart.values() for each in terms or [])]
    if workload.replicas == 1:
        yield failed(workload, "has a single replica, so it runs in a single zone", "replicas: 2")
    if not any(rule.get("topologyKey") == labels.ZONE for rule in rules):
        rule = f"maxSkew: 1, topologyKey: {labels.ZONE}, whenUnsatisfiable: DoNotSchedule, labelSelector: its selector"
        yield failed(workload, "has no rule that spreads its pods over zones", f"topologySpreadConstraints: [{{{rule}}}]")
    elif workload.replicas != 1:
        placed = [zone for pod in workload.pods if is_ready(pod) and (zone := _zones(context).get(pod["spec"].get("nodeName")))]
        names = sorted(set(placed))
        if len(names) == 1 and len(placed) > 1:
            yield failed(workload, f"all its ready pods are in the zone {names[0]}", "whenUnsatisfiable: DoNotSchedule, and replace its pods")
        else:
            yield proven(workload, f"has ready pods in {', '.join(names)}") if len(names) > 1 else configured(workload, "has a rule that spreads its pods")


def storage(context: AuditContext) -> Iterator[Fact]:
    facts = [*each_namespace(context, _claims), *each_workload(context, _volumes)]
    yield from facts
    if all(fact.fallback for fact in facts) and any(context.cluster.workloads(namespace) for namespace in context.namespaces):
        classes = ", ".join(map(name_of, context.cluster.everywhere("StorageClass")))
        yield configured("cluster", f"no workload has a claim; the storage classes are {classes}") if classes else failed("cluster", "has no StorageClass", "")


def _claims(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for claim in context.cluster.of("PersistentVolumeClaim", namespace):
        yield from guarded(named(claim), partial(_claim, context, claim))


def _claim(context: AuditContext, claim: Object) -> Iterator[Fact]:
    phase, wanted = dig(claim, "status").get("phase", "Pending"), claim["spec"].get("storageClassName")
    if phase == "Bound":
        yield configured(named(claim), f"is bound to a volume, with the access {', '.join(claim['spec'].get('accessModes') or [])}")
        return
    found = next((one for one in context.cluster.everywhere("StorageClass") if name_of(one) == wanted), {})
    if phase == "Pending" and found.get("volumeBindingMode") == "WaitForFirstConsumer":
        yield configured(named(claim), f"gets a volume of the class {wanted} with its first pod")
    else:
        lacks = "" if found else f", and the StorageClass {wanted} does not exist" if wanted else ", and has no StorageClass"
        yield failed(named(claim), f"is {phase}{lacks}", "set storageClassName to a class whose driver runs")


def _volumes(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    volumes = workload.spec.get("volumes") or []
    written = {mount["name"] for one in workload.containers for mount in one.get("volumeMounts") or [] if not mount.get("readOnly")}
    for volume in volumes:
        if "hostPath" in volume and volume["name"] in written and workload.kind != "DaemonSet" and owner(workload.object)[0] != "Node":
            yield failed(workload, f"writes to a folder of its node (volume {volume['name']}), which stays behind when the pod moves", _ADD_A_CLAIM)
    claimed = [volume["persistentVolumeClaim"]["claimName"] for volume in volumes if "persistentVolumeClaim" in volume]
    database = workload.lasting and program(workload.containers[0].get("image", "")) in _DATABASES
    if database and not claimed and not dig(workload.object, "spec").get("volumeClaimTemplates"):
        yield failed(workload, "runs a database without a claim, so its data ends with its pod", _ADD_A_CLAIM)
    yield from _mounted_claims(context, workload, claimed)


def _mounted_claims(context: AuditContext, workload: Workload, claimed: Sequence[str]) -> Iterator[Fact]:
    for name in claimed:
        claims = context.once(
            f"claims in {workload.namespace}", lambda: {name_of(one): one for one in context.cluster.of("PersistentVolumeClaim", workload.namespace)}
        )
        if name not in claims:
            yield failed(workload, f"mounts the claim {name}, which does not exist", "create the claim, or correct claimName")
        elif workload.replicas > 1 and not {"ReadWriteMany", "ReadOnlyMany"} & set(claims[name]["spec"].get("accessModes") or []):
            yield failed(workload, f"its {workload.replicas} pods share the claim {name}, which only a single node can mount", "accessModes: [ReadWriteMany]")

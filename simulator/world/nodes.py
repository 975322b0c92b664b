# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes of EKS Auto Mode: a cluster begins with one node, and gets another some time after a pod is unschedulable.

The embedded cluster has all its nodes from the start. Nodes that AWS would not have started yet are cordoned and have no zone label. Nothing else is simulated:
nodes have the size of this machine, and underused nodes are not removed.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from simulator.application import Simulator
from simulator.world.cluster import Cluster, Connection, Kind, Object
from simulator.world.eks import Adopted, Held
from simulator.world.events import event
from simulator.world.threads import looking

NODE, POD = Kind("v1", "Node"), Kind("v1", "Pod")
ZONE = "topology.kubernetes.io/zone"
LATER = "simulated-auto-mode/zone"
"""The annotation that keeps the zone of a node that has not joined yet."""

STARTING = 20.0
"""Seconds from an unschedulable pod to its new node. A node of AWS's example took 30, and the event came after one second:
https://docs.aws.amazon.com/eks/latest/userguide/ml-inference-load-serve-model-vllm.html
"""
SETTLING = 12.0
"""Seconds in which the scheduler tries all waiting pods again: its pause between two attempts grows to 10 (podMaxBackoffSeconds)."""

# The built-in pools have on-demand instances, and pods choose nodes of Auto Mode by the first label:
# https://docs.aws.amazon.com/eks/latest/userguide/associate-workload.html, https://docs.aws.amazon.com/eks/latest/userguide/set-builtin-node-pools.html
LABELS = {"eks.amazonaws.com/compute-type": "auto", "karpenter.sh/nodepool": "general-purpose", "karpenter.sh/capacity-type": "on-demand"}

# Auto Mode serves Karpenter's pools of nodes: https://docs.aws.amazon.com/eks/latest/userguide/create-node-pool.html
_SCHEMA = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
POOLS: Object = {
    "apiVersion": "apiextensions.k8s.io/v1",
    "kind": "CustomResourceDefinition",
    "metadata": {"name": "nodepools.karpenter.sh"},
    "spec": {
        "group": "karpenter.sh",
        "scope": "Cluster",
        "names": {"kind": "NodePool", "plural": "nodepools", "singular": "nodepool", "listKind": "NodePoolList"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": _SCHEMA}],
    },
}
# And its own classes for them: https://docs.aws.amazon.com/eks/latest/userguide/create-node-class.html
CLASSES: Object = {
    **POOLS,
    "metadata": {"name": "nodeclasses.eks.amazonaws.com"},
    "spec": {
        **POOLS["spec"],
        "group": "eks.amazonaws.com",
        "names": {"kind": "NodeClass", "plural": "nodeclasses", "singular": "nodeclass", "listKind": "NodeClassList"},
    },
}


class Nodes:
    """Adds nodes for waiting pods. ``look()`` is not thread-safe. ``clock``: real seconds, because pods ignore the simulator's speed."""

    def __init__(self, simulator: Simulator, adopted: Adopted, report: Callable[[str], None], clock: Callable[[], float] = time.monotonic) -> None:
        self._simulator, self._adopted, self._report, self._clock = simulator, adopted, report, clock
        self._connection = Connection()
        self._held: Held | None = None
        self._comes: float | None = None  # the time at which the last ordered node joins
        self._settled = 0.0
        self._told: set[str] = set()  # UIDs of the pods that got an event about a coming node

    @contextmanager
    def running(self) -> Iterator[None]:
        """Call ``look`` in a thread about once a second."""
        with looking(self.look, "nodes", lambda why: self._report(f"could not provide nodes for pods yet: {why}")):
            yield

    def look(self) -> None:
        """Reconcile the nodes once. Raises WorldError if the cluster doesn't answer; the next call tries again."""
        with self._simulator.lock:
            held = self._adopted.held
            is_auto = held is not None and held[1].auto
        if held is None or not is_auto:
            self._held = None
            return
        cluster = self._connection.to(self._adopted.kubeconfig)
        nodes = sorted(cluster.find(NODE), key=lambda node: str(node["metadata"]["name"]))
        if held[0] != self._held:
            self._begin(cluster, nodes)
            self._held = held[0]
            return
        later = [node for node in nodes if _later(node)]
        if later:
            self._grow(cluster, later[0])

    def _begin(self, cluster: Cluster, nodes: Sequence[Object]) -> None:
        """Keep the first node that has a zone, and cordon the others until they are needed."""
        cluster.apply(POOLS)
        cluster.apply(CLASSES)
        self._comes, self._settled = None, 0.0
        workers = [node for node in nodes if zone_of(node)]
        for node in workers[1:]:
            cluster.merge(node, {"metadata": {"labels": {ZONE: None}, "annotations": {LATER: zone_of(node)}}, "spec": {"unschedulable": True}})
        for node in workers[:1]:
            _join(cluster, node)

    def _grow(self, cluster: Cluster, node: Object) -> None:
        """Order the node if a pod waits, and let it join when its time has come."""
        now = self._clock()
        if self._comes is not None and now >= self._comes:
            _join(cluster, node)
            self._comes, self._settled = None, now + SETTLING
        if now < self._settled:
            return
        waiting = [pod for pod in cluster.find(POD, fields="spec.nodeName=") if _waits(pod)]
        if waiting and self._comes is None:
            self._comes = now + STARTING
        for pod in waiting:
            if pod["metadata"]["uid"] not in self._told:
                # In the words of AWS's example.
                told = event(pod, "eks-auto-mode/compute", "Nominated", f"Pod should schedule on: nodeclaim/{node['metadata']['name']}")
                cluster.create(told, manager="simulated-auto-mode")
                self._told.add(pod["metadata"]["uid"])


def _join(cluster: Cluster, node: Object) -> None:
    cluster.merge(node, {"metadata": {"labels": {ZONE: zone_of(node), **LABELS}, "annotations": {LATER: None}}, "spec": {"unschedulable": None}})


def _later(node: Object) -> str:
    return str((node["metadata"].get("annotations") or {}).get(LATER, ""))


def zone_of(node: Object) -> str:
    """Return the zone of a node, also of one that is not there yet; "" if it has none."""
    return _later(node) or str((node["metadata"].get("labels") or {}).get(ZONE, ""))


def _waits(pod: Object) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or []
    return any((each["type"], each["status"], each.get("reason")) == ("PodScheduled", "False", "Unschedulable") for each in conditions)

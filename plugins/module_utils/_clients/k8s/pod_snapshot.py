# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the pods, replica sets and events that belong to a workload. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_TEMPLATE_GENERATION = "deprecated.daemonset.template.generation"


@dataclass(frozen=True)
class PodSnapshot:
    """The pods, replica sets and events in the namespace of a workload. ``adds_nodes``: whether Karpenter adds nodes for pods that have none."""

    pods: Sequence[Object] = ()
    replica_sets: Sequence[Object] = ()
    events: Sequence[Object] = ()
    adds_nodes: bool = False
    _by_uid: dict[str, list[Object]] = field(default_factory=dict, compare=False)

    def __post_init__(self) -> None:
        for event in sorted(self.events, key=_event_time):
            self._by_uid.setdefault((event.get("involvedObject") or {}).get("uid", ""), []).append(event)

    def events_of(self, live: Object) -> list[Object]:
        """Return the events of an object, oldest first."""
        return self._by_uid.get(live["metadata"].get("uid", "-"), [])

    def node_comes(self, pod: Object) -> bool:
        """Return whether an autoscaler (Cluster Autoscaler, Karpenter) announced a new node for a pod. The pod then waits, and does not fail."""
        return any(event.get("reason") in ("TriggeredScaleUp", "Nominated") for event in self.events_of(pod))

    def restarted_at(self, pod: Object) -> str:
        """Return when the node last had to start the whole pod again, as after its own restart; empty if no event tells of that."""
        return max((_event_time(event) for event in self.events_of(pod) if event.get("reason") == "SandboxChanged"), default="")

    def replica_set_of(self, deployment: Object) -> Object | None:
        """Return the replica set of the deployment's current template. Older ones may be broken without harm."""
        revision = annotation(deployment, "deployment.kubernetes.io/revision")
        candidates = (r for r in self.replica_sets if owned(r, deployment))
        return next((r for r in candidates if annotation(r, "deployment.kubernetes.io/revision") == revision), None)

    def outdated_pods_of(self, stateful_set: Object) -> list[Object]:
        """Return the pods of an earlier version that a StatefulSet still has to replace."""
        update = (stateful_set.get("status") or {}).get("updateRevision")
        pods = (p for p in self.pods if owned(p, stateful_set) and not p["metadata"].get("deletionTimestamp"))
        return [p for p in pods if update and label(p, "controller-revision-hash") != update]

    def pods_of(self, live: Object) -> list[Object]:
        """Return the pods of a workload's current version, sorted by name, without those that are being deleted."""
        kind, status = live["kind"], live.get("status") or {}
        if kind == "Pod":
            return [live]
        owner = self.replica_set_of(live) if kind == "Deployment" else live
        pods = [p for p in self.pods if owner is not None and owned(p, owner) and not p["metadata"].get("deletionTimestamp")]
        if kind == "StatefulSet" and status.get("updateRevision"):
            pods = [p for p in pods if label(p, "controller-revision-hash") == status["updateRevision"]]
        if kind == "DaemonSet" and annotation(live, _TEMPLATE_GENERATION):
            pods = [p for p in pods if label(p, "pod-template-generation") in ("", annotation(live, _TEMPLATE_GENERATION))]
        return sorted(pods, key=lambda p: str(p["metadata"]["name"]))


def owned(live: Object, owner: Object) -> bool:
    uid = owner["metadata"].get("uid")
    return any(o.get("uid") == uid for o in live["metadata"].get("ownerReferences") or [])


def label(live: Object, name: str) -> str:
    return str(labels.of(live).get(name, ""))


def annotation(live: Object, name: str) -> str:
    return str((live["metadata"].get("annotations") or {}).get(name, ""))


def show(event: Object) -> str:
    count = event.get("count") or 1
    return f"{event.get('reason', '')}: {' '.join(event.get('message', '').split())}" + (f" ({count} times)" if count > 1 else "")


def latest(events: Sequence[Object], *reasons: str) -> str:
    return next((show(e) for e in reversed(events) if e.get("reason") in reasons), "")


def name_of(live: Object) -> str:
    metadata = live["metadata"]
    return f"{live['kind']} {metadata['namespace']}/{metadata['name']}" if metadata.get("namespace") else f"{live['kind']} {metadata['name']}"


def namespace_of(live: Object) -> str:
    return str(live["metadata"].get("namespace", ""))


def times(count: int) -> str:
    return "once" if count == 1 else "twice" if count == 2 else f"{count} times"


def _event_time(event: Object) -> str:
    series = event.get("series") or {}
    return str(series.get("lastObservedTime") or event.get("lastTimestamp") or event.get("eventTime") or event["metadata"].get("creationTimestamp") or "")

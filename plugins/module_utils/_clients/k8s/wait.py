# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watch all objects of a set until they are ready, one of them fails for a definite cause, or the time is up."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import diagnose, openshift, report
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.causes import Finding
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, CLAIM, POD, REPLICA_SET, Key, Kind, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import PodSnapshot
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import pod_findings, unschedulable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import Verdict, verdict

POLL_SECONDS = 0.5
DIAGNOSIS_SECONDS = 1.5
"""Time between two searches for causes. Each reads all pods and events of a namespace, which costs the API server much more than a poll."""
HEARTBEAT_SECONDS = 15.0
OUTAGE_SECONDS = 120.0
"""Time for which the API server may be away. Its restart, or a busy machine, is no reason to abandon a release."""
_LATE_OUTAGE_SECONDS = 15.0
_BINDING_SECONDS = 120
_RUNS_PODS = {"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "Pod"}
_HAS_EVENTS = {*_RUNS_PODS, "PersistentVolumeClaim", "Gateway"}
_SETTLING_SECONDS = 10


@dataclass(frozen=True)
class Target:
    """An object to wait for, as last seen."""

    key: Key
    kind: Kind
    live: Object


@dataclass
class _Outage:
    """``since``: the end of the first request without an answer. That request may have taken any time."""

    client: Client
    progress: Callable[[str], None]
    since: float | None = None

    def bearable(self) -> bool:
        now = self.client.clock()
        if self.since is None:
            self.since = now
            self.progress(Passing("the API server does not answer; waiting for it"))
        expired = now >= (self.client.until or math.inf)
        return now - self.since <= (_LATE_OUTAGE_SECONDS if expired else OUTAGE_SECONDS)


def until_ready(client: Client, targets: Iterable[Target], selector: str, progress: Callable[[str], None]) -> list[Target]:
    """Wait until all targets are ready, and return them as last seen. ``client.until`` is the deadline; ``selector`` finds the targets by label.

    Raise ``NotReady`` with cause, event, log lines and advice.
    """
    latest = {target.key: target for target in targets}
    pending = _judge(latest.values())
    seen: dict[tuple[str, ...], float] = {}
    line, spoken = "", client.clock()
    pause, answered = POLL_SECONDS / 4, client.clock()
    diagnosed, outage = answered - DIAGNOSIS_SECONDS, _Outage(client, progress)
    while pending:
        client.sleep(pause)
        pause = min(POLL_SECONDS, pause * 2)
        try:
            latest |= {target.key: target for target in _observe(client, [target for target, _ in pending], selector)}
            pending = _judge(latest[target.key] for target, _ in pending)
            if client.clock() < min(diagnosed + DIAGNOSIS_SECONDS, client.until or math.inf):
                continue
            snapshot = _snapshot(client, [target for target, _ in pending])
        except Unreachable:
            if not outage.bearable():
                raise
            line = ""
            continue
        answered, diagnosed, outage.since = client.clock(), client.clock(), None
        _raise_if_failed(client, pending, snapshot, seen)
        _unblock(client, [target for target, _ in pending], snapshot, progress)
        pending = [(t, v) for t, v in pending if not _waits_for_pod(t, snapshot)]
        text = _line(pending, snapshot)
        if text and (text != line or answered - spoken >= HEARTBEAT_SECONDS):
            line, spoken = text, answered
            progress(Passing(text))
    return list(latest.values())


def after_settings(client: Client, targets: list[Target], updated: Iterable[Key], selector: str) -> list[Target]:
    """Read the Gateways again if the settings of their load balancer were updated.

    Such settings have no status, and a Gateway's looks current until its controller has tried them.
    """
    gateways = [target for target in targets if target.key.kind == "Gateway"]
    if not gateways or all(key.kind != "LoadBalancerConfiguration" for key in updated):
        return targets
    client.sleep(_SETTLING_SECONDS)
    return [*(target for target in targets if target not in gateways), *_observe(client, gateways, selector)]


def ready_within(client: Client, seconds: float, objects: Iterable[Object], selector: str, progress: Callable[[str], None]) -> list[Object]:
    """Run ``until_ready`` for live objects of built-in kinds, with a client that has no deadline of its own."""
    kinds = ((kind_of(each), each) for each in objects)
    targets = [Target(Key(kind.group, kind.kind, each["metadata"]["namespace"], each["metadata"]["name"]), kind, each) for kind, each in kinds]
    client.until = client.clock() + seconds
    try:
        return [target.live for target in until_ready(client, targets, selector, progress)]
    finally:
        client.until = None


def gone_within(client: Client, seconds: float, kind: Kind, namespace: str | None, name: str) -> bool:
    """Wait for the end of an object that was deleted. Return whether it came in time."""
    return any(not client.get(kind, namespace, name) for _ in client.poll(seconds, 0.2))


def until_bound(client: Client, namespace: str, name: str) -> None:
    """Wait until a claim has the volume that is reserved for it.

    If both are new, the controller's first attempt often fails. It tries again when the claim changes, or else after 15 seconds.
    """
    deadline = client.clock() + _BINDING_SECONDS
    while ((client.get(CLAIM, namespace, name) or {}).get("status") or {}).get("phase") == "Pending":
        if client.clock() > deadline:
            raise NotReady(f"the claim {namespace}/{name} did not get its volume within {_BINDING_SECONDS} s: kubectl describe tells why")
        client.sleep(POLL_SECONDS)
        for value in ("true", None):
            client.merge(CLAIM, namespace, name, {"metadata": {"annotations": {"slipway.platform/waiting": value}}})


def _raise_if_failed(client: Client, pending: list[tuple[Target, Verdict]], snapshot: PodSnapshot, seen: dict[tuple[str, ...], float]) -> None:
    """Raise if a cause has persisted for its grace, or if the time is up. ``seen`` stores since when each cause exists."""
    found = [f for target, judged in pending for f in diagnose.findings(target.live, judged, snapshot)]
    now = client.clock()
    since = {f.id: seen.get(f.id, now) for f in found}
    seen.clear()
    seen.update(since)
    definite = [f for f in found if f.grace is not None and now - since[f.id] >= f.grace]
    expired = client.until is not None and now >= client.until
    if pending and (definite or expired):
        raise _not_ready(client, pending, definite or found, expired and not definite)


def _judge(targets: Iterable[Target]) -> list[tuple[Target, Verdict]]:
    judged = [(target, verdict(target.live)) for target in targets]
    return [(target, v) for target, v in judged if v.state != "ready"]


def _observe(client: Client, targets: list[Target], selector: str) -> list[Target]:
    places = sorted({(t.kind.plural, t.key.namespace): t for t in targets}.items(), key=lambda entry: entry[0])
    lists = client.map(lambda entry: client.find(entry[1].kind, entry[1].key.namespace or None, labels=selector), places)
    live = {(i["kind"], i["metadata"].get("namespace", ""), i["metadata"]["name"]): i for items in lists for i in items}
    gone = [t for t in targets if (t.key.kind, t.key.namespace, t.key.name) not in live]
    if gone:
        raise NotReady(f"{gone[0].key} at {client.host} was deleted by someone else during the wait", object=str(gone[0].key))
    return [Target(t.key, t.kind, live[t.key.kind, t.key.namespace, t.key.name]) for t in targets]


def _snapshot(client: Client, targets: list[Target]) -> PodSnapshot:
    """Read the pods, replica sets and events in the namespaces of the targets that are not ready."""
    running = sorted({t.key.namespace for t in targets if t.key.kind in _RUNS_PODS})
    deploying = sorted({t.key.namespace for t in targets if t.key.kind == "Deployment"})
    eventful = sorted({t.key.namespace for t in targets if t.key.kind in _HAS_EVENTS})
    wanted = [(POD, n) for n in running] + [(REPLICA_SET, n) for n in deploying] + [(BY_NAME["Event"], n) for n in eventful]
    lists = client.map(lambda place: client.find(*place), wanted)
    found: dict[str, list[Object]] = {"Pod": [], "ReplicaSet": [], "Event": []}
    for (kind, _), items in zip(wanted, lists, strict=True):
        found[kind.kind] += items
    adds_nodes = any(map(unschedulable, found["Pod"])) and client.kind("karpenter.sh/v1", "NodePool") is not None
    return PodSnapshot(found["Pod"], found["ReplicaSet"], found["Event"], adds_nodes)


def _unblock(client: Client, targets: Iterable[Target], snapshot: PodSnapshot, progress: Callable[[str], None]) -> None:
    """Delete broken pods of an earlier version. A StatefulSet replaces them only once they are ready, which they never are.

    https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback
    """
    for target in targets:
        if target.key.kind != "StatefulSet" or (target.live["spec"].get("updateStrategy") or {}).get("type") == "OnDelete":
            continue
        for pod in snapshot.outdated_pods_of(target.live):
            if any(finding.grace is not None for finding in pod_findings(pod, snapshot)):
                name = pod["metadata"]["name"]
                if client.delete(POD, target.key.namespace, name, uid=pod["metadata"]["uid"]):
                    progress(f"deleted {name}: it has the previous version, is broken and blocks the update")


def _waits_for_pod(target: Target, snapshot: PodSnapshot) -> bool:
    """Return whether a claim waits for its first pod. Its volume is created only then, so the claim is as ready as it can be."""
    events = snapshot.events_of(target.live)
    return target.key.kind == "PersistentVolumeClaim" and bool(events) and events[-1].get("reason") == "WaitForFirstConsumer"


def _line(pending: list[tuple[Target, Verdict]], snapshot: PodSnapshot) -> str:
    parts = []
    for target, judged in pending:
        pods = [f"{name} {state}" for name, state in report.pod_states(target.live, snapshot)]
        parts.append(f"{target.key.name} {judged.progress}" + (f" ({', '.join(pods[:3])})" if pods else ""))
    more = [f"and {len(parts) - 4} more"] if len(parts) > 4 else []
    patience = ["a new node takes about a minute"] if any(report.NEW_NODE in part for part in parts) else []
    return " · ".join([*parts[:4], *more, *patience])


def _not_ready(client: Client, pending: list[tuple[Target, Verdict]], findings: list[Finding], expired: bool) -> NotReady:
    worst = report.most_telling(findings)
    logs = client.log(worst.namespace, worst.pod, worst.container, previous=worst.previous) if worst and worst.pod and worst.container else []
    if worst and not logs and worst.pod and worst.container and worst.previous:
        logs = client.log(worst.namespace, worst.pod, worst.container)
    if worst and worst.reason == openshift.NOT_ADMITTED:
        step = openshift.refusal(client.access, worst.namespace, worst.object.rpartition("/")[2])
        worst = replace(worst, next_step=step or worst.next_step)
    return report.report(client.host, [(str(t.key), v) for t, v in pending], worst, logs, expired)

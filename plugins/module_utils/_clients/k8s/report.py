# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the live line of a wait, and the error if the wait fails. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.causes import Finding
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import PodSnapshot
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import Verdict, container_statuses, is_ready

NEW_NODE = "waiting for a new node"
_WORDS = {
    "FailedScheduling": "waiting for a node",
    "Scheduled": "starting",
    "Pulling": "pulling",
    "Pulled": "starting",
    "Created": "starting",
    "Started": "started, not ready",
    "Unhealthy": "not answering yet",
    "FailedMount": "waiting for a volume",
    "FailedAttachVolume": "waiting for a volume",
    "FailedCreatePodSandBox": "waiting for the network",
    "BackOff": "backing off",
    "Killing": "restarting",
}


def most_telling(found: Iterable[Finding]) -> Finding | None:
    """Return the finding to show: a definite one if possible, with the shortest grace."""
    return min(found, key=lambda f: (f.grace is None, f.grace or 0.0), default=None)


def report(host: str, pending: Sequence[tuple[str, Verdict]], worst: Finding | None, logs: Sequence[str], expired: bool) -> NotReady:
    """Return the error of a failed wait as text for a terminal: object, place, cause, event, log, next step."""
    lines = []
    if worst:
        where = f" (container {worst.container})" if worst.container else ""
        lines = [f"{worst.object}{where}: {worst.message}"]
        lines += [f"  cause: {worst.reason}"]
        lines += [f"  event: {worst.event}"] if worst.event and worst.event not in worst.message else []
        lines += ["  last log lines:", *(f"    {line}" for line in logs)] if logs else []
        lines += [f"  next:  {worst.next_step}"]
    if expired:
        lines.insert(0, f"not ready in time at {host}: " + "; ".join(f"{name}: {v.reason}" for name, v in pending))
        lines += [] if worst else ["  next:  raise the timeout if it only needs more time, or look at the events of these objects"]
    facts: dict[str, Any] = {"host": host, "waiting": [{"object": name, "reason": v.reason} for name, v in pending], "expired": expired}
    if worst:
        facts |= {"object": worst.object, "cause": worst.reason, "event": worst.event, "log": list(logs), "next_step": worst.next_step}
        facts |= {"pod": worst.pod, "container": worst.container} if worst.pod else {}
    return NotReady("\n".join(lines), **facts)


def pod_states(live: Object, snapshot: PodSnapshot) -> Iterator[tuple[str, str]]:
    """Yield the pods of a workload that are not ready, each with a short state for the live line."""
    for pod in snapshot.pods_of(live) if live["kind"] != "Pod" else []:
        if not is_ready(pod) and (pod.get("status") or {}).get("phase") != "Succeeded":
            yield pod["metadata"]["name"], _word(pod, snapshot)


def _word(pod: Object, snapshot: PodSnapshot) -> str:
    status = pod.get("status") or {}
    for container in container_statuses(pod):
        reason = (container.get("state", {}).get("waiting") or {}).get("reason", "")
        if reason and reason not in ("ContainerCreating", "PodInitializing"):
            return str(reason)
    if status.get("phase") == "Failed":
        return "failed"
    if not pod["spec"].get("nodeName") and snapshot.node_comes(pod):
        return NEW_NODE
    last = next((e["reason"] for e in reversed(snapshot.events_of(pod)) if e.get("reason") in _WORDS), "")
    return _WORDS.get(last, "pending")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a cluster is ready, with pure functions over the objects of its API."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition

DEPLOYMENTS = ("coredns",)
DAEMONSETS = ("kube-proxy",)  # changed in the running cluster: see repairs.py
_KEY = tuple[str, str]


class AboutNode(str):
    """A line about a node that is not ready."""

    node: str


def missing(
    items: Iterable[Mapping[str, Any]], nodes: Sequence[str], deployments: Sequence[str] = DEPLOYMENTS, restarted: Mapping[str, datetime] | None = None
) -> list[str]:
    """Return a line for each part that is not ready yet; none if the cluster is ready. ``items``: Node, Deployment, DaemonSet and Pod objects of the API.

    ``restarted``: the time (UTC) of a node's last start; older information in the API does not count.
    """
    since = restarted or {}
    items = list(items)
    found: dict[_KEY, Mapping[str, Any]] = {(item["kind"], item["metadata"]["name"]): item for item in items}
    lines: list[str] = [_about(name, node_trouble(name, found.get(("Node", name)), since.get(name))) for name in nodes]
    lines += [deployment_trouble(name, found.get(("Deployment", name))) for name in deployments]
    lines += [daemonset_trouble(name, found["DaemonSet", name]) for name in DAEMONSETS if ("DaemonSet", name) in found]
    lines += [pod_trouble(item, since[item["spec"]["nodeName"]]) for item in items if item["kind"] == "Pod" and item["spec"].get("nodeName") in since]
    return [line for line in lines if line]


def _about(node: str, trouble: str) -> AboutNode:
    line = AboutNode(trouble)
    line.node = node
    return line


def node_trouble(name: str, node: Mapping[str, Any] | None, since: datetime | None = None) -> str:
    """Return the reason why a node does not accept pods; empty if it does."""
    if node is None:
        return f"node {name} has not joined"
    ready = condition(node, "Ready")
    if not ready:
        return f"node {name} has not reported"
    if since is not None and _time(ready["lastHeartbeatTime"]) < since.replace(microsecond=0):
        return f"node {name} has not reported since it was started"
    return "" if ready["status"] == "True" else f"node {name} is not ready: {ready.get('message') or ready.get('reason') or 'no reason given'}"


def _time(text: str) -> datetime:
    return datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=UTC)


def deployment_trouble(name: str, deployment: Mapping[str, Any] | None) -> str:
    """Return the reason why a deployment is not available; empty if all its replicas of the latest generation are."""
    if deployment is None:
        return f"deployment {name} does not exist"
    status = deployment.get("status", {})
    wanted = deployment["spec"].get("replicas", 1)
    available = status.get("availableReplicas", 0)
    current = status.get("observedGeneration", 0) >= deployment["metadata"].get("generation", 0)
    return "" if current and available >= wanted else f"deployment {name}: {available} of {wanted} available"


def daemonset_trouble(name: str, daemonset: Mapping[str, Any]) -> str:
    """Return the reason why a DaemonSet is not complete; empty if each node runs a pod of the latest generation."""
    status = daemonset.get("status", {})
    wanted = status.get("desiredNumberScheduled", 0)
    current = min(status.get("updatedNumberScheduled", 0), status.get("numberAvailable", 0))
    observed = status.get("observedGeneration", 0) >= daemonset["metadata"].get("generation", 0)
    return "" if observed and current >= wanted else f"daemonset {name}: {current} of {wanted} up to date and available"


def pod_trouble(pod: Mapping[str, Any], since: datetime) -> str:
    """Return the reason why a pod on a restarted node is not ready; empty if all its containers started after ``since`` and are ready."""
    statuses = pod.get("status", {}).get("containerStatuses", [])
    again = [status for status in statuses if status["ready"] and _time(status["state"]["running"]["startedAt"]) >= since.replace(microsecond=0)]
    return "" if statuses and len(again) == len(statuses) else f"pod {pod['metadata']['name']} is not running again yet"


def version(items: Iterable[Mapping[str, Any]]) -> str | None:
    """Return the version of the nodes (v1.35.4), or None."""
    versions = {item["status"]["nodeInfo"]["kubeletVersion"] for item in items if item["kind"] == "Node"}
    return sorted(versions)[0] if versions else None

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the pod network agent of an existing cluster up to date, and decide whether it enforces network policies.

A new cluster gets the agent from its node image. Upstream's node image has an agent of its own, which enforces policies, and is left alone.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import APPLY, IMPORT, Engine

ENFORCED = "enforced"

_LOOK = """
kubectl get daemonset --all-namespaces --selector app.kubernetes.io/name=pod-network --output \
  'jsonpath={range .items[*].spec.template.spec.containers[*]}{.image} {.env[?(@.name=="NETWORK_POLICY")].value}{"\\n"}{end}'
"""
# A cluster may have agents in kube-system. They go last, so that an interrupted update is repeated.
_APPLY = f"""
{APPLY}
command kubectl --kubeconfig etc/kubernetes/admin.conf rollout status daemonset/pod-network --namespace pod-network --timeout 90s
kubectl delete daemonset,serviceaccount pod-network --namespace kube-system --ignore-not-found
"""
_PODS = """
kubectl get pods --all-namespaces --output \
  'jsonpath={range .items[*]}{.status.podIP} {.metadata.namespace}/{.metadata.name}{"\\n"}{end}'
"""


@dataclass(frozen=True)
class Agent:
    """The agent of a cluster: its image, and whether it enforces policies or only observes what they would refuse. Earlier agents do neither ("")."""

    image: str
    policies: str


@dataclass(frozen=True)
class Release:
    """The agent of this release. ``archive``: its image, for clusters whose nodes lack it; None if the nodes have it."""

    image: str
    archive: Path | None
    manifest: Path


def look(engine: Engine, controller: str) -> Agent | None:
    """Return the agent of a cluster, or None if it has kind's own. Raise ``CommandFailed`` if the API does not answer.

    After an interrupted update there are two. The API lists the older one first.
    """
    agents = engine.kubectl(controller, "reading the pod network from the API", _LOOK).splitlines()
    return Agent(*agents[0].split(" ", 1)) if agents else None


def wanted(release: Release, policies: str) -> Agent:
    """Return the agent that a cluster should have. It enforces policies unless the run says otherwise."""
    return Agent(release.image, policies or ENFORCED)


def differences(agent: Agent, target: Agent) -> tuple[str, ...]:
    """Describe what an update changes."""
    image = () if agent.image == target.image else (f"the pod network agent is {agent.image} instead of {target.image}",)
    return (*image, *(() if agent.policies == target.policies else (f"network policies are {agent.policies or 'not enforced'}, not {target.policies}",)))


def update(engine: Engine, nodes: Sequence[str], release: Release, target: Agent, subnet: str) -> None:
    """Replace the agent. Pods keep their connections, because routes and rules are in the kernel."""
    if release.archive:
        content = release.archive.read_bytes()
        for node in nodes:
            engine.shell(node, "importing the pod network agent", IMPORT, target.image, deadline=300, stdin=content)
    objects = manifest(release.manifest.read_text(), target, subnet, f"{nodes[0]}:6443")
    engine.kubectl(nodes[0], "updating the pod network agent", _APPLY, deadline=120, stdin=json.dumps(objects).encode())


def manifest(template: str, agent: Agent, subnet: str, endpoint: str) -> dict[str, Any]:
    """Return the agent's objects as a list. kind fills in the same template for a new cluster."""
    items = _yaml.read_all(template.replace("{{ .PodSubnet }}", subnet), "the manifest of the pod network agent", MANIFESTS)
    for item in items:
        if item["kind"] == "DaemonSet":
            container = item["spec"]["template"]["spec"]["containers"][0]
            container["image"] = agent.image
            given = {"NETWORK_POLICY": agent.policies, "CONTROL_PLANE_ENDPOINT": endpoint}
            container["env"] = [entry for entry in container["env"] if entry["name"] not in given] + [{"name": k, "value": v} for k, v in given.items()]
    return {"apiVersion": "v1", "kind": "List", "items": items}


def refused(engine: Engine, nodes: Sequence[str]) -> list[str]:
    """Describe the connections of the last day that network policies refuse, or would refuse: ``shop/web -> data/postgres-0 tcp/5432``.

    An address without a pod is shown as it is.
    """
    pods = dict(line.split(" ", 1) for line in engine.kubectl(nodes[0], "listing pods", _PODS).splitlines() if not line.startswith(" "))
    found = set()
    for node in nodes:
        printed = engine.shell(node, "listing refused connections", "nft --json list set ip slipway-refused connections")
        for source, target, protocol, port in _elements(read_json(printed, "the output of nft")):
            found.add(f"{pods.get(source, source)} -> {pods.get(target, target)} {protocol}/{port}")
    return sorted(found)


def _elements(listed: dict[str, Any]) -> list[list[Any]]:
    """Return the keys of a set in nft's JSON (libnftables-json(5)): {"elem": {"val": {"concat": [...]}}}."""
    sets = [entry["set"] for entry in listed["nftables"] if "set" in entry]
    return [element["elem"]["val"]["concat"] for entry in sets for element in entry.get("elem", [])]

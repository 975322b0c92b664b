# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether a pod network enforces network policies. kind's own lets all traffic pass if a module is missing.

A pod connects to the cluster's DNS server, and then another, for which a policy forbids it. A refusal proves something only if the first got through.
"""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import APPLY, Engine

ENFORCED, NOT_ENFORCED, UNKNOWN = "enforced", "not enforced", "unknown"
RECORDED = "network_policy"
"""Field of a cluster's record with the last verdict."""

_NAME = "slipway-policy-probe"
_ADDRESS = "kubectl --namespace kube-system get service kube-dns --output 'jsonpath={.spec.clusterIP}'"
_REMOVE = f"kubectl --namespace kube-system delete pods,networkpolicies --selector {_NAME} --ignore-not-found >&2"
_RUN = f"""
{_REMOVE}
{APPLY} >&2
for second in $(seq 90); do
  status=$(kubectl --namespace kube-system get pod {_NAME} --output 'jsonpath={{.status.containerStatuses[0].state.terminated.exitCode}}')
  if [ -n "$status" ]; then break; fi
  sleep 1
done
{_REMOVE}
echo "$status"
"""


def run(engine: Engine, controller: str, image: str) -> str:
    """Return ``ENFORCED``, ``NOT_ENFORCED`` or ``UNKNOWN``. ``image`` has the program probe, and is on the control plane's node."""

    def status(expected: str) -> str:
        objects = json.dumps(_objects(controller, image, expected, f"{address}:53"))
        return engine.kubectl(controller, "trying a network policy", _RUN, deadline=300, stdin=objects.encode()).strip()

    try:
        address = engine.kubectl(controller, "reading the address of the DNS server", _ADDRESS).strip()
        return {"0": ENFORCED, "1": NOT_ENFORCED}.get(status("closed"), UNKNOWN) if status("open") == "0" else UNKNOWN
    except CommandFailed:
        return UNKNOWN


def _objects(node: str, image: str, expected: str, address: str) -> dict[str, Any]:
    """Return the pod that expects the address to be open or closed, and a policy that closes everything for the second."""
    metadata = {"name": _NAME, "namespace": "kube-system", "labels": {_NAME: expected}}
    container = {"name": "probe", "image": image, "imagePullPolicy": "Never", "command": ["/usr/local/bin/probe", expected, address]}
    pod = {"nodeName": node, "restartPolicy": "Never", "automountServiceAccountToken": False, "containers": [container]}
    policy = {"podSelector": {"matchLabels": {_NAME: "closed"}}, "policyTypes": ["Egress"]}
    items = [("networking.k8s.io/v1", "NetworkPolicy", policy), ("v1", "Pod", pod)]
    return {"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": api, "kind": kind, "metadata": metadata, "spec": spec} for api, kind, spec in items]}

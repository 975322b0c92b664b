# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair faults that kubeadm and kind leave in a cluster. New and existing clusters are checked and repaired in the same way.

NO_PROTOCOLS: up to Kubernetes 1.35, the image of kube-proxy has no /etc/protocols, so ``nft --json`` writes 6 instead of tcp there. kube-proxy then does
not recognize its own entries, and deletes the addresses of all Services from its node whenever it compares them: each hour, and after a restart. The repair
mounts the node's file. (Other node images may lack the file; the kube-proxy in them has its own.)

PUBLIC_TOKEN: kind joins nodes with a token that is the same everywhere and valid for a day. All nodes have joined by now. To add one later, create a
token for it (``kubeadm token create``).
"""

from __future__ import annotations

import json

from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

NO_PROTOCOLS = "kube-proxy has no /etc/protocols"
PUBLIC_TOKEN = "a public token lets nodes join"

_LOOK = """
proxy=$(kubectl --namespace kube-system get daemonset kube-proxy --output \
  'jsonpath={.spec.template.spec.containers[*].image} {.spec.template.spec.containers[*].volumeMounts[*].mountPath}')
token=$(kubectl --namespace kube-system get secret bootstrap-token-abcdef --ignore-not-found --output name)
if [ -e etc/protocols ]; then
  case "$proxy " in *" /etc/protocols "*) ;; *:v1.35.*) echo "$1" ;; esac
fi
if [ -n "$token" ]; then echo "$2"; fi
"""
_PATCH = {
    "volumes": [{"name": "protocols", "hostPath": {"path": "/etc/protocols", "type": "File"}}],
    "containers": [{"name": "kube-proxy", "volumeMounts": [{"name": "protocols", "mountPath": "/etc/protocols", "readOnly": True}]}],
}
_MEND = {
    NO_PROTOCOLS: f"kubectl --namespace kube-system patch daemonset kube-proxy --patch '{json.dumps({'spec': {'template': {'spec': _PATCH}}})}'",
    PUBLIC_TOKEN: "kubectl --namespace kube-system delete secret bootstrap-token-abcdef --ignore-not-found",
}


def look(engine: Engine, controller: str) -> tuple[str, ...]:
    """Return the flaws of a cluster. ``controller``: the node of its control plane. Raise ``CommandFailed`` if the API does not answer."""
    return tuple(engine.kubectl(controller, "reading kube-proxy from the API", _LOOK, NO_PROTOCOLS, PUBLIC_TOKEN).splitlines())


def mend(engine: Engine, controller: str, flaw: str) -> None:
    """Repair a flaw. For kube-proxy, its pods are replaced node by node, which interrupts no Service."""
    engine.kubectl(controller, f"repairing: {flaw}", _MEND[flaw])

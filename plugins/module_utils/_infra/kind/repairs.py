# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair faults that kubeadm and kind leave in a cluster. New and existing clusters are checked and repaired in the same way.

NO_PROTOCOLS: up to Kubernetes 1.35, the image of kube-proxy has no /etc/protocols, so ``nft --json`` writes 6 instead of tcp there. kube-proxy then does
not recognize its own entries, and deletes the addresses of all Services from its node whenever it compares them: each hour, and after a restart. The repair
mounts the node's file. (Other node images may lack the file; the kube-proxy in them has its own.)

PUBLIC_TOKEN: kind joins nodes with a token that is the same everywhere and valid for a day. All nodes have joined by now. To add one later, create a
token for it (``kubeadm token create``).

SLOW_HALT: a node that halts waits for each container. The API server needs a minute once etcd has gone, and many
programs ignore SIGTERM.

NO_FILE_LIMIT: in upstream's image, pods may open about a billion files. A program that closes each possible
descriptor then takes minutes to start. Pods that run keep their limit.
"""

from __future__ import annotations

import json
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

NO_PROTOCOLS = "kube-proxy has no /etc/protocols"
PUBLIC_TOKEN = "a public token lets nodes join"
SLOW_HALT = "a pod can delay the halt of its node by 90 seconds"
NO_FILE_LIMIT = "pods have no limit on open files"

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
_REPAIR = {
    NO_PROTOCOLS: f"kubectl --namespace kube-system patch daemonset kube-proxy --patch '{json.dumps({'spec': {'template': {'spec': _PATCH}}})}'",
    PUBLIC_TOKEN: "kubectl --namespace kube-system delete secret bootstrap-token-abcdef --ignore-not-found",
}

_OF_CONTAINERS = "etc/systemd/system/cri-containerd-.scope.d"
_OF_CONTAINERD = "etc/systemd/system/containerd.service.d"
_LOOK_AT_NODE = f"""
if [ ! -e {_OF_CONTAINERS}/halt.conf ]; then echo "$1"; fi
if [ "$(systemctl show --property LimitNOFILE --value containerd)" = infinity ]; then echo "$2"; fi
"""
# A restart of containerd leaves the containers running.
_REPAIR_NODE = {
    SLOW_HALT: f"""
mkdir -p {_OF_CONTAINERS}
printf '[Scope]\\nTimeoutStopSec=15\\n' > {_OF_CONTAINERS}/halt.conf
systemctl daemon-reload
""",
    NO_FILE_LIMIT: f"""
mkdir -p {_OF_CONTAINERD}
printf '[Service]\\nLimitNOFILE=1048576\\n' > {_OF_CONTAINERD}/open-files.conf
systemctl daemon-reload
systemctl restart containerd
""",
}


def look(engine: Engine, nodes: Sequence[str]) -> dict[str, list[str]]:
    """Return the flaws of a cluster, each with the nodes on which it is mended. The first node is the control plane's.

    Raise ``CommandFailed`` if the API does not answer.
    """
    of_api = engine.kubectl(nodes[0], "reading kube-proxy from the API", _LOOK, NO_PROTOCOLS, PUBLIC_TOKEN)
    found = {fault: [nodes[0]] for fault in of_api.splitlines()}
    for node in nodes:
        of_node = engine.shell(node, "reading the settings of systemd", _LOOK_AT_NODE, SLOW_HALT, NO_FILE_LIMIT)
        for fault in of_node.splitlines():
            found.setdefault(fault, []).append(node)
    return found


def repair(engine: Engine, nodes: Sequence[str], fault: str) -> None:
    """Repair a flaw on its nodes. For kube-proxy, its pods are replaced node by node, which interrupts no Service."""
    for node in nodes:
        if fault in _REPAIR_NODE:
            engine.shell(node, f"repairing: {fault}", _REPAIR_NODE[fault])
        else:
            engine.kubectl(node, f"repairing: {fault}", _REPAIR[fault])

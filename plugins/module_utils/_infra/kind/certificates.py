# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates on the nodes of a cluster, and the programs that have them in memory.

A single shell script reads each node. It extracts the certificates from the files there, so no private key leaves the node.
Paths start at the node's root folder, without the leading slash.
"""

from __future__ import annotations

import base64
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import static_pods
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine, Member
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.static_pods import Serving, StaticPod

PKI = "etc/kubernetes/pki"
ADMIN = "etc/kubernetes/admin.conf"
KUBELET_CLIENT = "var/lib/kubelet/pki/kubelet-client-current.pem"
KUBELET_SERVING = "var/lib/kubelet/pki/kubelet.crt"
KUBELET_ROTATED = "var/lib/kubelet/pki/kubelet-server-current.pem"  # exists if the cluster signs the kubelets' serving certificates
UNFINISHED = "etc/kubernetes/slipway-renewing"  # a copy of the files that kubeadm is renewing

# Name of each file for people, and its name for `kubeadm certs renew`. Without the latter, kubeadm does not renew it.
KNOWN: Mapping[str, tuple[str, str]] = {
    f"{PKI}/apiserver.crt": ("kube-apiserver", "apiserver"),
    f"{PKI}/apiserver-kubelet-client.crt": ("kube-apiserver to kubelets", "apiserver-kubelet-client"),
    f"{PKI}/apiserver-etcd-client.crt": ("kube-apiserver to etcd", "apiserver-etcd-client"),
    f"{PKI}/front-proxy-client.crt": ("kube-apiserver to extensions", "front-proxy-client"),
    f"{PKI}/etcd/server.crt": ("etcd", "etcd-server"),
    f"{PKI}/etcd/peer.crt": ("etcd to its peers", "etcd-peer"),
    f"{PKI}/etcd/healthcheck-client.crt": ("etcd health check", "etcd-healthcheck-client"),
    ADMIN: ("admin.conf", "admin.conf"),
    "etc/kubernetes/super-admin.conf": ("super-admin.conf", "super-admin.conf"),
    "etc/kubernetes/controller-manager.conf": ("kube-controller-manager", "controller-manager.conf"),
    "etc/kubernetes/scheduler.conf": ("kube-scheduler", "scheduler.conf"),
    KUBELET_CLIENT: ("kubelet to the API", ""),
    KUBELET_SERVING: ("kubelet", ""),
    KUBELET_ROTATED: ("kubelet, signed", ""),
    f"{PKI}/ca.crt": ("authority of the cluster", ""),
    f"{PKI}/etcd/ca.crt": ("authority of etcd", ""),
    f"{PKI}/front-proxy-ca.crt": ("authority of the front proxy", ""),
}

# awk prints whole blocks only: a certificate without its end must not include the key after it.
_LOOK = r"""
certificates() {
  awk '/^-----BEGIN /{text = ""; on = /^-----BEGIN CERTIFICATE-----/} on{text = text $0 "\n"}
       /^-----END CERTIFICATE-----/{if (on) printf "%s", text; on = 0}'
}
show() { printf 'file\t%s\t%s\t%s\n' "$1" "$(stat -L -c %.9Y "$1")" "$(certificates | base64 -w0)"; }
embedded() { sed -n 's/^ *client-certificate-data: *"\{0,1\}\([A-Za-z0-9+\/=]*\).*/\1/p' "$1"; }
for file in etc/kubernetes/pki/*.crt etc/kubernetes/pki/etcd/*.crt var/lib/kubelet/pki/*.crt var/lib/kubelet/pki/kubelet-*-current.pem; do
  if [ -e "$file" ]; then show "$file" < "$file"; fi
done
for file in etc/kubernetes/*.conf; do
  if [ -e "$file" ] && [ -n "$(embedded "$file")" ]; then
    embedded "$file" | while read -r data; do printf '%s' "$data" | base64 -d 2>/dev/null || true; done | show "$file"
  fi
done
if [ -e "$1" ]; then printf 'unfinished\n'; fi
"""
_KUBELET_PORT = 10250
_DEADLINE = 60.0  # seconds; a machine is slow while it compiles


@dataclass(frozen=True)
class Held:
    """A file with certificates on a node. ``chain``: leaf first, empty if unreadable; ``written``: its modification time, seconds since the epoch."""

    path: str
    pem: bytes
    chain: tuple[Certificate, ...]
    written: float

    @property
    def name(self) -> str:
        """Name for people; the path if the file is not known."""
        return KNOWN.get(self.path, (f"/{self.path}", ""))[0]

    @property
    def kubeadm(self) -> str:
        """Name for ``kubeadm certs renew``; empty if kubeadm does not renew the file."""
        return KNOWN.get(self.path, ("", ""))[1]


@dataclass(frozen=True)
class Node:
    """A running node: its certificates by path, and the static pods of its kubelet."""

    name: str
    role: str
    address: str
    held: Mapping[str, Held]
    pods: tuple[StaticPod, ...] = ()
    unfinished: bool = False

    @property
    def controls(self) -> bool:
        return self.role == "control-plane"

    @property
    def serves(self) -> tuple[Serving, ...]:
        """Certificates that this node serves, with their addresses: those of the static pods and of the kubelet."""
        kubelet = KUBELET_ROTATED if KUBELET_ROTATED in self.held else KUBELET_SERVING
        return (*(serving for pod in self.pods for serving in pod.serves), Serving(kubelet, self.address, _KUBELET_PORT))


def read_all(engine: Engine, node: str) -> dict[str, Held]:
    """Return the certificates on a node by path. Keys stay on the node."""
    return _parsed(engine.shell(node, "reading its certificates", _LOOK, UNFINISHED, deadline=_DEADLINE))[0]


def members(engine: Engine, cluster: str) -> dict[str, Member]:
    """Return the containers that are nodes of the cluster, the control plane first. Raise ``NotFound`` if there are none."""
    found = {name: member for name, member in engine.members(cluster).items() if member.role in ("control-plane", "worker")}
    if not found:
        raise NotFound(f"there is no cluster {cluster} on this machine; create it with the role slipway.platform.kind, or set the name of an existing one")
    return dict(sorted(found.items(), key=lambda item: (item[1].role, item[0])))


def each_node(engine: Engine, cluster: str) -> Iterator[tuple[str, Callable[[], Mapping[str, Held]]]]:
    """Return the name of each node and a function that reads its certificates, so that one failing node does not hide the others."""

    def reading(name: str, member: Member) -> Callable[[], Mapping[str, Held]]:
        return lambda: read_all(engine, _running(name, member))

    return ((name, reading(name, member)) for name, member in members(engine, cluster).items())


def look_at(engine: Engine, cluster: str) -> tuple[Node, ...]:
    """Return all nodes with their certificates. Raise the error of a node that can't be read, because a partial result would be misleading."""
    return tuple(look(engine, name, member) for name, member in members(engine, cluster).items())


def _running(name: str, member: Member) -> str:
    if member.state != "running":
        raise NotReady(f"node {name} is not running ({member.state}): its certificates can't be read; start it with the role slipway.platform.kind", node=name)
    return name


def look(engine: Engine, name: str, member: Member) -> Node:
    """Read the certificates and static pods of a node. Raise ``NotReady`` if it is not running."""
    held, unfinished = _parsed(engine.shell(_running(name, member), "reading its certificates", _LOOK, UNFINISHED, deadline=_DEADLINE))
    pods = static_pods.look(engine, name) if member.role == "control-plane" else ()
    return Node(name, member.role, member.address, held, pods, unfinished)


def _parsed(printed: str) -> tuple[dict[str, Held], bool]:
    held: dict[str, Held] = {}
    unfinished = False
    for kind, *values in (line.split("\t") for line in printed.splitlines()):
        if kind == "file":
            path, written, encoded = values
            pem = base64.b64decode(encoded)
            held[path] = Held(path, pem, chain(pem), float(written))
        unfinished = unfinished or kind == "unfinished"
    return held, unfinished


def chain(pem: bytes) -> tuple[Certificate, ...]:
    """Return the certificates in a file in their order; none at all if one of them can't be read."""
    try:
        return tuple(read.certificate(der) for label, der in read.pem_blocks(pem) if label in read.CERTIFICATES and der)
    except InvalidInput:
        return ()


def due(held: Held, now: datetime, left: float) -> bool:
    """Return whether at most this part of the certificate's lifetime is left, or its dates can't be read."""
    if not held.chain or (lifetime := held.chain[0].lifetime) is None:
        return True
    return held.chain[0].not_after - now <= lifetime * left


def serial(held: Held | None) -> str | None:
    """Return the serial number of the leaf in upper-case hex, or None without a certificate."""
    return held.chain[0].serial if held and held.chain else None


def newest(held: Mapping[str, Held], paths: Sequence[str]) -> float:
    """Return the latest modification time of these files (seconds since the epoch); 0 if none exists."""
    return max((held[path].written for path in paths if path in held), default=0.0)

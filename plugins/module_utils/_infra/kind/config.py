# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create kind's configuration of a cluster (kind.x-k8s.io/v1alpha4). Pure functions.

Files from the host are mounted into the nodes, so that they can change while the nodes run and survive a restart: the trusted registries, the audit
policy, and the folder with all persistent volumes.
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import pins
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ZONE
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import image_name

VOLUMES_MOUNT = "/var/lib/slipway/volumes"
CERTS_MOUNT = "/etc/containerd/certs.d"
AUDIT_MOUNT = "/etc/kubernetes/audit"
AUDIT_LOG = "/var/log/kubernetes"
WEBHOOK_MOUNT = "/etc/kubernetes/webhook"
PACKAGED_ETCD = f"{pins.PACKAGES['etcd'].version}-0"
"""The tag of Debian's etcd. kubeadm chooses etcd's options by the tag, and would assume a newer one."""
PATCHES = {
    f"audit/patches/{name}.json": json.dumps({"spec": {"containers": [{"name": name, "readinessProbe": {"periodSeconds": 10}}]}})
    for name in ("etcd", "kube-apiserver", "kube-scheduler")
}
"""kubeadm's patches of a new control plane: path in the cluster's folder -> content. Every cluster mounts the folder of the audit policy.

kubeadm has the kubelet ask these three every second whether they are ready, each time with a new connection. No traffic depends on the answer.
"""


@dataclass(frozen=True)
class Node:
    """A node: its role (control-plane or worker), its zone ("" for none) and its labels."""

    role: str
    zone: str
    labels: dict[str, str]


@dataclass(frozen=True)
class Port:
    """A port of 127.0.0.1 that is forwarded to a port of the control plane's node (a Service's nodePort)."""

    host: int
    node: int


@dataclass(frozen=True)
class Cluster:
    """The wanted cluster. ``state``: the folder for the files that the nodes mount. ``cgroup``: the machine's version (v1, hybrid, v2).

    ``token_webhook``: whether an external service authenticates tokens that the cluster did not issue.
    """

    name: str
    image: str
    nodes: tuple[Node, ...]
    ports: tuple[Port, ...]
    api_port: int
    pod_subnet: str
    service_subnet: str
    state: Path
    volumes: Path
    cgroup: str
    token_webhook: bool = False

    @property
    def node_names(self) -> list[str]:
        """Names that kind gives to the nodes: <cluster>-<role>, with a number from the second node of a role on."""
        seen: dict[str, int] = {}
        names = []
        for node in self.nodes:
            seen[node.role] = seen.get(node.role, 0) + 1
            names.append(f"{self.name}-{node.role}" + ("" if seen[node.role] == 1 else str(seen[node.role])))
        return names

    @property
    def zones(self) -> list[str]:
        return sorted({node.zone for node in self.nodes if node.zone})


def document(cluster: Cluster) -> dict[str, Any]:
    """Return kind's configuration of the whole cluster."""
    return {
        "kind": "Cluster",
        "apiVersion": "kind.x-k8s.io/v1alpha4",
        "name": cluster.name,
        "networking": {
            "apiServerAddress": "127.0.0.1",
            "apiServerPort": cluster.api_port,
            "podSubnet": cluster.pod_subnet,
            "serviceSubnet": cluster.service_subnet,
            "kubeProxyMode": "nftables",
            # Pods must not use podman's search domain, because each of their names would first be looked up below it.
            "dnsSearch": [],
        },
        "kubeadmConfigPatches": [json.dumps(patch) for patch in kubeadm_patches(cluster.cgroup, cluster.token_webhook)],
        "nodes": [_node(cluster, node, first=position == 0) for position, node in enumerate(cluster.nodes)],
    }


def for_creation(cluster: Cluster) -> dict[str, Any]:
    """Return the configuration with settings that existing clusters need not have. They alone name a version of kubeadm's API."""
    # kubeadm takes seconds to generate its keys with RSA.
    patch: dict[str, Any] = {"apiVersion": "kubeadm.k8s.io/v1beta4", "encryptionAlgorithm": "ECDSA-P256"}
    if image_name.origin(cluster.image) == image_name.PACKAGES:
        patch = {
            "apiVersion": "kubeadm.k8s.io/v1beta3",  # as kind writes it before Kubernetes 1.36
            "featureGates": {"PublicKeysECDSA": True},
            "etcd": {"local": {"imageTag": PACKAGED_ETCD}},
            # Gives pods their node's zone, for the variable ZONE. It is on by default from Kubernetes 1.35.
            "apiServer": {"extraArgs": {"feature-gates": "PodTopologyLabelsAdmission=true"}},
            # At the usual 20 requests a second, the controllers take five seconds to start. hyperkube has these values built in.
            "controllerManager": {"extraArgs": {"kube-api-qps": "200", "kube-api-burst": "300"}},
        }
    start = {"kind": "InitConfiguration", "apiVersion": patch["apiVersion"], "patches": {"directory": f"{AUDIT_MOUNT}/patches"}}
    whole = document(cluster)
    return whole | {"kubeadmConfigPatches": [*whole["kubeadmConfigPatches"], json.dumps({"kind": "ClusterConfiguration", **patch}), json.dumps(start)]}


def as_recorded(created: dict[str, Any]) -> dict[str, Any]:
    """Return the ``document`` in a configuration ``for_creation``."""
    return created | {"kubeadmConfigPatches": [patch for patch in created.get("kubeadmConfigPatches", []) if "kubeadm.k8s.io/" not in patch]}


def kubeadm_patches(cgroup: str, token_webhook: bool = False) -> list[dict[str, Any]]:
    """Return kubeadm's settings that kind does not set (merge patches, RFC 7386)."""
    patches: list[dict[str, Any]] = [
        {
            "kind": "ClusterConfiguration",
            "apiServer": _api_server(token_webhook),
            # There is a single instance of each, so no leader election is needed.
            "controllerManager": {"extraArgs": {"leader-elect": "false"}},
            "scheduler": {"extraArgs": {"leader-elect": "false"}},
        },
        {
            "kind": "KubeProxyConfiguration",
            # These settings apply to the whole machine, so they are left unchanged.
            "conntrack": {"maxPerCore": 0, "min": 0, "tcpBeLiberal": False, "tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"},
        },
    ]
    # Pods see a changed Secret within 15 seconds instead of 90. With few pods, this costs little.
    kubelet: dict[str, Any] = {"kind": "KubeletConfiguration", "syncFrequency": "10s"}
    return [*patches, kubelet | ({} if cgroup == "v2" else {"failCgroupV1": False})]


def _api_server(token_webhook: bool) -> dict[str, Any]:
    arguments = {
        "audit-policy-file": f"{AUDIT_MOUNT}/policy.yaml",
        "audit-log-path": f"{AUDIT_LOG}/audit.log",
        "audit-log-maxsize": "50",  # MB per file
        "audit-log-maxbackup": "3",
        "audit-log-maxage": "7",  # days
    }
    volumes = [
        {"name": "audit-policy", "hostPath": AUDIT_MOUNT, "mountPath": AUDIT_MOUNT, "readOnly": True, "pathType": "Directory"},
        {"name": "audit-log", "hostPath": AUDIT_LOG, "mountPath": AUDIT_LOG, "readOnly": False, "pathType": "DirectoryOrCreate"},
    ]
    if token_webhook:
        # https://kubernetes.io/docs/reference/access-authn-authz/authentication/#webhook-token-authentication
        arguments |= {
            "authentication-token-webhook-config-file": f"{WEBHOOK_MOUNT}/token-webhook.yaml",
            "authentication-token-webhook-version": "v1",
            "authentication-token-webhook-cache-ttl": "5s",  # so that revoked access ends soon
        }
        volumes.append({"name": "webhook", "hostPath": WEBHOOK_MOUNT, "mountPath": WEBHOOK_MOUNT, "readOnly": True, "pathType": "Directory"})
    return {"extraArgs": arguments, "extraVolumes": volumes}


def _node(cluster: Cluster, node: Node, first: bool) -> dict[str, Any]:
    mounts = [
        {"hostPath": str(cluster.volumes), "containerPath": VOLUMES_MOUNT},
        {"hostPath": str(cluster.state / "certs.d"), "containerPath": CERTS_MOUNT, "readOnly": True},
    ]
    labels = node.labels | ({ZONE: node.zone} if node.zone else {})
    result: dict[str, Any] = {"role": node.role, "image": cluster.image, "labels": labels, "extraMounts": mounts}
    if node.role == "control-plane":
        mounts.append({"hostPath": str(cluster.state / "audit"), "containerPath": AUDIT_MOUNT, "readOnly": True})
        if cluster.token_webhook:
            mounts.append({"hostPath": str(cluster.state / "webhook"), "containerPath": WEBHOOK_MOUNT, "readOnly": True})
    if first:
        result["extraPortMappings"] = [
            {"containerPort": port.node, "hostPort": port.host, "listenAddress": "127.0.0.1", "protocol": "TCP"} for port in cluster.ports
        ]
    return result


def fingerprint(wanted: dict[str, Any]) -> str:
    """Return the SHA-256 (hex) of a document. Equal clusters have equal ones."""
    return hashlib.sha256(json.dumps(wanted, sort_keys=True).encode()).hexdigest()


def differences(before: dict[str, Any], after: dict[str, Any]) -> list[str]:
    """Return the differences of two documents, a line for each: ``nodes[1].image: old -> new``."""
    return list(_differences("", before, after))


def _differences(path: str, before: Any, after: Any) -> list[str]:
    if isinstance(before, dict) and isinstance(after, dict):
        keys = sorted({*before, *after})
        return [line for key in keys for line in _differences(f"{path}.{key}".lstrip("."), before.get(key), after.get(key))]
    if isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        return [line for index, pair in enumerate(zip(before, after, strict=True)) for line in _differences(f"{path}[{index}]", *pair)]
    return [] if before == after else [f"{path}: {json.dumps(before)} -> {json.dumps(after)}"]


def hosts_toml(host: str, endpoint: str, ca_file: str | None) -> str:
    """Return containerd's configuration of a registry (hosts.toml): for references to ``host``, the nodes contact ``endpoint``.

    The endpoint is also its own fallback. With ``host`` as the fallback, containerd would try to reach it on the node after a refusal, and report
    "connection refused" instead of the registry's answer.
    """
    trust = [f'ca = "{CERTS_MOUNT}/{host}/{ca_file}"'] if ca_file else []
    lines = [f'server = "{endpoint}"', *trust, "", f'[host."{endpoint}"]', '  capabilities = ["pull", "resolve"]', *(f"  {line}" for line in trust)]
    return "\n".join(lines) + "\n"

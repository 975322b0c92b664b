# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the servers of a type as Kubernetes objects. Each server is closed to everybody except its services and those who read its metrics."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import INSTANCE, MANAGED, NAME, NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import ISOLATED, RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.model import Instance, Servers

PULL_SECRET = "registry-pull"
_LONGEST = 52
"""Of the name of a StatefulSet: its controller adds a hash to it and uses the result as a label."""


def manifests(servers: Servers, versions: Mapping[Instance, str], used: Mapping[Instance, Instance]) -> list[Object]:
    """Return all objects. ``versions``: the instances, each with the version of its users. A new version replaces the pod.

    ``used``: the resources of services, each with its instance.
    """
    found = list(_common(servers))
    for instance, version in versions.items():
        found += _of_instance(servers.like(instance), instance, version, [each for each, its in used.items() if its == instance])
    return found


def _common(servers: Servers) -> Iterator[Object]:
    levels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "audit", "warn")}
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": servers.namespace, "labels": levels}}
    yield kinds.BY_NAME["ServiceAccount"].manifest(servers.type, servers.namespace, automountServiceAccountToken=False)
    yield kinds.CONFIG_MAP.manifest(servers.type, servers.namespace, data=dict(servers.configuration))
    yield kinds.NETWORK_POLICY.manifest("default-deny", servers.namespace, spec={"podSelector": {}, "policyTypes": ["Ingress", "Egress"]})
    if servers.metrics_port is None:
        return
    # All pods, for reading their metrics. Names of instances have a hyphen.
    port = {"name": "metrics", "port": servers.metrics_port, "targetPort": "metrics"}
    yield kinds.SERVICE.manifest("metrics", servers.namespace, servers.labels, spec={"clusterIP": "None", "selector": servers.labels, "ports": [port]})
    readers = {"matchExpressions": [{"key": NAMESPACE_NAME, "operator": "In", "values": list(servers.scrape_namespaces)}]}
    yield _policy(servers, "metrics", servers.labels, "metrics", {"namespaceSelector": readers})


def _of_instance(servers: Servers, instance: Instance, version: str, users: Sequence[Instance]) -> Iterator[Object]:
    labels = servers.labels | {INSTANCE: instance.name}
    port = {"name": servers.type, "port": servers.port, "targetPort": servers.type}
    yield kinds.SERVICE.manifest(instance.name, servers.namespace, labels, spec={"selector": labels, "ports": [port]})
    services = sorted({(each.namespace, each.service) for each in users})
    yield _policy(servers, instance.name, labels, servers.type, *(peer for service in services for peer in _pods(*service)))
    template = {"metadata": {"labels": labels, "annotations": _annotations(servers, instance, version)}, "spec": _pod(servers, instance)}
    common = {"replicas": 1, "revisionHistoryLimit": 3, "selector": {"matchLabels": labels}, "template": template}
    if servers.storage is None:
        # A Deployment replaces a lost pod at once, since there is no data to wait for. Recreate prevents two separate servers at the same time.
        yield kinds.DEPLOYMENT.manifest(instance.name, servers.namespace, labels, spec=common | {"strategy": {"type": "Recreate"}})
    else:
        named = {"storageClassName": servers.storage.storage_class} if servers.storage.storage_class else {}
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": servers.storage.size}}, **named}
        # Not a template of the StatefulSet, which could never change: a claim may grow. It stays if the server goes.
        yield kinds.CLAIM.manifest(instance.name, servers.namespace, labels, spec=claim)
        # A StatefulSet never runs two pods on the same data. With OrderedReady, a pod that never became ready would block the update that repairs it.
        stateful = {"serviceName": instance.name, "podManagementPolicy": "Parallel"}
        yield kinds.STATEFUL_SET.manifest(_short(instance.name), servers.namespace, labels, spec=common | stateful)


def _pods(namespace: str, service: str) -> list[Object]:
    """Return the pods of a service, for a NetworkPolicy. Flagger gives its own another name."""
    ways = ({NAME: service}, {MANAGED: "slipway", INSTANCE: service})
    return [{"namespaceSelector": {"matchLabels": {NAMESPACE_NAME: namespace}}, "podSelector": {"matchLabels": labels}} for labels in ways]


def _pod(servers: Servers, instance: Instance) -> Object:
    own = RESTRICTED_POD | {"runAsUser": servers.user, "runAsGroup": servers.user, "fsGroup": servers.user}
    volumes = [
        {"name": "configuration", "configMap": {"name": servers.type}},
        {"name": "users", "secret": {"secretName": f"{instance.name}-users", "defaultMode": 0o400}},
    ]
    if servers.storage:
        volumes.append({"name": "data", "persistentVolumeClaim": {"claimName": instance.name}})
    return {
        **servers.pod,
        "serviceAccountName": servers.type,
        **ISOLATED,
        **({"imagePullSecrets": [{"name": PULL_SECRET}]} if servers.pull_secret else {}),
        "securityContext": own | ({"fsGroupChangePolicy": "OnRootMismatch"} if servers.storage else {}),
        "containers": [_restricted(container) for container in servers.pod["containers"]],
        "volumes": [*volumes, *servers.pod.get("volumes", ())],
    }


def _restricted(container: Object) -> Object:
    return {**container, "securityContext": RESTRICTED_CONTAINER | container.get("securityContext", {})}


def _annotations(servers: Servers, instance: Instance, version: str) -> dict[str, str]:
    configuration = "".join(servers.configuration.values())
    return {
        "slipway.platform/configuration": hashlib.sha256(configuration.encode()).hexdigest()[:16],
        "slipway.platform/secret-versions": f"{instance.name}-users={version}",
    }


def _policy(servers: Servers, name: str, labels: Mapping[str, str], port: str, *users: Object) -> Object:
    rule = {"ports": [{"port": port, "protocol": "TCP"}], "from": list(users)}
    spec = {"podSelector": {"matchLabels": dict(labels)}, "policyTypes": ["Ingress"], "ingress": [rule]}
    return kinds.NETWORK_POLICY.manifest(name, servers.namespace, spec=spec)


def _short(name: str) -> str:
    return name if len(name) <= _LONGEST else f"{name[:43].rstrip('-')}-{hashlib.sha256(name.encode()).hexdigest()[:8]}"

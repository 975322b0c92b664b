# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what the releases of a namespace still need. Whatever provisions asks here before it removes anything.

The answer comes from the manifests of the running, the pending and the previous revision, so it needs no record of
its own. Live objects count too: a cluster that pulls its state has no history.

Whoever may change a service can write these manifests. So a need only keeps what exists; it never creates anything.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    CONFIG_MAP,
    CRON_JOB,
    DEPLOYMENT,
    HTTP_ROUTE,
    NETWORK_POLICY,
    POD,
    STATEFUL_SET,
    Kind,
    Object,
    pod_of,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

_LIVE = (DEPLOYMENT, STATEFUL_SET, CRON_JOB, POD, CONFIG_MAP, NETWORK_POLICY, HTTP_ROUTE)


@dataclass(frozen=True)
class Needs:
    """The needs of some manifests of a namespace. Services are known by the label ``NAME`` of their pods."""

    manifests: tuple[Object, ...]

    @property
    def uses(self) -> set[tuple[str, str]]:
        """Each service with each Secret without which its pods can't start."""
        pods = filter(None, map(pod_of, self.manifests))
        return {(labels.of(pod).get(labels.NAME, ""), name) for pod in pods for name in _secrets(pod.get("spec"))}

    @property
    def secrets(self) -> set[str]:
        """The Secrets that pods read, or with which they pull their images."""
        pulling = [each for pod in filter(None, map(pod_of, self.manifests)) for each in (pod.get("spec") or {}).get("imagePullSecrets") or ()]
        return {name for _, name in self.uses} | {each["name"] for each in pulling}

    @property
    def claims(self) -> set[str]:
        """The PersistentVolumeClaims that pods mount."""
        volumes = (volume for pod in filter(None, map(pod_of, self.manifests)) for volume in (pod.get("spec") or {}).get("volumes") or ())
        return {volume["persistentVolumeClaim"]["claimName"] for volume in volumes if volume.get("persistentVolumeClaim")}

    def hosts(self, gateway_namespace: str) -> set[str]:
        """Return the host names of the routes that attach to a gateway of this namespace."""
        routes = [m["spec"] for m in self.manifests if m["kind"] == "HTTPRoute"]
        attached = [route for route in routes if any(parent.get("namespace") == gateway_namespace for parent in route.get("parentRefs") or ())]
        return {host for route in attached for host in route.get("hostnames") or ()}

    def clients(self, namespace: str) -> set[str]:
        """Return the services whose policy lets them connect to another namespace."""
        policies = [m["spec"] for m in self.manifests if m["kind"] == "NetworkPolicy"]
        calling = [spec for spec in policies if any(namespace_of(peer) == namespace for rule in spec.get("egress") or () for peer in rule.get("to") or ())]
        return set(map(service_of, calling))

    def calls(self, service: str, namespace: str) -> bool:
        """Tell whether the manifests name a Service by its name in the cluster's DNS."""
        text = json.dumps(self.manifests).replace("\\n", " ")
        return re.search(rf"(?<![\w-]){re.escape(service)}\.{re.escape(namespace)}(?![\w-])", text) is not None


def read(client: Client, namespaces: Iterable[str]) -> dict[str, Needs]:
    """Return the needs of each namespace. A namespace that does not exist has none."""
    return {namespace: _read(client, namespace) for namespace in sorted(set(namespaces))}


def _read(client: Client, namespace: str) -> Needs:
    recorded = [m for name in history.names(client, namespace) for revision in protected(history.read(client, namespace, name)) for m in revision.manifests]
    return Needs((*recorded, *live(client, namespace, _LIVE, labels.OURS)))


def live(client: Client, namespace: str, kinds: Sequence[Kind], labels: str = "") -> list[Object]:
    """Return the objects of these kinds, without those that have ended or are being deleted."""
    found = client.map(lambda kind: client.find(kind, namespace, labels=labels, optional=True), kinds)
    return [item | {"kind": kind.kind} for kind, items in zip(kinds, found, strict=True) for item in items if not _ends(item)]


def protected(revisions: Sequence[Revision]) -> list[Revision]:
    """Return the revisions that serve or may serve soon: the running one, pending ones, the one that served before, and the target of a rollback."""
    good = [r for r in revisions if r.status in (history.DEPLOYED, history.SUPERSEDED)]
    found = [*good[-2:], *(r for r in revisions if r.status == history.PENDING)]
    with suppress(InvalidInput):  # there is no release to go back to
        found.append(history.chosen(good, "previous"))
    return found


def _ends(item: Object) -> bool:
    return bool(item["metadata"].get("deletionTimestamp")) or (item.get("status") or {}).get("phase") in ("Succeeded", "Failed")


def _secrets(value: Any) -> Iterator[str]:
    """Yield the Secrets that volumes, projections and variables require."""
    if isinstance(value, list):
        for item in value:
            yield from _secrets(item)
    elif isinstance(value, dict):
        for key, item in value.items():
            if key not in ("secret", "secretRef", "secretKeyRef") or not isinstance(item, dict):
                yield from _secrets(item)
            elif not item.get("optional"):
                yield str(item.get("secretName") or item.get("name"))


def namespace_of(peer: Object) -> str:
    """Return the namespace that a peer of a NetworkPolicy names, or ""."""
    return str(((peer.get("namespaceSelector") or {}).get("matchLabels") or {}).get(labels.NAMESPACE_NAME, ""))


def service_of(selecting: Object) -> str:
    """Return the service whose pods a NetworkPolicy's specification or one of its peers selects, or ""."""
    return str(((selecting.get("podSelector") or {}).get("matchLabels") or {}).get(labels.NAME, ""))


def admitted(policy: Object) -> set[tuple[str, str]]:
    """Return the services of other namespaces that a NetworkPolicy admits, each as namespace and name."""
    peers = [peer for rule in policy["spec"].get("ingress") or () for peer in rule.get("from") or ()]
    return {(namespace_of(peer), service_of(peer)) for peer in peers if namespace_of(peer) and service_of(peer)}

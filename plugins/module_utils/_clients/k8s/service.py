# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service to verify: its Deployment, its pods and their endpoints."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Execute, Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, ENDPOINT_SLICE, NAMESPACE, POD, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready


@dataclass(frozen=True)
class Cluster:
    """Access to a cluster: API, programs in pods, and time (seconds, any origin)."""

    client: Client
    execute: Execute
    clock: Callable[[], float]
    sleep: Callable[[float], None]

    @property
    def uid(self) -> str:
        """The unique ID of this cluster: the UID of kube-system. Empty for a user who does not see that namespace."""
        with suppress(Denied, NotFound):
            return str(self.need(NAMESPACE, None, "kube-system")["metadata"]["uid"])
        return ""

    def need(self, kind: Kind, namespace: str | None, name: str) -> Object:
        found = self.client.get(kind, namespace, name)
        if found is None:
            raise NotFound(f"{kind.kind} {name} does not exist{f' in namespace {namespace}' if namespace else ''} on {self.client.host}")
        return found

    def wait(self, condition: Callable[[], bool], seconds: float, pause: float = 0.1) -> float | None:
        """Wait for a condition. Return the seconds that it took, or None after ``seconds``."""
        started = self.clock()
        met = any(condition() for _ in Clock(self.clock, self.sleep).poll(seconds, pause))
        return self.clock() - started if met else None


@dataclass(frozen=True)
class Subject:
    """A running service: its Deployment and its current pods, ready ones first."""

    namespace: str
    service: str
    deployment: Object
    pods: tuple[Object, ...]

    @classmethod
    def of(cls, cluster: Cluster, namespace: str, service: str) -> Subject:
        (deployment,) = primaries.serving([cluster.need(DEPLOYMENT, namespace, service)], primaries.lookup(cluster.client, namespace))
        pods = [pod for pod in pods_of(cluster, deployment) if not pod["metadata"].get("deletionTimestamp")]
        return cls(namespace, service, deployment, tuple(sorted(pods, key=lambda pod: (not is_ready(pod), pod["metadata"]["name"]))))

    @property
    def workload(self) -> str:
        """The name of the Deployment. Under Flagger, it differs from that of the service."""
        return str(self.deployment["metadata"]["name"])

    @property
    def container(self) -> Object:
        """The service's own container: the first one."""
        container: Object = self.deployment["spec"]["template"]["spec"]["containers"][0]
        return container

    @property
    def pod(self) -> Object:
        """A ready pod. Raise ``NotReady``."""
        if not self.pods or not is_ready(self.pods[0]):
            raise NotReady(f"service {self.namespace}/{self.service} has no ready pod")
        return self.pods[0]

    @property
    def target(self) -> Target:
        """The service's container in a ready pod. Raise ``NotReady``."""
        return Target(self.namespace, self.pod["metadata"]["name"], self.container["name"])

    @property
    def images(self) -> tuple[str, ...]:
        """The images of the running containers, by digest (status.containerStatuses[].imageID)."""
        statuses = [status for pod in self.pods for status in pod["status"].get("containerStatuses", [])]
        return tuple(sorted({status["imageID"] for status in statuses if "imageID" in status}))

    def ready_endpoints(self, cluster: Cluster) -> set[str]:
        """Return the names of the pods that the service's EndpointSlices list as ready."""
        slices = cluster.client.find(ENDPOINT_SLICE, self.namespace, f"{labels.SERVICE_NAME}={self.service}")
        endpoints = [endpoint for piece in slices for endpoint in piece.get("endpoints") or []]
        return {endpoint["targetRef"]["name"] for endpoint in endpoints if endpoint.get("conditions", {}).get("ready") and "targetRef" in endpoint}


def pods_of(cluster: Cluster, deployment: Object) -> list[Object]:
    """Return all pods of a Deployment, with those that are ending."""
    selector = labels.matching(deployment["spec"]["selector"]["matchLabels"])
    return cluster.client.find(POD, deployment["metadata"]["namespace"], selector)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of objects that concern load balancers, and a snapshot of those in the cluster.

Source: Gateway API v1 (https://gateway-api.sigs.k8s.io/reference/spec/).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from simulator.world.cluster import NAMESPACE, Kind, Object

CONTROLLER = "eks.amazonaws.com/gateway-alb"
FINALIZER = "gateway.eks.amazonaws.com/alb"
GROUP = "gateway.networking.k8s.io"
PARAMETERS = "gateway.k8s.aws"
PROTOCOLS = ("HTTP", "HTTPS")  # the listener protocols that an ALB supports
CLASS, GATEWAY, ROUTE = (Kind(f"{GROUP}/v1", name) for name in ("GatewayClass", "Gateway", "HTTPRoute"))
GRANT = Kind(f"{GROUP}/v1beta1", "ReferenceGrant")
BALANCER, TARGETS = Kind(f"{PARAMETERS}/v1", "LoadBalancerConfiguration"), Kind(f"{PARAMETERS}/v1", "TargetGroupConfiguration")
NODE, SERVICE, SLICE = Kind("v1", "Node"), Kind("v1", "Service"), Kind("discovery.k8s.io/v1", "EndpointSlice")
AROUND = (ROUTE, GRANT, BALANCER, TARGETS, NAMESPACE, NODE, SERVICE, SLICE)


@dataclass(frozen=True)
class Snapshot:
    """The cluster's objects, by kind, namespace and name."""

    objects: Mapping[tuple[str, str, str], Object] = field(default_factory=dict)

    @classmethod
    def of(cls, objects: Iterable[Object]) -> Snapshot:
        return cls({(each["kind"], each["metadata"].get("namespace", ""), each["metadata"]["name"]): each for each in objects})

    def all(self, kind: Kind, namespace: str | None = None) -> list[Object]:
        return [each for (name, where, _), each in sorted(self.objects.items()) if name == kind.kind and namespace in (None, where)]

    def find(self, kind: Kind, namespace: str, name: str) -> Object | None:
        return self.objects.get((kind.kind, namespace, name))

    def classes(self) -> list[Object]:
        """The classes that are ours."""
        return [each for each in self.all(CLASS) if each["spec"].get("controllerName") == CONTROLLER]

    def gateways(self) -> list[Object]:
        """The Gateways of our classes, those that are being deleted too."""
        ours = {each["metadata"]["name"] for each in self.classes()}
        return [each for each in self.all(GATEWAY) if each["spec"].get("gatewayClassName") in ours]


def both(one: str, other: str) -> str:
    """Return the intersection of two host names: the narrower one if a star (one or more labels) covers it. "" means any name, "-" none."""
    if not one or not other or one == other:
        return one or other
    for wide, narrow in ((one, other), (other, one)):
        if wide.startswith("*.") and narrow.removeprefix("*").endswith(wide[1:]):
            return narrow
    return "-"


def owner(live: Object) -> tuple[str, str]:
    return live["metadata"].get("namespace", ""), live["metadata"]["name"]

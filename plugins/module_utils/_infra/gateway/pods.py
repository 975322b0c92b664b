# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the pods of a Gateway, which the network policies of services must admit. Each maker places and labels them in another way."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME, matching
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.gateway_spec import SETTING, GatewaySpec

TRAEFIK = "traefik.io/gateway-controller"
_ENVOY, _OWNING = "gateway.envoyproxy.io/gatewayclass-controller", "gateway.envoyproxy.io/owning-gateway"
_NAME_THEM = f"name them in {SETTING}.pods, as {{namespace: ..., labels: {{...}}}}, or the networks of a load balancer outside the cluster in {SETTING}.cidrs"


@dataclass(frozen=True)
class Pods:
    namespace: str
    labels: Mapping[str, str] = field(default_factory=dict)
    service_accounts: Sequence[str] = ()


def find(client: Client, wanted: GatewaySpec, controller: str, class_name: str, closed: Collection[str]) -> Pods:
    """Return the pods, or raise ``InvalidInput``. ``closed``: the namespaces in which Slipway denies all other connections."""
    if wanted.cidrs:
        return Pods(wanted.namespace)
    for namespace, labels in _places(wanted, controller, class_name):
        selector = matching(labels)
        try:
            found = [pod for pod in client.find(POD, namespace, selector) if (pod.get("status") or {}).get("phase") not in ("Failed", "Succeeded")]
        except Denied as error:
            raise InvalidInput(f"its pods can't be read ({error.message}); get that permission{'' if wanted.pod_labels else f', or {_NAME_THEM}'}") from None
        if found:
            return _checked(found, labels, closed)
        if wanted.pod_labels:
            raise InvalidInput(f"no pod in {namespace} has the labels {selector}; correct {SETTING}.pods")
    raise InvalidInput(f"its pods were not found, so the network policies can't admit them; {_NAME_THEM}")


def _places(wanted: GatewaySpec, controller: str, class_name: str) -> Iterator[tuple[str | None, Mapping[str, str]]]:
    """Yield namespace and labels, the most certain first. None stands for all namespaces."""
    if wanted.pod_labels:
        yield wanted.pod_namespace, wanted.pod_labels
    if len(wanted.name) < 64:  # no label can have a longer value
        # GEP-1762: NGINX Gateway Fabric 2, Istio, and Envoy Gateway in its mode GatewayNamespace.
        yield wanted.namespace, {"gateway.networking.k8s.io/gateway-name": wanted.name}
        if controller == _ENVOY:  # beside its controller, wherever that was installed
            yield None, {f"{_OWNING}-name": wanted.name, f"{_OWNING}-namespace": wanted.namespace}
    if controller == _ENVOY:  # with mergeGateways
        yield None, {f"{_OWNING}class": class_name}
    if controller == TRAEFIK:  # its chart creates both
        yield wanted.namespace, {NAME: "traefik"}


def _checked(pods: Sequence[Object], labels: Mapping[str, str], closed: Collection[str]) -> Pods:
    namespaces = sorted({pod["metadata"]["namespace"] for pod in pods})
    if len(namespaces) > 1:  # anybody can give these labels to a pod
        raise InvalidInput(f"pods in {' and '.join(namespaces)} have its labels, so it is unknown which are its own; name them in {SETTING}.pods")
    if namespaces[0] in closed:
        raise InvalidInput(f"its pods run in {namespaces[0]}, where Slipway's network policies would cut them off; give one of both another namespace")
    if any(pod["spec"].get("hostNetwork") for pod in pods):
        raise InvalidInput(f"its pods use the network of their nodes, which no label selects; write the networks of the nodes in {SETTING}.cidrs")
    return Pods(namespaces[0], dict(labels), sorted({pod["spec"].get("serviceAccountName") or "default" for pod in pods}))

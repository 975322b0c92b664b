# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create NetworkPolicies. A namespace denies everything; each service gets only the connections that its score.yaml implies."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import INSIDE, METRICS_PORT, NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import aws_access, login, outside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest, selector
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Binding, Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN_PORT, Port, Resource

ROUTER_LABEL = "policy-group.network.openshift.io/ingress"
"""Label of the namespace from which OpenShift's router sends requests, also if it uses the nodes' own network (release notes of OpenShift 4.7)."""
_DNS_PODS: Manifest = {"namespaceSelector": {"matchLabels": {NAMESPACE_NAME: "kube-system"}}, "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}


def default_deny(namespace: str, labels: dict[str, str]) -> Manifest:
    """Deny all incoming and outgoing connections of the namespace's pods, unless another policy permits them."""
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": "default-deny", "namespace": namespace, "labels": labels},
        "spec": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]},
    }


def policies(context: Context) -> list[Manifest]:
    """Permit the service's connections. Its migration has the same outgoing and no incoming ones."""
    found = [_policy(context, context.name, "service", _ingress(context), _egress(context, calls=True))]
    if context.workload.migration:
        found.append(_policy(context, f"{context.name}-migrate", "migration", [], _egress(context, calls=False)))
    return found


def of_process(context: Context, name: str) -> Manifest:
    """Permit a further process or a scheduled job the outgoing connections of its service, and those to the service itself."""
    every = context.workload.ports
    ports = [_called(port, every) for port in sorted(every, key=lambda port: (port.target, port.protocol))]
    own = [{"ports": ports, "to": [{"podSelector": {"matchLabels": selector(context.name)}}]}] if ports else []
    return _policy(context, name, None, [], [*_egress(context, calls=True), *own])


def inside(context: Context) -> Manifest:
    """Let all pods of a service reach each other, at any port: the members of a cluster use some that no file lists."""
    own = {"podSelector": {"matchLabels": selector(context.name, None)}}
    policy = _policy(context, f"{context.name}.{INSIDE}", INSIDE, [{"from": [own]}], [{"to": [own]}])
    return policy | {"spec": policy["spec"] | own}


def of_smoke_tests(context: Context) -> list[Manifest]:
    """Return the outgoing rules of a test's pod: those of a migration, and the way to the service's address."""
    rules, gateway = _egress(context, calls=False), context.gateway
    if not (gateway and context.routes):
        return rules
    if gateway.internal_address:
        return [*rules, {"to": [_pods(gateway.pod_namespace, gateway.pod_labels)]}]
    # Only DNS knows the addresses of another gateway.
    return [*rules, {"ports": [_port(gateway.https_port, "TCP")]}]


def _policy(context: Context, name: str, component: str | None, ingress: list[Manifest], egress: list[Manifest]) -> Manifest:
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": context.metadata(name, component),
        "spec": {
            "egress": egress,
            **({"ingress": ingress} if ingress else {}),
            "podSelector": {"matchLabels": context.selector(component)},
            "policyTypes": ["Ingress", "Egress"],
        },
    }


def _ingress(context: Context) -> list[Manifest]:
    """Permit connections from the gateway to the routed ports, from other services to the ports that they use, and from monitoring to the metrics."""
    rules: list[Manifest] = []
    routed = [(LOGIN_PORT, "TCP")] if login.guard(context) else sorted({(route.port.target, route.port.protocol) for route in context.routes})
    if routed and context.gateway:
        rules.append({"from": _from_gateway(context.gateway), "ports": [_port(*port) for port in routed]})
    wanted = {caller: [each.params.get("port") for each in resources] for caller, resources in context.callers.items()}
    for caller, ports in sorted((wanted | ({context.name: [None]} if context.workload.processes else {})).items()):
        if called := {(port.target, port.protocol) for each in ports for port in context.workload.reached(each)}:
            # The caller's own policies decide which of its pods may call.
            labels = selector(caller, None if context.others[caller].processes else "service")
            rules.append({"from": [{"podSelector": {"matchLabels": labels}}], "ports": [_port(*port) for port in sorted(called)]})
    metrics = next((port for port in context.workload.ports if port.name == METRICS_PORT), None)
    if metrics and context.settings.scrape_namespaces:
        names = {"key": NAMESPACE_NAME, "operator": "In", "values": list(context.settings.scrape_namespaces)}
        rules.append({"from": [{"namespaceSelector": {"matchExpressions": [names]}}], "ports": [_port(metrics.target, metrics.protocol)]})
    return rules


def _from_gateway(gateway: Gateway) -> list[Manifest]:
    """Return the gateway's pods, the addresses of a load balancer outside the cluster, or OpenShift's router."""
    if gateway.openshift:
        return [{"namespaceSelector": {"matchLabels": {ROUTER_LABEL: ""}}}]
    if gateway.cidrs:
        return [{"ipBlock": {"cidr": cidr}} for cidr in gateway.cidrs]
    return [_pods(gateway.pod_namespace, gateway.pod_labels)]


def _pods(namespace: str, labels: Mapping[str, str]) -> Manifest:
    """Return the pods with these labels, or without labels all pods of the namespace."""
    peer: Manifest = {"namespaceSelector": {"matchLabels": {NAMESPACE_NAME: namespace}}}
    return peer | ({"podSelector": {"matchLabels": dict(labels)}} if labels else {})


def _egress(context: Context, calls: bool) -> list[Manifest]:
    """Permit connections to DNS, bound resources, those of the inventory, other services that it uses, addresses that it names, and telemetry."""
    rules = [_dns(context.settings.dns), *([_dns_of_openshift()] if context.on_openshift else [])]
    for resource, binding in context.bound:
        if resource.type != "secret":
            rules.append({"ports": [_port(_backing_port(binding, context, resource), "TCP")], "to": _backing(binding, context, resource)})
    for _, item in sorted(context.provided.items()):
        if item.target:
            rules.append({"ports": [_port(item.target[1], "TCP")], "to": [{"ipBlock": block} for block in item.blocks]})
    for name, port in context.dependencies if calls else []:
        ports = [_called(port, context.others[name].ports)]
        rules.append({"ports": ports, "to": [{"podSelector": {"matchLabels": selector(name)}}]})
    rules += login.egress(context) if calls else []
    rules += aws_access.egress(context)
    for called in context.workload.egress:
        rules.append({"ports": [_port(called.port, called.protocol)], "to": [{"ipBlock": outside.block(called.address)}]})
    if context.telemetry:
        nodes = [{"ipBlock": {"cidr": cidr}} for cidr in context.telemetry.cidrs]
        rules.append({"ports": [_port(context.telemetry.port, "TCP")], "to": [_pods(context.telemetry.namespace, context.telemetry.pod_labels), *nodes]})
    return rules


def _called(port: Port, of_service: Sequence[Port]) -> Manifest:
    """Return the port of a call to a Service.

    For each number, EKS permits only the first port of the Service that leads to it (LookupServiceListenPort in
    aws/amazon-network-policy-controller-k8s). So a later one gets no number; the called service's policy still has it.
    """
    first = next(each for each in of_service if (each.target, each.protocol) == (port.target, port.protocol))
    return _port(port.target, port.protocol) if first == port else {"protocol": port.protocol}


def _dns(addresses: Sequence[str]) -> Manifest:
    """Permit the cluster's DNS pods and the given addresses. EKS Auto Mode resolves names on the node, without a Service or a label."""
    peers = [_DNS_PODS, *({"ipBlock": {"cidr": outside.cidr(address)}} for address in addresses)]
    return {"ports": [_port(53, "UDP"), _port(53, "TCP")], "to": peers}


def _dns_of_openshift() -> Manifest:
    """Permit OpenShift's DNS pods. They listen on port 5353, which is the one that counts behind their Service."""
    peer = {"namespaceSelector": {"matchLabels": {NAMESPACE_NAME: "openshift-dns"}}}
    return {"ports": [_port(5353, "UDP"), _port(5353, "TCP")], "to": [peer]}


def _port(number: int, protocol: str) -> Manifest:
    return {"port": number, "protocol": protocol}


def _backing_port(binding: Binding, context: Context, resource: Resource) -> int:
    if binding.backing.port is None:
        raise InvalidInput(f"the binding of {context.name}.{resource.name} has no port, so no NetworkPolicy can permit the connection")
    return binding.backing.port


def _backing(binding: Binding, context: Context, resource: Resource) -> list[Manifest]:
    """Return pods by namespace and labels, or addresses outside the cluster, but never "anywhere"."""
    backing = binding.backing
    if backing.namespace:
        return [_pods(backing.namespace, backing.pod_labels)]
    if backing.cidrs:
        return [{"ipBlock": {"cidr": cidr}} for cidr in backing.cidrs]
    name = f"{context.name}.{resource.name}"
    raise InvalidInput(f"the binding of {name} has neither the namespace of its pods nor addresses (cidrs), so no NetworkPolicy can permit the connection")

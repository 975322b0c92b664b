# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the ways to a workload: network policies, routes from outside, and the mesh."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh as istio
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, configured, failed, fallback, guarded, unknown
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.judges.common import each_namespace, each_workload, name_of, program, selecting
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig, named

_GATEWAY_API = "gateway.networking.k8s.io"
_OTHER_POLICIES = ("CiliumNetworkPolicy.cilium.io", "NetworkPolicy.crd.projectcalico.org")
_OTHER_CLUSTER_POLICIES = (
    "CiliumClusterwideNetworkPolicy.cilium.io",
    "GlobalNetworkPolicy.crd.projectcalico.org",
    "AdminNetworkPolicy.policy.networking.k8s.io",
)
_CONTROLLERS = ("ingress", "gateway", "traefik", "envoy", "kong", "haproxy", "contour", "emissary", "apisix")
_CERTIFICATES = ("certificate-arn", "managed-certificates", "pre-shared-cert", "appgw-ssl-certificate", "router.tls")
"""Ends of the annotations by which controllers take a certificate from elsewhere than ``spec.tls``."""
_NO_MESH = "is in no mesh"
_PROXIES = {"istio-proxy": "Istio", "linkerd-proxy": "Linkerd", "kuma-sidecar": "Kuma", "consul-dataplane": "Consul"}
_INJECTED = {
    ("istio-injection", "enabled"): "Istio",
    ("sidecar.istio.io/inject", "true"): "Istio",
    ("linkerd.io/inject", "enabled"): "Linkerd",
    ("kuma.io/sidecar-injection", "enabled"): "Kuma",
}


def network_policies(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.spec.get("hostNetwork"):
        yield failed(workload, "uses the network of its node, where no policy applies", "remove hostNetwork")
        return
    policies = selecting(context, "NetworkPolicy", workload)
    faults = []
    for direction, peers in (("Ingress", "from"), ("Egress", "to")):
        for one in (one for one in policies if direction in _directions(one)):
            if any(_allows_all(rule, peers) for rule in one["spec"].get(direction.lower()) or []):
                faults.append(failed(workload, f"{named(one)} allows all {direction.lower()}", f"name the peers below `{peers}`, and the ports"))
    if lacking := [direction for direction in ("Ingress", "Egress") if not any(direction in _directions(one) for one in policies)]:
        text = f"no NetworkPolicy limits its {' or '.join(lacking).lower()}"
        others = [one for kind in _OTHER_POLICIES for one in context.cluster.of(kind, workload.namespace)]
        others += [one for kind in _OTHER_CLUSTER_POLICIES for one in context.cluster.everywhere(kind)]
        fix = f"add a NetworkPolicy with podSelector: {{}} and policyTypes: [Ingress, Egress] to {workload.namespace}, and one for each allowed connection"
        faults.append(unknown(workload, f"{text}, and {named(others[0])} was not evaluated", fix) if others else failed(workload, text, fix))
    yield from faults or [configured(workload, f"its ingress and egress are limited by {', '.join(sorted(map(name_of, policies)))}")]


def _directions(policy: Object) -> list[str]:
    return list(policy["spec"].get("policyTypes") or ["Ingress", *(["Egress"] if policy["spec"].get("egress") else [])])


def _allows_all(rule: Object, peers: str) -> bool:
    def anybody(peer: Object) -> bool:
        block = dig(peer, "ipBlock")
        return (block.get("cidr", "").endswith("/0") and not block.get("except")) or (peer.get("namespaceSelector") == {} and not peer.get("podSelector"))

    return not rule.get("ports") and (not rule.get(peers) or any(map(anybody, rule[peers])))


def ingress(context: AuditContext) -> Iterator[Fact]:
    for judge in (_ingresses, _http_routes, _openshift_routes, _side_doors):
        yield from each_namespace(context, judge)
    yield fallback(unknown("cluster", "no Ingress or route leads to these namespaces"))


def _ingresses(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in context.cluster.of("Ingress", namespace):
        spec, notes = one["spec"], dig(one, "metadata", "annotations")
        covered = {host for each in spec.get("tls") or [] for host in each.get("hosts") or ["*"]}
        hosts = [rule.get("host") or "*" for rule in spec.get("rules") or [{}]]
        plain = [host for host in hosts if not covered & {"*", host, f"*.{host.partition('.')[2]}"}]
        if plain and not (any(key.endswith(_CERTIFICATES) for key in notes) or "HTTPS" in notes.get("alb.ingress.kubernetes.io/listen-ports", "")):
            yield failed(named(one), f"serves {', '.join(plain)} without TLS", f"tls: [{{hosts: [{', '.join(plain)}], secretName: {name_of(one)}-tls}}]")
        else:
            yield configured(named(one), f"serves {', '.join(hosts)} with TLS")
        for name in sorted(_backends(one) - _services(context, namespace)):
            yield failed(named(one), f"leads to the Service {name}, which does not exist", "correct the name of the backend")
        if not dig(one, "status", "loadBalancer").get("ingress"):
            yield from guarded(named(one), partial(_controller, context, one))


def _services(context: AuditContext, namespace: str) -> set[str]:
    return context.once(f"names of Services in {namespace}", lambda: set(map(name_of, context.cluster.of("Service", namespace))))


def _controller(context: AuditContext, one: Object) -> Iterator[Fact]:
    classes, wanted = set(map(name_of, context.cluster.everywhere("IngressClass"))), one["spec"].get("ingressClassName")
    if not classes or (wanted and wanted not in classes):
        yield failed(named(one), "has no address, and no IngressClass fits it", "install an ingress controller, and name its class in ingressClassName")


def _backends(route: Object) -> set[str]:
    rules = route["spec"].get("rules") or []
    found = [dig(path, "backend", "service") for rule in rules for path in dig(rule, "http").get("paths") or []]
    found += [dig(route, "spec", "defaultBackend", "service"), *(each for rule in rules for each in rule.get("backendRefs") or [])]
    return {each["name"] for each in found if each}


def _http_routes(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for route in filter(_backends, context.cluster.of(f"HTTPRoute.{_GATEWAY_API}", namespace)):  # the others only redirect
        for parent in dig(route, "status").get("parents") or []:
            for each in parent.get("conditions") or []:
                if each["type"] in ("Accepted", "ResolvedRefs") and each["status"] == "False":
                    yield failed(named(route), f"its gateway refuses it: {each.get('reason')}", f"kubectl describe httproute -n {namespace} {name_of(route)}")
        for parent in route["spec"].get("parentRefs") or []:
            if parent.get("kind", "Gateway") == "Gateway":
                yield from guarded(named(route), partial(_listeners, context, route, parent))


def _listeners(context: AuditContext, route: Object, parent: Object) -> Iterator[Fact]:
    own = route["metadata"]["namespace"]
    home = parent.get("namespace", own)
    gateway = next((one for one in context.cluster.of(f"Gateway.{_GATEWAY_API}", home) if name_of(one) == parent["name"]), None)
    if gateway is None:
        yield failed(named(route), f"names the Gateway {home}/{parent['name']}, which does not exist", "correct parentRefs")
        return
    for one in gateway["spec"]["listeners"]:
        allowed = home == own or dig(one, "allowedRoutes", "namespaces").get("from", "Same") != "Same"
        if allowed and parent.get("sectionName", one["name"]) == one["name"] and parent.get("port", one["port"]) == one["port"]:
            if one["protocol"] == "HTTPS":
                yield configured(named(route), f"is served over HTTPS by {named(gateway)}")
            elif one["protocol"] == "HTTP":
                yield failed(named(route), f"is served without TLS by the listener {one['name']} of {named(gateway)}", "set sectionName to an HTTPS listener")


def _openshift_routes(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in context.cluster.of("Route.route.openshift.io", namespace):
        if (tls := dig(one, "spec", "tls")) and tls.get("insecureEdgeTerminationPolicy") != "Allow":
            yield configured(named(one), "is served with TLS")
        else:
            yield failed(named(one), "is served without TLS", "tls: {termination: edge, insecureEdgeTerminationPolicy: Redirect}")


def _side_doors(context: AuditContext, namespace: str) -> Iterator[Fact]:
    """Find Services that are open to the outside, except those of a controller, and the node ports to which a load balancer sends a route."""
    exposed = [one for one in context.cluster.of("Service", namespace) if one["spec"].get("type") in ("NodePort", "LoadBalancer")]
    if not exposed:
        return
    if gaps := context.cluster.gaps(namespace):  # a controller may be among the workloads that can't be read
        raise gaps[0]
    routed = {name for route in context.cluster.of("Ingress", namespace) if dig(route, "status", "loadBalancer") for name in _backends(route)}
    controllers = {name_of(service) for one in context.cluster.workloads(namespace) if _is_controller(one) for service in selecting(context, "Service", one)}
    for one in exposed:
        if name_of(one) not in controllers and not (one["spec"]["type"] == "NodePort" and name_of(one) in routed):
            yield failed(named(one), f"is a {one['spec']['type']}, so requests pass no gateway", "type: ClusterIP, and a route or an Ingress to it")


def _is_controller(workload: Workload) -> bool:
    image = workload.containers[0].get("image", "")
    return (
        any(word in program(image) for word in _CONTROLLERS)
        or "ingress-nginx/" in image
        or bool({"istio", f"{_GATEWAY_API}/gateway-name"} & {*workload.labels})
    )


def service_mesh(context: AuditContext) -> Iterator[Fact]:
    facts = list(each_workload(context, _meshed))
    if {fact.text for fact in facts if not fact.fallback} == {_NO_MESH}:
        facts = [failed("cluster", "no workload of these namespaces is in a mesh, so calls between services are encrypted only if they do that themselves", "")]
    yield from facts


def _proxy(spec: Object) -> str:
    """Return the mesh whose proxy runs in a pod; "" if none does."""
    names = (one["name"] for one in [*spec["containers"], *(spec.get("initContainers") or [])])
    return next((_PROXIES[name] for name in names if name in _PROXIES), "")


def _marks(one: Object) -> Object:
    return dig(one, "metadata", "labels") | dig(one, "metadata", "annotations")


def _meshed(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if not workload.lasting or workload.kind == "DaemonSet" or context.cluster.gaps(workload.namespace, ("ReplicaSet", "Pod")):
        return  # only the pods show a proxy that was injected
    found = [_proxy(spec) for spec in [pod["spec"] for pod in workload.pods] or [workload.spec]]
    mesh = found[0] if all(found) else ""
    if not mesh:
        marks = _marks(context.cluster.namespace(workload.namespace)) | _marks(workload.template)
        promised = "" if workload.pods else next((name for (key, value), name in _INJECTED.items() if marks.get(key) == value), "")
        ambient = marks.get(istio.LABEL) == istio.AMBIENT
        if ambient and not all(istio.captured(pod) for pod in workload.pods if dig(pod, "status").get("phase") == "Running"):
            yield failed(workload, "asks for Istio's mesh, but Istio has not taken its pods", "see that istio-cni and ztunnel run on each node")
            return
        mesh = "Istio" if ambient else promised
    yield configured(workload, f"is in the mesh of {mesh}") if mesh else failed(workload, _NO_MESH, "")

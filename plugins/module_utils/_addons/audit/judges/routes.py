# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the ways in from outside: each needs TLS for its hosts, a controller and a backend."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, fallback, guarded, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    by_name,
    condition,
    each_namespace,
    labels_of,
    name_of,
    notes_of,
    program,
    selecting,
    selects_namespace,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

GATEWAY_API = "gateway.networking.k8s.io"
ROUTES = (f"HTTPRoute.{GATEWAY_API}", f"GRPCRoute.{GATEWAY_API}")
OTHER_ROUTES = (
    "Route.route.openshift.io",
    "IngressRoute.traefik.io",
    "IngressRoute.traefik.containo.us",
    "HTTPProxy.projectcontour.io",
    "VirtualService.networking.istio.io",
    "Mapping.getambassador.io",
    "IngressRouteTCP.traefik.io",
    f"TCPRoute.{GATEWAY_API}",
    f"TLSRoute.{GATEWAY_API}",
)
ALB, NGINX = "alb.ingress.kubernetes.io/", "nginx.ingress.kubernetes.io/"
TRAEFIK = "traefik.ingress.kubernetes.io/router."
_FORCED = f"{NGINX}force-ssl-redirect"
_FAMILY = re.compile(r"nginx|traefik|kong|haproxy|contour|apisix|istio|cilium|gce|\balb\b|application-gateway")
_IN_THE_CLOUD = ("", "alb", "gce")
_CONTROLLER = re.compile(
    r"traefik|envoy|kong(?:-gateway)?|haproxy|contour|emissary|aes|apisix|proxyv2|tyk-gateway|krakend"
    r"|gloo-envoy-wrapper|nginx-gateway-fabric|(?:[\w-]+-)?ingress(?:-controller)?|ingress-nginx[\w-]*",
)
_CERTIFICATES = {
    "networking.gke.io/managed-certificates": "gce",
    "ingress.gcp.kubernetes.io/pre-shared-cert": "gce",
    "appgw.ingress.kubernetes.io/appgw-ssl-certificate": "application-gateway",
}
"""The annotations by which controllers take a certificate from elsewhere than ``spec.tls``."""
_CERTIFICATE = "whether the certificates are valid for the hosts"
_REDIRECT = "whether the controller redirects plain HTTP"


def ingress(context: AuditContext) -> Iterator[Fact]:
    for judge in (_ingresses, _routes, _other_routes, _exposed_services):
        yield from each_namespace(context, judge)
    yield fallback(unknown("cluster", "no Ingress or route leads to these namespaces"))


def controller_of(context: AuditContext, one: Object) -> str:
    """Return the family of an Ingress's controller, such as "nginx", or "" if it is not known."""
    name = one["spec"].get("ingressClassName") or notes_of(one).get("kubernetes.io/ingress.class") or ""
    found = _FAMILY.search(name)
    if not found and not context.cluster.gaps("", ["IngressClass"]):
        classes = by_name(context, "IngressClass")
        default = [each for each in classes.values() if "true" in notes_of(each).values()]
        own = classes.get(name, {}) if name else next(iter(default), {})
        found = _FAMILY.search(dig(own, "spec").get("controller", ""))
    return found[0] if found else ""


def _ingresses(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in context.cluster.of("Ingress", namespace):
        yield from guarded(named(one), partial(_tls, context, one))
        yield from _lost_backends(context, one)
        if not dig(one, "status", "loadBalancer").get("ingress"):
            yield from guarded(named(one), partial(_controller, context, one))


def _tls(context: AuditContext, one: Object) -> Iterator[Fact]:
    """An annotation counts only by its value, and only for its own controller."""
    family = controller_of(context, one)
    notes = {key: value for key, value in notes_of(one).items() if _is_for(key, family)}
    hosts = list(dict.fromkeys(rule.get("host") or "*" for rule in one["spec"].get("rules") or [{}]))
    if family == "alb" or any(key.startswith(ALB) for key in notes):
        yield _of_alb(one, ", ".join(hosts))
    elif fault := _switched_off(one, notes, ", ".join(hosts)) or _uncovered(one, notes, hosts):
        yield fault
    else:
        coverage = Coverage.of(*(f"the host {host}" for host in hosts), without=[_CERTIFICATE, _REDIRECT])
        yield configured(named(one), f"serves {', '.join(hosts)} with TLS", coverage)
    for each in one["spec"].get("tls") or []:
        own = [host for host in hosts if any(_covers(name, host) for name in each.get("hosts") or [])]
        yield from _issued(context, one, one["metadata"]["namespace"], [each.get("secretName")], own)


def _covers(name: str, host: str) -> bool:
    """A certificate's wildcard stands for a single label."""
    return name.lower() in (host, f"*.{host.partition('.')[2]}")


def _issued(
    context: AuditContext,
    route: Object,
    namespace: str,
    secrets: Sequence[str | None],
    hosts: Sequence[str],
) -> Iterator[Fact]:
    """The audit reads no Secret. But if cert-manager fills them all, its Certificates show their hosts."""
    every = context.cluster.visible("Certificate.cert-manager.io", [namespace])
    found = [one for one in every if dig(one, "spec").get("secretName") in secrets]
    if not found or len(found) < len(secrets):
        return
    for host in (host for host in hosts if "*" not in host):
        fitting = [one for one in found if any(_covers(name, host) for name in one["spec"].get("dnsNames") or [])]
        if not fitting:
            yield failed(named(route), f"{named(found[0])} is not for its host {host}", "add the host to its dnsNames")
        elif all(condition(one, "Ready").get("status") == "False" for one in fitting):
            look = f"kubectl describe certificate -n {namespace} {name_of(fitting[0])}"
            yield failed(named(route), f"{named(fitting[0])} for its host {host} is not ready", look)


def _is_for(annotation: str, family: str) -> bool:
    return not family or annotation.startswith(f"{family}.") or _CERTIFICATES.get(annotation) == family


def _switched_off(one: Object, notes: Object, hosts: str) -> Fact | None:
    if notes.get(f"{TRAEFIK}tls", "").lower() == "false":
        return failed(named(one), f"serves {hosts} without TLS", f'{TRAEFIK}tls: "true", with a certificate')
    if notes.get(f"{TRAEFIK}entrypoints") == "web":
        fix = f"{TRAEFIK}entrypoints: websecure, with a certificate"
        return failed(named(one), f"serves {hosts} only on the entry point for plain HTTP", fix)
    if one["spec"].get("tls") and notes.get(f"{NGINX}ssl-redirect") == "false" and notes.get(_FORCED) != "true":
        return failed(named(one), f"also serves {hosts} without TLS", f"remove {NGINX}ssl-redirect")
    return None


def _uncovered(one: Object, notes: Object, hosts: Sequence[str]) -> Fact | None:
    covered = {host for each in one["spec"].get("tls") or [] for host in each.get("hosts") or ["*"]}
    plain = ", ".join(host for host in hosts if not covered & {"*", host, f"*.{host.partition('.')[2]}"})
    if not plain or notes.get(f"{TRAEFIK}tls", "").lower() == "true" or any(map(notes.get, _CERTIFICATES)):
        return None
    if notes.get(_FORCED) == "true" or notes.get(f"{TRAEFIK}entrypoints") == "websecure":
        text = f"has no certificate for {plain}; its controller or a load balancer may have one"
        return unknown(named(one), text, "try the address, and waive this if it has TLS")
    fix = f"tls: [{{hosts: [{plain}], secretName: {name_of(one)}-tls}}], once that Secret has a certificate"
    return failed(named(one), f"serves {plain} without TLS", fix)


def _of_alb(one: Object, hosts: str) -> Fact:
    """Only its listeners decide. By default, it has one for HTTPS if it names a certificate, else one for HTTP."""
    notes = {key.removeprefix(ALB): value for key, value in notes_of(one).items() if key.startswith(ALB)}
    default = "HTTPS" if notes.get("certificate-arn") else "HTTP"
    listeners = re.findall(r"HTTPS?", notes.get("listen-ports") or default)
    actions = [value for key, value in notes.items() if key.startswith("actions.")]
    redirects = notes.get("ssl-redirect") or any("redirect" in each.lower() and "HTTPS" in each for each in actions)
    fix = f"""{ALB}listen-ports: '[{{"HTTP": 80}}, {{"HTTPS": 443}}]', with a certificate and ssl-redirect: "443\""""
    if "HTTPS" not in listeners:
        return failed(named(one), f"serves {hosts} without TLS", fix)
    if "HTTP" not in listeners or redirects:
        return configured(named(one), f"serves {hosts} with TLS", Coverage.of("its listeners", without=[_CERTIFICATE]))
    if notes.get("group.name"):
        return unknown(named(one), "also listens for HTTP, which another Ingress of its group may redirect", fix)
    return failed(named(one), f"also serves {hosts} without TLS", fix)


def _controller(context: AuditContext, one: Object) -> Iterator[Fact]:
    classes, wanted = by_name(context, "IngressClass"), one["spec"].get("ingressClassName")
    fix = "install an ingress controller, and name its class in ingressClassName"
    if not classes or (wanted and wanted not in classes):
        yield failed(named(one), "has no address, and no IngressClass fits it", fix)
    elif not wanted and not controller_of(context, one):
        yield unknown(named(one), "has no address, and names no IngressClass", fix)


def backends(route: Object) -> list[Object]:
    """Return the references to Services of the route's own namespace, and to actions of an ALB."""
    rules, own = route["spec"].get("rules") or [], route["metadata"]["namespace"]
    found = [dig(path, "backend", "service") for rule in rules for path in dig(rule, "http").get("paths") or []]
    found += [dig(route, "spec", "defaultBackend", "service")]
    found += [each for rule in rules for each in rule.get("backendRefs") or []]
    services = [each for each in found if each and each.get("kind", "Service") == "Service"]
    return [each for each in services if each.get("namespace", own) == own]


def _lost_backends(context: AuditContext, route: Object) -> Iterator[Fact]:
    for backend in backends(route):
        name, port = backend["name"], backend.get("port")
        port = port.get("name") or port.get("number") if isinstance(port, dict) else port
        service = by_name(context, "Service", route["metadata"]["namespace"]).get(name)
        ports = dig(service, "spec").get("ports") or []
        if port == "use-annotation":
            if f"{ALB}actions.{name}" not in notes_of(route):
                yield failed(named(route), f"leads to the action {name}, which it lacks", f"add {ALB}actions.{name}")
        elif service is None:
            text = f"leads to the Service {name}, which does not exist"
            yield failed(named(route), text, "correct the name of the backend")
        elif port and ports and not any(port in each.values() for each in ports):
            yield failed(named(route), f"leads to the port {port}, which the Service {name} lacks", "correct the port")
        elif _selects_nothing(context, service):
            text = f"leads to the Service {name}, which was not seen to select a pod"
            yield unknown(named(route), text, "correct its selector, or start its workload")


def _selects_nothing(context: AuditContext, service: Object) -> bool:
    """A controller may add labels to pods that their template lacks."""
    namespace, wanted = service["metadata"]["namespace"], dig(service, "spec", "selector")

    def read() -> list[dict[str, str]]:
        found = context.cluster.workloads(namespace)
        return [*(one.labels for one in found), *(labels_of(pod) for one in found for pod in one.pods)]

    every = context.once(f"labels of the pods in {namespace}", read)
    return bool(wanted and every) and not any(wanted.items() <= each.items() for each in every)


def leads_somewhere(route: Object) -> bool:
    """Tell a route with backends from one that only redirects, or that belongs to a mesh."""
    gateways = [each for each in route["spec"].get("parentRefs") or [] if each.get("kind") != "Service"]
    return bool(gateways) and any(rule.get("backendRefs") for rule in route["spec"].get("rules") or [])


def _routes(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for route in filter(leads_somewhere, (one for kind in ROUTES for one in context.cluster.of(kind, namespace))):
        look = f"kubectl describe {route['kind'].lower()} -n {namespace} {name_of(route)}"
        for each in (each for one in dig(route, "status").get("parents") or [] for each in one.get("conditions") or []):
            if each["type"] in ("Accepted", "ResolvedRefs") and each["status"] == "False":
                yield failed(named(route), f"its gateway refuses it: {each.get('reason')}", look)
        yield from _lost_backends(context, route)
        yield from guarded(named(route), partial(_parents, context, route))


def _parents(context: AuditContext, route: Object) -> Iterator[Fact]:
    taken: list[tuple[Object, Object]] = []
    for parent in (each for each in route["spec"]["parentRefs"] if each.get("kind") != "Service"):
        home = parent.get("namespace", route["metadata"]["namespace"])
        if parent.get("kind", "Gateway") != "Gateway":
            yield unknown(named(route), f"names a {parent['kind']}, which was not evaluated", "try its address")
            return
        if (gateway := by_name(context, f"Gateway.{GATEWAY_API}", home).get(parent["name"])) is None:
            text = f"names the Gateway {home}/{parent['name']}, which does not exist"
            yield failed(named(route), text, "correct parentRefs")
            return
        taken += [(gateway, one) for one in gateway["spec"]["listeners"] if _takes(context, one, route, parent)]
    for host in route["spec"].get("hostnames") or ["*"]:
        met = [each for each in taken if _meet(host, each[1].get("hostname") or "*")]
        yield from _host(context, route, host, met)


def _takes(context: AuditContext, listener: Object, route: Object, parent: Object) -> bool:
    own, allowed = route["metadata"]["namespace"], dig(listener, "allowedRoutes", "namespaces")
    kinds = [each["kind"] for each in dig(listener, "allowedRoutes").get("kinds") or [route]]
    wanted = (parent.get("sectionName", listener["name"]), parent.get("port", listener["port"]))
    if wanted != (listener["name"], listener["port"]) or route["kind"] not in kinds:
        return False
    if allowed.get("from") == "Selector":
        return selects_namespace(context, dig(allowed, "selector"), own)
    return allowed.get("from") == "All" or bool(parent.get("namespace", own) == own)


def _meet(host: str, other: str) -> bool:
    """Tell whether two host names, each maybe with a wildcard, have a name in common."""
    return host == other or any(a.startswith("*") and b.endswith(a[1:]) for a, b in ((host, other), (other, host)))


def _host(context: AuditContext, route: Object, host: str, taken: Sequence[tuple[Object, Object]]) -> Iterator[Fact]:
    listeners = [(gateway, one) for gateway, one in taken if one["protocol"] in ("HTTP", "HTTPS")]
    if not listeners:
        fix = "correct parentRefs, or the hostname and allowedRoutes of the listener"
        yield failed(named(route), f"no listener takes it for the host {host}", fix)
    for gateway, one in listeners:
        if one["protocol"] == "HTTPS":
            coverage = Coverage.of(f"the listener {one['name']} for the host {host}", without=[_CERTIFICATE])
            yield configured(named(route), f"is served over HTTPS by {named(gateway)}", coverage)
            home, given = gateway["metadata"]["namespace"], dig(one, "tls").get("certificateRefs") or []
            secrets = [each["name"] if each.get("namespace", home) == home else None for each in given]
            yield from _issued(context, route, home, secrets, [host] if len(listeners) == 1 else [])
        else:
            text = f"is served without TLS by the listener {one['name']} of {named(gateway)}"
            yield failed(named(route), text, "set sectionName to an HTTPS listener")


def other_routes(context: AuditContext, namespace: str) -> list[Object]:
    """Return the routes of single products, except those inside a mesh and those that are part of another."""

    def from_outside(one: Object) -> bool:
        if one["kind"] == "VirtualService":
            return bool({*dig(one, "spec").get("gateways", [])} - {"mesh"})
        return one["kind"] != "HTTPProxy" or "virtualhost" in dig(one, "spec")

    return [one for kind in OTHER_ROUTES for one in context.cluster.of(kind, namespace) if from_outside(one)]


def _other_routes(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in other_routes(context, namespace):
        spec = dig(one, "spec", "virtualhost") or dig(one, "spec")
        insecure = dig(spec, "tls").get("insecureEdgeTerminationPolicy") == "Allow"
        if one["kind"] in ("Route", "IngressRoute", "HTTPProxy") and spec.get("tls") is not None and not insecure:
            yield configured(named(one), "is served with TLS", Coverage.of("its settings", without=[_CERTIFICATE]))
        elif one["kind"] == "Route":
            fix = "tls: {termination: edge, insecureEdgeTerminationPolicy: Redirect}"
            yield failed(named(one), "is served without TLS", fix)
        elif one["kind"] == "HTTPProxy" or spec.get("entryPoints") == ["web"]:
            yield failed(named(one), "is served without TLS", "add tls, with a certificate")
        else:
            yield unknown(named(one), "its TLS was not evaluated", "try its address, and waive this if it has TLS")


def _exposed_services(context: AuditContext, namespace: str) -> Iterator[Fact]:
    """Find the open Services, except those of a controller, and the node ports of a cloud's load balancer."""
    exposed = {name_of(one): (one, how) for one in context.cluster.of("Service", namespace) if (how := _open(one))}
    if not exposed:
        return
    if gaps := context.cluster.gaps(namespace):  # a controller may be among the workloads that can't be read
        raise gaps[0]
    served = [one for one in context.cluster.of("Ingress", namespace) if dig(one, "status", "loadBalancer")]
    routed = {each["name"] for one in served if controller_of(context, one) in _IN_THE_CLOUD for each in backends(one)}
    workloads = filter(_is_controller, context.cluster.workloads(namespace))
    controllers = {name_of(service) for one in workloads for service in selecting(context, "Service", one)}
    for name, (one, how) in exposed.items():
        if name not in controllers and not (one["spec"].get("type") == "NodePort" and name in routed):
            fix = "add a route or an Ingress to it and move its clients there; then type: ClusterIP"
            yield failed(named(one), f"{how}, so requests pass no gateway", fix)


def _open(service: Object) -> str:
    if service["spec"].get("type") in ("NodePort", "LoadBalancer"):
        return f"is a {service['spec']['type']}"
    return "has externalIPs" if service["spec"].get("externalIPs") else ""


def _is_controller(workload: Workload) -> bool:
    """A word in an image's name shows nothing: a payment-gateway is an application."""
    image = workload.containers[0].get("image", "")
    known = _CONTROLLER.fullmatch(program(image)) or "ingress-nginx/" in image
    ours = workload.labels.get(labels.COMPONENT) == "ingress" and workload.labels.get(labels.NAME) == "gateway"
    marked = "gateway" in workload.labels.get("istio", "") or f"{GATEWAY_API}/gateway-name" in workload.labels
    return bool(known or ours or marked)

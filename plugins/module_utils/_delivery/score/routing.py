# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the routes from the environment's gateway to a service: HTTPRoutes (Gateway API v1), or Routes for OpenShift's router."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import enforced, login, quantity
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest, Redirect, Route
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN_PORT
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import feature

_IGNORED = {
    ("aws", "timeoutSeconds"): "an Application Load Balancer has one time limit for all routes; set ingress_backend_timeout in the inventory",
    ("aws", "bodyLimit"): "an Application Load Balancer limits no bodies; let the service refuse large ones",
    ("openshift", "bodyLimit"): "OpenShift's router limits no bodies; let the service refuse large ones",
}
"""By the provider of the gateway, the params that it can't honour."""
_OF_THE_GATEWAY = ("seconds", "bytes", "grpc")
_NO_GRPC = {
    "aws": "an Application Load Balancer needs a target group for HTTP/2, which only newer controllers create",
    "openshift": "OpenShift's router offers HTTP/2 only on routes with a certificate of their own",
}
_LIKE_GRPC = re.compile(r"(grpc(?!-?web)|h2c|http2).*|.*-grpc")
"""Names of ports. They can't decide, because such a port may serve gRPC-Web or Connect over HTTP/1.1."""


def routes(context: Context) -> list[Manifest]:
    """Create an HTTPRoute on the gateway's HTTPS listener for each ``route`` resource, or a Route. Plain HTTP is redirected."""
    if context.entries and context.gateway is None:
        cause = f"service {context.name} has a route, but there is no gateway"
        raise InvalidInput(f"{cause}; run the ingress role first (`site.yml --tags ingress`)", service=context.name)
    if context.on_openshift:  # enforced.py refuses redirects
        return [_openshift(context, route) for route in context.routes]
    forwarding = [_http_route(context, route, _forwarding(context, route)) for route in context.routes]
    return forwarding + [_http_route(context, each, _redirecting(context, each)) for each in context.redirects]


def _http_route(context: Context, entry: Route | Redirect, rule: Manifest) -> Manifest:
    gateway = context.gateway
    assert gateway is not None
    parent = {"name": gateway.name, "namespace": gateway.namespace, "sectionName": enforced.section(context, entry)}
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": context.metadata(f"{context.name}-{entry.resource}"),
        "spec": {"hostnames": [entry.host], "parentRefs": [parent], "rules": [rule]},
    }


def _forwarding(context: Context, route: Route) -> Manifest:
    port = LOGIN_PORT if login.guard(context) else route.port.number
    rule: Manifest = {"backendRefs": [{"name": context.name, "port": port}], "matches": _matches(route)}
    if route.rewrite:
        path = route_filters.path_modifier(route.path, route.rewrite)
        rule["filters"] = [{"type": "URLRewrite", "urlRewrite": {"path": path}}]
    if not enforced.lack(context, feature.TIMEOUT):
        rule["timeouts"] = {"request": _time(context, route)}
    return rule


def _redirecting(context: Context, redirect: Redirect) -> Manifest:
    settings: Manifest = {**enforced.scheme_and_port(context, redirect), "statusCode": redirect.status}
    if redirect.to_host:
        settings["hostname"] = redirect.to_host
    if redirect.to_path:
        settings["path"] = route_filters.path_modifier(redirect.path, redirect.to_path)
    return {"filters": [{"type": "RequestRedirect", "requestRedirect": settings}], "matches": _matches(redirect)}


def _matches(entry: Route | Redirect) -> list[Manifest]:
    return [{"path": {"type": "PathPrefix", "value": entry.path}}]


def _time(context: Context, route: Route) -> str:
    """A gateway that obeys this limit also ends streams, so gRPC has none by default."""
    return f"{_limits(context, route)['seconds'] if route.grpc else route.seconds}s"


def limits(found: Sequence[Context]) -> list[dict[str, Any]]:
    """Return ``ingress_routes``: the routes with limits of their own, and those below them, which must not inherit these."""
    every = sorted((_limits(context, route) for context in found for route in context.routes), key=lambda each: (each["host"], each["path"]))
    own = [each for each in every if each["seconds"] or each["bytes"] or each.get("grpc")]
    return [each for each in every if any(fnmatchcase(each["host"], above["host"]) and each["path"].startswith(above["path"].rstrip("/")) for above in own)]


def warnings(context: Context) -> Iterator[str]:
    """Name the params of routes that the environment's gateway does not honour."""
    if (gateway := context.gateway) is None:
        return
    for route in context.routes:
        where, wanted = f"{context.workload.file}: resources.{route.resource}.params", _limits(context, route)
        for key in context.workload.resources[route.resource].params:
            if reason := _IGNORED.get((gateway.provider, key)):
                yield f"{where}.{key} has no effect here: {reason}"
        yield from (f"{where}.{text}" for text in _about_grpc(context, route))
        known = next((each for each in gateway.limits if (each["host"], each["path"]) == (route.host, route.path)), {})
        if gateway.provider == "local" and any(wanted.get(name, 0) != known.get(name, 0) for name in _OF_THE_GATEWAY):
            stale = "the gateway still has other values of timeoutSeconds, bodyLimit or protocol"
            yield f"{where}: {stale}; after this run, run `site.yml --tags ingress`"


def _about_grpc(context: Context, route: Route) -> Iterator[str]:
    gateway, params = context.gateway, context.workload.resources[route.resource].params
    assert gateway is not None
    if "protocol" not in params and _LIKE_GRPC.fullmatch(route.port.name):
        yield (
            f"port: the route does not ask for HTTP/2, so gRPC may fail on `{route.port.name}`; "
            "write `protocol: grpc` beside it, or `protocol: http` if the port serves HTTP/1.1"
        )
    if not route.grpc:
        return
    if reason := _NO_GRPC.get(gateway.provider) or enforced.lack(context, feature.H2C):
        yield f"protocol: gRPC may fail here: {reason}; gRPC-Web and Connect work with `protocol: http`"
    if "bodyLimit" in params and gateway.provider == "local":
        yield "bodyLimit has no effect on gRPC; let the service limit the size of messages"
    if 0 < gateway.read_seconds < params.get("timeoutSeconds", math.inf):
        yield (
            f"protocol: the gateway ends a call whose client still sends after {gateway.read_seconds} seconds; "
            "set timeoutSeconds to the longest call, and ingress_read_timeout in the inventory to at least that"
        )


def _limits(context: Context, route: Route) -> dict[str, Any]:
    """Return the limits that score.yaml names. 0 leaves one to the gateway."""
    params = context.workload.resources[route.resource].params
    size = int(quantity.memory_bytes(params.get("bodyLimit", "0")) or 0)
    found = {"host": route.host, "path": route.path, "seconds": int(params.get("timeoutSeconds", 0)), "bytes": size}
    return found | ({"grpc": True} if route.grpc else {})


def _openshift(context: Context, route: Route) -> Manifest:
    """Create a Route. The router terminates TLS with its own certificate. ``targetPort`` is the port of the pod."""
    annotations = {"haproxy.router.openshift.io/timeout": f"{route.seconds}s"}
    if route.rewrite:
        annotations[route_filters.OPENSHIFT_REWRITE] = route_filters.written(route.path, route.rewrite)
    return {
        "apiVersion": "route.openshift.io/v1",
        "kind": "Route",
        "metadata": context.metadata(f"{context.name}-{route.resource}", annotations=annotations),
        "spec": {
            "host": route.host,
            "path": route.path,
            "port": {"targetPort": LOGIN_PORT if login.guard(context) else route.port.target},
            "tls": {"insecureEdgeTerminationPolicy": "Redirect", "termination": "edge"},
            "to": {"kind": "Service", "name": context.name, "weight": 100},
            "wildcardPolicy": "None",
        },
    }

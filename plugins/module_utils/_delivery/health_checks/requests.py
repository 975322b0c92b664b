# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the requests for a service in its objects: those of a release, or those in a cluster. Pure functions.

The objects travel with a rollback and through a GitOps repository, so each version is asked in its own way. An
annotation of the Deployment has only what the routes don't tell.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from typing import Any, NamedTuple
from urllib.parse import quote, unquote

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import GRPC
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.account import Account

ANNOTATION = "slipway.platform/requests"
LOGIN_PORT_NAME = "slipway-login"
H2C = "kubernetes.io/h2c"
_HTTPS, _FOUND = 443, 302
_UNUSED_LABEL = "slipway-check"
"""Stands for the star of a redirect. The name of its service may have a route of its own."""
_LISTS = ("removed", "slower")
_IN_A_PATH = "/?&=%:@+,;$!*'()~[]"


@dataclass(frozen=True)
class Request:
    """A GET of ``path`` on the route for ``host`` and ``prefix``, or gRPC's health check. ``port``: the program's.

    ``https_port``: that of the gateway; 0 if it is unknown. ``status``, ``contains``: what a smoke request expects.
    ``guarded``: the login answers at the address. ``off``: the service wants no request on this route.
    ``removed`` and ``slower``: the paths whose pages the service has removed, or made slower, on purpose.
    ``account``: the test account of its host. It has pages only in the request that signs in.
    ``rewrite``: the prefix that the pods get in place of ``prefix``. ``redirect``: the URL to which the gateway itself
    sends the client, with ``status``; such a request has no port.
    """

    host: str
    prefix: str
    path: str
    port: int
    https_port: int = 0
    status: int = 0
    contains: str = ""
    grpc: bool = False
    guarded: bool = False
    off: bool = False
    removed: tuple[str, ...] = ()
    rewrite: str = ""
    redirect: str = ""
    slower: tuple[str, ...] = ()
    account: Account | None = field(default=None, compare=False)

    @property
    def has_page(self) -> bool:
        """A smoke request that expects a redirect or a refusal has said all."""
        return not (self.off or self.grpc or self.status >= 300)

    @property
    def authority(self) -> str:
        """The header Host, as a browser writes it."""
        return self.host if self.https_port in (0, _HTTPS) else f"{self.host}:{self.https_port}"

    @property
    def target(self) -> str:
        return target_of(self.path)

    @property
    def target_at_pod(self) -> str:
        return route_filters.replaced(self.target, self.prefix, self.rewrite)

    @property
    def url(self) -> str:
        return f"{GRPC if self.grpc else 'https'}://{self.authority}{self.target}"

    @property
    def route(self) -> str:
        return route_name(self.host, self.prefix)

    def may_be_slower(self, path: str) -> bool:
        return unquote(path.partition("?")[0]) in map(unquote, self.slower)

    def to_json(self) -> dict[str, Any]:
        """Leave out the account, which only a run with the cluster's objects can use."""
        values = asdict(replace(self, account=None)) | {name: list(getattr(self, name)) for name in _LISTS}
        return {name: value for name, value in values.items() if value}

    @classmethod
    def from_json(cls, value: Mapping[str, Any]) -> Request:
        """Leave out the account, as ``to_json`` does, and unknown fields.

        Raise ``InvalidInput`` for a value of the wrong type.
        """
        known = {own.name: value[own.name] for own in fields(cls) if own.name in value and own.name != "account"}
        for name in _LISTS:
            if isinstance(known.get(name), list | tuple):
                known[name] = tuple(map(str, known[name]))  # Ansible hands over a tuple of its own kind
        empty = cls("", "/", "/", 0)
        if not all(isinstance(given, type(getattr(empty, name))) for name, given in known.items()):
            raise InvalidInput(f"{known!r} is no request for a service")
        return replace(empty, **known)


class Taker(NamedTuple):
    """The ``service`` that gets the requests below a prefix, and their ``rewrite``. A redirect has no service."""

    service: str
    rewrite: str = ""


class _Way(NamedTuple):
    """A host and a prefix of a route. ``key`` and ``number`` find the port of the Service ``backend``."""

    host: str
    prefix: str
    backend: str
    key: str
    number: int
    rewrite: str
    redirect: Object


def target_of(path: str) -> str:
    """Return a path as it stands in a request."""
    return quote(path.partition("#")[0], safe=_IN_A_PATH)


def route_name(host: str, prefix: str) -> str:
    return f"{host}{prefix}"


def covers(prefix: str, path: str) -> bool:
    """Tell whether a route takes a path. It compares whole segments."""
    return f"{path.partition('?')[0]}/".startswith(f"{prefix.rstrip('/')}/")


def annotation(
    routes: Mapping[str, Sequence[Mapping[str, Any]]],
    port: int,
    removed_paths: Sequence[str] = (),
    slower_paths: Sequence[str] = (),
    login: Mapping[str, Any] | None = None,
) -> dict[str, str]:
    """Return the annotation of a Deployment, or nothing if its routes tell all.

    ``routes``: by ``route_name``, the requests in place of that for its own path; an empty list switches it off.
    ``port``: the program's port behind a login, unless it is the container's first.
    ``login``: an ``Account``, with the ``route`` at which it signs in.
    """
    known = {"routes": routes, "port": port, "removed": removed_paths, "slower": slower_paths, "login": login}
    said = {name: value for name, value in known.items() if value}
    return {ANNOTATION: json.dumps(said, sort_keys=True)} if said else {}


def of(deployment: Object, objects: Sequence[Object], https_port: int = 0) -> list[Request]:
    """Return the requests for the service of a Deployment. ``objects`` has its routes and their Services."""
    service = parts.service_of(deployment)
    said = _annotated(deployment)
    requests: list[Request] = []
    for route in _routes(deployment, objects, said):
        # The gateway takes any name in place of the star.
        usual = replace(route, host=route.host.replace("*", service), https_port=https_port)
        usual = replace(usual, removed=tuple(said["removed"]), slower=tuple(said["slower"]))
        named = said["routes"].get(route.route)
        if named is None:
            own = [usual]
        elif not named:
            own = [replace(usual, off=True)]
        else:
            plain = replace(usual, grpc=False).to_json()
            own = [Request.from_json(plain | _expectation(request)) for request in named]
        requests += _signing_in(own, usual, said["account"]) if route.route == said["login_route"] else own
    ordered = sorted(dict.fromkeys(requests), key=lambda request: request.grpc)
    return [*_sharing_the_account(ordered), *_redirects(service, objects, said, https_port)]


def takers(objects: Sequence[Object], host: str) -> dict[str, Taker]:
    """Return the taker of each prefix of a host. Several services may share the host."""
    routes = [route for route in objects if route["kind"] in ("HTTPRoute", "Route")]
    ways = [(parts.service_of(route), way) for route in routes for way in _ways(route)]
    here = [(service, way) for service, way in ways if way.host.replace("*", service) == host]
    return {way.prefix: Taker("" if way.redirect else service, way.rewrite) for service, way in here}


def switched_off(deployment: Object) -> list[str]:
    """Return the routes that get no request."""
    return [route for route, named in _annotated(deployment)["routes"].items() if not named]


def removed(deployment: Object) -> tuple[str, ...]:
    """Return the paths whose pages the service has removed on purpose."""
    return tuple(_annotated(deployment)["removed"])


def _signing_in(requests: Sequence[Request], usual: Request, account: Account) -> list[Request]:
    """Give the account to the first request for a page of its route."""
    first = next((request for request in requests if request.has_page), usual)
    signing_in = replace(first, account=account)
    return list(dict.fromkeys([signing_in, *requests]))


def _sharing_the_account(requests: Sequence[Request]) -> list[Request]:
    hosts = {request.host for request in requests if request.account}
    return [replace(one, account=one.account or Account()) if one.host in hosts else one for one in requests]


def _expectation(request: Mapping[str, Any]) -> dict[str, Any]:
    return {name: request[name] for name in ("path", "status", "contains") if name in request}


def _annotated(deployment: Object) -> dict[str, Any]:
    where = f"the annotation {ANNOTATION} of {deployment['metadata']['name']}"
    text = (deployment["metadata"].get("annotations") or {}).get(ANNOTATION, "{}")
    try:
        said = {"routes": {}, "port": 0, "removed": (), "slower": (), "login": None, **read_json(text, where)}
        routes = {name: list(map(dict, named)) for name, named in said["routes"].items()}
        paths = {name: list(map(str, said[name])) for name in _LISTS}
        login = said["login"]
        account = {"account": login and Account.from_json(login), "login_route": login and login["route"]}
        return {"routes": routes, "port": int(said["port"]), **paths, **account}
    except (AttributeError, KeyError, TypeError, ValueError):
        raise InvalidInput(f"{where} is damaged: release the service again") from None


def _routes(deployment: Object, objects: Sequence[Object], said: Mapping[str, Any]) -> Iterator[Request]:
    """Yield the request for the own path of each route."""
    service = parts.service_of(deployment)
    specs = {item["metadata"]["name"]: item["spec"] for item in objects if item["kind"] == "Service"}
    services = {name: spec.get("ports") or [] for name, spec in specs.items()}
    containers = deployment["spec"]["template"]["spec"]["containers"]
    own_ports = [port["containerPort"] for port in containers[0].get("ports") or ()]
    for way in _ways_of(service, objects):
        ports = services.get(way.backend, [])
        routed = next((port for port in ports if port.get(way.key, port["port"]) == way.number), None)
        if routed is None:
            continue
        guarded = routed.get("name") == LOGIN_PORT_NAME
        target = (said["port"] or own_ports[0]) if guarded else _number(routed, containers)
        grpc = any(port.get("appProtocol") == H2C and _number(port, containers) == target for port in ports)
        yield Request(way.host, way.prefix, way.prefix, target, grpc=grpc, guarded=guarded, rewrite=way.rewrite)


def _redirects(service: str, objects: Sequence[Object], said: Mapping[str, Any], https_port: int) -> Iterator[Request]:
    """Yield the request for the own path of each redirect."""
    for way in (way for way in _ways_of(service, objects) if way.redirect):
        host = way.host.replace("*", _UNUSED_LABEL)
        port = way.redirect.get("port") or (_HTTPS if way.redirect.get("scheme") else https_port)
        path = route_filters.replaced(way.prefix, way.prefix, route_filters.replacement_in(way.redirect))
        target = Request(way.redirect.get("hostname") or host, path, path, 0, port)
        is_off = said["routes"].get(route_name(way.host, way.prefix)) == []
        status = way.redirect.get("statusCode", _FOUND)
        yield Request(host, way.prefix, way.prefix, 0, https_port, status, off=is_off, redirect=target.url)


def _ways_of(service: str, objects: Sequence[Object]) -> Iterator[_Way]:
    for route in objects:
        if route["kind"] in ("HTTPRoute", "Route") and service and parts.service_of(route) == service:
            yield from _ways(route)


def _ways(route: Object) -> Iterator[_Way]:
    """Leave out the ways for testers of a rollout."""
    spec = route["spec"]
    if route["kind"] == "Route":
        port = (spec["to"]["name"], "targetPort", (spec.get("port") or {}).get("targetPort", 0))
        yield _Way(spec.get("host", ""), spec.get("path", "/"), *port, route_filters.rewrite_in(route), {})
        return
    for rule in spec.get("rules") or ():
        backend = (rule.get("backendRefs") or [{}])[0]
        port = (backend.get("name", ""), "port", backend.get("port", 0))
        matches = [match for match in rule.get("matches") or [{}] if not match.get("headers")]
        for host in spec.get("hostnames") or ():
            for match in matches:
                prefix = (match.get("path") or {}).get("value", "/")
                yield _Way(host, prefix, *port, route_filters.rewrite_of(rule), route_filters.redirect_of(rule))


def _number(port: Object, containers: Sequence[Object]) -> int:
    """Return the pod's port behind that of a Service, which may name it."""
    target = port.get("targetPort") or port["port"]
    named = {own.get("name"): own["containerPort"] for container in containers for own in container.get("ports") or ()}
    return int(named.get(target, 0) if isinstance(target, str) else target)

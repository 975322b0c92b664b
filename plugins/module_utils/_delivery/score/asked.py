# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell runs how to ask a service, where its routes alone don't: by an annotation of its Deployment."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import asdict
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import login, smoke_login
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Redirect, Route
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import parse

KEY = "verify"
"""The param of a route that names another path for its request, or is false."""


def annotation(context: Context) -> dict[str, str]:
    routes: dict[str, list[Mapping[str, Any]]] = {}
    for route in context.entries:
        path = context.workload.resources[route.resource].params.get(KEY)
        name = requests.route_name(route.host, route.path)
        if path is False:
            routes[name] = []
        elif isinstance(route, Redirect):
            continue
        elif named := [*_own_request(context, route, path), *_smoke_requests(context, route)]:
            routes[name] = named
    ours = context.workload.metadata.get("slipway", {})
    removed, slower = (sorted(set(ours.get(key, ()))) for key in ("removed", "slower"))
    return requests.annotation(routes, _port_behind_login(context), removed, slower, _account(context))


def _account(context: Context) -> dict[str, Any] | None:
    """Return the test account with the places of its secrets. It signs in at the route of its first page."""
    given = context.workload.smoke.get("login")
    here = context.settings.environment
    if given is None or here not in given.get("environments", [here]):
        return None
    route, *_ = (_route_of(context, path) for path in given["pages"])
    places = {key: given[key] for key in ("pages", "form", "post", "header") if key in given}
    values = {key: _with_parts(context, given[key]) for key in smoke_login.VALUES if key in given}
    return {"route": requests.route_name(route.host, route.path), **places, "values": values}


def _route_of(context: Context, path: str) -> Route:
    route = _taker(context, path)
    if route is None or context.workload.resources[route.resource].params.get(KEY) is False:
        where = f"{context.workload.file}: metadata.slipway.smoke.login.pages"
        advice = "name a page below a route of its first host that has no `verify: false`"
        raise InvalidInput(f"{where}: no route of {context.name} gets requests for {path}; {advice}")
    return route


def _with_parts(context: Context, value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: _with_parts(context, inner) for key, inner in value.items()}
    if isinstance(value, str):
        return [part if isinstance(part, str) else asdict(part) for part in context.parts(parse(value))]
    return value


def _taker(context: Context, path: str) -> Route | None:
    """Return the route that takes a path at the first address."""
    pages = [route for route in context.routes if not route.grpc]
    takers = [page for page in pages if page.host == pages[0].host and requests.covers(page.path, path)]
    return max(takers, key=lambda taker: len(taker.path), default=None)


def _own_request(context: Context, route: Route, path: Any) -> Iterator[Mapping[str, Any]]:
    if path is None:
        return
    where, text = f"{context.workload.file}: resources.{route.resource}.params.{KEY}", context.text(path)
    if route.grpc:
        raise InvalidInput(f"{where}: gRPC's health check has no path; remove it, or write false")
    if not requests.covers(route.path, text):
        example = f"{route.path.rstrip('/')}/health"
        raise InvalidInput(f"{where}: the route takes only the paths below {route.path}; write one such as {example}")
    yield {"path": text}


def _smoke_requests(context: Context, route: Route) -> Iterator[Mapping[str, Any]]:
    """Yield those that take this route. They go to the first address; behind a login, they test only the login."""
    if context.workload.login is not None:
        return
    for request in context.workload.smoke.get("requests", ()):
        if route == _taker(context, request["path"]):
            yield {"status": 200, **request}


def _port_behind_login(context: Context) -> int:
    if login.guard(context) is None:
        return 0
    port = context.routes[0].port.target
    return 0 if port == context.workload.ports[0].target else port

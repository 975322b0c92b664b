# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether each route has a login or a rate limit in front of it. A firewall outside may do that unseen."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, fallback, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges import routes
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    by_name,
    each_namespace,
    name_of,
    notes_of,
    program,
    selecting,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.routes import ALB, NGINX, TRAEFIK
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.tools import running
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_GATEWAYS = ("kong", "kong-gateway", "emissary", "apisix", "tyk-gateway", "gloo", "krakend", "oauth2-proxy")
_ANNOTATIONS = {
    f"{NGINX}auth-url": ("nginx", r"https?://.+"),
    f"{NGINX}auth-type": ("nginx", r"basic|digest"),
    f"{NGINX}limit-rps": ("nginx", r"[1-9]\d*"),
    f"{NGINX}limit-rpm": ("nginx", r"[1-9]\d*"),
    f"{ALB}auth-type": ("alb", r"oidc|cognito"),
    "haproxy.org/auth-type": ("haproxy", r"basic-auth"),
    "haproxy-ingress.github.io/auth-url": ("haproxy", r".+://.+"),
    "haproxy-ingress.github.io/limit-rps": ("haproxy", r"[1-9]\d*"),
}
"""The controller that reads each, and the values that turn it on."""
_GUARDING = re.compile(r"(?i)auth|rate-?limit|jwt|oidc|openid")
_KONG = "configuration.konghq.com"


def api_gateway(context: AuditContext) -> Iterator[Fact]:
    yield from each_namespace(context, _in_namespace)
    yield fallback(unknown("cluster", "no Ingress or route leads to these namespaces"))


def _in_namespace(context: AuditContext, namespace: str) -> Iterator[Fact]:
    found = (one for kind in routes.ROUTES for one in context.cluster.of(kind, namespace))
    attached = filter(routes.leads_somewhere, found)
    for one in (*context.cluster.of("Ingress", namespace), *attached, *routes.other_routes(context, namespace)):
        family = routes.controller_of(context, one) if one["kind"] == "Ingress" else ""
        plugin = _plugin(context, one) if family in ("", "kong") else ""
        if plugin:  # nothing else reads these
            yield from (fact for fact in running(context, ["kong", "kong-gateway"], "Kong") if not fact.good)
        if guard := plugin or _annotation(one, family) or _middleware(context, one, family) or _program(context, one):
            coverage = Coverage.of(guard, without=["whether the logins and limits refuse a request"])
            yield configured(named(one), f"has a login or a rate limit by {guard}", coverage)
        else:
            yield unknown(named(one), "no login or rate limit was seen in front of it")


def _annotation(route: Object, family: str) -> str:
    notes = notes_of(route) if route["kind"] == "Ingress" else {}
    read = {key: values for key, (own, values) in _ANNOTATIONS.items() if family in ("", own)}
    return next((key for key, values in read.items() if re.fullmatch(values, notes.get(key, ""))), "")


def _plugin(context: AuditContext, route: Object) -> str:
    for name in re.findall(r"[^\s,]+", notes_of(route).get("konghq.com/plugins", "")):
        own = by_name(context, f"KongPlugin.{_KONG}", route["metadata"]["namespace"]).get(name)
        plugin = own or by_name(context, f"KongClusterPlugin.{_KONG}").get(name, {})
        if _GUARDING.search(plugin.get("plugin", "")) and not plugin.get("disabled"):
            return named(plugin)
    return ""


def _middleware(context: AuditContext, route: Object, family: str) -> str:
    names = re.findall(r"([^\s,]+)@kubernetescrd", notes_of(route).get(f"{TRAEFIK}middlewares", ""))
    for one in context.cluster.everywhere("Middleware.traefik.io") if names and family in ("", "traefik") else []:
        if f"{one['metadata']['namespace']}-{name_of(one)}" in names and any(map(_GUARDING.search, dig(one, "spec"))):
            return named(one)
    return ""


def _program(context: AuditContext, route: Object) -> str:
    """Return the gateway that is behind all of a route's backends."""

    def read() -> dict[str, str]:
        workloads = context.cluster.workloads(route["metadata"]["namespace"])
        gateways = [one for one in workloads if program(one.images[0]) in _GATEWAYS]
        return {name_of(service): str(one) for one in gateways for service in selecting(context, "Service", one)}

    behind = context.once(f"gateways in {route['metadata']['namespace']}", read)
    found = [behind.get(each["name"], "") for each in routes.backends(route)]
    return found[0] if found and all(found) else ""

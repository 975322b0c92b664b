# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn a team's Services into ports, and its Ingresses and HTTPRoutes into routes. Ask about all that is lost."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import exposure
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Data, Draft, label, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.rendered import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import ingress_rules, pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import DROPPED_GUARD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.ingress_rules import Rule
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, below, items


def ports(draft: Draft, rendered: Rendered) -> None:
    """Take the ports of the main Deployment's Services, or else those of its container."""
    listed = [port for container in pods.containers(pods.spec(rendered.main)) for port in items(container, "ports")]
    numbers = {str(port.get("name")): port.get("containerPort") for port in listed}
    of_program = [port | {"port": port.get("containerPort")} for port in map(dict, items(rendered.program, "ports"))]
    for port in [port for found in rendered.services for port in items(found.body, "spec", "ports")] or of_program:
        number, target = port.get("port"), port.get("targetPort", port.get("port"))
        target = numbers.get(target) if isinstance(target, str) else target
        more = {"protocol": "UDP"} if port.get("protocol") == "UDP" else {}
        taken = [(each["port"], each.get("protocol")) for each in draft.ports.values()]
        if isinstance(number, int) and isinstance(target, int) and (number, more.get("protocol")) not in taken:
            name = label(str(port.get("name") or "http"), 15)
            name = f"port-{number}" if name in draft.ports else name
            draft.ports[name] = {"port": number, "targetPort": target, **more}


def describe(draft: Draft, rendered: Rendered) -> None:
    """Write the routes of production. They hold in each environment."""
    ours = {found.name for found in rendered.services}
    in_production = ingress_rules.all_rules(rendered.production)
    own = [rule for rule in in_production if rule.service in ours]
    for rule in own:
        if rule.has_plain_path:
            _add_route(draft, rule, rendered)
    _share_the_host(draft, own, [rule for rule in in_production if rule.service in rendered.sibling_services])
    _name_dead_ends(draft, rendered)


def ask_who(draft: Draft, rendered: Rendered, dropped: Sequence[Finding]) -> None:
    """``dropped``: the guards that the first check misses. The answer that anyone may come must waive them."""
    lost = [f"{each.file}: {each.subject} {each.message}" for each in dropped]
    reasons = list(dict.fromkeys([*lost, *_doubts(rendered)]))
    guards = sorted({name for each in dropped for name in each.waivable})
    waiver = lines((*SLIPWAY, "waivers", DROPPED_GUARD.name), guards) if guards else {}
    if "dns" not in draft.resources and draft.ports:
        evidence = "; ".join(reasons[:4]) or "the files for production have no Ingress that leads to it"
        exposure.offer_route(draft, f"{evidence}; so it has no route yet", next(iter(draft.ports)), waiver)
    elif draft.ports and reasons:
        exposure.ask_if_public(draft, reasons, waiver)


def _doubts(rendered: Rendered) -> Iterator[str]:
    """Yield the further signs that not everybody came in. The paths of a sibling keep going to it."""
    ours = {found.name for found in rendered.services}
    own = [rule for rule in ingress_rules.all_rules(rendered.production) if rule.service in ours]
    for found in rendered.of_kind(*ingress_rules.KINDS):
        others = [rule for rule in ingress_rules.rules(found) if rule.service not in ours | rendered.sibling_services]
        for rule in ingress_rules.diverting(own, others):
            yield f"{found.file}: {found.title} sends {rule.path} elsewhere"
        if found.kind == "HTTPRoute" and any(rule.service in ours for rule in ingress_rules.rules(found)):
            yield f"{found.file}: {found.title} belongs to a gateway whose address and policies init does not know"
    for found in rendered.services:
        if (kind := below(found.body, "spec").get("type")) in ("NodePort", "LoadBalancer"):
            yield f"{found.file}: {found.title} has the type {kind}"


def _share_the_host(draft: Draft, own: Sequence[Rule], of_siblings: Sequence[Rule]) -> None:
    """Services whose paths were on one host get the same `id`, so that a page still finds its /api."""
    pairs = [(rule, other) for rule in own for other in of_siblings if ingress_rules.share_a_host(rule, other)]
    if pairs and "dns" in draft.resources:
        host = min((rule.host for pair in pairs for rule in pair if rule.host), default="site")
        name = host.removeprefix("www.").removeprefix("*.").partition(".")[0]
        draft.resources["dns"] = {"type": "dns", "id": label(name)}


def _name_dead_ends(draft: Draft, rendered: Rendered) -> None:
    """No run of init translates a rule without a Service, such as a redirect."""
    known = {found.name for found in rendered.of_kind("Service")}
    for found in rendered.of_kind(*ingress_rules.KINDS):
        places = [f"{rule.host}{rule.path}" for rule in ingress_rules.rules(found) if rule.service not in known]
        if places and found in rendered.production:
            why = f"gets no route for {', '.join(dict.fromkeys(places))}, which leads to no Service of the files"
            draft.ask(found.file, found.title, why, "for a redirect, a route with `redirect` (docs/services/routes.md)")


def _add_route(draft: Draft, rule: Rule, rendered: Rendered) -> None:
    services = [found for found in rendered.services if found.name == rule.service]
    listed = [port for found in services for port in items(found.body, "spec", "ports")]
    numbers = [port.get("port") for port in listed if rule.port in (port.get("name"), port.get("port"))]
    port = next((name for name, each in draft.ports.items() if each["port"] in numbers), "")
    if not port:
        draft.ask("", f"the path {rule.path}", f"gets no route, because {rule.service} lacks the port {rule.port}")
        return
    path = rule.path.rstrip("/")
    routes = [each["params"] for each in draft.resources.values() if each["type"] == "route"]
    if all(each.get("path", "") != path for each in routes):
        params: Data = {"host": "${resources.dns.host}", "port": port, "path": path, "rewrite": rule.rewrite}
        route = {"type": "route", "params": {key: value for key, value in params.items() if value}}
        draft.resources |= {"dns": {"type": "dns"}, f"web-{len(routes) + 1}" if routes else "web": route}

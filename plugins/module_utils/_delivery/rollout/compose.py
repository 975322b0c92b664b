# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put two versions of a service side by side: pure functions from the manifests of two releases to those of a step between them.

The old version keeps its objects. The new one gets a Deployment, a Service and a NetworkPolicy of its own, named ``<service>-next``. Its pods have the labels
of the service except for the component, so they get the same databases, secrets and permissions. The routes divide the requests by weight.

Further processes and scheduled jobs keep the old version until the last step: no route can divide their work, and no abort can undo it.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, INSIDE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import deployments, id_of, is_companion, service_in, service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import sticky

HEADER = "Slipway-Version"
"""A request with this header, or a cookie of that name, and the value ``next`` gets the new version."""
NEXT = "next"
SERVICE, _MIGRATION = "service", "migration"
_LONGEST = 63 - len(f"-{NEXT}")
_DOUBLED = ("Deployment", "Service", "NetworkPolicy", "PeerAuthentication")
_CONTENT = ("ConfigMap", "PersistentVolumeClaim", "Job", "AuthorizationPolicy")
"""Kinds that both versions may need at the same time. Their names differ if their content does, except for feature flags, which change for both."""


@dataclass(frozen=True)
class Share:
    """The new version's part in a step: its requests in per cent, and its pods.

    ``old``: the number of pods of the old version. ``last``: these are being replaced, too. ``earlier``: the weight of the step before.
    ``cookie``: who keeps a user with one version: the gateway, a load balancer with this version of its API, or nobody.
    """

    weight: int
    replicas: int
    old: int = 1
    last: bool = False
    earlier: int = 0
    cookie: str = sticky.GATEWAY


def name_beside(service: str) -> str:
    """Return the name of the new version's objects."""
    return f"{service[:_LONGEST].rstrip('-')}-{NEXT}"


def changed_services(old: Sequence[Object], new: Sequence[Object], services: Iterable[str]) -> list[str]:
    """Return those of the services that get new pods."""
    before, after = ({name: m["spec"]["template"] for name, m in deployments(each).items()} for each in (old, new))
    return [name for name in services if name in after and before.get(name) != after[name]]


def compose(old: Sequence[Object], new: Sequence[Object], shares: Mapping[str, Share]) -> list[Object]:
    """Return the new release, in which the services in ``shares`` still have their old version, and the new one beside it."""
    kept = [m for m in new if service_of(m) not in shares or (shares[service_of(m)].last and m["kind"] != "HTTPRoute")]
    for service, share in shares.items():
        before, after = ([m for m in each if service_of(m) == service] for each in (old, new))
        if not share.last:
            kept += [_kept_large(m, share.old) for m in _old_version(before, after)]
        kept += [_beside(m, service, share) for m in after if m["kind"] in _DOUBLED and _component(m) == SERVICE]
        kept += _routes(after if share.last else before, after, service, share)
    kept += _still_called(old, new, shares)
    _refuse_duplicates(kept, shares)
    policies = [m for m in (*old, *new) if m["kind"] == "NetworkPolicy"]
    return [_open_for_callers(m, policies, shares) if m["kind"] == "NetworkPolicy" else m for m in kept]


def image_of(manifests: Sequence[Object], service: str) -> str:
    """Return the image of a service, or "" if the release does not have the service."""
    found = deployments(manifests).get(service)
    return str(found["spec"]["template"]["spec"]["containers"][0]["image"]) if found else ""


def rules_for_testers(route: Object) -> list[Object]:
    """Return the rules of a route that lead a request with the header to the new version, with only such matches."""

    def has_header(match: Object) -> bool:
        return any(header["name"] == HEADER for header in match.get("headers") or ())

    rules = []
    for rule in route["spec"].get("rules") or ():
        if matches := [match for match in rule.get("matches") or () if has_header(match)]:
            rules.append(rule | {"matches": matches})
    return rules


def _component(manifest: Object) -> str:
    return str((manifest["metadata"].get("labels") or {}).get(COMPONENT, ""))


def _old_version(before: Sequence[Object], after: Sequence[Object]) -> list[Object]:
    """Return the old version's objects, and what the new pods need. Only the new migration runs."""
    needed = [m for m in after if m["kind"] in _CONTENT or _component(m) == _MIGRATION]
    running = set(map(id_of, before))
    needed += [m for m in after if _is_called_inside(m) and id_of(m) not in running and m not in needed]
    names = {(m["kind"], m["metadata"]["name"]) for m in needed}
    mine = [m for m in before if m["kind"] not in ("HTTPRoute", "Job") and (m["kind"], m["metadata"]["name"]) not in names]
    return [*mine, *needed]


def _is_called_inside(manifest: Object) -> bool:
    return is_companion(manifest) or _component(manifest) == INSIDE


def _still_called(old: Sequence[Object], new: Sequence[Object], callers: Iterable[str]) -> list[Object]:
    """Return the services that the new release lacks, but that old versions call, directly or through each other."""
    gone, names = set(map(service_of, old)) - set(map(service_of, new)), list(callers)
    for name in names:  # grows meanwhile
        rules = [rule for m in old if m["kind"] == "NetworkPolicy" and service_of(m) == name for rule in m["spec"].get("egress") or []]
        names += sorted({service_in(peer) for rule in rules for peer in rule.get("to") or []} & gone - set(names))
    return [m for m in old if service_of(m) in gone.intersection(names) and m["kind"] != "Job"]


def _kept_large(manifest: Object, pods: int) -> Object:
    """Let an autoscaler add pods to the old version, but remove none: all users may return to it at any moment."""
    if manifest["kind"] != "HorizontalPodAutoscaler":
        return manifest
    return manifest | {"spec": manifest["spec"] | {"minReplicas": max(manifest["spec"].get("minReplicas", 1), pods)}}


def _beside(manifest: Object, service: str, share: Share) -> Object:
    """Rename an object of the new version, and let it select the new pods."""
    spec = dict(manifest["spec"])
    if manifest["kind"] == "NetworkPolicy":
        spec["podSelector"] = _marked(spec["podSelector"])  # its peers are other services
    else:
        spec = _marked(spec)
    if manifest["kind"] == "Deployment":
        spec["replicas"] = share.replicas
    return manifest | {"metadata": _marked(manifest["metadata"]) | {"name": name_beside(service)}, "spec": spec}


def _marked(value: Any) -> Any:
    """Replace the component in all labels and selectors."""
    if isinstance(value, dict):
        return {key: NEXT if (key, item) == (COMPONENT, SERVICE) else _marked(item) for key, item in value.items()}
    return [_marked(item) for item in value] if isinstance(value, list) else value


def _routes(routes: Sequence[Object], after: Sequence[Object], service: str, share: Share) -> list[Object]:
    """Divide the requests of the routes that both versions have. Any other leads to the version that has it.

    Redirects change with the last step: their targets may need the new version, and browsers remember some.
    """
    new = {m["metadata"]["name"]: m for m in after if m["kind"] == "HTTPRoute"}
    old = {m["metadata"]["name"]: m for m in routes if m["kind"] == "HTTPRoute"}
    found = [route for name, route in old.items() if name not in new]
    for name, route in new.items():
        if name in old:
            found.append(_of_both(old[name], route, service, share.weight))
        elif not route_filters.redirect_in(route):
            found.append(_of_both(route, route, service, 100))
    if not share.cookie or not 0 < share.weight < 100 or not found:
        return found
    if share.cookie != sticky.GATEWAY:
        return sticky.by_balancer(found, name_beside(service), share.cookie)
    pods = [m["spec"]["template"] for m in deployments(after).values()]
    return sticky.by_gateway(found, sticky.Cookies.of(service, name_beside(service), pods, share.weight, share.earlier))


def _of_both(old: Object, new: Object, service: str, weight: int) -> Object:
    """Return a route with rules for testers, who get the new version, and one for everybody else.

    A rule has one rewrite for all its backends. If the versions differ in it, all users of the route move at once.
    """
    if route_filters.redirect_in(new):
        return old
    new_rule = new["spec"]["rules"][0]
    beside = new_rule["backendRefs"][0] | {"name": name_beside(service)}
    if route_filters.redirect_in(old):
        return _with_rules(old, [*_for_testers(new_rule, beside), *old["spec"]["rules"]])
    if route_filters.rewrite_in(old) == route_filters.rewrite_in(new):
        pairs = [(*_for_testers(rule, beside), _divided(rule, beside, weight)) for rule in old["spec"]["rules"]]
        return _with_rules(old, [rule for pair in pairs for rule in pair])
    old_rule = old["spec"]["rules"][0]
    if weight < 100:
        return _with_rules(old, [*_for_testers(new_rule, beside), _divided(old_rule, beside, 0)])
    moved = new_rule | {"backendRefs": old_rule["backendRefs"]}
    return _with_rules(new, [*_for_testers(new_rule, beside), _divided(moved, beside, 100)])


def _with_rules(route: Object, rules: Sequence[Object]) -> Object:
    return route | {"spec": route["spec"] | {"rules": list(rules)}}


def _for_testers(rule: Object, beside: Object) -> list[Object]:
    header = {"name": HEADER, "type": "Exact", "value": NEXT}
    cookie = sticky.match(f"{HEADER}={NEXT}")
    matches = [match | {"headers": [each]} for match in rule["matches"] for each in (header, cookie)]
    return route_filters.matching(rule | {"backendRefs": [beside]}, matches)


def _divided(rule: Object, beside: Object, weight: int) -> Object:
    """A version without requests keeps its place. So a load balancer has its pods ready when all users go to it."""
    return rule | {"backendRefs": [rule["backendRefs"][0] | {"weight": 100 - weight}, beside | {"weight": weight}]}


def _open_for_callers(policy: Object, policies: Iterable[Object], services: Container[str]) -> Object:
    """Admit the callers that either release has in its ``policies``, and the new pods of ``services`` wherever their old ones are admitted."""
    rules, own = [], list(policy["spec"].get("ingress") or [])
    for other in (each for each in policies if each["metadata"]["name"] == policy["metadata"]["name"]):
        own += [rule for rule in other["spec"].get("ingress") or [] if rule not in own and any(map(service_in, rule.get("from") or []))]
    for rule in own:
        peers = rule.get("from") or []
        callers = [peer for peer in peers if service_in(peer) in services]
        rules.append(rule | {"from": [*peers, *map(_marked, callers)]} if callers else rule)
    return policy | {"spec": policy["spec"] | {"ingress": rules}} if rules else policy


def _refuse_duplicates(manifests: Sequence[Object], services: Iterable[str]) -> None:
    """Raise ``InvalidInput`` if a service has the name that the new version of another one needs."""
    names = [m["metadata"]["name"] for m in manifests if m["kind"] == "Deployment"]
    for service in services:
        name = name_beside(service)
        if names.count(name) > 1:
            raise InvalidInput(f"the new version of {service} is called {name} during its rollout, but there is already a service with this name; rename it")

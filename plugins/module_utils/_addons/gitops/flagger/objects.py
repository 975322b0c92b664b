# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrite the manifests of services with a canary or blue/green rollout for Flagger. Pure functions.

Flagger creates the Deployment ``shop-primary`` and the Services ``shop-primary`` and ``shop-canary``. Once the primary is ready, it takes over the Service and
the HTTPRoute ``shop``. Both are in the tree, so that they lead to the running pods until then.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.declaration import ROLLOUT, SMOKE
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.analysis import LOGIN, Analysis
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.declaration import TESTER
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.lost_guards import LostGuard
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, NAME, NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import PRIMARY, id_of, process_of, service_in, service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.primaries import CANARY, MARK
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import HEADER, NEXT, name_beside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy

UNTRACKED = {"flagger.app/config-tracking": "disabled"}
"""Otherwise Flagger gives the primary a copy of a ConfigMap or Secret, which gets a new flag or password only with the next rollout."""
_SELECTORS = {"NetworkPolicy": "podSelector", "PodDisruptionBudget": "selector", "AuthorizationPolicy": "selector", "PeerAuthentication": "selector"}
_LONGEST = 63 - len(PRIMARY)
_PORT_NAME = "routed"


class Carried(NamedTuple):
    """``services``: as in the result of ``score_info``, without the guards that Flagger has taken.

    ``lost``: the checks that it can't make. ``notes``: the other ways in which it differs from Slipway's rollouts.
    """

    manifests: list[Object]
    services: Mapping[str, Mapping[str, Any]]
    warnings: list[str]
    lost: Sequence[LostGuard] = ()
    notes: Sequence[str] = ()


def carry(manifests: Sequence[Object], services: Mapping[str, Mapping[str, Any]], place: FlaggerSettings) -> Carried:
    """Return the manifests with Flagger's objects. A service that Flagger can't take stays as it is."""
    found, left, warnings = list(manifests), dict(services), list[str]()
    lost, notes = list[LostGuard](), list[str]()
    for name, described in sorted(services.items()):
        if not described.get("rollout") or not {("Deployment", name), ("Service", name)} <= set(map(id_of, found)):
            continue
        service = _Service(name, found, described, place)
        if obstacle := service.obstacle():
            lost.append(LostGuard(name, ROLLOUT, f"Flagger can't take it, because {obstacle}"))
            continue
        lost += service.lost_guards()
        notes += [f"service {name}: {difference}" for difference in service.differences()]
        found = service.rewritten()
        left[name] = {**described, "guards": [guard for guard in described["guards"] if not guard.startswith(("rollout.", "smoke"))]}
    kinds = {manifest["kind"] for manifest in found}
    if "MetricTemplate" in kinds and place.metrics_login:
        warnings.append(f"Flagger needs a login of its own for your Prometheus: create the Secret {LOGIN} beside the services (docs/deliver/gitops.md)")
    return Carried([*found, *(_network_policies(place) if CANARY.kind in kinds else ())], left, warnings, lost, notes)


@dataclass(frozen=True)
class _Service:
    """``manifests``: those of all services. ``described``: as in the result of ``score_info``."""

    name: str
    manifests: Sequence[Object]
    described: Mapping[str, Any]
    place: FlaggerSettings

    def obstacle(self) -> str:
        """Return the reason why the service would break under Flagger, or ""."""
        if len(self.name) > _LONGEST:
            return f"its name has more than {_LONGEST} characters"
        if not self._routes:
            return "it has no HTTPRoute"
        made = [("Deployment", self.name + PRIMARY), *(("Service", self.name + end) for end in (PRIMARY, "-canary")), *map(id_of, self._added())]
        if taken := next((each for each in map(id_of, self.manifests) if each in made and each != ("HorizontalPodAutoscaler", self.name)), None):
            return f"it needs the name of the {taken[0]} {taken[1]}; rename that service, process or resource"
        if port := next(filter(self._is_used, self._lost_ports), None):
            return f"its Service would lose the port {port['name']}, which others use; besides the routed one, only TCP ports without another targetPort stay"
        if any("appProtocol" in each for each in self._named("Service")[0]["spec"]["ports"] if each != self._port):
            return "Flagger keeps the protocol only for the port of its first route, so gRPC would fail on the other"
        return ""

    def lost_guards(self) -> Iterator[LostGuard]:
        yield from (LostGuard(self.name, ROLLOUT, loss) for loss in self._analysis.losses())
        smoke = self._analysis.strategy.smoke
        if smoke.runs_programs:
            cause = "Flagger does not run smoke.command, so users get a new version without this test"
            yield LostGuard(self.name, SMOKE, cause)
        for request in smoke.requests:
            if (way := self._route_to(request.path)) and way not in self._divided:
                cause = f"the smoke test {request.path} takes the route {way['metadata']['name']}"
                yield LostGuard(self.name, SMOKE, f"{cause}, so it asks the old version")

    def differences(self) -> Iterator[str]:
        yield from self._analysis.differences()
        for route in (each for each in self._routes if each not in self._divided):
            yield f"a Canary has a single rule for all hosts, so the route {route['metadata']['name']} gets a new version only when its rollout has ended"
        for port in self._lost_ports:
            yield f"Flagger removes the port {port['name']} from its Service"
        if processes := sorted({process_of(each) for each in self._own("Deployment", "CronJob")} - {""}):
            yield f"Flagger does not hold back {', '.join(processes)}: these processes get a new version at once, and keep it if Flagger rolls it back"

    def rewritten(self) -> list[Object]:
        """Return the manifests of all services."""
        gone = [*self._divided, *self._autoscalers]
        return [*(self._changed(each) for each in self.manifests if each not in gone), *self._added()]

    # -- the service as it is

    def _own(self, *kinds: str) -> list[Object]:
        return [each for each in self.manifests if each["kind"] in kinds and service_of(each) == self.name]

    def _named(self, kind: str) -> list[Object]:
        return [each for each in self.manifests if id_of(each) == (kind, self.name)]

    @cached_property
    def _deployment(self) -> Object:
        return self._named("Deployment")[0]

    @cached_property
    def _autoscalers(self) -> list[Object]:
        return self._named("HorizontalPodAutoscaler")

    @cached_property
    def _analysis(self) -> Analysis:
        return Analysis(Strategy.from_json(self.described["rollout"]), self.described["objectives"], self._deployment["metadata"]["namespace"], self.place)

    @cached_property
    def _routes(self) -> list[Object]:
        """The routes that lead to the service. Flagger leaves redirects alone."""
        return [route for route in self._own("HTTPRoute") if not route_filters.redirect_in(route)]

    @cached_property
    def _divided(self) -> list[Object]:
        """The routes that fit into Flagger's single rule, which has all of its paths on all of its hosts. The first one is the service's address."""
        first = self._routes[0]
        alike = {(_host(each), _path(each)): each for each in self._routes if _rest(each) == _rest(first)}
        paths = [path for host, path in alike if host == _host(first)]
        if route_filters.rewrite_in(first):  # a rule that replaces a prefix has only one
            paths = [_path(first)]
        return [route for (host, path), route in alike.items() if path in paths and all((host, each) in alike for each in paths)]

    def _route_to(self, path: str) -> Object | None:
        """Return the route that gets a request to the service's own host."""
        asked = f"{path.partition('?')[0]}/"
        fitting = [each for each in self._routes if _host(each) == _host(self._routes[0]) and asked.startswith(f"{_path(each).rstrip('/')}/")]
        return max(fitting, key=lambda each: len(_path(each)), default=None)

    @cached_property
    def _port(self) -> Object:
        number = _rule(self._routes[0])["backendRefs"][0]["port"]
        return next(each for each in self._named("Service")[0]["spec"]["ports"] if (each["port"], each["protocol"]) == (number, "TCP"))

    @cached_property
    def _container_ports(self) -> list[Object]:
        return [port for container in self._deployment["spec"]["template"]["spec"]["containers"] for port in container.get("ports", ())]

    @cached_property
    def _target(self) -> Object:
        return next(each for each in self._container_ports if (each["containerPort"], each["protocol"]) == (self._port["targetPort"], "TCP"))

    @cached_property
    def _discovered(self) -> list[int]:
        """The other ports of the containers, which Flagger adds to the Services for TCP. None, if that would repeat a number or a name."""
        others = [each for each in self._container_ports if each != self._target]
        numbers = [each["containerPort"] for each in others]
        return numbers if len({*numbers, self._port["port"]}) > len(numbers) and all(each.get("name") != self._port["name"] for each in others) else []

    @cached_property
    def _lost_ports(self) -> list[Object]:
        others = [each for each in self._named("Service")[0]["spec"]["ports"] if each != self._port]
        return [each for each in others if not (each["protocol"] == "TCP" and each["port"] == each["targetPort"] and each["port"] in self._discovered)]

    def _is_used(self, port: Object) -> bool:
        rules = [rule for policy in self._named("NetworkPolicy") for rule in policy["spec"].get("ingress", ()) if any(map(service_in, rule.get("from", ())))]
        called = any((each["port"], each["protocol"]) == (port["targetPort"], port["protocol"]) for rule in rules for each in rule.get("ports", ()))
        return called or any(_rule(route)["backendRefs"][0]["port"] == port["port"] for route in self._routes)

    def _selects_by_name(self, selector: Mapping[str, Any] | None) -> bool:
        """Tell whether a selector finds the service's pods, but would miss those of the primary."""
        return NAME in (selector or {}).get("matchLabels", {}) and selects(selector or {}, self._deployment["spec"]["template"]["metadata"]["labels"])

    # -- the service under Flagger

    def _changed(self, manifest: Object) -> Object:
        if manifest is self._deployment:
            return self._as_target()
        if manifest["kind"] == "NetworkPolicy":
            return self._admitting_primary(manifest)
        if manifest["kind"] == "ConfigMap" and service_of(manifest) == self.name:
            # The primary needs the old ones for as long as Flagger rejects new versions. Flux keeps them in any case.
            return _annotated(manifest, UNTRACKED | {"argocd.argoproj.io/sync-options": "Prune=false"})
        if manifest["kind"] == "ExternalSecret" and (template := manifest["spec"].get("target", {}).get("template", {})).get("metadata"):
            return manifest | {"spec": manifest["spec"] | {"target": manifest["spec"]["target"] | {"template": _annotated(template, UNTRACKED)}}}
        return manifest

    def _as_target(self) -> Object:
        """Flagger sets the number of pods. Its Services select by the name alone, so only a named port keeps workers and migrations out of them."""
        spec = {key: value for key, value in self._deployment["spec"].items() if key != "replicas"}
        pod = spec["template"]["spec"]
        containers = [
            each | {"ports": [{"name": _PORT_NAME} | port if port == self._target else port for port in each["ports"]]} if "ports" in each else each
            for each in pod["containers"]
        ]
        template = spec["template"] | {"spec": pod | {"containers": containers}}
        return _annotated(self._deployment | {"spec": spec | {"template": template}}, {MARK: "flagger"})

    def _admitting_primary(self, policy: Object) -> Object:
        """Add the primary's pods wherever the service's pods are a peer."""

        def widened(peers: Sequence[Object], side: str) -> list[Object]:
            own = [peer for peer in peers if service_in(peer) and self._selects_by_name(peer["podSelector"])]
            if own and side == "to":
                # EKS permits a Service's address only if the peer matches its selector. Flagger's has only the name.
                return [*peers, {"podSelector": {"matchLabels": {NAME: self.name + PRIMARY}}}]
            return [*peers, *({"podSelector": self._of_primary(peer["podSelector"])} for peer in own)]

        sides = [(key, side) for key, side in (("ingress", "from"), ("egress", "to")) if key in policy["spec"]]
        spec = dict(policy["spec"])
        for key, side in sides:
            spec[key] = [rule | {side: widened(rule[side], side)} if side in rule else rule for rule in spec[key]]
        return policy | {"spec": spec}

    def _of_primary(self, selector: Object) -> Object:
        return selector | {"matchLabels": selector["matchLabels"] | {NAME: self.name + PRIMARY}}

    def _added(self) -> Iterator[Object]:
        for each in self.manifests:
            if each["kind"] in _SELECTORS and self._selects_by_name(each["spec"].get(key := _SELECTORS[each["kind"]])):
                yield _like(each, each["metadata"]["name"] + PRIMARY, self._changed(each)["spec"] | {key: self._of_primary(each["spec"][key])})
        yield self._autoscaler()
        yield from self._ways()
        yield self._object(CANARY.api_version, CANARY.kind, self.name, self._canary())
        for metric in self._analysis.metrics():
            yield self._object(CANARY.api_version, "MetricTemplate", f"{self.name}-{metric.name}", self._analysis.template(metric))

    def _autoscaler(self) -> Object:
        """Scale the primary directly, also to a fixed number. Flagger's own copy of an autoscaler would follow a change only with the next rollout."""
        fixed = dict.fromkeys(("maxReplicas", "minReplicas"), self._deployment["spec"].get("replicas", 1))
        target = {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name + PRIMARY}}
        return self._object("autoscaling/v2", "HorizontalPodAutoscaler", self.name, (self._autoscalers[0]["spec"] if self._autoscalers else fixed) | target)

    def _ways(self) -> Iterator[Object]:
        """Yield the route that Flagger takes over, and the route and Service by which testers reach a new version."""
        first, service, beside = self._divided[0], self._named("Service")[0], name_beside(self.name)
        matches = [_rule(each)["matches"][0] for each in self._divided if _host(each) == _host(first)]
        spec = first["spec"] | {"hostnames": list(dict.fromkeys(map(_host, self._divided)))}
        yield _like(first, self.name, spec | {"rules": [_rule(first) | {"matches": matches}]})
        testers = [each | {"headers": [{"name": HEADER, "type": "Exact", "value": NEXT}]} for each in matches]
        yield _like(first, beside, spec | {"rules": [_rule(first) | {"matches": testers, "backendRefs": [{"name": beside, "port": self._port["port"]}]}]})
        yield _like(service, beside, service["spec"])

    def _canary(self) -> Object:
        route, timeouts = self._divided[0], _rule(self._divided[0]).get("timeouts")
        rewrite = route_filters.rewrite_in(route)
        service = {
            "apex": {key: route["metadata"][key] for key in ("annotations", "labels") if key in route["metadata"]},
            # With the defaults of an HTTPRoute, or Flagger would see a difference in each round, and reset the weights.
            "gatewayRefs": [{"group": "gateway.networking.k8s.io", "kind": "Gateway"} | each for each in route["spec"]["parentRefs"]],
            "hosts": list(dict.fromkeys(map(_host, self._divided))),
            "match": [{"uri": {"prefix": path}} for path in dict.fromkeys(map(_path, self._divided))],
            "port": self._port["port"],
            **{key: self._port[key] for key in ("appProtocol",) if key in self._port},
            "portDiscovery": bool(self._discovered),
            "portName": self._port["name"],
            **({"rewrite": {"type": route_filters.REPLACE_PREFIX, "uri": rewrite}} if rewrite else {}),
            "targetPort": self._target.get("name", _PORT_NAME),
            **({"timeout": timeouts["request"]} if timeouts else {}),
        }
        return {
            "analysis": self._analysis.spec(),
            "progressDeadlineSeconds": self._deployment["spec"]["progressDeadlineSeconds"],
            "provider": "gatewayapi:v1",
            "service": service,
            **({"skipAnalysis": True} if self.place.at_once else {}),
            "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name},
        }

    def _object(self, api_version: str, kind: str, name: str, spec: Object) -> Object:
        metadata = self._named("Service")[0]["metadata"]
        return {
            "apiVersion": api_version,
            "kind": kind,
            "metadata": {"name": name, "namespace": metadata["namespace"], "labels": metadata["labels"]},
            "spec": spec,
        }


def _network_policies(place: FlaggerSettings) -> Iterator[Object]:
    """Admit Flagger to the metrics and to the load tester, in those namespaces that Slipway has closed."""
    metrics = {NAME: "metrics", COMPONENT: "observability"}
    flagger = {"namespaceSelector": {"matchLabels": {NAMESPACE_NAME: place.namespace}}}
    for name, namespace, labels in (
        ("metrics", place.metrics_namespace, metrics),
        ("tester", place.tester_isolated and place.tester_namespace, {NAME: TESTER}),
    ):
        if namespace:
            spec = {"ingress": [{"from": [flagger], "ports": [{"port": "http", "protocol": "TCP"}]}], "podSelector": {"matchLabels": labels}}
            metadata = {"name": f"flagger-{name}", "namespace": namespace}
            yield {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": spec | {"policyTypes": ["Ingress"]}}


def _rule(route: Object) -> Object:
    rule: Object = route["spec"]["rules"][0]
    return rule


def _host(route: Object) -> str:
    return str(route["spec"]["hostnames"][0])


def _path(route: Object) -> str:
    return str(_rule(route)["matches"][0]["path"]["value"])


def _rest(route: Object) -> tuple[Any, ...]:
    """Return all of a route but its host and its path."""
    return route["spec"]["parentRefs"], _rule(route) | {"matches": None}


def _like(manifest: Object, name: str, spec: Object) -> Object:
    return manifest | {"metadata": manifest["metadata"] | {"name": name}, "spec": spec}


def _annotated(manifest: Object, annotations: Mapping[str, str]) -> Object:
    return manifest | {"metadata": manifest["metadata"] | {"annotations": {**(manifest["metadata"].get("annotations") or {}), **annotations}}}

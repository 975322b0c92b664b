# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply a release so that the old pods keep their connections until the new ones serve.

A plain apply changes Services, NetworkPolicies and routes before the new pods are ready. If that would take something from the old ones, there are four steps:

1. Start the new pods. Services and policies fit both versions, and the routes stay as they are.
2. Lead the routes to the new pods, at the old and the new address. The release can then be recorded as complete.
3. Remove the old addresses, and wait until the gateway knows.
4. Remove all the rest.

The steps start from the live objects. So they also lead back after a failure, and on after an interruption. Pods that join or leave the mesh do so in the
first step (joining.py), and the mesh becomes strict after the last.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, mesh, plan, route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import AUTOSCALER, POD, Key, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import id_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import joining, refresh
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.needs import Needs

_ROUTES = ("HTTPRoute", "Route")
_SERVING = (*_ROUTES, "Service", "NetworkPolicy", "Deployment", "StatefulSet")
Objects = Mapping[tuple[str, str], Object]
"""The objects of a release by kind and name."""
Ports = dict[tuple[int, str], Object]


@dataclass(frozen=True)
class Added:
    """A release that serves. ``rest``: the steps that remove what only the old one needed; ``pause``: seconds before the last of them.

    ``strict``: a further step that closes the gate of the mesh.
    """

    result: engine.Result
    rest: tuple[plan.Request, ...] = ()
    pause: float = 0.0
    strict: plan.Request | None = None


def apply(client: Client, request: plan.Request, progress: Progress) -> engine.Result:
    """Apply a set like ``_clients.k8s.apply``, in all steps."""
    return remove(client, add(client, request, progress), progress)


def add(client: Client, request: plan.Request, progress: Progress) -> Added:
    """Apply a set and wait until it is ready, but take nothing from the version that serves."""
    if request.check:
        return Added(refresh.apply(client, request, progress))
    client.until = client.clock() + request.timeout
    planned = plan.plan(client, request)
    live = {(key.kind, key.name): each for key, each in planned.members.items() if key.namespace == request.namespace}
    if (possible := mesh.possible(live.values(), request.manifests, request.namespace)) != request.manifests:
        request = replace(request, manifests=possible)
        planned = plan.plan(client, request)
    meanwhile = mesh.meanwhile(live.values(), request.manifests, request.namespace)
    starting, serving, leaving = steps(live, meanwhile, request.namespace)
    gone = plan.obsolete(planned) if request.prune else {}
    crossing = mesh.is_ours(meanwhile) and any(mesh.crosses(live.get(id_of(m)), m) for m in meanwhile)
    kinds_gone = {key.kind for key in gone}
    if starting == serving == leaving == request.manifests and kinds_gone.isdisjoint(_SERVING) and not crossing:
        return Added(refresh.apply(client, request, progress, planned))
    _free_volumes(client, request, gone.values(), progress)
    keep = _kept(planned.members, gone.values())
    start = replace(request, manifests=starting, keep=keep)
    done = reduce(joined, joining.cross(client, start, live, progress)) if crossing else refresh.apply(client, start, progress)
    if serving != starting:
        done = joined(done, engine.apply(client, replace(request, manifests=serving, keep=keep), progress))
    unrouted = replace(request, manifests=leaving, keep=frozenset(key for key in keep if key.kind not in _ROUTES))
    first = (unrouted,) if leaving != serving or not kinds_gone.isdisjoint(_ROUTES) else ()
    if meanwhile != request.manifests and mesh.is_closed(request.manifests):
        return Added(done, (*first, replace(request, manifests=meanwhile)), _leave_seconds(live), request)
    return Added(done, (*first, request), _leave_seconds(live))


def remove(client: Client, added: Added, progress: Progress, overtaken: Callable[[], bool] | None = None) -> engine.Result:
    """Take the last steps, and return the result of all.

    ``overtaken``, for a release that is recorded as complete, tells whether another one has begun since. That one removes the rest.
    """
    done = added.result
    for request in (*added.rest, *filter(None, [added.strict])):
        if request is added.rest[-1] and added.pause:
            client.sleep(added.pause)
        if request is added.strict and (obstacle := joining.obstacle(client, request, progress)):
            return replace(done, warnings=[*done.warnings, obstacle])
        client.until = None
        if overtaken and overtaken():
            break
        change = replace(request.change, confirm=lambda: None) if overtaken and request.change else request.change
        done = joined(done, engine.apply(client, replace(request, change=change), progress))
    return done


def joined(first: engine.Result, second: engine.Result) -> engine.Result:
    """Join the results of two steps. Each object is listed once."""
    before = {(each["kind"], each["namespace"], each["name"]): each for each in first.objects}
    for each in second.objects:
        key = (each["kind"], each["namespace"], each["name"])
        if each["action"] == "deleted" or key not in before or before[key]["action"] in ("unchanged", "kept"):
            before[key] = each
    objects, seconds = list(before.values()), round(first.seconds + second.seconds, 2)
    return replace(second, objects=objects, requests=first.requests + second.requests, seconds=seconds, diff=[*first.diff, *second.diff])


def _free_volumes(client: Client, request: plan.Request, gone: Iterable[Object], progress: Progress) -> None:
    """Stop the workloads that leave their volume to another one, as after a rename: two writers damage the files."""
    single = {m["metadata"]["name"] for m in request.manifests if m["kind"] == "PersistentVolumeClaim" and "ReadWriteMany" not in m["spec"]["accessModes"]}
    taken = single & Needs(tuple(request.manifests)).claims
    for old in gone:
        if old["kind"] in ("Deployment", "StatefulSet") and (claims := taken & Needs((old,)).claims):
            progress(f"stopping {old['metadata']['name']}, because only one pod can use the volume {min(claims)}")
            client.delete(kind_of(old), request.namespace, old["metadata"]["name"])
            while client.find(POD, request.namespace, labels=labels.matching(old["spec"]["selector"]["matchLabels"])):
                if client.until is not None and client.clock() > client.until:
                    raise NotReady(f"the pods of {old['metadata']['name']} did not end in time, so they still hold the volume {min(claims)}; run this again")
                client.sleep(1)


def _kept(members: Mapping[Key, Object], gone: Iterable[Object]) -> frozenset[Key]:
    """An autoscaler that its workload loses must go first, or it would undo the manifest's number of pods."""
    going = set(map(id_of, gone))
    return frozenset(key for key, live in members.items() if key.kind != AUTOSCALER.kind or _scaled(live) in going)


def _scaled(autoscaler: Object) -> tuple[str, str]:
    target = autoscaler["spec"]["scaleTargetRef"]
    return target["kind"], target["name"]


def _containers(deployment: Object | None) -> list[Object]:
    return list(deployment["spec"]["template"]["spec"]["containers"]) if deployment else []


def _leave_seconds(live: Objects) -> float:
    """Return the time for which pods answer after they were told to stop. The gateway learns of a change within it."""
    hooks = [(each.get("lifecycle") or {}).get("preStop") or {} for (kind, _), item in live.items() if kind == "Deployment" for each in _containers(item)]
    return float(max(((hook.get("sleep") or {}).get("seconds", 0) for hook in hooks), default=0))


def steps(live: Objects, manifests: Sequence[Object], namespace: str) -> tuple[tuple[Object, ...], ...]:
    """Return the manifests of the first three steps. A route that is missing in the first one stays as it is."""
    wanted = {id_of(m): m for m in manifests if (m["metadata"].get("namespace") or namespace) == namespace}
    both = dict(wanted)
    for kind, name in sorted(wanted.keys() & live.keys()):
        if kind == "NetworkPolicy":
            both[kind, name] = _policy(live[kind, name], wanted[kind, name])
        elif kind == "Service":
            both |= _service(name, live, both)
        elif kind == mesh.AUTHENTICATION.kind:
            both[kind, name] = mesh.with_ports_of(live[kind, name], wanted[kind, name])
    routes = {key: route for key, route in wanted.items() if key[0] in _ROUTES}
    waiting = {key for key, route in routes.items() if _takes_requests(route, live)}
    widened = {key: _route(live[key], routes[key]) for key in waiting if key in live and key[0] == "HTTPRoute"}

    def listed(objects: Objects) -> tuple[Object, ...]:
        return tuple(objects[id_of(m)] if wanted.get(id_of(m)) is m else m for m in manifests if wanted.get(id_of(m)) is not m or id_of(m) in objects)

    return listed({key: m for key, m in both.items() if key not in waiting}), listed(both | widened), listed(both)


def _policy(live: Object, wanted: Object) -> Object:
    """Return the policy with the rules of both versions."""

    def complete(rule: Object) -> Object:
        return rule | {"ports": [{"protocol": "TCP", **port} for port in rule.get("ports") or ()]}

    spec = dict(wanted["spec"])
    for way in ("ingress", "egress"):
        own = spec.get(way) or []
        if further := [rule for rule in live["spec"].get(way) or () if complete(rule) not in map(complete, own)]:
            spec[way] = [*own, *further]
    return wanted | {"spec": spec}


def _service(name: str, live: Objects, wanted: Objects) -> Objects:
    """Return a Service that also has its old ports, and its Deployment.

    If the port of the pods changes, the Service names it instead of its number: Kubernetes looks a name up in each pod. The new pods get the old name for that.
    """
    service, deployment = wanted["Service", name], wanted.get(("Deployment", name))
    new = {_number(port): port for port in service["spec"].get("ports") or ()}
    ports = {}
    for old in live["Service", name]["spec"].get("ports") or ():
        heir, target = _heir(name, old, new, live, wanted), _target(old)
        called = target if isinstance(target, str) else _port_name(live.get(("Deployment", name)), target)
        moves = heir is not None and _target(heir) != target
        if heir and moves and called and deployment and (renamed := _naming(deployment, _target(heir), called)):
            deployment, target = renamed, called
            new[_number(heir)] = heir | {"targetPort": called}
        if _number(old) not in new or (moves and target != called):
            ports[_number(old)] = {key: old[key] for key in ("name", "port", "protocol", "appProtocol") if key in old} | {"targetPort": target}
    listed = _named_ports(ports, new)
    changed = {("Service", name): service | {"spec": service["spec"] | {"ports": listed}}} if listed else {}
    return changed | ({("Deployment", name): deployment} if deployment else {})


def _named_ports(old: Ports, new: Ports) -> list[Object]:
    """Return the ports of both versions, each with a name of its own if there are several."""
    # A gateway finds endpoints by the name of the Service's port. So the old port keeps its name, and a new one takes it only at the end.
    taken = {port.get("name") for port in old.values()}
    free = {key: port | {"name": f"next-{key[0]}"} if port.get("name") in taken else port for key, port in new.items()}
    ports = (free | old).items()
    return [port if port.get("name") or len(ports) == 1 else port | {"name": f"port-{key[0]}"} for key, port in ports]


def _number(port: Object) -> tuple[int, str]:
    return port["port"], port.get("protocol", "TCP")


def _target(port: Object) -> int | str:
    found: int | str = port.get("targetPort") or port["port"]
    return found


def _heir(service: str, old: Object, new: Ports, live: Objects, wanted: Objects) -> Object | None:
    """Return the port that follows an old one: it has the same number, or the same name, or gets the requests of the same route."""
    routes = [key for key in wanted if key[0] == "HTTPRoute" and key in live and _backend(live[key]) == (service, old["port"])]
    routed = [new.get((port, "TCP")) for name, port in (_backend(wanted[key]) for key in routes) if name == service]
    named = [port for port in new.values() if port.get("name") == old.get("name")]
    return next(filter(None, (new.get(_number(old)), *named, *routed)), None)


def _port_name(deployment: Object | None, number: int) -> str:
    return next((port.get("name", "") for each in _containers(deployment) for port in each.get("ports") or () if port["containerPort"] == number), "")


def _naming(deployment: Object, target: int | str, name: str) -> Object | None:
    """Return the Deployment in whose pods a port has this name; None if they lack the port, or if another one has the name."""
    ports = [port for each in _containers(deployment) for port in each.get("ports") or ()]
    chosen = next((port for port in ports if target in (port["containerPort"], port.get("name"))), None)
    if chosen is None or any(port.get("name") == name for port in ports if port is not chosen):
        return None
    containers = [
        each | {"ports": [port | {"name": name} if port is chosen else port for port in each["ports"]]} if each.get("ports") else each
        for each in _containers(deployment)
    ]
    template = deployment["spec"]["template"]
    return deployment | {"spec": deployment["spec"] | {"template": template | {"spec": template["spec"] | {"containers": containers}}}}


def _hosts(route: Object) -> list[str]:
    return list(route["spec"].get("hostnames") or filter(None, [route["spec"].get("host")]))


def _paths(route: Object) -> list[str]:
    """Return the paths of a route, without those that lead testers to the new version of a rollout."""
    matches = [match for rule in route["spec"].get("rules") or () for match in rule.get("matches") or [{}] if not match.get("headers")]
    return [(match.get("path") or {}).get("value", "/") for match in matches] or [route["spec"].get("path", "/")]


def _backend(route: Object) -> tuple[str, int]:
    """Return the Service and port of a route. During a rollout, they are those of the old version."""
    spec = route["spec"]
    if route["kind"] == "Route":
        return spec["to"]["name"], (spec.get("port") or {}).get("targetPort", 0)
    first = ((spec.get("rules") or [{}])[-1].get("backendRefs") or [{}])[0]
    return first.get("name", ""), first.get("port", 0)


def _way(route: Object) -> tuple[object, ...]:
    filters = route_filters.rewrite_in(route), route_filters.redirect_in(route)
    return _hosts(route), _paths(route), _backend(route), filters


def _takes_requests(route: Object, live: Objects) -> bool:
    """Tell whether applying a route changes the way of requests that are answered now."""
    if old := live.get(id_of(route)):
        return _way(old) != _way(route)
    return any(set(_hosts(route)) & set(_hosts(each)) for (kind, _), each in live.items() if kind in _ROUTES)


def _route(live: Object, wanted: Object) -> Object:
    """Return the new route, which also answers at the old hosts and paths."""
    if route_filters.redirect_in(live) or route_filters.redirect_in(wanted):
        return wanted  # a wider redirect might take its own target
    rules = wanted["spec"].get("rules") or []
    paths = [{"path": {"type": "PathPrefix", "value": path}} for path in _paths(live) if path not in _paths(wanted)]
    further = route_filters.matching(rules[-1], paths) if rules else []
    hosts = {"hostnames": list(dict.fromkeys([*_hosts(wanted), *_hosts(live)]))} if _hosts(wanted) else {}
    return wanted | {"spec": wanted["spec"] | hosts | {"rules": [*rules, *further]}}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``gateway_info``."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._base import platforms, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import GATEWAY, HTTP_ROUTE, NAMESPACE, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import importing
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import feature, listeners, pods, traefik
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.declaration import UNLISTED_ROUTES
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.gateway_spec import SETTING, GatewaySpec, mistakes

_GROUP = "gateway.networking.k8s.io"
_CLASS = Kind(_GROUP, "v1", "GatewayClass", "gatewayclasses", False)
Route = Mapping[str, str]


@dataclass(frozen=True)
class Result:
    """``found``: the part of the role's result that describes the gateway."""

    found: dict[str, Any]
    warnings: list[str]
    changed: bool = False


def gateway_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    params = plain(params, "options")
    if wrong := list(mistakes(params["gateway"])):
        raise InvalidInput("\n".join(map(str, wrong)))
    wanted, kubeconfig = GatewaySpec.of(params["gateway"]), Path(params["kubeconfig"])
    if check_mode and not kubeconfig.is_file():  # a preview must not refuse what the gateway may well do
        done = Result(
            _described(wanted, {}, "", [], pods.Pods(wanted.pod_namespace, wanted.pod_labels), wanted.features or feature.ALL),
            [f"{wanted} was not checked, because there is no cluster yet"],
        )
    else:
        client = Client.open(kubeconfig)
        done = read(client, wanted, params["routes"], params.get("restoring", False))
        done.warnings.extend(_left_behind(client, wanted, params["earlier_namespace"]))
    return Result(done.found | {"ca_file": params["gateway"]["ca_file"] or "", "ignore": params["gateway"]["ignore"] or []}, done.warnings)


def read(client: Client, wanted: GatewaySpec, routes: Sequence[Route], restoring: bool = False) -> Result:
    """Describe the gateway. Raise ``InvalidInput`` with every reason why it can't serve the routes."""
    gateway = client.get(GATEWAY, wanted.namespace, wanted.name) or _absent(client, wanted)
    warnings: list[str] = []
    class_name = gateway["spec"]["gatewayClassName"]
    kind = _class(client, class_name, warnings)
    controller, features = (kind.get("spec") or {}).get("controllerName", ""), _features(kind, class_name, wanted, warnings)
    if (state := ready.verdict(gateway)).state != "ready":
        _refuse(wanted, [f"{printable(state.reason)}; repair it, or its controller for the class {class_name}"])
    namespaces = {name: _labels(client, name) for name in sorted({route["namespace"] for route in routes})}
    chosen, obstacles = listeners.choose(gateway, wanted, namespaces, [(route["host"], route["namespace"]) for route in routes])
    if features and feature.CORE not in features:
        obstacles.append(f"the features of its class {class_name} lack HTTPRoute")
    try:
        obstacles += _taken(client, wanted, chosen, routes)
    except Denied:
        doubts = _unlisted(wanted) if routes else []
        (warnings if restoring else obstacles).extend(doubts)
    try:
        senders = pods.find(client, wanted, controller, class_name, namespaces)
    except InvalidInput as error:
        _refuse(wanted, [*obstacles, error.message])
    if obstacles:
        _refuse(wanted, obstacles)
    sections = {route["host"]: found.name for route in routes if (found := listeners.serving(chosen, route["host"]))}
    return Result(_described(wanted, gateway, controller, chosen, senders, features) | {"sections": sections}, warnings)


def _left_behind(client: Client, wanted: GatewaySpec, namespace: str) -> Iterator[str]:
    with suppress(Denied):  # then this user did not create it either
        live = client.get(GATEWAY, namespace, "gateway") if namespace and (namespace, "gateway") != (wanted.namespace, wanted.name) else None
        if live and labels.of(live).get(PART_OF) == ApplySet("gateway", namespace).id:
            yield f"Slipway's own gateway still runs in the namespace {namespace}; remove it once no rollback needs it (docs/environments/own-cluster.md)"


def _refuse(wanted: GatewaySpec, obstacles: Sequence[str]) -> NoReturn:
    raise InvalidInput("\n- ".join([f"{wanted} ({SETTING}) can't serve this environment:", *obstacles]), obstacles=list(obstacles))


def _absent(client: Client, wanted: GatewaySpec) -> NoReturn:
    try:
        names = sorted(f"{each['metadata']['namespace']}/{each['metadata']['name']}" for each in client.find(GATEWAY, optional=True))
        others = f" (the cluster has: {', '.join(names[:10]) or 'none'})"
    except Denied:
        others = ""
    _refuse(wanted, [f"it does not exist{others}; correct the setting, or create it first; if slipway_charts has it, with `site.yml --tags charts`"])


def _class(client: Client, name: str, warnings: list[str]) -> Object:
    """Return the GatewayClass; empty if it is unknown. A team that may use a Gateway need not have permissions outside of namespaces."""
    try:
        return client.get(_CLASS, None, name) or {}
    except Denied as error:
        warnings.append(f"the GatewayClass {name} can't be read: {error.message}")
        return {}


def _features(kind: Object, name: str, wanted: GatewaySpec, warnings: list[str]) -> Sequence[str]:
    """Return the features of a class, or else those of the inventory; none if they are unknown. Before v1.2 of the API, the items were texts."""
    listed = [each if isinstance(each, str) else each["name"] for each in (kind.get("status") or {}).get("supportedFeatures") or ()]
    if not listed and not wanted.features:
        warnings.append(
            f"the features of the GatewayClass {name} are unknown, so routes get no time limit, and canaries and logins are refused; "
            f"list them in {SETTING}.features (docs/environments/own-cluster.md)"
        )
    elif listed and (denied := sorted(set(wanted.features) - set(listed))):
        warnings.append(f"{SETTING}.features has no effect, because the GatewayClass {name} lists its own, without {printable(', '.join(denied))}")
    return sorted(listed or wanted.features)


def _labels(client: Client, namespace: str) -> dict[str, str]:
    """Return the labels of a namespace. A new one gets its name as a label."""
    live = client.get(NAMESPACE, None, namespace) or {"metadata": {}}
    return labels.of(live) | {labels.NAMESPACE_NAME: namespace}


def _taken(client: Client, wanted: GatewaySpec, chosen: Sequence[listeners.Listener], routes: Sequence[Route]) -> Iterator[str]:
    """Yield the addresses that a route of another namespace has. A gateway accepts both routes, and silently prefers the older one."""
    live = sorted(client.find(HTTP_ROUTE, optional=True), key=lambda each: (each["metadata"].get("creationTimestamp", ""), each["metadata"]["namespace"]))
    for route in routes:
        listener = listeners.serving(chosen, route["host"])
        first = next((each["metadata"] for each in live if listener and _attached(each, wanted, listener) and _leads(each, route)), None)
        if first and first["namespace"] != route["namespace"]:
            yield f"the HTTPRoute {first['namespace']}/{first['name']} has {route['host']}{route['path']} already; remove it, or choose another host"


def _unlisted(wanted: GatewaySpec) -> list[str]:
    subject = f"{wanted.namespace}/{wanted.name}"
    cause = "you may not list all HTTPRoutes, so another team's route may get the requests for the same host"
    problem = Problem(subject, cause, "ask for the right to list them")
    return list(map(str, waivers.of_task().problems(UNLISTED_ROUTES, subject, problem)))


def _attached(live: Object, wanted: GatewaySpec, listener: listeners.Listener) -> bool:
    """Tell whether the gateway has accepted a route for this listener."""
    return any(
        (parent.get("namespace") or live["metadata"]["namespace"], parent["name"]) == (wanted.namespace, wanted.name)
        and (parent.get("sectionName") or listener.name, parent.get("port") or listener.port) == (listener.name, listener.port)
        and ready.is_true({"status": status}, "Accepted")
        for status in (live.get("status") or {}).get("parents") or ()
        for parent in [status["parentRef"]]
    )


def _leads(live: Object, route: Route) -> bool:
    """Tell whether a route takes all requests for this host and path."""
    matches = [match for rule in live["spec"].get("rules") or [{}] for match in rule.get("matches") or [{}]]
    paths = [match.get("path") or {} for match in matches if match.keys() <= {"path"}]
    prefixes = {path.get("value", "/").rstrip("/") for path in paths if path.get("type", "PathPrefix") == "PathPrefix"}
    return route["host"] in (live["spec"].get("hostnames") or ()) and route["path"].rstrip("/") in prefixes


def _described(
    wanted: GatewaySpec, gateway: Object, controller: str, chosen: Sequence[listeners.Listener], senders: pods.Pods, features: Sequence[str]
) -> dict[str, Any]:
    # The listeners of Traefik have the ports of its pods, and those of the others the ports of their Services.
    direct = chosen and chosen[0].protocol != "HTTP" and controller != pods.TRAEFIK
    return {
        "provider": "existing",
        "gateway": {"name": wanted.name, "namespace": wanted.namespace, "listeners": [asdict(each) for each in chosen]},
        "sections": {},
        "https_port": wanted.https_port or (chosen[0].port if direct else 443),
        "namespace": senders.namespace,
        "pod_labels": dict(senders.labels),
        "service_accounts": list(senders.service_accounts),
        "cidrs": list(wanted.cidrs),
        "controller": controller,
        "features": list(features),
        "addresses": [each["value"] for each in (gateway.get("status") or {}).get("addresses") or ()],
    }


def gateway_image(params: dict[str, Any], check_mode: bool, progress: Progress) -> traefik.Result:
    request = traefik.Request(
        image=params["image"],
        program=params["program"],
        registry=params["registry"],
        architecture=params["architecture"] or platforms.architecture(),
        embedded=params["embedded"],
        access=importing.access_to_sources(params, os.environ, Path.home(), may_lack_files=check_mode),
        registries_conf=podman.registries_conf(),
        check_mode=check_mode,
        progress=progress,
    )
    running = params["running"] or {}
    if not running.get("image"):
        return traefik.choose(request)
    # A result without this key is from a release whose configuration was that for an outdated Traefik.
    kept = traefik.Result(reference=running["image"], outdated=running.get("outdated", True))
    return traefik.choose_or_keep(request, kept)

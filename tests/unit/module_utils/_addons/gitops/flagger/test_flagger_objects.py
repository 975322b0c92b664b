# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Flagger's objects in a tree: what they keep of a service, and what they name as lost."""

from __future__ import annotations

import copy
import json
import random
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import pullers
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger import adoption
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.objects import Carried, carry
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import id_of, service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.score import DIGEST, GATEWAY, images, render, write

PLACE = FlaggerSettings(metrics_url="http://metrics:8428", metrics_namespace="observability", gateway_address="gateway.ingress.svc:8443", gateway_measured=True)
WEB = {"web": {"port": 80, "targetPort": 8080}}
ROOT = {"host": "shop.example.com", "path": "/", "port": "web"}


def told(found: Any) -> list[str]:
    return [*(f"service {each.service}: {each.cause}" for each in found.lost), *found.notes, *found.warnings]


def score(folder: Path, name: str, slipway: dict[str, Any], ports: dict[str, Any], resources: dict[str, Any]) -> dict[str, Any]:
    own = {"metadata": {"name": name, "slipway": slipway}, "service": {"ports": ports}, "containers": {"main": {"image": "."}}, "resources": resources}
    return write(folder / name, json.dumps({"apiVersion": "score.dev/v1b1", **own}))


def carried(
    folder: Path, *routes: dict[str, Any], ports: Any = WEB, calls: str = "", other: str = "till", place: FlaggerSettings = PLACE, **slipway: Any
) -> Any:
    """Return the manifests of shop and of another service, before and under Flagger."""
    resources = {f"r{number}": {"type": "route", "params": each} for number, each in enumerate(routes or [ROOT])}
    items = [
        score(folder, "shop", {"rollout": {"strategy": "canary"}} | slipway, ports, resources),
        score(folder, other, {}, WEB, {"shop": {"type": "service", "params": {"port": calls}}} if calls else {}),
    ]
    before = render(items, images=images("shop", other), bindings=[], secrets=[]).definitions
    kept = copy.deepcopy(before)
    found = carry(before, gather(items, "hello", "example.com", folder, []).services, place)
    assert before == kept
    return before, found


def one(found: Carried, kind: str, name: str = "shop") -> Any:
    return next((each["spec"] for each in found.manifests if id_of(each) == (kind, name)), None)


def test_a_canary_keeps_its_steps_and_objectives(tmp_path: Path) -> None:
    objectives = {"availability": 99.5, "latency": {"quantile": 0.95, "milliseconds": 300}}
    rollout = {"strategy": "canary", "weights": [10, 40, 100], "seconds": 90}
    _, found = carried(tmp_path, rollout=rollout, objectives=objectives, smoke={"requests": [{"path": "/"}]})
    analysis = one(found, "Canary")["analysis"]
    assert (analysis["stepWeights"], analysis["interval"]) == ([10, 40], "90s")
    assert [each["thresholdRange"] for each in analysis["metrics"]] == [{"min": 99.5}, {"max": 300}]
    assert all("hello-shop-canary" in one(found, "MetricTemplate", each["templateRef"]["name"])["query"] for each in analysis["metrics"])
    assert (told(found), found.services["shop"]["guards"]) == ([], [])
    assert {each["kind"] for each in found.manifests} <= {*pullers.FIRST, *pullers.THEN}
    assert "replicas" not in one(found, "Deployment")
    scaler = one(found, "HorizontalPodAutoscaler")
    assert (scaler["scaleTargetRef"]["name"], scaler["minReplicas"], scaler["maxReplicas"]) == ("shop-primary", 2, 2)


@pytest.mark.parametrize(
    ("given", "named"),
    [
        ({"smoke": {"command": ["true"]}}, "smoke.command"),
        ({"rollout": {"strategy": "canary", "requests": 50}}, "rollout.requests"),
        ({"rollout": {"strategy": "canary", "warmUpSeconds": 5}}, "rollout.warmUpSeconds"),
        ({"processes": {"worker": {"args": ["work"]}}}, "hold back worker"),
        ({"place": FlaggerSettings()}, "no Prometheus"),
        ({"place": replace(PLACE, gateway_measured=False)}, "no metrics"),
        ({"place": replace(PLACE, gateway_cookies=False)}, "rollout.sticky"),
        ({"place": replace(PLACE, metrics_login=True)}, "flagger-metrics"),
        ({"other": "shop-canary"}, "needs the name of the Service shop-canary"),
        ({"processes": {"primary": {"args": ["work"]}}}, "needs the name of"),
    ],
)
def test_each_loss_is_named(tmp_path: Path, given: dict[str, Any], named: str) -> None:
    _, found = carried(tmp_path, **given)
    assert [named in each for each in told(found)] == [True]
    assert bool(found.services["shop"]["guards"]) == (one(found, "Canary") is None)


def served(manifests: list[dict[str, Any]]) -> list[tuple[str, str, int, str]]:
    """Host, path, port and time limit of what users reach."""
    return sorted(
        (host, match["path"]["value"], rule["backendRefs"][0]["port"], rule["timeouts"]["request"])
        for route in (each["spec"] for each in manifests if each["kind"] == "HTTPRoute")
        for host in route["hostnames"]
        for rule in route["rules"]
        for match in rule["matches"]
        if "headers" not in match
    )


def ports_of_flagger(found: Carried) -> set[tuple[int, int, str]]:
    """The ports of the Service, as reconcileService and getPorts of Flagger make them."""
    service, own = one(found, "Canary")["service"], one(found, "Deployment")["template"]["spec"]["containers"][0]["ports"]
    (target,) = (each for each in own if each.get("name") == service["targetPort"])
    others = [(each["containerPort"], each["containerPort"], "TCP") for each in own if each != target and service["portDiscovery"]]
    assert len({service["port"], *(each[0] for each in others)}) == 1 + len(others)
    return {(service["port"], target["containerPort"], "TCP"), *others}


def rights(manifests: list[dict[str, Any]], labels: dict[str, str]) -> set[str]:
    """The policies and budgets that select a pod, and the rules that name it as a peer."""
    found = set()
    for each in (each for each in manifests if each["kind"] in ("NetworkPolicy", "PodDisruptionBudget") and each["metadata"]["namespace"] == "hello"):
        spec, name = each["spec"], each["metadata"]["name"].removesuffix("-primary")
        found |= {f"{each['kind']} {name}"} if selects(spec.get("podSelector") or spec["selector"], labels) else set()
        for rule in (*spec.get("ingress", ()), *spec.get("egress", ())):
            peers = [peer["podSelector"] for peer in rule.get("from") or rule["to"] if set(peer) == {"podSelector"}]
            found |= {f"{name} {rule['ports']}" for peer in peers if selects(peer, labels)}
    return found


@pytest.mark.parametrize("seed", range(40))
def test_a_service_keeps_its_addresses_ports_and_connections_or_is_told(tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    further = {"metrics": {"port": 9090}, "admin": {"port": 81, "targetPort": 8081}, "a-very-long-name-of-a-port": {"port": 7000}}
    further |= {"stats": {"port": 8125, "protocol": "UDP"}, "inner": {"port": 82, "targetPort": 80}}
    ports = WEB | dict(chance.sample(sorted(further.items()), chance.randint(0, 3)))
    places = chance.sample([(host, path) for host in ("a.example.com", "b.example.com") for path in ("/", "/api", "/v2")], chance.randint(1, 5))
    routable = [name for name in ports if name != "stats"]
    routable += [chance.choice(routable)] * 12
    routes = [{"host": host, "path": path, "port": chance.choice(routable), "timeoutSeconds": chance.choice([30] * 8 + [5])} for host, path in places]
    called = chance.choice(["", *ports])
    before, found = carried(tmp_path, *routes, ports=ports, calls=called)
    if one(found, "Canary") is None:
        assert found.manifests == before
        assert "would lose the port" in told(found)[0]
        return
    assert served(found.manifests) == served(before)
    service, route = one(found, "Canary")["service"], {"kind": "HTTPRoute", "spec": one(found, "HTTPRoute")}
    assert served([route]) == sorted(
        (host, each["uri"]["prefix"], service["port"], service["timeout"]) for host in service["hosts"] for each in service["match"]
    )
    assert len(routes) - len(served([route])) == sum("the route" in each for each in told(found))
    for name, port in ports.items():
        stays = (port["port"], port.get("targetPort", port["port"]), port.get("protocol", "TCP")) in ports_of_flagger(found)
        assert stays != any(f"the port {name} " in each for each in told(found))
        assert stays or name not in (called, *(each["port"] for each in routes))
    labels = one(found, "Deployment")["template"]["metadata"]["labels"]
    assert rights(found.manifests, labels | {NAME: "shop-primary"}) == rights(found.manifests, labels) == rights(before, labels)
    assert service_of({"metadata": {"labels": labels | {NAME: "shop-primary"}}}) == "shop"


@pytest.mark.parametrize("text", ["Welcome", 'it\'s $(false) `false` "x"', "a*[b]?\\", "two\nlines"])
def test_a_smoke_test_reads_its_text_as_data(tmp_path: Path, text: str) -> None:
    _, found = carried(tmp_path, smoke={"requests": [{"path": "/?a=1&b=[2]", "status": 201, "contains": text}]})
    command = one(found, "Canary")["analysis"]["webhooks"][0]["metadata"]["cmd"]

    def passes(answer: str) -> bool:
        curl = 'curl() { [[ ${*: -1} == "https://shop.example.com/?a=1&b=[2]" ]] && printf %s "$ANSWER"; }; '
        return subprocess.run(["bash", "-c", curl + command], env={"ANSWER": answer, "PATH": "/usr/bin:/bin"}, capture_output=True, check=False).returncode == 0

    assert [passes(each) for each in (f"<{text}>201", f"<{text}>200", f"<{text[:-1]}>201")] == [True, False, False]


def test_every_series_of_a_query_keeps_its_bounds(tmp_path: Path) -> None:
    query = {"query": 'lost{pod=~"$pods",note="#{{x}}"} # why\n or vector(0)', "min": 0, "max": 5}
    _, found = carried(tmp_path, rollout={"strategy": "blueGreen", "queries": [query]}, place=replace(PLACE, gateway_measured=False))
    analysis = one(found, "Canary")["analysis"]
    assert (analysis["stepWeights"], [each["thresholdRange"] for each in analysis["metrics"]]) == ([100], [{"min": 0}, {"max": 5}])
    joined = " ".join(one(found, "MetricTemplate", "shop-query-1-max")["query"].split())
    assert joined == 'max(lost{pod=~"shop-[b-df-hj-np-tv-xz0-9]+(-[a-z0-9]+)?",note="#{{"{{"}}x}}"} or vector(0))'


def test_the_mesh_admits_the_same_callers_to_the_primary(tmp_path: Path) -> None:
    items = [score(tmp_path, "shop", {"rollout": {"strategy": "canary"}}, WEB, {"route": {"type": "route", "params": ROOT}})]
    items.append(score(tmp_path, "till", {}, WEB, {"shop": {"type": "service"}}))
    before = render(items, images=images("shop", "till"), bindings=[], secrets=[], mesh={"mode": "strict"}).definitions
    found = carry(before, gather(items, "hello", "example.com", tmp_path, []).services, PLACE)
    labels = one(found, "Deployment")["template"]["metadata"]["labels"]

    def rules(pod: dict[str, str]) -> list[Any]:
        policies = [each["spec"] for each in found.manifests if each["apiVersion"].startswith("security.istio.io/") and "selector" in each["spec"]]
        return [each | {"selector": None} for each in policies if selects(each["selector"], pod)]

    assert "hello/till" in str(rules(labels))
    assert rules(labels | {NAME: "shop-primary"}) == rules(labels)


def test_users_of_a_guarded_service_still_pass_its_login(tmp_path: Path) -> None:
    items = [score(tmp_path, "shop", {"rollout": {"strategy": "canary"}, "login": ["team"]}, WEB, {"route": {"type": "route", "params": ROOT}})]
    login = {"image": f"localhost:5001/login@{DIGEST}", "issuer_url": "https://id.example.com", "client_id": "a", "groups_claim": "g", "scopes": [], "ca": ""}
    login["extended"] = True
    secrets = [{"service": "shop", "resource": f"login.{name}", "secret": f"shop-login-{name}", "version": "1"} for name in ("client", "cookie")]
    before = render(items, images=images("shop"), bindings=[], secrets=secrets, gateway=GATEWAY | {"login": login}).definitions
    found = carry(before, gather(items, "hello", "example.com", tmp_path, []).services, PLACE)
    service = one(found, "Canary")["service"]
    assert service["targetPort"] == "login"
    assert {each["spec"]["rules"][0]["backendRefs"][0]["port"] for each in (*before, *found.manifests) if each["kind"] == "HTTPRoute"} == {service["port"]}


def test_no_service_leaves_flagger_without_the_cluster() -> None:
    with pytest.raises(Unreachable, match="nothing was written, because shop would fail"):
        adoption.before_commit(FlaggerSettings(), "hello", [], {"stage/shop/canary.yaml": False}, False, print)


@pytest.mark.parametrize(
    ("phase", "image", "second", "state"),
    [
        ("Initializing", "old", 9, "waiting"),
        ("Initialized", "old", 9, "serving"),
        ("Succeeded", "new", 9, "waiting"),
        ("Finalising", "old", 9, "waiting"),
        ("Failed", "new", 9, "rejected"),
        ("Failed", "new", 1, "waiting"),  # that was the version before
        ("Failed", "old", 9, "serving"),  # its commit was reverted
    ],
)
def test_a_version_is_rejected_only_once_flagger_has_seen_it(phase: str, image: str, second: int, state: str) -> None:
    written = [{"time": "2026-12-01T10:00:05Z", "fieldsV1": {"f:spec": {"f:template": {}}}}]
    target, primary = (
        {"metadata": {"name": "shop", "namespace": "hello", "managedFields": written}, "spec": {"template": {"spec": {"containers": [{"image": each}]}}}}
        for each in (image, "old")
    )
    canary = {"status": {"phase": phase, "lastTransitionTime": f"2026-12-01T10:00:0{second}Z"}}
    assert primaries.progress(target, primary, canary)["state"] == state


def test_a_smoke_test_has_a_valid_address_and_is_named_if_it_misses_the_new_version(tmp_path: Path) -> None:
    ports, admin = WEB | {"admin": {"port": 81, "targetPort": 81}}, ROOT | {"path": "/admin", "port": "admin"}
    smoke = {"requests": [{"path": path} for path in ("/find?q=a b&c=%20ä", "/admin/health", "/administration")]}
    _, found = carried(tmp_path, ROOT, admin, ports=ports, smoke=smoke)
    assert "/find?q=a%20b&c=%20%C3%A4" in one(found, "Canary")["analysis"]["webhooks"][0]["metadata"]["cmd"]
    assert [each.split()[5] for each in told(found) if "asks the old version" in each] == ["/admin/health"]


def test_flagger_keeps_the_protocol_of_a_port_or_the_service_is_told(tmp_path: Path) -> None:
    call, rollout = {"host": "api.example.com", "port": "api", "protocol": "grpc"}, {"strategy": "blueGreen"}
    ports = WEB | {"api": {"port": 50051}}
    found = carried(tmp_path, call, ports=ports, rollout=rollout)[1]
    assert one(found, "Canary")["service"]["appProtocol"] == "kubernetes.io/h2c"
    before, found = carried(tmp_path, ROOT, call, ports=ports, rollout=rollout)
    assert (found.manifests, "gRPC would fail" in told(found)[0]) == (before, True)

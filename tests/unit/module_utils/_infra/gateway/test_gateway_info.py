# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's own gateway: from the objects that its maker creates to the routes and network policies of a service."""

from __future__ import annotations

import json
import random
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.teardown import Seen, Teardown
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates import declaration as certificates
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import listeners, task
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.gateway_spec import GatewaySpec
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import kube_api
from support.actions import run
from support.runs import PlaybookRun
from support.score import images, only, render, write

API = "gateway.networking.k8s.io/v1"
HOST, NAMED = "shop.example.com", {"name": "public", "namespace": "gateways"}
BY_NAME, OWNING = {"gateway.networking.k8s.io/gateway-name": "public"}, "gateway.envoyproxy.io/owning-gateway"
NGINX, ENVOY = "gateway.nginx.org/nginx-gateway-controller", "gateway.envoyproxy.io/gatewayclass-controller"
OF_NGINX = ["HTTPRoute", "HTTPRouteResponseHeaderModification"]
OF_TRAEFIK = [*OF_NGINX, "HTTPRouteBackendRequestHeaderModification"]
OF_ENVOY = [*OF_TRAEFIK, "HTTPRouteRequestTimeout"]
WEB = {"name": "web", "port": 443, "protocol": "HTTPS", "hostname": "*.example.com", "allowedRoutes": {"namespaces": {"from": "All"}}}


def conditions(kind: str, status: bool = True) -> dict[str, Any]:
    return {"conditions": [{"type": kind, "status": str(status), "reason": "Invalid", "message": "no certificate"}]}


def gateway_with(*found: dict[str, Any], programmed: bool = True) -> dict[str, Any]:
    status = [{"name": each["name"], **conditions("Programmed", not each.get("broken"))} for each in found]
    spec = {"gatewayClassName": "theirs", "listeners": list(found)}
    return {"apiVersion": API, "kind": "Gateway", "metadata": NAMED, "spec": spec, "status": {"listeners": status, **conditions("Programmed", programmed)}}


class Cluster:
    def __init__(self, api: kube_api.KubeApi, folder: Path) -> None:
        self.api, self.kubeconfig = api, str(api.kubeconfig(folder))

    def install(self, *found: dict[str, Any], controller: str = NGINX, features: list[str] = OF_NGINX, programmed: bool = True) -> None:
        self.api.put(f"/apis/{API}/namespaces/gateways/gateways/public", gateway_with(*found or [WEB], programmed=programmed))
        status = {"supportedFeatures": [{"name": name} for name in features]}
        kind = {"apiVersion": API, "kind": "GatewayClass", "metadata": {"name": "theirs"}, "spec": {"controllerName": controller}, "status": status}
        self.api.put(f"/apis/{API}/gatewayclasses/theirs", kind)

    def pod(self, namespace: str = "gateways", labels: dict[str, str] = BY_NAME, **spec: Any) -> None:
        metadata = {"name": "proxy", "namespace": namespace, "labels": labels}
        self.api.put(f"/api/v1/namespaces/{namespace}/pods/proxy", {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})

    def route(self, namespace: str, path: str = "/", created: str = "2020", accepted: bool = True) -> None:
        spec = {"hostnames": [HOST], "parentRefs": [NAMED], "rules": [{"matches": [{"path": {"type": "PathPrefix", "value": path}}]}]}
        status = {"parents": [{"parentRef": NAMED, **conditions("Accepted", accepted)}]}
        live = {"apiVersion": API, "kind": "HTTPRoute", "metadata": {"name": "old", "namespace": namespace}, "spec": spec, "status": status}
        where = f"/apis/{API}/namespaces/{namespace}/httproutes/old"
        self.api.put(where, live)
        self.api.objects[where]["metadata"]["creationTimestamp"] = f"{created}-01-01T00:00:00Z"

    def info(self, **given: Any) -> dict[str, Any]:
        done = run("gateway_info", kubeconfig=self.kubeconfig, gateway=NAMED | given, routes=[{"namespace": "hello", "host": HOST}])
        assert not self.api.writes()
        return done


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with kube_api.running() as api:
        yield Cluster(api, tmp_path)


def shop(folder: Path, slipway: dict[str, Any] | None = None, **params: Any) -> dict[str, Any]:
    score = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": "shop", "slipway": slipway or {}},
        "containers": {"web": {"image": "."}},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
        "resources": {"web": {"type": "route", "params": {"host": HOST, "port": "http", **params}}},
    }
    return write(folder, json.dumps(score))


@pytest.mark.parametrize(
    ("controller", "namespace", "labels"),
    [
        (NGINX, "gateways", BY_NAME),
        ("istio.io/gateway-controller", "gateways", BY_NAME),
        (ENVOY, "gateways", BY_NAME),
        (ENVOY, "envoy-gateway-system", {f"{OWNING}-name": "public", f"{OWNING}-namespace": "gateways"}),
        (ENVOY, "edge", {f"{OWNING}class": "theirs"}),
        ("traefik.io/gateway-controller", "gateways", {"app.kubernetes.io/name": "traefik"}),
    ],
)
def test_routes_attach_to_the_listener_and_admit_the_pods(cluster: Cluster, tmp_path: Path, controller: str, namespace: str, labels: dict[str, str]) -> None:
    cluster.install(WEB | {"port": 8443}, controller=controller)
    cluster.pod(namespace, labels | {"pod-template-hash": "1"})
    cluster.pod("others", BY_NAME)
    rendered = render([shop(tmp_path)], images=images("shop"), gateway=cluster.info()["found"])
    assert only(rendered, "HTTPRoute")["spec"]["parentRefs"] == [NAMED | {"sectionName": "web"}]
    peer = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}}, "podSelector": {"matchLabels": labels}}
    assert only(rendered, "NetworkPolicy")["spec"]["ingress"][0]["from"] == [peer]
    assert rendered.services["shop"]["url"] == f"https://{HOST}{'' if 'traefik' in controller else ':8443'}/"


def selecting(selector: dict[str, Any]) -> dict[str, Any]:
    return WEB | {"allowedRoutes": {"namespaces": {"from": "Selector", "selector": selector}}}


def twice(cluster: Cluster) -> None:
    cluster.install(controller=ENVOY)
    cluster.pod(labels={})
    for namespace in ("edge", "others"):
        cluster.pod(namespace, {f"{OWNING}class": "theirs"})


REFUSED: dict[str, tuple[Callable[[Cluster], object], dict[str, Any]]] = {
    "does not exist (the cluster has: gateways/public)": (id, {"name": "pubic"}),
    "Programmed is not true": (lambda c: c.install(programmed=False), {}),
    "is not programmed (no certificate)": (lambda c: c.install(WEB | {"broken": True}), {}),
    "no listener for HTTPS": (lambda c: c.install(WEB | {"protocol": "HTTP"}), {}),
    "no listener www": (id, {"listener": "www"}),
    "only for *.example.org": (lambda c: c.install(WEB | {"hostname": "*.example.org"}), {}),
    "takes no HTTPRoute": (lambda c: c.install(WEB | {"allowedRoutes": {"kinds": [{"kind": "GRPCRoute"}]}}), {}),
    "own, which gets shop.example.com, does not admit": (lambda c: c.install(WEB, WEB | {"name": "own", "hostname": HOST, "allowedRoutes": {}}), {}),
    "kubectl label namespace hello public=yes": (lambda c: c.install(selecting({"matchLabels": {"public": "yes"}})), {}),
    "ask its owner": (lambda c: c.install(selecting({"matchLabels": {"kubernetes.io/metadata.name": "other"}})), {}),
    "lack HTTPRoute": (lambda c: c.install(features=["Gateway", "TCPRoute"]), {"features": ["HTTPRoute"]}),
    "others/old has shop.example.com/ already": (lambda c: c.route("others"), {}),
    "pods were not found": (lambda c: c.pod(labels={}), {}),
    "no pod in edge": (id, {"pods": {"namespace": "edge", "labels": BY_NAME}}),
    "pods can't be read": (lambda c: c.api.forbidden.add(("pods", "gateways")), {}),
    "network of their nodes": (lambda c: c.pod(hostNetwork=True), {}),
    "would cut them off": (lambda c: c.pod("hello"), {"pods": {"namespace": "hello", "labels": BY_NAME}}),
    "pods in edge and others": (twice, {}),
    "cidrs has 0.0.0.0/0": (id, {"cidrs": ["0.0.0.0/0"]}),
    "cidrs has 10.0.0.1/8": (id, {"cidrs": ["10.0.0.1/8"]}),
    "ingress_gateway.name:": (id, {"name": "gateways/public"}),
    "ingress_gateway.pods.labels:": (id, {"pods": {"labels": {"app": "a,b"}}}),
}


@pytest.mark.slow
def test_a_gateway_that_cannot_serve_is_refused_with_the_reason(cluster: Cluster) -> None:
    for reason, (spoil, given) in REFUSED.items():
        cluster.api.objects.clear()
        cluster.api.forbidden.clear()
        cluster.install()
        cluster.pod()
        spoil(cluster)
        assert reason in cluster.info(**given).get("msg", "")


def test_routes_of_others_that_take_no_requests_from_ours_are_no_obstacle(cluster: Cluster) -> None:
    cluster.install()
    cluster.pod()
    cluster.route("blog", "/blog")
    cluster.route("refused", accepted=False)
    cluster.route("hello", created="2021")
    cluster.route("later", created="2022")
    assert cluster.info()["found"]["sections"] == {HOST: "web"}


def test_an_empty_list_of_features_is_unknown_until_the_inventory_names_them(cluster: Cluster) -> None:
    cluster.install(features=[])
    silent, told = cluster.info(cidrs=["10.0.0.0/20"]), cluster.info(cidrs=["10.0.0.0/20"], features=OF_ENVOY)
    assert (silent["found"]["features"], told["found"]["features"]) == ([], sorted(OF_ENVOY))
    assert "are unknown" in silent["warnings"][0]
    assert not told.get("warnings")


def test_slipways_earlier_gateway_is_named(cluster: Cluster) -> None:
    cluster.install()
    cluster.pod()
    for labels, warnings in (({}, 0), ({PART_OF: ApplySet("gateway", "ingress").id}, 1)):
        metadata = {"name": "gateway", "namespace": "ingress", "labels": labels}
        cluster.api.put(f"/apis/{API}/namespaces/ingress/gateways/gateway", gateway_with(WEB) | {"metadata": metadata})
        assert len(run("gateway_info", kubeconfig=cluster.kubeconfig, gateway=NAMED, earlier_namespace="ingress").get("warnings", ())) == warnings


def test_a_preview_without_a_cluster_warns_and_refuses_no_feature(tmp_path: Path) -> None:
    done = run("gateway_info", check_mode=True, kubeconfig=str(tmp_path / "none"), gateway=NAMED)
    assert "was not checked" in done["warnings"][0]
    render([shop(tmp_path, {"rollout": {"strategy": "blueGreen"}}, timeoutSeconds=90)], images=images("shop"), gateway=done["found"])


def test_each_host_gets_the_listener_that_its_requests_reach() -> None:
    chance = random.Random(7)
    hosts = ["a.io", "x.a.io", "y.x.a.io", "xa.io", "b.io"]
    for _ in range(300):
        names = chance.sample(["", *hosts, *(f"*.{host}" for host in hosts)], chance.randint(1, 5))
        admits = {name: chance.random() < 0.7 for name in names}
        found = [WEB | {"name": f"for {name}", "hostname": name} | ({} if admits[name] else {"allowedRoutes": {}}) for name in names]
        host = chance.choice(hosts)
        parts = host.split(".")
        reached = next((name for name in (host, *("*." + ".".join(parts[cut:]) for cut in range(1, len(parts))), "") if name in names), None)
        chosen, obstacles = listeners.choose(gateway_with(*found), GatewaySpec("public", "gateways"), {"shop": {}}, [(host, "shop")])
        assert bool(obstacles) == (reached is None or not admits[reached]), (names, host)
        assert getattr(listeners.serving(chosen, host), "hostname", None) == reached


QUERIES = [{"query": "sum(lost)", "max": 0}]


@pytest.mark.parametrize(
    ("features", "slipway", "params", "refusal"),
    [
        ([], {}, {}, ""),
        ([], {"smoke": {"requests": [{"path": "/"}]}}, {}, ""),
        ([], {"rollout": {"strategy": "blueGreen"}}, {}, "it is unknown whether"),
        ([], {"rollout": {"strategy": "canary", "sticky": False, "queries": QUERIES}}, {}, "it is unknown whether"),
        ([], {"login": []}, {}, "login: it is unknown whether"),
        (OF_NGINX, {"rollout": {"strategy": "blueGreen"}}, {}, ""),
        (OF_NGINX, {"rollout": {"strategy": "canary", "queries": QUERIES}}, {}, "set sticky: false"),
        (OF_NGINX, {"rollout": {"strategy": "canary", "sticky": False, "queries": QUERIES}}, {}, ""),
        (OF_NGINX, {}, {"timeoutSeconds": 90}, "does not support HTTPRouteRequestTimeout"),
        (OF_TRAEFIK, {"rollout": {"strategy": "canary", "queries": QUERIES}}, {}, ""),
        (OF_ENVOY, {"rollout": {"strategy": "canary"}}, {}, "nothing could judge"),
        (OF_ENVOY, {"rollout": {"strategy": "blueGreen", "load": 5}}, {}, "nothing would count"),
        (OF_ENVOY, {}, {"timeoutSeconds": 90}, ""),
        (OF_ENVOY, {}, {"bodyLimit": "1Mi"}, r"ignore: \[bodyLimit\]"),
    ],
)
def test_the_first_check_and_a_release_refuse_the_same(tmp_path: Path, features: list[str], slipway: Any, params: Any, refusal: str) -> None:
    found, services = {"provider": "existing", "gateway": NAMED, "features": features}, [shop(tmp_path, slipway, **params)]
    if refusal:
        with pytest.raises(InvalidInput, match=refusal):
            gather(services, "hello", "example.com", tmp_path, gateway=found)
        with pytest.raises(InvalidInput, match=refusal):
            render(services, images=images("shop"), gateway=found)
        return
    gather(services, "hello", "example.com", tmp_path, gateway=found)
    rendered = render(services, images=images("shop"), gateway=found)
    assert ("timeouts" in only(rendered, "HTTPRoute")["spec"]["rules"][0]) == (features == OF_ENVOY)
    assert all(each["beside"] == bool(features) for each in rendered.strategies)


def test_a_listener_for_http_serves_only_if_it_is_named_and_takes_no_login(cluster: Cluster, tmp_path: Path) -> None:
    cluster.install(WEB | {"protocol": "HTTP", "port": 80})
    cluster.pod()
    found = cluster.info(listener="web", ignore=["bodyLimit"])["found"]
    assert render([shop(tmp_path, bodyLimit="1Mi")], images=images("shop"), gateway=found).services["shop"]["url"] == f"https://{HOST}/"
    with pytest.raises(InvalidInput, match="plain HTTP"):
        gather([shop(tmp_path, {"login": []})], "hello", "example.com", tmp_path, gateway=found)


def environment(**more: Any) -> Environment:
    given = {"cluster_provider": "existing", "cluster_kubeconfig": "/k", "registry_provider": "local", "slipway_namespace": "shop", **more}
    settings = Settings.read((given | {"ingress_provider": "existing", "ingress_gateway": {"name": "public", "namespace": "ingress"}}).get)
    return Environment(settings, Results({"ingress": {"ca_file": "/theirs.crt"}, "registry": {"ca_file": "/ours.crt"}}))


def test_the_namespace_of_the_gateway_is_neither_removed_nor_observed() -> None:
    assert "ingress" not in [*Teardown(environment(), Seen()).namespaces, *environment().watched, *environment().scanned]


def test_both_authorities_are_trusted() -> None:
    sources = certificates.sources(environment())
    assert {sources["ca_file"], *sources["more_ca_files"]} == {"/theirs.crt", "/ours.crt"}


def test_only_runs_that_attach_routes_ask_for_the_gateway() -> None:
    def asks(playbook: str, *tags: str) -> bool:
        own = {"ingress_provider": "existing", "cluster_provider": "existing", "cluster_kubeconfig": "/k"}
        return PlaybookRun(playbook, ansible_run_tags=list(tags or ["all"]), **own).reaches("gateway_info")

    assert all([asks("site"), asks("site", "ingress"), asks("site", "release"), asks("promote")])
    assert not any([asks("site", "charts"), *map(asks, ("rollback", "rollout", "status", "verify"))])


def test_routes_that_cannot_be_listed_stop_all_but_a_rollback(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    def denied(*_: object) -> None:
        raise Denied("forbidden")

    cluster.install()
    cluster.pod()
    monkeypatch.setattr(task, "_taken", denied)
    client, routes = Client.open(Path(cluster.kubeconfig)), [{"namespace": "hello", "host": HOST, "path": "/"}]
    wanted = GatewaySpec.of(NAMED)
    with pytest.raises(InvalidInput, match=r"unlisted_routes: \[gateways/public\]"):
        task.read(client, wanted, routes)
    assert "may not list" in str(task.read(client, wanted, routes, restoring=True).warnings)
    with waivers.applied({"unlisted_routes": ["gateways/public"]}):
        assert task.read(client, wanted, routes).warnings == []

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add before the release, remove only after it.

A run may be killed after any write. So after every write, the cluster of these tests follows a request from each address to each pod and on to its servers.
"""

from __future__ import annotations

import random
from contextlib import suppress
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import provided, release
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import kube_api, score
from support.actions import run
from support.changes import BEFORE, CHANGES, SHOP, STOCK, next_version
from support.kube_server import LOCK

NAME = "app.kubernetes.io/name"
PORTS = {"postgres": 5432, "redis": 6379}
UNALLOCATED = {"clusterIP": None, "clusterIPs": None}  # the server chooses them by chance
MORE = {
    "change the port of the pods": (replace(SHOP, port=("http", 80, 9090)), STOCK),
    "change the port of the Service": (replace(SHOP, port=("http", 81, 8080)), STOCK),
    "change a port and its name": (replace(SHOP, port=("web", 81, 9090)), STOCK),
    "change everything": (replace(SHOP, host="store.localhost", resources=("redis",), port=("web", 80, 9090)),),
}


class Killed(BaseException):
    pass


class Cluster(kube_api.KubeApi):
    """``pods``: by Deployment, the templates of the pods that get requests. New pods join the old ones at a sleep, and replace them at the next."""

    def __init__(self, folder):
        super().__init__()
        self.folder, self.pods, self.hosts, self.faults_seen = folder, {}, [], []
        self.now, self.writes_left, self.serving = 0.0, None, 0
        self.settings, self.on_write = {}, self.control
        self.define("gateway.networking.k8s.io", "HTTPRoute", "httproutes", namespaced=True)
        self.define("gateway.networking.k8s.io", "Gateway", "gateways", namespaced=True)

    def of(self, kind, namespace="hello"):
        return {each["metadata"]["name"]: each for each in self.objects.values() if each["kind"] == kind and each["metadata"].get("namespace") == namespace}

    def control(self, _api, _path, live):
        if live["kind"] == "Deployment":
            self.report(live, live["metadata"]["namespace"] != "hello" or self.pods.get(live["metadata"]["name"]) == [live["spec"]["template"]])
        if live["kind"] == "Job":
            live["status"] = {"conditions": [{"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded"}]}
        if live["kind"] == "HTTPRoute":
            accepted = [{"type": kind, "status": "True"} for kind in ("Accepted", "ResolvedRefs")]
            live["status"] = {"parents": [{"parentRef": live["spec"]["parentRefs"][0], "conditions": accepted}]}

    def report(self, deployment, ready):
        counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), deployment["spec"]["replicas"] * ready)
        deployment["status"] = {**counts, "observedGeneration": deployment["metadata"]["generation"]}

    def sleep(self, seconds):
        self.now += max(seconds, 2)
        for name, deployment in self.of("Deployment").items():
            template, pods = deployment["spec"]["template"], self.pods.setdefault(name, [])
            if self.variables(template).get("FAULT") != "start":
                pods[:] = [template] if template in pods else [*pods, template]
                self.report(deployment, pods == [template])
        self.look("a sleep")

    def variables(self, pod):
        maps = self.of("ConfigMap")
        sources = [maps.get(each["configMapRef"]["name"], {}).get("data", {}) for each in pod["spec"]["containers"][0]["envFrom"]]
        return {key: value for source in sources for key, value in source.items()}

    def answer(self, method, target, headers, body):
        answer = super().answer(method, target, headers, body)
        if method != "GET":
            with LOCK:
                self.pods = {name: pods for name, pods in self.pods.items() if name in self.of("Deployment")}
                self.look(f"{method} {target}")
        return answer

    def look(self, after):
        """Ask at the addresses of the revision that serves."""
        deployed = [
            each["metadata"]["labels"] for each in self.of("Secret").values() if each["metadata"].get("labels", {}).get("slipway.platform/status") == "deployed"
        ]
        if (number := max((int(each["slipway.platform/revision"]) for each in deployed), default=0)) != self.serving:
            self.serving, self.hosts = number, self.coming
        self.faults_seen += [f"after {after}: {host}: {fault}" for host in self.hosts for fault in self.request(host)]

    def request(self, host):
        if host not in self.of("Gateway", "ingress")["gateway"]["metadata"]["annotations"][provided.HOSTNAMES].split():
            yield "not in the certificate"
        routes = [each["spec"] for each in self.of("HTTPRoute").values() if host in each["spec"]["hostnames"]]
        if not routes:
            yield "no route"
        for backend in (route["rules"][0]["backendRefs"][0] for route in routes):
            ports = self.of("Service").get(backend["name"], {"spec": {"ports": []}})["spec"]["ports"]
            target = next((port["targetPort"] for port in ports if port["port"] == backend["port"]), None)
            if len({port["name"] for port in ports}) < len(ports) or not self.pods.get(backend["name"]):
                yield "no pod, or an invalid Service"
            for pod in self.pods.get(backend["name"], ()):
                yield from self.inside(backend["name"], pod, target)

    def inside(self, service, pod, target):
        (port,), policy = pod["spec"]["containers"][0]["ports"], self.of("NetworkPolicy").get(service, {"spec": {}})["spec"]
        if target not in (port["containerPort"], port["name"]):
            yield f"the Service leads to port {target}, the pod has {port}"
        if not any(each["port"] == port["containerPort"] for rule in policy.get("ingress", ()) for each in rule["ports"]):
            yield "the gateway is not admitted"
        if not self.variables(pod):
            yield "no ConfigMap"
        for secret in (volume["secret"]["secretName"] for volume in pod["spec"]["volumes"] if "secret" in volume):
            kind = secret.rpartition("-")[2]
            server = secret if kind == "redis" else kind
            peers = [peer for rule in self.of("NetworkPolicy", kind).get(server, {"spec": {"ingress": []}})["spec"]["ingress"] for peer in rule["from"]]
            checks = {
                "Secret": secret in self.of("Secret"),
                "server": kind != "redis" or server in self.of("Deployment", kind),
                "egress": any(each["port"] == PORTS[kind] for rule in policy.get("egress", ()) for each in rule["ports"]),
                "admission": any(peer["podSelector"]["matchLabels"][NAME] == service for peer in peers),
            }
            yield from (f"{secret}: no {what}" for what, there in checks.items() if not there)

    # -- the stages of a run

    def provision(self, services):
        """Do what the roles do, and return whether that changed anything."""
        before, kubeconfig = len(self.writes()), str(self.kubeconfig(self.folder))
        hosts = [each.host for each in services]
        hosts += run("release_needs_info", kubeconfig=kubeconfig, namespaces=["hello"], gateway_namespace="ingress", hostnames=hosts)["hostnames"]
        gateway = {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "spec": {"listeners": []}}
        gateway["metadata"] = {"name": "gateway", "annotations": {provided.HOSTNAMES: " ".join(sorted(hosts))}}
        users = {kind: [{"service": each.name, "resource": kind, "namespace": "hello"} for each in services if kind in each.resources] for kind in PORTS}
        namespace = {"matchLabels": {"kubernetes.io/metadata.name": "hello"}}
        rules = [{"from": [{"namespaceSelector": namespace, "podSelector": {"matchLabels": {NAME: each["service"]}}}]} for each in users["postgres"]]
        policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "postgres"}, "spec": {"ingress": rules}}
        redis = {"type": "redis", "component": "cache", "namespace": "redis", "port": 6379, "user": 1, "binding": {"type": "redis"}, "users": {"acl": "on"}}
        copies = [{**each, "name": (name := f"{each['service']}-{kind}"), "secret": name} for kind in PORTS for each in users[kind]]
        for module, options in (
            ("k8s_apply", {"name": "gateway", "namespace": "ingress", "definitions": [gateway], "wait": False}),
            ("k8s_apply", {"name": "postgres", "namespace": "postgres", "definitions": [policy], "keep_needed": True}),
            ("resource_server", {**redis, "instances": users["redis"], "pod": {"containers": [{"name": "redis", "image": "redis"}]}}),
            ("secret_store", {"secrets": [{"name": f"{each['service']}-postgres"} for each in users["postgres"]], "deliveries": copies}),
        ):
            found = run(module, kubeconfig=kubeconfig, **options)
            assert "msg" not in found, found["msg"]
        return len(self.writes()) > before

    def client(self):
        transport = connect(self.kubeconfig(self.folder))
        send = transport.send

        def dying(method, *arguments, **named):
            if method != "GET" and self.writes_left is not None:
                self.writes_left -= 1
                if self.writes_left < 0:
                    raise Killed
            return send(method, *arguments, **named)

        transport.send = dying
        return Client(transport, clock=lambda: self.now, sleep=self.sleep)

    def release(self, services, revision="", secrets=()):
        def bound(kind):
            users = [each.name for each in services if kind in each.resources]
            bindings = [{"service": name, "resource": kind, "secret": f"{name}-{kind}", "version": "1"} for name in users]
            return {"port": PORTS[kind], "namespace": kind, "bindings": bindings}

        items = [each.item(self.folder) for each in services]
        manifests = score.render(
            items, images=score.images(*(each.name for each in services)), bindings=list(map(bound, PORTS)), secrets=[], settings=self.settings
        ).definitions
        self.coming = [each.host for each in services]
        return release.release(self.client(), release.Request(plan.Request("hello", "hello", tuple(manifests), timeout=12), secrets, revision), lambda _: None)

    def site(self, services):
        self.provision(services)
        done = self.release(services)
        self.provision(services)
        return done

    def content(self):
        """Return what serves, without the store and the history, which keep more."""
        kinds = ("Deployment", "Service", "NetworkPolicy", "HTTPRoute")
        # The pods of a server have the version of a random password.
        found = {path: "/redis/deployments/" in path or each["spec"] | UNALLOCATED for path, each in self.objects.items() if each["kind"] in kinds}
        copies = sorted(name for name in self.of("Secret") if not name.startswith(("release-", "applyset-")))
        return found | {"copies": copies, "hosts": self.of("Gateway", "ingress")["gateway"]["metadata"]["annotations"]}


@pytest.fixture
def cluster(tmp_path):
    with kube_api.running(Cluster(tmp_path)) as running:
        running.site(BEFORE)
        yield running
        assert running.faults_seen == []


def cases(quick):
    return [pytest.param(after, id=name, marks=[] if name == quick else [pytest.mark.slow]) for name, after in (CHANGES | MORE).items()]


@pytest.mark.parametrize("after", cases("change everything"))
def test_a_change_takes_nothing_from_the_version_that_serves(cluster, after):
    before = cluster.content()
    for fault in ("migration", "start"):
        with pytest.raises(NotReady, match="was restored"):
            cluster.site(next_version(after, fault))
    cluster.provision(BEFORE)
    assert cluster.content() == before
    cluster.site(next_version(after))
    assert not cluster.provision(next_version(after))
    assert not cluster.release(next_version(after)).changed
    assert cluster.release(BEFORE, revision="previous").restores == 1


@pytest.mark.slow
@pytest.mark.parametrize("after", cases(""))
def test_a_killed_release_can_be_repeated_or_taken_back(cluster, after):
    chance, versions = random.Random(str(after)), [BEFORE, next_version(after)]
    for _ in range(6):
        cluster.writes_left = chance.randrange(14)
        with suppress(Killed):
            cluster.site(versions[1])
        cluster.writes_left = None
        cluster.look("the kill")
        cluster.sleep(1)
        chance.shuffle(versions)
        cluster.site(versions[0])
        assert not cluster.release(versions[0]).changed


@pytest.mark.parametrize("after", cases("")[:4])
def test_a_need_ends_with_the_second_release_and_then_a_rollback_is_refused(cluster, after, tmp_path):
    last = next_version(next_version(after))
    cluster.site(next_version(after))
    cluster.site(last)
    with kube_api.running(Cluster(tmp_path)) as fresh:
        fresh.site(last)
        assert cluster.content() == fresh.content()
    writes = cluster.writes()
    with pytest.raises(Conflict, match=r"revision 1 needs what was removed since: the (Secret shop-|host name shop)"):
        cluster.release(BEFORE, revision="1")
    assert cluster.writes() == writes
    cluster.provision(BEFORE)
    assert cluster.release(BEFORE, revision="1").restores == 1


@pytest.mark.slow
def test_kept_bindings_are_enough_to_render_the_previous_version(cluster):
    kept = run("secret_store", kubeconfig=str(cluster.kubeconfig(cluster.folder)))["kept"]
    results = Results({"secrets": {"kept": kept}, "redis": {"port": 6379, "namespace": "redis"}})
    environment = Environment(Settings.read({"slipway_environment": "local"}.get), results)
    item = replace(SHOP, resources=("redis",)).item(cluster.folder)
    rendered = score.render([item], images=score.images("shop"), bindings=environment.providing, secrets=[])
    assert "shop-redis.redis.svc.cluster.local:6379" in str(rendered.definitions)
    assert environment.bindings == []


@pytest.mark.slow
def test_a_cluster_without_a_history_keeps_what_its_workloads_use(cluster):
    for revision in history.read(cluster.client(), "hello", "hello"):
        del cluster.objects[f"/api/v1/namespaces/hello/secrets/release-hello-v{revision.number}"]
    cluster.provision((STOCK,))
    assert list(cluster.request("shop.localhost")) == []


@pytest.mark.slow
def test_a_secret_from_a_file_stays_for_the_previous_revision(cluster):
    cluster.settings = {"pull_secret": "pull"}
    cluster.release(BEFORE, secrets=({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "pull"}},))
    cluster.settings = {}
    cluster.release(BEFORE)
    assert "pull" in cluster.of("Secret")
    cluster.release(next_version(BEFORE))
    assert "pull" not in cluster.of("Secret")


def test_a_route_does_not_get_its_host_into_the_certificate(cluster):
    cluster.of("HTTPRoute")["shop-web"]["spec"]["hostnames"].append("bank.localhost")
    assert provided.hostnames(cluster.client(), ["hello"], "ingress", ["stock.localhost"]) == ["shop.localhost"]


@pytest.mark.slow
def test_a_needed_binding_keeps_its_type(cluster):
    found = run(
        "secret_store", kubeconfig=str(cluster.kubeconfig(cluster.folder)), set="other", secrets=[{"name": "shop-redis", "type": "servicebinding.io/mysql"}]
    )
    assert "give the new resource another name" in found["msg"]


@pytest.mark.slow
def test_an_external_secret_stays_for_its_release(cluster):
    cluster.define("external-secrets.io", "ExternalSecret", "externalsecrets", namespaced=True)

    def deliver(*names):
        objects = [{"apiVersion": "external-secrets.io/v1", "kind": "ExternalSecret", "metadata": {"name": name}, "spec": {}} for name in names]
        return run(
            "k8s_apply",
            kubeconfig=str(cluster.kubeconfig(cluster.folder)),
            name="secrets",
            namespace="hello",
            definitions=objects,
            wait=False,
            keep_needed=True,
        )

    deliver("shop-redis", "unused", "wanted")
    for _ in range(2):
        assert [each["secret"] for each in deliver("wanted")["kept"]] == ["shop-redis"]
    assert sorted(cluster.of("ExternalSecret")) == ["shop-redis", "wanted"]


@pytest.mark.parametrize(
    ("address", "kept"), [("http://cache.charts.svc:80", ["charts/cache"]), ("cache.charts", ["charts/cache"]), ("my-cache.charts.svc", [])]
)
@pytest.mark.slow
def test_a_chart_stays_while_a_release_calls_it(cluster, address, kept):
    cluster.put(
        "/api/v1/namespaces/charts/services/cache",
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "cache", "annotations": {"meta.helm.sh/release-name": "cache"}}},
    )
    next(iter(cluster.of("ConfigMap").values()))["data"]["CACHE"] = address
    assert provided.charts(cluster.client(), ["hello"], ["charts/cache", "charts/other"]) == kept

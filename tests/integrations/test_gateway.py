# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second environment, as a guest in the cluster, behind a Traefik that Slipway did not install."""

from __future__ import annotations

import http.client
import json
import re
import shutil
import socket
import socketserver
import ssl
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml
from integrations.world import HERE, World
from support import actions, pki
from support.playbooks import ansible_playbook
from support.waiting import until

pytestmark = pytest.mark.in_order
API, SHOP = "gateway.networking.k8s.io/v1", "shop-guest"
ROLES = ("postgres", "slipway-secrets", "charts", "ingress", "observability")
NAMESPACES = [SHOP, "observability-guest-agents", *(f"{role}-guest" for role in ROLES), "state-guest", "edge"]


@dataclass(frozen=True)
class Guest:
    world: World
    folder: Path
    port: int

    def describe(self, version: str, rollout: dict[str, Any] | None = None, **params: Any) -> None:
        """Write a service from the image of herald. Its route leads to a page that needs no other service."""
        probes = {"readinessProbe": {"httpGet": {"path": "/readyz", "port": 8080}}, "livenessProbe": {"httpGet": {"path": "/livez", "port": 8080}}}
        score = {
            "apiVersion": "score.dev/v1b1",
            "metadata": {"name": "shop", "slipway": {"rollout": rollout} if rollout else {}},
            "containers": {"shop": {"image": self.world.result("release")["services"]["herald"]["image"], "variables": {"VERSION": version}, **probes}},
            "service": {"ports": {"http": {"port": 80, "targetPort": 8080}, "metrics": {"port": 9090}}},
            "resources": {
                "dns": {"type": "dns"},
                "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http", "path": "/livez", **params}},
            },
        }
        (self.folder / "shop/score.yaml").write_text(json.dumps(score))

    def run(self, *arguments: str, status: int = 0, **extra: Any) -> str:
        done = ansible_playbook("-i", self.folder / "hosts.yml", *arguments, extra=extra, seconds=1800)
        with (self.folder / "runs.log").open("a") as log:
            log.write(done.stdout)
        assert done.returncode == status, done.stdout[-6000:]
        return " ".join(done.stdout.split())

    def get(self, host: str, path: str) -> http.client.HTTPResponse:
        name, trusting = f"{host}.guest.localhost", ssl.create_default_context(cafile=self.folder / "ca.crt")
        with closing(http.client.HTTPConnection(name, self.port)) as connection:
            connection.sock = trusting.wrap_socket(socket.create_connection(("127.0.0.1", self.port), 60), server_hostname=name)
            connection.request("GET", path)
            response = connection.getresponse()
            response.read()
        return response

    def cookie(self) -> str:
        """Return the name of the cookie that a new user gets, who must be served."""
        response = self.get("shop", "/livez")
        assert response.status == 200
        return response.getheader("Set-Cookie", "").partition("=")[0]

    def versions(self) -> list[str]:
        pods = [each["spec"]["template"]["spec"] for each in self.world.find("apps/v1", "Deployment", SHOP)]
        names = {name for pod in pods for name in re.findall(r'"(shop-[\w-]+)"', json.dumps(pod))}
        maps = [each["data"] for each in self.world.find("v1", "ConfigMap", SHOP) if each["metadata"]["name"] in names]
        return sorted(set(re.findall(r"version-\d", json.dumps([pods, maps]))))

    def theirs(self) -> list[Any]:
        return [each["spec"] for kind in (("apps/v1", "Deployment"), (API, "Gateway")) for each in self.world.find(*kind, "edge")]


@contextmanager
def load_balancer(address: tuple[str, int]) -> Iterator[int]:
    """Pass the connections to a port of this machine on to a node."""

    def copy(source: socket.socket, target: socket.socket) -> None:
        with suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with socket.create_connection(address) as node:
                threading.Thread(target=copy, args=(self.request, node), daemon=True).start()
                copy(node, self.request)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


def install(world: World, folder: Path) -> tuple[str, int]:
    """Install the team's gateway, with a certificate of the team's authority. Return its address."""
    days = {"begins": datetime.now(UTC) - timedelta(days=1), "ends": datetime.now(UTC) + timedelta(days=200)}
    authority = pki.authority("Edge Root", **days)
    issued = pki.issue("edge", authority, names=["*.guest.localhost"], **days)
    for name, content in {"ca.crt": authority.pem, "tls.crt": issued.pem, "tls.key": issued.key_pem}.items():
        (folder / name).write_bytes(content)
    files = [{"name": "tls", "type": "kubernetes.io/tls", "key": key, "path": str(folder / key)} for key in ("tls.crt", "tls.key")]
    files += [{"name": "pull", "type": "kubernetes.io/dockerconfigjson", "key": ".dockerconfigjson", "path": world.result("registry")["pull_secret_file"]}]
    objects = list(yaml.safe_load_all((HERE / "their_gateway.yml").read_text().replace("IMAGE", world.result("ingress")["image"])))
    done = actions.run("k8s_apply", kubeconfig=str(world.kubeconfig), name="edge", namespace="edge", definitions=objects, secret_files=files, timeout=600)
    assert not done.get("failed"), done["msg"]
    return world.find("v1", "Pod", "edge")[0]["status"]["hostIP"], world.find("v1", "Service", "edge")[0]["spec"]["ports"][0]["nodePort"]


def inventory(world: World, folder: Path, port: int) -> dict[str, Any]:
    registry = world.result("registry")
    return {
        "ansible_connection": "local",
        "slipway_strict": True,
        "slipway_environment": "guest",
        "aws_cluster_environment": "guests",
        "slipway_namespace": SHOP,
        "slipway_state_namespace": "state-guest",
        "slipway_domain": "guest.localhost",
        "slipway_services": [{"name": "shop", "source": "shop", "replicas": 1}],
        "slipway_secrets": [],
        "slipway_backups": False,
        "slipway_project_dir": str(folder),
        "slipway_state_dir": str(folder / "state"),
        "cluster_provider": "existing",
        "cluster_kubeconfig": str(world.kubeconfig),
        "registry_provider": "existing",
        **{f"registry_{key}": registry[key] for key in ("host", "ca_file", "auth_file", "pull_secret_file")},
        "postgres_provider": "local",
        "secrets_provider": "local",
        "observability_profile": "minimal",
        "ingress_provider": "existing",
        "ingress_gateway": {"name": "public", "namespace": "edge", "https_port": port, "ca_file": str(folder / "ca.crt")},
    }


@pytest.fixture(scope="module")
def guest(world: World) -> Iterator[Guest]:
    folder = world.state / "guest"
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "shop").mkdir(parents=True)
    try:
        world.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "state-guest"}})
        with load_balancer(install(world, folder)) as port:
            (folder / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"localhost": inventory(world, folder, port)}}}))
            yield Guest(world, folder, port)
    finally:
        actions.run("k8s_absent", kubeconfig=str(world.kubeconfig), namespaces=NAMESPACES)


def created(world: World) -> set[str]:
    return {each["metadata"]["name"] for each in world.find("v1", "Namespace")} & set(NAMESPACES) - {"edge", "state-guest"}


def test_a_namespace_that_the_listener_does_not_admit_stops_the_run_before_any_change(guest: Guest) -> None:
    guest.describe("version-1")
    assert f"kubectl label namespace {SHOP} edge=public" in guest.run("site.yml", status=2)
    assert not created(guest.world)


def test_features_that_the_gateway_lacks_stop_the_run_before_any_change(guest: Guest) -> None:
    guest.world.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": SHOP}})
    guest.world.client.merge(guest.world.client.kind("v1", "Namespace"), None, SHOP, {"metadata": {"labels": {"edge": "public"}}})
    guest.describe("version-1", {"strategy": "canary"}, timeoutSeconds=90)
    shown = guest.run("site.yml", status=2)
    assert "does not support HTTPRouteRequestTimeout" in shown
    assert "nothing could judge the canary" in shown
    assert created(guest.world) == {SHOP}


def test_the_service_and_the_pages_answer_through_the_teams_gateway(guest: Guest) -> None:
    before = guest.theirs()
    guest.describe("version-1")
    guest.run("site.yml")
    assert (guest.get("shop", "/livez").status, guest.get("observe", "/").status) == (200, 401)
    assert "ingress-guest" not in created(guest.world)
    assert guest.theirs() == before
    assert "changed=0" in guest.run("site.yml")


def test_the_other_playbooks_need_no_gateway_of_ours(guest: Guest) -> None:
    shown = guest.run("playbooks/verify.yml")
    assert "PASS rollout" in shown
    assert "its pods have metrics; 20 requests were answered; its logs are stored" in shown
    assert f"shop.guest.localhost:{guest.port}" in guest.run("certificates.yml")
    assert "shop" in guest.run("playbooks/status.yml")


def canary(**bounds: float) -> dict[str, Any]:
    return {"strategy": "canary", "weights": [50], "seconds": 30, "queries": [{"query": 'min(up{pod=~"$pods"})', **bounds}]}


def test_a_canary_is_divided_by_the_gateway_and_judged_by_its_queries(guest: Guest) -> None:
    guest.describe("version-2", canary(min=1))
    guest.run("site.yml", "--tags", "release", status=75, release_patience=1)
    assert guest.versions() == ["version-1", "version-2"]
    until(guest.cookie, 10, "the gateway, which takes up a change every 2 s at most, divides the users")
    assert {guest.cookie() for _ in range(40)} == {"slipway-old-shop", "slipway-new-shop"}
    guest.run("playbooks/rollout.yml")
    assert guest.versions() == ["version-2"]


def test_a_canary_that_leaves_its_bounds_is_rolled_back(guest: Guest) -> None:
    guest.describe("version-3", canary(min=2))
    assert "must be at least 2" in guest.run("site.yml", "--tags", "release", status=2)
    assert (guest.versions(), guest.get("shop", "/livez").status) == (["version-2"], 200)

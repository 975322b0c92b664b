# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The running environment joins the real Istio, works in it, and leaves it.

tests/README.md describes the variables ISTIO_CHARTS and ISTIO_IMAGES.
"""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import tarfile
import time
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh, tools
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NODE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Subject
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import IMPORT, Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import mesh as evidence
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network, run
from support import login
from support.acme import free_ports
from support.load import load
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = [
    pytest.mark.in_order,
    pytest.mark.skipif(
        not (os.environ.get("ISTIO_CHARTS") and os.environ.get("ISTIO_IMAGES")),
        reason="no package registry has ztunnel: set ISTIO_CHARTS and ISTIO_IMAGES (tests/README.md)",
    ),
]

CHARTS = {
    "istio-base": ("base", ""),
    "istiod": ("istio-control/istio-discovery", "pilot"),
    "istio-cni": ("istio-cni", "install-cni"),
    "ztunnel": ("ztunnel",) * 2,
}
ROLES = ("--tags", "charts,ingress,observability,release")
PYTHON = ["/usr/bin/python3.11"]
STILL_OPEN = "still accept plain text"
CALL = "import os, urllib.request; print(urllib.request.urlopen(os.environ['HELLO_URL'], timeout=20).status)"
SERVICES = [{"name": "hello", "source": "examples/hello", "replicas": 2, "autoscaling": False}, {"name": "herald", "source": "examples/herald", "replicas": 2}]


@pytest.fixture(scope="module")
def on(world):
    """Load the images into the nodes, and return the variables that switch the mesh on."""
    engine, charts = Engine(_command.find("podman", "podman"), podman.environment(build_cache.cache_dir())), []
    for name, (folder, program) in CHARTS.items():
        charts.append({"name": name, "chart": str(Path(os.environ["ISTIO_CHARTS"], folder))})
        if program:
            archive = Path(os.environ["ISTIO_IMAGES"], f"{program}.tar")
            with tarfile.open(archive) as opened:
                image = json.load(opened.extractfile("manifest.json"))[0]["RepoTags"][0]
            for node in world.result("kind")["nodes"]:
                engine.shell(node["name"], f"loading {image}", IMPORT, image, deadline=600, stdin=archive.read_bytes())
            charts[-1]["values"] = {"image": image, "env": {"CLOUD_PLATFORM": "none"}}  # no look for a cloud's metadata
    return {
        "slipway_mesh": "istio",
        "slipway_charts": charts,
        "charts_timeout": 900,
        "ingress_timeout": 900,
        "observability_timeout": 900,
        "release_timeout": 900,
    }


@pytest.fixture(scope="module")
def counted():
    """The requests of users during each change. The last test judges them, so that a busy machine fails no other."""
    return {}


@contextmanager
def users(world, counted, change):
    """Send ten requests a second through the gateway and herald to hello. Those that fail before the change show a machine that is too busy."""
    way = (world.result("release")["services"]["herald"]["url"], world.result("ingress")["ca_file"], "--rate", "10")
    with load(*way) as before:
        time.sleep(10)
    with load(*way) as seen:
        yield
    counted[change] = {key: seen[key] for key in ("requests", "failed", "first_failures")} | {"load_average": round(os.getloadavg()[1], 1)}
    counted[change]["before"] = f"{before['failed']} of {before['requests']} failed"
    (world.state / "mesh-requests.json").write_text(json.dumps(counted, indent=1))


def inside(world):
    """Return the names of the programs whose pods Istio has taken."""
    pods = [pod for pod in world.find("v1", "Pod") if pod["status"]["phase"] == "Running" and not pod["metadata"].get("deletionTimestamp")]
    return {pod["metadata"]["labels"]["app.kubernetes.io/name"] for pod in pods if mesh.captured(pod)}


def policies(world, namespace="hello"):
    return [each for kind in (mesh.AUTHENTICATION, mesh.AUTHORIZATION) for each in world.find(kind.api_version, kind.kind, namespace)]


def revision(world):
    return history.current(history.read(world.client, "hello", "hello")).number


def record(world, service, check):
    return json.loads((world.state / f"evidence/hello.{service}.{check}.json").read_text())


def checked(world, service="hello"):
    cluster = run.connect(world.kubeconfig)
    return evidence.check(cluster, Subject.of(cluster, "hello", service), tools.Tools(cluster).image)


def own_address(cluster):
    """Return the address at which the nodes reach this machine: the source of its packets to a node."""
    listed = cluster.client.find(NODE)[0]["status"]["addresses"]
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.connect((next(each["address"] for each in listed if each["type"] == "InternalIP"), 9))  # sends nothing
        return probe.getsockname()[0]


def test_a_preview_needs_no_istio(world, on):
    assert "AuthorizationPolicy hello/hello-from-herald" in world.succeed("site.yml", "--tags", "ingress,release", "--check", "--diff", **on)
    assert not policies(world, None)


def test_a_join_that_is_killed_refuses_nobody_and_the_next_run_completes_it(world, on, counted):
    def half_way():
        time.sleep(2)
        with suppress(Unreachable):
            return any(mesh.labelled(each["spec"]["template"]) for each in world.find("apps/v1", "Deployment", "hello"))

    with users(world, counted, "join"):
        killed = ansible_playbook("-i", world.inventory, "site.yml", *ROLES, extra=on, meanwhile=half_way, seconds=1800)
        assert killed.returncode == -9, killed.stdout[-6000:]
        assert {"gateway", "metrics"} <= inside(world)
        assert policies(world)
        assert not any(map(mesh.refuses, policies(world)))
        assert STILL_OPEN not in world.succeed("site.yml", *ROLES, **on)
    assert inside(world) == {"gateway", "metrics", "hello", "herald"}
    assert mesh.is_closed(policies(world))


def test_the_second_run_changes_nothing(world, on):
    assert set(re.findall(r"changed=(\d+)", world.succeed("site.yml", *ROLES, **on))) == {"0"}


def test_verify_and_the_audit_prove_it(world, on):
    world.succeed("playbooks/verify.yml", rollout=False, **on)
    for service in ("hello", "herald"):
        for check in ("mesh", "network", "observability"):
            found = record(world, service, check)
            assert found["verdict"] == "PASS", f"{service}, {check}: {found['reason']}"
        seen = record(world, service, "mesh")["seen"]
        assert seen["identity"] == f"spiffe://cluster.local/ns/hello/sa/{service}"
        assert (seen["admitted"], seen["exempt"], seen["plain"], seen["forbidden"]) == ([8080, 9090], [], [], [])
    world.run("playbooks/audit.yml", **on)
    items = json.loads((world.state / "reports/audit.json").read_text())["answers"]
    assert [item["state"] for item in items if item["item"] == "service-mesh"] == ["proven"]


def test_the_tunnel_opens_only_the_ports_of_the_call_graph(world):
    cluster = run.connect(world.kubeconfig)
    herald, address = Subject.of(cluster, "hello", "herald"), Subject.of(cluster, "hello", "hello").pods[0]["status"]["podIP"]
    peers = [network.Peer(str(port), address, port, "provided") for port in (8080, 9090)]
    with closing(tools.Tools(cluster)) as brought, closing(network.Control(cluster, brought)) as control:
        source = brought.beside(herald.pod).target
        bare, asked = (network.connect(cluster, source, peers, answers=answers) for answers in (False, True))
        assert [each["answer"] for each in bare] == ["connected"] * 2, "a bare connection proves nothing"
        assert [each["answer"][:4] for each in asked] == ["HTTP", ""]
        assert network.check(cluster, herald, peers[1:], brought, control)[0].verdict == "UNKNOWN"


@pytest.mark.parametrize(
    ("kind", "spec", "said"),
    [(mesh.AUTHENTICATION, {"mtls": {"mode": "PERMISSIVE"}}, "a plain request"), (mesh.AUTHORIZATION, {"rules": [{}]}, "that no policy names")],
    ids=["plain", "forbidden"],
)
def test_the_check_finds_a_planted_hole(world, kind, spec, said):
    selector = {"selector": {"matchLabels": {"app.kubernetes.io/name": "hello"}}}
    world.apply({"apiVersion": kind.api_version, "kind": kind.kind, "metadata": {"name": "hole", "namespace": "hello"}, "spec": spec | selector})
    try:
        judgement, _ = checked(world)
    finally:
        world.client.delete(kind, "hello", "hole")
    assert (judgement.verdict, said in judgement.reason) == ("FAIL", True), judgement.reason


def test_a_one_off_command_calls_as_its_service(world, on):
    assert "200" in world.succeed("playbooks/run.yml", service="herald", command=f'{PYTHON[0]} -c "{CALL}"', **on)


def test_a_canary_a_migration_and_a_scheduled_job_work_in_the_mesh(world, on, counted, tmp_path):
    program = {"image": world.result("release")["services"]["herald"]["image"], "variables": {"HELLO_URL": "${resources.hello.url}"}}
    own = {"cron": {"call": {"schedule": "* * * * *", "command": [*PYTHON, "-c", CALL]}}, "migrate": {"command": [*PYTHON, "-c", "pass"]}, "settleSeconds": 1}
    clerk = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "clerk", "slipway": own}, "containers": {"clerk": program}}
    (tmp_path / "score.yaml").write_text(yaml.safe_dump(clerk | {"resources": {"hello": {"type": "service", "params": {"port": "http"}}}}))
    canary = {"rollout": {"strategy": "canary", "weights": [50], "seconds": 20, "requests": 50, "sticky": False}, "resources": {"requests": {"cpu": "26m"}}}
    services = [SERVICES[0], SERVICES[1] | canary, {"name": "clerk", "source": str(tmp_path), "replicas": 1}]
    with users(world, counted, "canary"):
        world.succeed("site.yml", "--tags", "release", slipway_services=services, **on)
    assert mesh.is_closed(policies(world))

    def ended(component):
        pods = world.find("v1", "Pod", "hello", f"app.kubernetes.io/name=clerk,app.kubernetes.io/component={component}")
        return {mesh.labelled(pod) for pod in pods if pod["status"]["phase"] == "Succeeded"}

    assert ended("migration") == {False}
    until(lambda: ended("cron") == {True}, 240)


def test_the_login_guards_a_service_in_the_mesh(world, on, tmp_path, monkeypatch):
    resolve, page = socket.getaddrinfo, f"https://porter.localhost:{world.result('ingress')['https_port']}/"
    monkeypatch.setattr(socket, "getaddrinfo", lambda host, *more, **options: resolve(re.sub(r".*\.localhost", "127.0.0.1", host), *more, **options))
    porter = yaml.safe_load((CHECKOUT / "examples/herald/score.yaml").read_text())
    porter["metadata"] = {"name": "porter", "slipway": {"login": ["shop"]}}
    porter["containers"]["herald"]["image"] = world.result("release")["services"]["herald"]["image"]
    (tmp_path / "score.yaml").write_text(yaml.safe_dump(porter))
    (tmp_path / "secret").touch(0o600)
    (tmp_path / "secret").write_text("planted-secret")
    address, people = f"{own_address(run.connect(world.kubeconfig))}:{free_ports(1)[0]}", {"dana": ["shop"], "gus": []}
    with login.running(tmp_path / "login", address, people, {"services": {"secret": "planted-secret", "redirects": [f"{page}oauth2/callback"]}}) as company:
        provider = {"issuer_url": company.issuer, "client_id": login.CLIENT, "ca_file": str(company.ca_file)}
        inventory = {
            "slipway_login": provider | {"services_client_id": "services", "services_secret": "company-login"},
            "slipway_secrets": [{"name": "company-login", "file": str(tmp_path / "secret")}],
            "slipway_services": [*SERVICES, {"name": "porter", "source": str(tmp_path), "replicas": 1}],
        }
        world.succeed("site.yml", "--tags", "ingress,secrets,release", **inventory, **on)
        assert "porter" in inside(world)
        browsers = {person: login.Browser(Path(world.result("ingress")["ca_file"]), company.ca_file) for person in people}
        assert {person: browser.log_in(page, person).status for person, browser in browsers.items()} == {"dana": 200, "gus": 403}


def test_a_gateway_outside_the_mesh_reaches_only_the_routed_port(world, on):
    """As behind a load balancer of AWS, or OpenShift's router."""
    world.succeed("site.yml", "--tags", "release", release_mesh={"mode": "strict", "members": {"observability": "metrics"}}, **on)
    judgement, seen = checked(world)
    assert (judgement.verdict, seen["exempt"], seen["plain"], seen["forbidden"]) == ("PASS", [8080], [8080], []), judgement.reason


def test_rollbacks_lead_out_of_the_mesh_and_into_it(world, on, counted):
    world.succeed("site.yml", "--tags", "release", **on)
    meshed = revision(world)
    plain = max(each.number for each in history.read(world.client, "hello", "hello") if each.manifests and not mesh.is_ours(each.manifests))
    with users(world, counted, "rollback out"):
        world.succeed("playbooks/rollback.yml", revision=plain, **on)
    assert (inside(world), policies(world)) == ({"gateway", "metrics"}, [])
    assert checked(world)[0].verdict == "FAIL"
    with users(world, counted, "rollback in"):
        world.succeed("playbooks/rollback.yml", revision=meshed, **on)
    assert mesh.is_closed(policies(world))


def test_the_gateway_leaves_after_the_services(world, counted):
    with users(world, counted, "leave"):
        world.succeed("site.yml", "--tags", "ingress")
        assert "gateway" in inside(world)
        world.succeed("site.yml", *ROLES)
    assert (inside(world), policies(world, None)) == (set(), [])


def test_a_rollback_into_the_mesh_stays_open_to_a_gateway_that_has_left(world, counted):
    with users(world, counted, "rollback without the gateway"):
        assert STILL_OPEN in " ".join(world.succeed("playbooks/rollback.yml").split())
        assert inside(world) == {"hello", "herald"}
        assert not any(map(mesh.refuses, policies(world)))
        world.succeed("site.yml", "--tags", "release")
    assert (inside(world), policies(world, None)) == (set(), [])


def test_the_environment_works_without_istio(world):
    advice = re.findall("if none does, run `(.*?)`", " ".join(world.succeed("site.yml", "--tags", "charts", slipway_charts=[]).split()))
    assert len(advice) == len(CHARTS)
    path = os.pathsep.join(map(str, (fetch.place("helm", build_cache.cache_dir()), world.state / "bin")))
    for command in advice:
        subprocess.run(["/bin/sh", "-c", command], env=os.environ | {"PATH": path, "KUBECONFIG": str(world.kubeconfig)}, check=True)
    assert "if none does" not in world.succeed("site.yml", "--tags", "charts,ingress,secrets", slipway_charts=[])
    world.succeed("playbooks/run.yml", service="herald", command=f'{PYTHON[0]} -c "{CALL}"')


def test_no_request_failed(counted):
    assert counted
    assert {change: seen for change, seen in counted.items() if seen["failed"] or seen["requests"] < 100} == {}

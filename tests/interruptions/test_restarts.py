# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of the environment that are killed under load: it recovers without a command, and keeps every visit that a user got an answer for."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import pytest
from interruptions.world import NODES, REGISTRIES, World, load
from support.waiting import until

pytestmark = pytest.mark.in_order  # the last tests switch the backups off

CALM = 3.0  # seconds of load before and after
CONTROLLER, *WORKERS = NODES
DISCONNECT = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename <> 'postgres'"


def program(name: str, nodes: tuple[str, ...] | list[str] = NODES) -> Callable[[World], None]:
    """Kill a program on these nodes."""

    def restart(world: World) -> None:
        for node in nodes:
            world.podman("exec", node, "pkill", "--signal=KILL", "--exact", name, check=False)

    return restart


def container(*names: str) -> Callable[[World], None]:
    """Kill containers, as a power failure does, and start them again."""

    def restart(world: World) -> None:
        world.podman("kill", *names)
        world.podman("start", *names)

    return restart


def renew_dns_and_connections(world: World) -> None:
    """Make sure that DNS is back before the service needs it for a new connection to PostgreSQL, which it opens every minute.

    The kubelet delays the restart of a container that an earlier test has killed, so CoreDNS gets new pods.
    """
    world.kubectl("delete", "pod", "--namespace=kube-system", "--selector=k8s-app=kube-dns")
    until(world.is_whole, 180, "CoreDNS is ready")
    world.kubectl("exec", "--namespace=postgres", "postgres-0", "--container=postgres", "--", "psql", "-X", f"--command={DISCONNECT}")


def registry_in_a_pull(world: World) -> None:
    """Kill the registry while the first node pulls an image for a pod, and wait for the pod."""
    image, process = world.images["hello"], int(world.podman("inspect", "--format={{.State.Pid}}", REGISTRIES[0]))
    world.podman("exec", CONTROLLER, "ctr", "--namespace=k8s.io", "images", "rm", "--sync", image)
    os.kill(process, signal.SIGSTOP)  # so the pull is certainly not over
    world.kubectl("apply", "--filename=-", stdin=json.dumps(_pod(world, image)))
    try:
        pulling = ("get", "events", "--namespace=hello", "--field-selector=involvedObject.name=puller,reason=Pulling", "--output=name")
        until(lambda: world.kubectl(*pulling), 60, "the node pulls the image")
        time.sleep(1)
        os.kill(process, signal.SIGKILL)
        world.kubectl("wait", "--namespace=hello", "--for=condition=Ready", "pod/puller", "--timeout=120s")
    finally:
        world.kubectl("delete", "pod", "--namespace=hello", "puller", "--grace-period=1")


def _pod(world: World, image: str) -> dict[str, object]:
    template = json.loads(world.kubectl("get", "deployment", "--namespace=hello", "hello", "--output=json"))["spec"]["template"]["spec"]
    own = {name: template["containers"][0][name] for name in ("securityContext", "resources")}
    container = {"name": "puller", "image": image, "command": ["/usr/bin/python3.11", "-c", "import time; time.sleep(600)"], **own}
    spec = {"nodeName": CONTROLLER, "containers": [container], **{name: template[name] for name in ("securityContext", "imagePullSecrets")}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "puller", "namespace": "hello"}, "spec": spec}


@dataclass(frozen=True)
class Component:
    """A part to restart. ``seconds``: the longest time from the first failed request to the last one; 0 if none may fail."""

    restart: Callable[[World], None]
    seconds: float = 0
    prepare: Callable[[World], None] = lambda _: None


PARTS = {
    "kube-proxy on all nodes": Component(program("kube-proxy")),
    "CoreDNS": Component(program("coredns"), prepare=renew_dns_and_connections),
    "agents of the pod network": Component(program("pod-network")),
    "containerd on the workers": Component(program("containerd", WORKERS)),
    "API server, etcd, scheduler, controllers": Component(program("kube-apiserver|etcd|kube-scheduler|kube-controller", [CONTROLLER])),
    "registry during a pull": Component(registry_in_a_pull),
    "first worker": Component(container(WORKERS[0]), 90),
    "second worker": Component(container(WORKERS[1]), 90),
    "node of the control plane": Component(container(CONTROLLER), 90),
    "all containers": Component(container(*REGISTRIES, *NODES), 90),
}


@pytest.fixture(scope="module")
def without_backups(world: World) -> Iterator[None]:
    world.succeed("site.yml", slipway_backups=False)
    yield
    world.succeed("site.yml")


@pytest.mark.parametrize("started", [False, True], ids=["stopped", "started by hand"])
def test_the_status_brings_the_environment_back_or_names_the_run(started: bool, world: World) -> None:
    """After a power failure, status.yml either repairs the environment or says to run site.yml, which repairs it.

    The nodes lose their mount of the backup storage, and PostgreSQL waits for it. If they are still stopped, the status
    must advise site.yml. If a person has ``started`` them, it may also mount the storage itself.
    Either way no visit is lost, and a further run changes nothing.
    """
    visits_before = until(world.visits, 60, "the service answers")
    world.podman("kill", *REGISTRIES, *NODES)
    if started:
        world.podman("start", *REGISTRIES, *NODES)
        until(lambda: world.kubectl("get", "--raw=/readyz"), 120, "the API answers", despite=(subprocess.SubprocessError,))
    shown, nodes = " ".join(world.succeed("playbooks/status.yml").split()), ", ".join(NODES)
    # The two messages: "... the backup store, which these nodes lack: ..." and "these nodes are stopped: ...".
    advice = f"lack: {nodes}. To mount it" if started else f"stopped: {nodes}. To start them"
    if f"{advice}, run: ansible-playbook site.yml -i " in shown:
        world.succeed("site.yml")
    else:  # no advice: the status has mounted the storage in order to read it, which needs running nodes
        assert started, shown
        until(lambda: world.visits() and world.is_whole(), 240, "everything is ready without another command")
    assert (world.visits() or 0) >= visits_before
    again = world.succeed("site.yml")
    assert re.search(r"changed=0 .* failed=0", again), again
    world.succeed("playbooks/verify.yml")


@pytest.mark.parametrize("name", PARTS)
def test_the_environment_recovers_by_itself(name: str, world: World, table: list[tuple[str, ...]], request: pytest.FixtureRequest) -> None:
    if PARTS[name].seconds:  # a node: with backups, it needs the run of the test above
        request.getfixturevalue("without_backups")
    until(world.is_whole, 180, "everything is ready")
    PARTS[name].prepare(world)
    before = world.visits()
    assert before is not None
    with load(world) as result:
        time.sleep(CALM)
        PARTS[name].restart(world)
        started = time.monotonic()
        until(lambda: world.visits() and world.talks(), 240, "the services answer, and find each other")
        until(world.is_whole, 240, "everything is ready")
        whole = time.monotonic() - started
        time.sleep(CALM)
    table.append((name, f"{result['failed']} of {result['requests']}", f"{result['failed_within']:.1f} s", f"{whole:.0f} s"))
    answered = before + result["outcomes"]["200"]
    until(lambda: (world.visits() or 0) >= answered, 20, "the database has every visit")
    assert result["failed"] == 0 or result["failed_within"] < PARTS[name].seconds, json.dumps(result)

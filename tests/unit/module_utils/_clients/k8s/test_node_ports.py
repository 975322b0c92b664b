# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An apply meets a node port that the real API server has allocated."""

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SERVICE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request

PORT, SECOND, TIMEOUT = 30011, 30015, 60
OWN, OTHER = "/api/v1/namespaces/x/services/own", "/api/v1/namespaces/default/services/other"


def service(node_ports, name="own", namespace="x", protocols=("TCP",)):
    ports = [
        {"name": f"{protocol.lower()}-{port}", "port": port, "protocol": protocol, "nodePort": node_port}
        for port, node_port in enumerate(node_ports, 80)
        for protocol in protocols
    ]
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"type": "NodePort", "ports": ports}}


def bring(client, manifest, progress=lambda _line: None, **options):
    return apply(client, Request("s", "x", (manifest,), timeout=TIMEOUT, **options), progress).objects[0]["action"]


@pytest.fixture
def taken(client):
    client.apply(SERVICE, service([PORT, SECOND], "other", "default"))


@pytest.fixture
def free(api, taken):
    """Leak the ports by a change in etcd, and return the function that frees them."""
    spec = api.objects[OTHER]["spec"]
    spec["type"] = "ClusterIP"
    for port in spec["ports"]:
        del port["nodePort"]
    return lambda: api.objects.pop(OTHER, None)


@pytest.mark.parametrize("seed", range(8))
def test_the_wait_for_a_leaked_port_leaves_the_whole_timeout(api, client, time, free, seed):
    dice, lines = random.Random(seed), []
    freed, ports = dice.randint(1, 540), [PORT, *dice.sample(range(30020, 30070), dice.randint(0, 2))]
    dice.shuffle(ports)
    ports += [SECOND] if seed < 4 else []
    if exists := seed % 2:
        bring(client, service([PORT + 1]))
    time.on_sleep = lambda now: now >= freed and free()
    wanted = service(ports, protocols=dice.choice([("TCP",), ("UDP",), ("TCP", "UDP")]))
    assert bring(client, wanted, lines.append) == ("updated" if exists else "created")
    assert {each["nodePort"] for each in api.objects[OWN]["spec"]["ports"]} == set(ports)
    assert freed <= time.now < freed + 10
    assert client.until == time.now + TIMEOUT
    assert f"no Service has node port {PORT}" in lines[0]


@pytest.mark.usefixtures("free")
def test_the_wait_ends(client, time):
    with pytest.raises(InvalidInput, match="10 minutes did not free it: choose another port"):
        bring(client, service([PORT]))
    assert time.now == 600


@pytest.mark.usefixtures("free")
def test_check_mode_does_not_wait(api, client, time):
    bring(client, service([PORT + 1]))
    writes = api.writes()
    assert (bring(client, service([PORT]), check=True), time.now, api.writes()) == ("updated", 0, writes)


@pytest.mark.usefixtures("taken")
@pytest.mark.parametrize(
    ("ports", "forbidden"),
    [([PORT], set()), ([PORT], {("services", "")}), ([PORT + 1, PORT + 1], set())],
    ids=["another Service has it", "its owner is unknown", "the manifest has it twice"],
)
def test_a_port_in_use_is_refused_at_once(api, client, time, ports, forbidden):
    api.forbidden = forbidden
    with pytest.raises(InvalidInput, match=r"provided port is already allocated$"):
        bring(client, service(ports))
    assert time.now == 0


@pytest.mark.usefixtures("free")
@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(("more", "app", "cause"), [([30019], "shop", "30019"), ([], "my shop", "spec.selector")])
def test_a_leak_hides_no_other_fault(client, time, check, more, app, cause):
    bring(client, service([30019], "third"))
    wanted = service([PORT, SECOND, *more])
    wanted["spec"]["selector"] = {"app": app}
    with pytest.raises(InvalidInput, match=cause):
        bring(client, wanted, check=check)
    assert time.now == 0

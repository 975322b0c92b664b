# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real API server of the tests: no test sees another's objects, and nothing outlives pytest."""

from __future__ import annotations

import http.client
import subprocess
import sys
import time
from contextlib import closing, suppress
from pathlib import Path

import pytest
from support.kube_api import KubeApi, running, whole
from support.tree import CHECKOUT

SHOP = "/api/v1/namespaces/shop"


def test_each_cluster_has_its_own_namespaces_and_kinds() -> None:
    strict, lax, empty = KubeApi(), KubeApi(), KubeApi()
    for api, level in ((strict, "restricted"), (lax, "privileged")):
        api.put(SHOP, {"apiVersion": "v1", "kind": "Namespace", "metadata": {"labels": {"pod-security.kubernetes.io/enforce": level}}})
    lax.define("example.com", "Thing", "things")
    pod = whole({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "one"}})
    for api, expected in [(strict, (403, 404)), (lax, (201, 200)), (empty, (404, 404))] * 2:
        assert (api.answer("POST", f"{SHOP}/pods?dryRun=All", {}, pod)[0], api.answer("GET", "/apis/example.com/v1", {}, {})[0]) == expected


def test_a_connection_that_outlives_its_front_changes_nothing_in_the_next_test():
    with running() as earlier:
        connection = http.client.HTTPConnection(earlier.url.removeprefix("http://"))
        connection.request("GET", SHOP)
        connection.getresponse().read()
    later = KubeApi()
    later.put(SHOP, {"apiVersion": "v1", "kind": "Namespace"})
    before = later.stored()
    connection.request("GET", SHOP)
    with closing(connection), suppress(ConnectionError):
        connection.getresponse().read()
    assert later.stored() == before


@pytest.mark.slow
def test_the_servers_end_with_a_killed_process(tmp_path: Path) -> None:
    script = "from support.kube_server import server; print('pid', server()._keeper.pid, flush=True); input()"
    settings = {"PYTHONPATH": f"{CHECKOUT / 'tests'}:{CHECKOUT / 'collections'}", "TMPDIR": str(tmp_path)}
    command = ["env", *(f"{name}={value}" for name, value in settings.items()), sys.executable, "-c", script]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as owner:
        keeper = next(line.split()[1] for line in owner.stdout or () if line.startswith("pid "))
        children = Path(f"/proc/{keeper}/task/{keeper}/children").read_text().split()
        assert (len(children), len(list(tmp_path.iterdir()))) == (3, 1)
        owner.kill()
    end = time.monotonic() + 60
    while list(tmp_path.iterdir()):  # the folder goes last
        assert time.monotonic() < end
        time.sleep(0.05)
    assert [pid for pid in children if Path(f"/proc/{pid}").exists()] == []

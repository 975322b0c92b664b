# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes on a real cluster, each failing at every stage. Then a pod of the old version is deleted. No request may fail.

tests/unit/module_utils/_infra/state/test_needs.py plays all changes without pods.
SLIPWAY_INVENTORY names the inventory of another embedded cluster, such as `local`. The tests replace its services.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from support.changes import BEFORE, CHANGES, next_version
from support.rows import few
from support.standing import Standing
from support.tree import CHECKOUT

HERE = Path(__file__).parent
INVENTORY = os.environ.get("SLIPWAY_INVENTORY", HERE / "hosts.yml")
STATE = CHECKOUT / ".slipway" / os.environ.get("SLIPWAY_INVENTORY", "failures")
WORLD = Standing(INVENTORY, STATE)
ROLES = ("image", "ingress", "postgres", "redis", "secrets", "release")
changes = pytest.mark.parametrize("after", [pytest.param(CHANGES[name], id=name.replace(" ", "_")) for name in few(CHANGES, 2)])


def kubectl(*arguments):
    return WORLD.kubectl(f"--namespace={WORLD.result('release')['namespace']}", *arguments)


@pytest.fixture(scope="session")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("services")

    def run(services, roles=ROLES, meanwhile=None):
        for each in services:
            shutil.copytree(HERE / "service", folder / each.name, dirs_exist_ok=True)
        extra = {"slipway_services": [each.item(folder) for each in services], "observability_profile": "off", "slipway_lease_wait": 120}
        tags = ["--tags", ",".join(roles)] if roles else []
        return WORLD.run("site.yml", *tags, meanwhile=meanwhile, **extra)

    if not (STATE / "kubeconfig").exists():
        succeeded(run(BEFORE, roles=()))
    return run


def succeeded(done):
    assert done.returncode == 0, done.stdout[-3000:]
    return int(re.findall(r"changed=(\d+)", done.stdout)[-1])


@contextmanager
def users(services):
    """Send requests to the services. The function that is yielded checks that none has failed so far."""
    port = WORLD.result("ingress")["https_port"]
    with ExitStack() as stack:
        loads = [stack.enter_context(Load(f"https://{each.host}:{port}/", STATE / "tls/ca.crt", threads=1, pause=0.2)) for each in services]

        def served(when):
            time.sleep(1)
            counts = [load.counts() for load in loads]
            print(when, counts)
            assert all(each.requests and not each.errors for each in counts), f"{when}: {counts}"

        yield served


def replace_a_pod(service):
    """Wait for the ReplicaSet that serves: after a killed run, the Deployment has another one that never becomes ready."""
    found = json.loads(kubectl("get", "replicasets", "--selector", f"app.kubernetes.io/name={service},app.kubernetes.io/component=service", "--output=json"))
    serving = max(found["items"], key=lambda each: each["status"].get("readyReplicas", 0))
    selector = f"pod-template-hash={serving['metadata']['labels']['pod-template-hash']}"
    kubectl("delete", kubectl("get", "pods", "--selector", selector, "--output=name").split()[0])
    kubectl("wait", f"replicaset/{serving['metadata']['name']}", f"--for=jsonpath={{.status.readyReplicas}}={serving['spec']['replicas']}", "--timeout=120s")


def templates():
    time.sleep(0.5)
    return kubectl("get", "deployments", "--output=jsonpath={.items[*].spec.template}")


@changes
def test_a_change_that_fails_takes_nothing_from_the_old_version(site, after):
    succeeded(site(BEFORE))
    with users(BEFORE) as served:
        # Requests go on during each run, so a run that is left after provisioning also stands for those that end at an earlier role.
        succeeded(site(next_version(after), ROLES[:-1]))
        replace_a_pod("shop")
        served("ended before the release")
        for fault in ("migration", "start"):
            done = site(next_version(after, fault))
            assert "planted" in done.stdout, done.stdout[-3000:]
            replace_a_pod("shop")
            served(f"failed at its {fault}")
        before = templates()
        assert site(next_version(after, "start"), meanwhile=lambda: templates() != before).returncode == -9
        replace_a_pod("shop")
        served("killed")
        succeeded(site(BEFORE))
        served("taken back")


@changes
def test_a_change_that_succeeds_loses_no_request_and_can_be_rolled_back(site, after):
    succeeded(site(BEFORE))
    with users([each for each in BEFORE if each.host in {other.host for other in after}]) as served:
        succeeded(site(next_version(after)))
        served("released")
        assert succeeded(site(next_version(after))) == 0
        succeeded(WORLD.run("playbooks/rollback.yml", within=300))
        served("rolled back")
    with users(BEFORE) as served:
        served("at the old addresses")


def test_the_second_release_removes_the_rest(site):
    succeeded(site(BEFORE))
    revision, first = WORLD.result("release")["revision"], next_version(CHANGES["remove a service"])
    succeeded(site(first))
    assert all(WORLD.result(role)["kept"] for role in ROLES[1:-1])
    succeeded(site(next_version(first)))
    assert not any(WORLD.result(role)["kept"] for role in ROLES[1:-1])
    assert "shop" not in kubectl("get", "secrets,deployments", "--output=name") + kubectl("get", "deployments", "--namespace=redis", "--output=name")
    assert succeeded(site(next_version(first))) == 0
    refused = WORLD.run("playbooks/rollback.yml", within=300, revision=str(revision))
    assert "the Secret shop-postgres, the Secret shop-redis, the host name shop.localhost" in refused.stdout, refused.stdout[-3000:]

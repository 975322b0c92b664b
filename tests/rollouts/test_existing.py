# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second environment takes the cluster of the lanes as an existing one: with a gateway, metrics, logs and traces of its own."""

from __future__ import annotations

import json
import re
import shutil
import subprocess

import pytest
from rollouts.world import STATE, Lane, service

pytestmark = pytest.mark.in_order

PORT = 9143
KUBECTL = (STATE / "bin/kubectl", f"--kubeconfig={STATE / 'kubeconfig'}")
SETTINGS = {
    "aws_cluster_environment": "guests",
    "slipway_namespace": "shop-lane9",
    "ingress_gateway_api": False,
    "ingress_replicas": 1,
    "ingress_http_node_port": 30280,
    "ingress_https_node_port": 30643,
    "ingress_https_port": PORT,
    "observability_profile": "minimal",
}


def kubectl(*arguments):
    return subprocess.run([*KUBECTL, *arguments], check=True, capture_output=True, text=True, timeout=90).stdout


def version(name, **variables):
    return service(name, {"TRACES": "on", "LOGS": "on", **variables}, weights=[25], load=20)


@pytest.fixture(scope="module")
def guest():
    made = Lane(9, **SETTINGS)
    shutil.rmtree(made.folder / "results")
    done = made.run("playbooks/build.yml", services=[version("first")])
    assert done.outcome == "done", done.shown
    return made


@pytest.fixture(scope="module")
def load_balancer():
    """Lead a port of this machine to the guest's gateway."""
    argv = [*KUBECTL, "port-forward", "--namespace=ingress-lane9", "service/gateway", f"{PORT}:8443"]
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL) as forward:
        yield
        forward.kill()


@pytest.mark.parametrize(
    ("setting", "told"),
    [
        ({"observability_storage_class": "gp2"}, "the cluster has no such class: write one of standard"),
        ({"observability_namespace": "observability"}, "the namespace observability observes the environment"),
        ({"observability_node_selector": {"pool": "tools"}}, "has the labels pool=tools"),
    ],
)
def test_an_obstacle_stops_the_run_before_it_applies_anything(guest, setting, told):
    done = guest.run("playbooks/provision.yml", **setting)
    assert done.outcome == "failed"
    assert told in " ".join(done.shown.split()), done.shown
    assert "lane9" not in kubectl("get", "namespaces", "--output=name")


def test_the_second_run_changes_nothing(guest):
    runs = [guest.run("playbooks/provision.yml") for _ in range(2)]
    assert [done.outcome for done in runs] == ["done", "done"], runs[0].shown
    assert "changed=0" in runs[1].shown, runs[1].shown


@pytest.mark.usefixtures("load_balancer")
def test_requests_are_counted_logged_and_traced(guest):
    done = guest.release(version("first"))
    assert done.outcome == "done", done.shown
    done = guest.run("playbooks/verify.yml", services=[version("first")], rollout=False)
    assert re.search(r"PASS +observability", done.shown), done.shown


@pytest.mark.usefixtures("load_balancer")
def test_a_bad_canary_is_stopped(guest):
    done = guest.release(version("bad", FAILS="0.5"))
    assert done.outcome == "rolled back", done.shown
    assert "failed, and 0.0 % of those to the old one" in done.reason


@pytest.mark.usefixtures("load_balancer")
def test_the_stores_have_nothing_of_other_environments(guest):
    password = kubectl("get", "secret", "--namespace=slipway-secrets-lane9", "observability-login", "--output=go-template={{.data.password|base64decode}}")

    def ask(path):
        argv = ["curl", "--silent", "--fail", "--config", "-", "--cacert", guest.folder / "tls/ca.crt", f"https://observe.lane9.localhost:{PORT}{path}"]
        return json.loads(subprocess.run(argv, input=f'user = "admin:{password}"', check=True, capture_output=True, text=True, timeout=60).stdout)

    metrics = ask("/api/v1/label/namespace/values")["data"]
    logs = [each["value"] for each in ask("/select/logsql/field_values?query=*&field=kubernetes.pod_namespace")["values"] if each["value"]]
    for namespaces in (metrics, logs):
        assert "ingress-lane9" in namespaces
        assert [name for name in namespaces if "lane9" not in name] == []

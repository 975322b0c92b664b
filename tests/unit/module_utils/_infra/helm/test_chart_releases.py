# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helm's releases in a cluster: those of others are never claimed, and interrupted ones of ours are unlocked or explained."""

from __future__ import annotations

import base64
import gzip
import itertools
import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.actions import run
from support.kube_api import KubeApi, running
from support.roles import variable

FIRST, ANEW = "2026-01-01T10:00:00.5Z", "2026-02-02T10:00:00.5Z"
MAIL = [{"name": "mail", "namespace": "charts"}]
SECRET = "/api/v1/namespaces/charts/secrets/sh.helm.release.v1.mail.v"


class Cluster:
    def __init__(self, api: KubeApi, folder: Path) -> None:
        self.api, self._kubeconfig = api, str(api.kubeconfig(folder))
        api.put("/api/v1/namespaces/charts", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "charts"}})

    def revision(self, number: int, status: str = "deployed", first: str = FIRST, written: float = 0) -> None:
        record = {"info": {"first_deployed": first, "status": status}, "chart": {"metadata": {"name": "postfix", "version": "3.0.0"}}, "config": {"a": "ä"}}
        labels = {"owner": "helm", "name": "mail", "status": status, "version": str(number), "createdAt": str(int(written))}
        metadata = {"name": f"sh.helm.release.v1.mail.v{number}", "namespace": "charts", "labels": labels}
        data = {"release": base64.b64encode(base64.b64encode(gzip.compress(json.dumps(record).encode()))).decode()}
        self.api.put(f"{SECRET}{number}", {"apiVersion": "v1", "kind": "Secret", "type": "helm.sh/release.v1", "metadata": metadata, "data": data})

    def record(self, number: int) -> Any:
        return json.loads(gzip.decompress(base64.b64decode(base64.b64decode(self.api.objects[f"{SECRET}{number}"]["data"]["release"]))))

    def listing(self, **data: str) -> None:
        metadata = {"name": "charts", "namespace": "charts"}
        self.api.put("/api/v1/namespaces/charts/configmaps/charts", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})

    def ask(self, **options: Any) -> dict[str, Any]:
        return run("chart_releases", kubeconfig=self._kubeconfig, namespace="charts", **options)


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with running() as api:
        yield Cluster(api, tmp_path)


@pytest.mark.parametrize(
    ("listed", "ours"),
    [
        ({"installed": "charts/mail", "times": json.dumps({"charts/mail": FIRST})}, True),
        ({"installed": "charts/cache charts/mail"}, True),  # a list without times
        ({"installed": "charts/mail", "times": json.dumps({"charts/mail": ""})}, True),  # the run was killed during the installation
        ({"installed": "charts/mail", "times": json.dumps({"charts/mail": ANEW})}, False),
        ({"installed": "tools/mail charts/mail-2"}, False),
        ({}, False),
    ],
)
def test_only_our_release_is_upgraded_removed_or_unlocked(cluster: Cluster, listed: dict[str, str], ours: bool) -> None:
    cluster.listing(**listed)
    states = ("deployed", "failed", "pending-install", "pending-upgrade", "pending-rollback", "uninstalling", "uninstalled")
    for status, purpose in itertools.product(states, ({"wanted": MAIL}, {}, {"doomed_namespaces": ["charts"]})):
        cluster.revision(1, status)
        found = cluster.ask(**purpose, unlock_after=900)
        assert ("charts/mail" in found.get("ours", {})) == ours
        assert ("somebody else has installed the Helm release charts/mail (chart postfix-3.0.0)" in found.get("msg", "")) == bool(purpose and not ours)
    assert bool(cluster.api.writes()) == ours


def test_a_release_is_adopted_on_request(cluster: Cluster) -> None:
    cluster.revision(1)
    assert cluster.ask(wanted=[MAIL[0] | {"adopt": True}])["ours"] == {"charts/mail": FIRST}


def test_a_release_that_is_gone_leaves_the_list(cluster: Cluster) -> None:
    cluster.listing(installed="charts/mail")
    assert cluster.ask()["ours"] == {}


def test_the_last_revision_is_unlocked_once_and_keeps_its_content(cluster: Cluster) -> None:
    cluster.listing(installed="charts/mail")
    cluster.revision(9)
    cluster.revision(10, "pending-upgrade")
    assert cluster.ask(wanted=MAIL, unlock_after=900, check_mode=True)["changed"]
    assert not cluster.ask(wanted=MAIL)["changed"]
    assert cluster.api.writes() == []
    assert [cluster.ask(wanted=MAIL, unlock_after=900)["unlocked"] for _ in range(2)] == [["charts/mail"], []]
    assert [(record["info"]["status"], record["config"]) for record in map(cluster.record, (9, 10))] == [("deployed", {"a": "ä"}), ("failed", {"a": "ä"})]


@pytest.mark.parametrize(("status", "command"), [("pending-install", "uninstall"), ("pending-upgrade", "rollback"), ("uninstalling", "uninstall")])
def test_a_release_that_helm_may_still_work_on_is_explained(cluster: Cluster, status: str, command: str) -> None:
    cluster.listing(installed="charts/mail")
    cluster.revision(1, status, written=time.time())
    assert f"run `helm {command} mail --namespace charts`, or wait " in cluster.ask(wanted=MAIL, unlock_after=9000)["msg"]
    assert cluster.api.writes() == []


def test_a_refusal_is_not_an_absent_release(cluster: Cluster) -> None:
    cluster.api.forbidden.add(("secrets", "charts"))
    assert cluster.ask(wanted=MAIL)["failed"]


def test_the_role_takes_an_empty_namespace_for_its_own() -> None:
    wanted = [{"name": "a", "chart": "a"}, {"name": "b", "chart": "b", "namespace": None}, {"name": "c", "chart": "c", "namespace": "tools"}]
    assert variable("charts", "__charts_asked", charts_wanted=wanted) == ["charts/a", "charts/b", "tools/c"]


SHARED = [MAIL[0] | {"unless_running": "app=mail"}]


def deploy(cluster: Cluster, release: str = "") -> None:
    notes = {"meta.helm.sh/release-namespace": "charts", "meta.helm.sh/release-name": release} if release else {}
    metadata = {"name": "postfix", "namespace": "theirs", "labels": {"app": "mail"}, "annotations": notes}
    cluster.api.put("/apis/apps/v1/namespaces/theirs/deployments/postfix", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata})


@pytest.mark.parametrize(("listed", "released", "runs"), list(itertools.product((False, True), repeat=3)))
def test_a_shared_program_of_somebody_else_is_used_and_left_alone(cluster: Cluster, listed: bool, released: bool, runs: bool) -> None:
    cluster.listing(**({"installed": "charts/mail", "shared": "charts/mail"} if listed else {}))
    if released:
        cluster.revision(1)
    if runs:
        deploy(cluster, "mail" if released else "")
    theirs = (released or runs) and not (listed and released)
    answer = cluster.ask(wanted=SHARED)
    assert (list(answer["found"]), answer["shared"]) == ((["charts/mail"], []) if theirs else ([], ["charts/mail"]))


def test_the_other_charts_of_a_shared_program_follow_our_first(cluster: Cluster) -> None:
    cluster.listing(installed="charts/mail", shared="charts/mail")
    cluster.revision(1)
    deploy(cluster, "mail")
    assert cluster.ask(wanted=[*SHARED, SHARED[0] | {"name": "filter"}])["found"] == {}


def test_a_shared_release_is_not_removed_when_it_leaves_the_inventory(cluster: Cluster) -> None:
    cluster.listing(installed="charts/mail", shared="charts/mail")
    cluster.revision(1)
    assert variable("charts", "__charts_left", charts_wanted=[], __charts_before=cluster.ask()) == []
    assert variable("charts", "__charts_left", charts_wanted=[], __charts_before=cluster.ask(wanted=MAIL)) == ["charts/mail"]


def test_the_agents_of_istio_leave_the_nodes_before_helm_takes_their_rights(cluster: Cluster) -> None:
    cluster.listing(installed="mesh/istio-cni mesh/istiod", shared="mesh/istio-cni mesh/istiod")
    assert cluster.ask()["removal"] == {
        "mesh/istio-cni": ["kubectl delete daemonset istio-cni-node --cascade=foreground --namespace mesh", "helm uninstall istio-cni --namespace mesh"],
        "mesh/istiod": ["helm uninstall istiod --namespace mesh"],
    }


def test_a_refusal_is_not_an_absent_program(cluster: Cluster) -> None:
    cluster.api.forbidden.add(("deployments", ""))
    assert cluster.ask(wanted=SHARED)["failed"]

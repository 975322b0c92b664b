# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No autoscaler is blind: the cluster gets metrics-server, or the run says what to write."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import product
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.metrics_server import Cluster, wanted
from support import kube_api
from support.actions import run
from support.kube_api import Fault
from support.tree import CHECKOUT

BOTH = (False, True)
CASES = [
    (Cluster(observed, server, live), profile, {"autoscales": autoscales, "compiled": compiled, "cached": cached})
    for observed, server, live, profile, autoscales, compiled, cached in product(BOTH, ("none", "ours", "foreign"), BOTH, ("minimal", "full"), BOTH, BOTH, BOTH)
]


def test_every_autoscaler_gets_exactly_one_server():
    for cluster, profile, facts in CASES:
        if cluster.autoscalers or facts["autoscales"] or profile == "full" or cluster.server != "none":
            assert wanted(cluster, profile, **facts) == (cluster.server != "foreign"), (cluster, profile, facts)


def test_the_next_run_decides_the_same_whatever_the_cache_has():
    for (cluster, profile, facts), cached in product(CASES, BOTH):
        first = wanted(cluster, profile, **facts)
        after = replace(cluster, observed=True, server="ours" if first else cluster.server)
        assert wanted(after, profile, **facts | {"cached": cached}) == first, (cluster, profile, facts)


def test_without_a_need_only_a_cheap_server_is_built():
    for compiled, cached in product(BOTH, BOTH):
        assert wanted(Cluster(), "minimal", autoscales=False, compiled=compiled, cached=cached) == (compiled or cached)


@pytest.fixture
def api():
    with kube_api.running() as server:
        yield server


def services(**item):
    items = [{"source": "hello", **item}, {"source": "herald"}]
    return run("score_info", services=items, project_dir=str(CHECKOUT / "examples"), namespace="hello")["services"]


def add_autoscaler(api, namespace="charts", metric="Resource"):
    source = {"name": "cpu"} if metric == "Resource" else {"metric": {"name": "queue"}}
    wanted = {"type": metric, metric.lower(): {**source, "target": {"type": "AverageValue", "averageValue": "1"}}}
    live = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": namespace}}
    api.put(f"/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers/web", live | {"spec": {"metrics": [wanted]}})


def add_server(api, owner="observability"):
    service = {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1beta1.metrics.k8s.io"}}
    service["spec"] = {"group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100}  # a definition stands for its pods
    api.put("/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io", ApplySet(owner, "observability").member(service))
    api.define("metrics.k8s.io", "PodMetrics", "pods", namespaced=True, version="v1beta1")


def test_the_decision_reads_services_cluster_and_cache(api, tmp_path):
    fixed, source = services(autoscaling=False), tmp_path / "source"
    source.mkdir()
    (source / "go.mod").write_text("module example.org/metrics-server\n")

    def decides(found=fixed):
        options = {"kubeconfig": str(api.kubeconfig(tmp_path)), "metrics_server": {"source": str(source)}}
        return run("observability_config", environment="local", namespace="hello", services=found, **options)["metrics_server"]

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        assert (decides(), decides(services())) == (False, True)
        program = Path(run("go_program", source=str(source), programs=[{"name": "metrics-server"}], check_mode=True)["programs"]["metrics-server"]["path"])
        program.parent.mkdir(parents=True)
        program.touch()
        assert decides()
        api.put("/apis/apps/v1/namespaces/observability/statefulsets/metrics", {"apiVersion": "apps/v1", "kind": "StatefulSet"})
        add_autoscaler(api, metric="External")
        assert not decides()
        add_autoscaler(api)
        assert decides()
        add_server(api, owner="a-chart")
        assert not decides()
        add_server(api)
        assert decides()


def check(api, folder, **options):
    return run("autoscaler_info", kubeconfig=str(api.kubeconfig(folder)), namespace="hello", **options)


@pytest.mark.parametrize(
    ("provider", "profile", "remedy"),
    [
        ("kind", "off", "Write `observability_profile: minimal`"),
        ("kind", "minimal", "--tags observability"),
        ("eks", "full", "eks_addons"),
        ("existing", "off", "Install metrics-server"),
    ],
)
def test_a_warning_names_the_blind_autoscalers_and_the_remedy(api, tmp_path, provider, profile, remedy):
    options = {"cluster_provider": provider, "profile": profile}
    assert check(api, tmp_path, **options)["warnings"] == []
    add_autoscaler(api)
    (warning,) = check(api, tmp_path, **options, services={"shop": {"autoscales": True}, "till": {"autoscales": False}})["warnings"]
    assert all(part in warning for part in (": charts/web, hello/shop.", remedy, "`autoscaling: false`")), warning
    add_server(api)
    assert check(api, tmp_path, **options)["warnings"] == []


def test_a_user_of_one_namespace_hears_of_its_autoscalers(api, tmp_path):
    add_autoscaler(api, "hello")
    api.forbidden.add(("horizontalpodautoscalers", ""))
    assert check(api, tmp_path)["blind"] == ["hello/web"]


def test_a_refusal_is_unknown_and_fails_no_run(api, tmp_path):
    api.faults.append(Fault("GET", "metrics.k8s.io", 403))
    found = check(api, tmp_path)
    assert (found["blind"], "unknown" in found["warnings"][0]) == (None, True)


def test_the_check_follows_every_task_that_can_bring_an_autoscaler():
    bringing = ("name: slipway.platform.release\n        public", "slipway.platform.release:", "slipway.conditions.has_charts")
    texts = {path: path.read_text() for path in (CHECKOUT / "playbooks").rglob("*.yml")}
    found = [(path, text, mark) for path, text in texts.items() for mark in bringing if mark in text]
    checks = r"checks/(autoscalers|monitoring)\.yml"
    assert "checks/autoscalers.yml" in texts[CHECKOUT / "playbooks/tasks/checks/monitoring.yml"]
    assert {mark for _, _, mark in found} == set(bringing)
    assert [path.name for path, text, mark in found if not re.search(checks, text[text.rfind(mark) :])] == []
    provision = texts[CHECKOUT / "playbooks/site.yml"]
    assert provision.rindex("/charts.yml") < provision.index("/observability.yml") < provision.index("/monitoring.yml")

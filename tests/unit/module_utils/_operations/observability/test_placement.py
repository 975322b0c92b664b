# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs for metrics and logs fit a cluster that others set up, or the run names the obstacle before it writes anything."""

from __future__ import annotations

import random
import re
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.placement import OWNER, ClusterResources, PlacementSpec, place
from support import kube_api
from support.actions import run

WANTED = PlacementSpec("observability", "amd64", ("metrics", "logs"), owner="dev/shop")
OURS = {PART_OF: ApplySet("observability", "observability").id}
DEDICATED = {"key": "dedicated", "value": "tools", "effect": "NoSchedule"}


def thing(kind, name, spec=None, **metadata):
    return {"kind": kind, "metadata": {"name": name, "namespace": "observability", **metadata}, "spec": spec or {}}


def storage(name, default=False, **metadata):
    return thing("StorageClass", name, annotations={"storageclass.kubernetes.io/is-default-class": str(default).lower()}, **metadata)


def node(name="a", arch="amd64", taints=(), **labels):
    return thing("Node", name, {"taints": list(taints)}, labels={"kubernetes.io/os": "linux", "kubernetes.io/arch": arch, **labels})


def store(name, storage_class):
    return thing("StatefulSet", name, {"volumeClaimTemplates": [{"spec": {"storageClassName": storage_class}}]}, labels=OURS)


def claim(name, storage_class):
    return thing("PersistentVolumeClaim", f"data-{name}-0", {"storageClassName": storage_class})


GOOD = ClusterResources(classes=[storage("fast"), storage("cheap", True)], nodes=[node()])
NAMESPACE = thing("Namespace", "observability")


@pytest.mark.parametrize(
    ("wanted", "found", "told"),
    [
        ({}, {"classes": []}, "has no StorageClass, but metrics and logs need volumes"),
        ({}, {"classes": [storage("fast")]}, "no default StorageClass .* write one of fast"),
        ({"storage_class": "gp2"}, {}, "is gp2, but the cluster has no such class: write one of cheap, fast"),
        ({"storage_class": "fast"}, {"inside": [store("logs", "cheap")]}, "the volume of logs has cheap.* statefulset/logs pvc/data-logs-0"),
        ({}, {"namespaces": [NAMESPACE], "inside": [thing("Deployment", "grafana")]}, r"in use \(Deployment grafana\).* observability_namespace"),
        ({}, {"namespaces": [thing("Namespace", "observability", labels=OURS, annotations={OWNER: "prod/shop"})]}, "environment prod/shop, not dev/shop"),
        ({}, {"namespaces": [thing("Namespace", "observability-agents", labels={"pod-security.kubernetes.io/enforce": "baseline"})]}, "Security baseline"),
        ({}, {"nodes": [node(arch="arm64")]}, "for linux/amd64, but the nodes are linux/arm64"),
        ({"node_selector": {"pool": "tools"}}, {"nodes": [node(), node("b", "arm64", pool="tools")]}, "has the labels pool=tools"),
        ({}, {"nodes": [node(taints=[DEDICATED])]}, r"has a taint \(dedicated\)"),
        ({"tolerations": [{"key": "dedicated", "value": "gpu"}]}, {"nodes": [node(taints=[DEDICATED])]}, "has a taint"),
        ({"tolerations": [{"operator": "Exists", "effect": "NoExecute"}]}, {"nodes": [node(taints=[DEDICATED])]}, "has a taint"),
        ({}, {"classes": [], "nodes": [node(arch="arm64")]}, "no StorageClass.*\nthis machine builds"),
    ],
)
def test_an_obstacle_is_named(wanted, found, told):
    with pytest.raises(InvalidInput, match=told):
        place(replace(WANTED, **wanted), replace(GOOD, **found))


@pytest.mark.parametrize(
    ("wanted", "found", "chosen", "warning"),
    [
        ({}, {}, "cheap", ""),
        ({"storage_class": "fast"}, {}, "fast", ""),
        ({}, {"classes": [storage("a", True, creationTimestamp="2025"), storage("b", True, creationTimestamp="2026")]}, "b", ""),
        ({"own_class": "gp3"}, {"classes": [storage("gp2"), storage("gp3")]}, "gp3", ""),
        ({}, {"classes": [storage("standard")]}, "standard", "no default StorageClass"),
        ({"storage_class": "manual"}, {"classes": [], "volumes": [thing("PersistentVolume", "a", {"storageClassName": "manual"})]}, "manual", ""),
        ({}, {"inside": [store("metrics", None), claim("metrics", "fast")]}, None, ""),
        ({"storage_class": "fast"}, {"inside": [claim("metrics", "cheap")]}, "cheap", "the volume of metrics has cheap"),
        ({}, {"namespaces": [NAMESPACE]}, "cheap", ""),
        ({}, {"namespaces": [thing("Namespace", "observability", labels=OURS)], "inside": [thing("Pod", "metrics-0")]}, "cheap", ""),
        ({"grows": True}, {"nodes": [node(arch="arm64", taints=[DEDICATED])]}, "cheap", "are not collected: a"),
        ({"tolerations": [{"key": "dedicated", "value": "tools"}]}, {"nodes": [node(taints=[DEDICATED])]}, "cheap", ""),
        ({}, {"nodes": [node(taints=[{"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}])]}, "cheap", ""),
    ],
)
def test_a_cluster_that_fits(wanted, found, chosen, warning):
    made = place(replace(WANTED, **wanted), replace(GOOD, **found))
    assert made.storage_classes["metrics"] == chosen
    assert [warning in each for each in made.warnings] == [True] * bool(warning)


def test_a_store_gets_a_class_that_exists_and_keeps_it_whatever_the_cluster_becomes():
    dice, names, placed = random.Random(3), ["standard", "fast", "cheap"], 0

    def classes():
        return [storage(name, dice.random() < 0.3) for name in dice.sample(names, dice.randrange(4))]

    for _ in range(300):
        wanted, found = replace(WANTED, storage_class=dice.choice(["", *names])), replace(GOOD, classes=classes())
        try:
            first = place(wanted, found).storage_classes
        except InvalidInput:
            continue
        placed += 1
        assert set(first.values()) <= {wanted.storage_class or each["metadata"]["name"] for each in found.classes} & {*names}
        inside = [make(name, chosen) for name, chosen in first.items() for make in dice.choice([(store,), (claim,), (store, claim)])]
        assert place(wanted, replace(found, classes=classes(), inside=inside)).storage_classes == first
    assert placed > 100


def test_the_module_only_reads(tmp_path):
    with kube_api.running() as api:
        api.put(
            "/apis/storage.k8s.io/v1/storageclasses/cheap",
            {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": storage("cheap", True)["metadata"]},
        )
        found = run("observability_cluster_info", kubeconfig=str(api.kubeconfig(tmp_path)), stores=["logs"])
        assert (found["storage_classes"], found["changed"], api.writes()) == ({"logs": "cheap"}, False, [])
    assert run("observability_cluster_info", kubeconfig=str(tmp_path / "none"), stores=["logs"])["storage_classes"] == {"logs": None}


def test_in_a_cluster_with_others_no_job_reads_their_pods():
    for job in run("observability_config", environment="dev", namespace="shop", watched=["shop"])["scrape"]["scrape_configs"]:
        (discovery,) = job["kubernetes_sd_configs"]
        assert discovery["role"] == "node" or discovery["namespaces"]["names"] == ["shop", "observability", "observability-agents"]
        kept = re.search(r'namespace!~"(.+)"', job["metric_relabel_configs"][-1]["if"])[1]
        assert [bool(re.fullmatch(kept, name)) for name in ("shop", "shop-stage", "observability")] == [True, False, True]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""EKS Auto Mode's nodes: one at first, and another some time after a pod found no place."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.adopted import Rehearsed, rehearsed

from simulator.world.nodes import LABELS, SETTLING, STARTING, ZONE, Nodes

NODES = {"control": "", "one": "eu-a", "three": "eu-c", "two": "eu-b"}


class Scene:
    def __init__(self, world: Rehearsed) -> None:
        self.world, self.now = world, 0.0
        for name, zone in NODES.items():
            labels = {ZONE: zone} if zone else {}
            world.api.put(f"/api/v1/nodes/{name}", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}, "spec": {}})
        world.namespace("shop")
        self.nodes = Nodes(world.aws.simulator, world.adopted, world.report, lambda: self.now)

    def pod(self, name: str, waits: bool = True) -> None:
        condition = {"type": "PodScheduled", "status": "False" if waits else "True", "reason": "Unschedulable" if waits else ""}
        metadata = {"name": name, "namespace": "shop"}
        self.world.api.put(
            f"/api/v1/namespaces/shop/pods/{name}", {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "status": {"conditions": [condition]}}
        )

    def look(self, seconds: float = 0) -> dict[str, str]:
        """The nodes that take pods after this time, with their zones."""
        self.now += seconds
        self.nodes.look()
        live: dict[str, dict[str, Any]] = {name: self.world.api.objects[f"/api/v1/nodes/{name}"] for name in NODES}
        return {name: node["metadata"].get("labels", {}).get(ZONE, "") for name, node in live.items() if not node["spec"].get("unschedulable")}


@pytest.fixture
def scene(tmp_path: Path) -> Iterator[Scene]:
    with rehearsed(tmp_path) as world:
        yield Scene(world)


def test_a_cluster_begins_with_one_node_in_one_zone(scene: Scene) -> None:
    assert scene.look() == {"control": "", "one": "eu-a"}
    assert scene.look(999) == {"control": "", "one": "eu-a"}, "no pod waits"
    assert scene.world.api.objects["/api/v1/nodes/one"]["metadata"]["labels"].items() >= LABELS.items()
    assert "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/nodepools.karpenter.sh" in scene.world.api.objects


def test_a_pod_that_waits_gets_a_node_in_another_zone(scene: Scene) -> None:
    scene.look()
    scene.pod("web", waits=True)
    scene.look(1)
    scene.look(1)
    assert scene.world.events() == ["Pod should schedule on: nodeclaim/three"], "announced once"
    assert len(scene.look(STARTING - 2)) == 2
    assert scene.look(1) == {"control": "", "one": "eu-a", "three": "eu-c"}
    scene.look(SETTLING - 1)
    scene.pod("web", waits=False)
    assert len(scene.look(STARTING * 2)) == 3, "the scheduler had time to use it"


def test_the_next_one_comes_if_that_is_not_enough(scene: Scene) -> None:
    scene.look()
    scene.pod("web")
    scene.look(1)
    scene.look(STARTING)
    scene.look(SETTLING)
    assert scene.look(STARTING).keys() == NODES.keys()
    assert scene.look(STARTING).keys() == NODES.keys(), "there are no more"


def test_another_cluster_begins_with_one_node_again(scene: Scene) -> None:
    scene.look()
    scene.pod("web")
    scene.look(1)
    scene.look(STARTING)
    scene.world.account.eks.delete_cluster(name="one")
    scene.world.aws.clock.advance(3600)
    scene.look()
    scene.world.account.cluster("two", **scene.world.account.auto())
    assert scene.look() == {"control": "", "one": "eu-a"}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims of EBS's and EFS's classes get folders of this machine, or the refusal of their driver."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.adopted import Rehearsed, rehearsed

from simulator.world.snapshots import DEFINITION
from simulator.world.volumes import EBS, EFS, ON_NODES, Volumes

CHOSEN = {"volume.kubernetes.io/selected-node": "one"}


class Scene:
    def __init__(self, world: Rehearsed, folder: Path) -> None:
        self.world, self.folder = world, folder
        self.volumes = Volumes(world.aws.simulator, world.adopted, folder, None, world.report)
        self.system = world.aws.client("efs").create_file_system(CreationToken="one")["FileSystemId"]
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "one", "labels": {"topology.kubernetes.io/zone": "eu-central-1a"}}}
        world.api.put("/api/v1/nodes/one", node)
        world.namespace("shop")
        self._class("gp3", EBS[0], volumeBindingMode="WaitForFirstConsumer")
        self._class("efs", EFS, parameters={"fileSystemId": self.system})
        self._class("broken", EFS, parameters={"fileSystemId": "fs-0"})
        self._class("local", "somebody.else/driver")

    def _class(self, name: str, provisioner: str, **more: Any) -> None:
        content = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": name}, "provisioner": provisioner, **more}
        self.world.api.put(f"/apis/storage.k8s.io/v1/storageclasses/{name}", content)

    def claim(self, name: str, storage_class: str, mode: str = "ReadWriteOnce", snapshot: str = "", **annotations: str) -> None:
        spec: dict[str, Any] = {"storageClassName": storage_class, "accessModes": [mode], "resources": {"requests": {"storage": "1Gi"}}}
        if snapshot:
            spec["dataSource"] = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": snapshot}
        metadata = {"name": name, "namespace": "shop", "annotations": annotations}
        content = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec}
        self.world.api.put(f"/api/v1/namespaces/shop/persistentvolumeclaims/{name}", content)

    def look(self) -> dict[str, dict[str, Any]]:
        """The volumes by the names of their claims."""
        self.volumes.look()
        self.volumes.look()
        found = [each for path, each in self.world.api.objects.items() if path.startswith("/api/v1/persistentvolumes/")]
        return {each["spec"]["claimRef"]["name"]: each for each in found}


@pytest.fixture
def scene(tmp_path: Path) -> Iterator[Scene]:
    with rehearsed(tmp_path) as world:
        yield Scene(world, tmp_path / "volumes")


def test_a_disk_is_made_in_the_zone_of_its_pod(scene: Scene) -> None:
    scene.claim("data", "gp3")
    assert scene.look() == {}, "no pod uses it yet"
    scene.claim("data", "gp3", **CHOSEN)
    volume = scene.look()["data"]
    [term] = volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"]
    assert term["matchExpressions"] == [{"key": "topology.kubernetes.io/zone", "operator": "In", "values": ["eu-central-1a"]}]
    assert volume["spec"]["local"]["path"] == f"{ON_NODES}/{volume['metadata']['name']}"
    assert (scene.folder / volume["metadata"]["name"]).is_dir()


def test_all_nodes_share_a_volume_of_efs(scene: Scene) -> None:
    scene.claim("shared", "efs", "ReadWriteMany")
    [term] = scene.look()["shared"]["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"]
    assert term["matchExpressions"][0]["values"] == ["linux"]


def test_others_are_refused_as_by_their_driver_or_left_alone(scene: Scene) -> None:
    scene.claim("many", "gp3", "ReadWriteMany", **CHOSEN)
    scene.claim("lost", "broken")
    scene.claim("other", "local")
    assert scene.look() == {}
    [many, lost] = sorted(scene.world.events("Warning"), reverse=True, key=lambda text: "MULTI_NODE" in text)
    assert "Only AccessModes[ReadWriteOnce] supported" in many
    assert "File System does not exist" in lost


def test_a_released_volume_goes_with_its_data(scene: Scene) -> None:
    scene.claim("data", "gp3", **CHOSEN)
    volume = scene.look()["data"]
    (scene.folder / volume["metadata"]["name"] / "file").write_text("content")
    del scene.world.api.objects["/api/v1/namespaces/shop/persistentvolumeclaims/data"]
    scene.world.api.objects[f"/api/v1/persistentvolumes/{volume['metadata']['name']}"]["status"] = {"phase": "Released"}
    assert scene.look() == {}
    assert list(scene.folder.iterdir()) == []


def test_each_new_cluster_gets_the_kinds_of_snapshots(scene: Scene, tmp_path: Path) -> None:
    name, world = "samples.example.org", scene.world
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    spec = {"group": "example.org", "scope": "Cluster", "names": {"kind": "Sample", "plural": "samples"}, "versions": [version]}
    definition = {"apiVersion": DEFINITION.api_version, "kind": DEFINITION.kind, "metadata": {"name": name}, "spec": spec}
    (tmp_path / "snapshot.storage.k8s.io_samples.yaml").write_text(json.dumps(definition))
    volumes = Volumes(world.aws.simulator, world.adopted, scene.folder, tmp_path, world.report)
    for _ in range(2):
        volumes.look()
        assert DEFINITION.path(name=name) in world.api.objects
        del world.api.objects[DEFINITION.path(name=name)]
        world.adopted.kubeconfig.touch()  # as when the standby region's cluster replaces the lost one


def test_a_volume_begins_with_the_files_of_its_snapshot(scene: Scene) -> None:
    version = "snapshot.storage.k8s.io/v1"
    api = f"/apis/{version}"
    (scene.folder / "snapshot-1").mkdir(parents=True)
    (scene.folder / "snapshot-1/file").write_text("content")
    snapshot = {"apiVersion": version, "kind": "VolumeSnapshot", "metadata": {"name": "before", "namespace": "shop"}}
    scene.world.api.put(f"{api}/namespaces/shop/volumesnapshots/before", snapshot)
    scene.claim("again", "gp3", snapshot="before", **CHOSEN)
    assert scene.look() == {}, "the snapshot is not ready yet"
    content = {
        "apiVersion": "snapshot.storage.k8s.io/v1",
        "kind": "VolumeSnapshotContent",
        "metadata": {"name": "c"},
        "status": {"snapshotHandle": "snapshot-1"},
    }
    scene.world.api.put(f"{api}/volumesnapshotcontents/c", content)
    scene.world.api.put(f"{api}/namespaces/shop/volumesnapshots/before", snapshot | {"status": {"readyToUse": True, "boundVolumeSnapshotContentName": "c"}})
    volume = scene.look()["again"]["metadata"]["name"]
    assert (scene.folder / volume / "file").read_text() == "content"
    assert {path.name for path in scene.folder.iterdir()} == {"snapshot-1", volume}

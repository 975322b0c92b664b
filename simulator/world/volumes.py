# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes of EBS and EFS in the real cluster: folders of this machine, which all its nodes have.

A claim that the drivers of AWS would refuse gets their refusal, in an event.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from moto.efs.models import efs_backends

from simulator.application import Simulator
from simulator.world import snapshots
from simulator.world.cluster import Cluster, ConflictError, Connection, Kind, Object
from simulator.world.eks import Adopted
from simulator.world.events import event
from simulator.world.nodes import NODE, ZONE, zone_of
from simulator.world.threads import looking

CLASS, CLAIM, VOLUME = Kind("storage.k8s.io/v1", "StorageClass"), Kind("v1", "PersistentVolumeClaim"), Kind("v1", "PersistentVolume")
ON_NODES = "/var/lib/slipway/volumes"
"""The folder's path on the embedded cluster's nodes."""

EBS = ("ebs.csi.eks.amazonaws.com", "ebs.csi.aws.com")  # the drivers of Auto Mode and of the add-on
EFS = "efs.csi.aws.com"

# Annotations of the scheduler and of external provisioners: https://kubernetes.io/docs/reference/labels-annotations-taints/
_CHOSEN, _PROVISIONER = "volume.kubernetes.io/selected-node", "pv.kubernetes.io/provisioned-by"


class Volumes:
    """Provisions volumes for claims. ``look()`` is not thread-safe.

    ``folder``: the host's side of ON_NODES. ``definitions``: a folder with the definitions of the snapshot kinds; None if the cluster has them.
    """

    def __init__(self, simulator: Simulator, adopted: Adopted, folder: Path, definitions: Path | None, report: Callable[[str], None]) -> None:
        self._simulator, self._adopted, self._folder, self._report = simulator, adopted, folder, report
        self._connection = Connection()
        self._definitions = definitions
        self._defined: Cluster | None = None  # a failover brings a new cluster, which needs the definitions again
        self._told: set[str] = set()  # UIDs of the claims that got an event about their refusal

    @contextmanager
    def running(self) -> Iterator[None]:
        """Call ``look`` in a thread about once a second."""
        with looking(self.look, "volumes", lambda why: self._report(f"could not provide volumes for pods yet: {why}")):
            yield

    def look(self) -> None:
        """Provision and delete volumes once. Raises WorldError if the cluster doesn't answer; the next call tries again."""
        with self._simulator.lock:
            held = self._adopted.held
        if held is None:
            return
        cluster = self._connection.to(self._adopted.kubeconfig)
        if self._definitions and cluster is not self._defined:
            snapshots.define(cluster, self._definitions)
            self._defined = cluster
        classes = {each["metadata"]["name"]: each for each in cluster.find(CLASS) if each["provisioner"] in (*EBS, EFS)}
        if not classes:
            return
        for claim in cluster.find(CLAIM):
            found = classes.get(claim["spec"].get("storageClassName") or "")
            if found and not claim["spec"].get("volumeName") and not claim["metadata"].get("deletionTimestamp"):
                self._provide(cluster, claim, found)
        for volume in cluster.find(VOLUME):
            ours = (volume["metadata"].get("annotations") or {}).get(_PROVISIONER) in (*EBS, EFS)
            if ours and (volume.get("status") or {}).get("phase") == "Released" and volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete":
                shutil.rmtree(self._folder / volume["metadata"]["name"], ignore_errors=True)
                cluster.delete(volume)

    def _provide(self, cluster: Cluster, claim: Object, found: Object) -> None:
        node = (claim["metadata"].get("annotations") or {}).get(_CHOSEN, "")
        if found.get("volumeBindingMode") == "WaitForFirstConsumer" and not node:
            return
        wrong = self._refusal(claim, found)
        if wrong:
            if claim["metadata"]["uid"] not in self._told:
                message = f'failed to provision volume with StorageClass "{found["metadata"]["name"]}": {wrong}'
                cluster.create(event(claim, found["provisioner"], "ProvisioningFailed", message, warning=True), manager=found["provisioner"])
                self._told.add(claim["metadata"]["uid"])
            return
        terms = {"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}
        if found["provisioner"] in EBS:
            live = cluster.get(NODE, "", node)
            zone = zone_of(live) if live else ""
            terms = {"key": ZONE, "operator": "In", "values": [zone]} if zone else terms
        volume = _volume(claim, found, terms)
        folder = self._folder / volume["metadata"]["name"]
        if claim["spec"].get("dataSource") and not folder.exists():
            snapshot = snapshots.source(cluster, claim)
            if not snapshot:
                return
            snapshots.fill(self._folder / snapshot, folder)
        # Like a new disk, the folder belongs to root; the kubelet gives it to the pod's group.
        folder.mkdir(mode=0o770, parents=True, exist_ok=True)
        try:
            cluster.create(volume)
        except ConflictError:
            return  # the cluster has yet to bind it

    def _refusal(self, claim: Object, found: Object) -> str:
        """Return why the driver does not provision, in its words; "" if it does.

        https://github.com/kubernetes-sigs/aws-ebs-csi-driver/blob/master/pkg/driver/controller.go,
        https://github.com/kubernetes-sigs/aws-efs-csi-driver/blob/master/pkg/driver/access_point_provisioner.go
        """
        if found["provisioner"] in EBS:
            many = "ReadWriteMany" in claim["spec"]["accessModes"]
            return "Volume capabilities MULTI_NODE_MULTI_WRITER not supported. Only AccessModes[ReadWriteOnce] supported." if many else ""
        system = (found.get("parameters") or {}).get("fileSystemId", "")
        with self._simulator.lock:
            held = self._adopted.held
            known = held is not None and system in efs_backends[held[0].account][held[0].region].file_systems_by_id
        return "" if known else f"File System does not exist: {system}"


def _volume(claim: Object, found: Object, where: dict[str, Any]) -> Object:
    metadata, spec = claim["metadata"], claim["spec"]
    name = f"pvc-{metadata['uid']}"
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolume",
        "metadata": {"name": name, "annotations": {_PROVISIONER: found["provisioner"]}},
        "spec": {
            "accessModes": spec["accessModes"],
            "capacity": {"storage": spec["resources"]["requests"]["storage"]},
            "claimRef": {"apiVersion": "v1", "kind": "PersistentVolumeClaim", **{key: metadata[key] for key in ("namespace", "name", "uid")}},
            "local": {"path": f"{ON_NODES}/{name}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [where]}]}},
            "persistentVolumeReclaimPolicy": found.get("reclaimPolicy") or "Delete",
            "storageClassName": found["metadata"]["name"],
        },
    }

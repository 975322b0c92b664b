# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report which add-ons of the simulated EKS run in the real cluster, and why the others do not.

Nothing is installed. The cluster's own workload counts as the add-on. It stays when the add-on is deleted, as on EKS with ``preserve``.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from simulator.application import Simulator
from simulator.world.cluster import Cluster, Kind, Object
from simulator.world.eks import Adopted
from simulator.world.errors import WorldError
from simulator.world.parts import NOT_RUN, REAL, STAND_IN, Component

_SECONDS = 10.0


@dataclass(frozen=True)
class Row:
    """An add-on's row. ``workload``: the kind, namespace and name of its workload in the cluster; if None, ``reason`` says why it has none."""

    workload: tuple[str, str, str] | None = None
    state: str = NOT_RUN
    reason: str = ""


TABLE: Mapping[str, Row] = {
    "coredns": Row(("Deployment", "kube-system", "coredns")),
    "kube-proxy": Row(("DaemonSet", "kube-system", "kube-proxy")),
    "vpc-cni": Row(reason="pods get their addresses from the cluster's own network; there is no real VPC"),
    "eks-pod-identity-agent": Row(state=STAND_IN, reason="associations control the access of the External Secrets stand-in; pods get no AWS credentials"),
    "aws-ebs-csi-driver": Row(state=STAND_IN, reason="volumes are folders of this machine"),
    "aws-efs-csi-driver": Row(state=STAND_IN, reason="volumes are folders of this machine"),
    "snapshot-controller": Row(("Deployment", "kube-system", "snapshots"), reason="the cluster takes no snapshots; to get them, set kind_snapshots: true"),
    "metrics-server": Row(
        ("Deployment", "kube-system", "metrics-server"),
        reason="the node image lacks it: it can be built from source, but no role builds it; autoscalers keep their replicas",
    ),
    "kube-state-metrics": Row(reason="it can't be built from the sources in Go's module proxy"),
    "cert-manager": Row(reason="it can't be built from the sources in Go's module proxy"),
    "external-dns": Row(reason="no role uses it: the playbook writes the Route 53 records"),
    "amazon-cloudwatch-observability": Row(state=STAND_IN, reason="a search of its log group reads the pods' logs; nothing receives metrics or spans"),
    "aws-secrets-store-csi-driver-provider": Row(reason="the driver can't be built here; External Secrets has a stand-in"),
}
_UNKNOWN = Row(reason="the simulator has only its entry in EKS's catalogue")


class Addons:
    """Reports the add-ons to the registry of parts."""

    def __init__(self, simulator: Simulator, adopted: Adopted) -> None:
        self._simulator, self._adopted = simulator, adopted

    def parts(self) -> list[Component]:
        """Return a part for each add-on that EKS has now. If the cluster doesn't answer, the part gives that as its reason."""
        with self._simulator.lock:
            held = self._adopted.held
            addons = [dict(each) for each in held[1].addons.values()] if held else []
        return [part_of(addon, self._workload) for addon in addons]

    def _workload(self, kind: str, namespace: str, name: str) -> Object | None:
        """Read a workload from the cluster. Raises WorldError."""
        cluster = Cluster(self._adopted.kubeconfig)
        cluster.limit(_SECONDS)
        return cluster.get(Kind("apps/v1", kind), namespace, name)


def part_of(addon: Mapping[str, Any], workload: Callable[[str, str, str], Object | None]) -> Component:
    """Return an add-on's part. ``workload`` reads an object by kind, namespace and name; it returns None if absent, and may raise WorldError."""
    name = f"EKS add-on {addon['addonName']}"
    row = TABLE.get(str(addon["addonName"]), _UNKNOWN)
    if row.workload is None:
        return Component(name, row.state, row.reason)
    where = f"{row.workload[0]} {row.workload[1]}/{row.workload[2]}"
    try:
        found = workload(*row.workload)
    except WorldError as error:
        return Component(name, NOT_RUN, f"could not check whether {where} exists: {error}")
    if found is None:
        return Component(name, NOT_RUN, row.reason or f"the cluster has no {where}")
    ready, wanted = _running(found)
    told = f"the cluster's own {where}, {_images(found)}, {ready} of {wanted} ready; EKS was asked for {addon['addonVersion']}"
    return Component(name, REAL, f"{told}, and its configuration has no effect" if addon.get("configurationValues") else told)


def _running(found: Object) -> tuple[int, int]:
    """Return the numbers of ready and of desired pods."""
    status = found.get("status") or {}
    if found["kind"] == "DaemonSet":
        return int(status.get("numberReady", 0)), int(status.get("desiredNumberScheduled", 0))
    return int(status.get("readyReplicas", 0)), int(found["spec"].get("replicas", 1))


def _images(found: Object) -> str:
    return ", ".join(str(each["image"]) for each in found["spec"]["template"]["spec"]["containers"])

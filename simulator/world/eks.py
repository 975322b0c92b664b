# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Back a simulated EKS cluster with a real one. CreateCluster takes over the cluster of a kubeconfig; DeleteCluster only forgets it."""

from __future__ import annotations

import base64
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any

import yaml

from simulator.application import Simulator
from simulator.backend import Backend
from simulator.eks.backend import Eks, state_of
from simulator.eks.control_plane import ControlPlane, generated
from simulator.eks.errors import invalid_request
from simulator.eks.state import Cluster, EksState, Timing


@dataclass(frozen=True)
class Held:
    """The account, region and name of the EKS cluster that the real cluster represents."""

    account: str
    region: str
    name: str


class Adopted:
    """``kubeconfig``: an administrator's; the file may appear later, but before a cluster is created.

    ``public_endpoint``: replaces the real cluster's endpoint.
    """

    def __init__(self, simulator: Simulator, kubeconfig: Path, public_endpoint: str = "") -> None:
        self._simulator, self.kubeconfig, self.public_endpoint = simulator, kubeconfig, public_endpoint
        self._held: Held | None = None
        self._endpoint = ""

    @property
    def held(self) -> tuple[Held, Cluster] | None:
        """Return the EKS cluster that the real one represents, or None. Hold the simulator's lock while reading it."""
        if self._held is None:
            return None
        state = state_of(self._simulator.world, self._held.account, self._held.region)
        cluster = state.clusters.get(self._held.name)
        return (self._held, cluster) if cluster and cluster.shown.get("endpoint") == self._endpoint else None

    def attach(self, state: EksState, account: str, region: str) -> None:
        """Let ``state`` take over the real cluster. Its clients run in real time, so access delays do too, whatever the simulator's speed."""
        state.timing = replace(state.timing, effect=Timing.effect * self._simulator.world.clock.factor)
        state.control_plane = lambda name, _region, now: self._plane(Held(account, region, name), now)

    def problem(self) -> str:
        """Return the reason why no cluster can be created now, or ""."""
        try:
            cluster_of(self.kubeconfig)
        except (OSError, ValueError, KeyError, TypeError, StopIteration, yaml.YAMLError) as error:
            return f"the simulated EKS can't take over the real cluster: its kubeconfig {self.kubeconfig} can't be used ({type(error).__name__})"
        return ""

    def _plane(self, held: Held, now: datetime) -> ControlPlane:
        """Return the real control plane for the first cluster. Others get a fake one, because there is only one real cluster."""
        made_up = generated(held.name, held.region, now)
        if self.held and self._held != held:
            return made_up
        endpoint, ca = cluster_of(self.kubeconfig)
        self._held, self._endpoint = held, self.public_endpoint or endpoint
        return ControlPlane(self._endpoint, ca, made_up.issuer)


class RealEks(Eks):
    """EKS, backed by the real cluster if there is one."""

    adopted: Adopted

    def call_action(self) -> tuple[int, dict[str, Any], str]:
        self.adopted.attach(self.state(EksState), self.current_account, self.region)
        problem = self.adopted.problem() if self._get_action() == "CreateCluster" else ""
        if problem:
            error = invalid_request(problem)
            return self._answer(error.status, error.body, error.code)
        return super().call_action()


def backend(adopted: Adopted) -> type[Backend]:
    """The backend that takes this cluster over."""
    return type("ClusterEks", (RealEks,), {"adopted": adopted})


def cluster_of(kubeconfig: Path) -> tuple[str, str]:
    """Endpoint and CA (base64 of PEM) of the current context."""
    document = yaml.safe_load(kubeconfig.read_text())
    context = next(each["context"] for each in document["contexts"] if each["name"] == document["current-context"])
    cluster = next(each["cluster"] for each in document["clusters"] if each["name"] == context["cluster"])
    ca = cluster.get("certificate-authority-data")
    if not ca and "certificate-authority" in cluster:
        ca = base64.b64encode((kubeconfig.parent / cluster["certificate-authority"]).read_bytes()).decode()
    return str(cluster["server"]).rstrip("/"), str(ca or "")

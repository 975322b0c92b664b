# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run EKS Auto Mode's load balancing in the real cluster, from when an EKS cluster enables it until the world ends."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import yaml

from simulator.application import Simulator
from simulator.eks import state
from simulator.world.alb import definitions
from simulator.world.alb.controller import Controller, Surroundings
from simulator.world.alb.elb import Elb
from simulator.world.cluster import Cluster
from simulator.world.eks import Adopted, Held
from simulator.world.threads import looking


class Keeper:
    """Starts and stops the Gateway controller. ``look()`` is not thread-safe.

    ``gateway_api``: a folder with the Gateway API's CustomResourceDefinitions, which EKS installs if the cluster's configuration asks for them; None if they
    are already installed.
    """

    def __init__(self, simulator: Simulator, adopted: Adopted, around: Surroundings, gateway_api: Path | None, report: Callable[[str], None]) -> None:
        self._simulator, self._adopted, self._around, self._report = simulator, adopted, around, report
        self._gateway_api = gateway_api
        self._controller: Controller | None = None
        self._held: Held | None = None

    @contextmanager
    def running(self) -> Iterator[None]:
        """Call ``look`` in a thread about once a second. Stop all load balancers on exit."""
        try:
            with looking(self.look, "load balancers", lambda why: self._report(f"load balancers do not match their Gateways yet: {why}")):
                yield
        finally:
            self.stop()

    def look(self) -> None:
        """Reconcile the load balancers once. Raises WorldError if the cluster doesn't answer; the next call tries again."""
        with self._simulator.lock:
            held = self._adopted.held
            balanced, managed = _balancing(held[1]) if held else (False, False)
        if held is None or held[0] != self._held:
            self.stop()
        if held is None or not balanced:
            return
        if self._controller is None:
            cluster = Cluster(self._adopted.kubeconfig)
            self._define(cluster, managed)
            self._controller, self._held = Controller(cluster, Elb(self._simulator, held[0]), self._around), held[0]
        self._controller.look()

    def stop(self) -> None:
        if self._controller:
            self._controller.stop()
        self._controller = None

    def _define(self, cluster: Cluster, managed: bool) -> None:
        files = sorted(self._gateway_api.glob("*.yaml")) if managed and self._gateway_api else []
        documents = [
            each for file in files for each in yaml.load_all(file.read_text(), yaml.CSafeLoader) if each and each["kind"] == "CustomResourceDefinition"
        ]
        for each in (*documents, *definitions()):
            cluster.apply(each)


def _balancing(cluster: state.Cluster) -> tuple[bool, bool]:
    """Whether Auto Mode makes load balancers, and whether it brings the Gateway API."""
    found = (cluster.shown.get("kubernetesNetworkConfig") or {}).get("elasticLoadBalancing") or {}
    return bool(found.get("enabled")), bool(((found.get("gatewayApi") or {}).get("crds") or {}).get("managed"))

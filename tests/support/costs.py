# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that runs what score.yaml describes, for the tests of costs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, cast

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import cluster, prices
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.bill import Namespaces
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Measured, Result, report
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.use import Use
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import service_info
from support.sample_runs import AT
from support.score import images, render, write

Object = dict[str, Any]
MIB = 2**20
NAMESPACE = "hello"
SHOP = """apiVersion: score.dev/v1b1
metadata:
  name: shop
  slipway:
    autoscaling: {min: 2, max: 6, cpu: 70}
    processes:
      worker: {command: [work]}
    cron:
      rank: {schedule: "*/10 * * * *", command: [rank]}
containers:
  web:
    image: .
    resources:
      requests: {cpu: 500m, memory: 256Mi}
      limits: {memory: 512Mi}
  proxy:
    image: docker.io/library/nginx@sha256:0000000000000000000000000000000000000000000000000000000000000000
"""


class Lists:
    """Answers the lists of an API server. ``objects``: each with its kind."""

    host = "here"

    def __init__(self, objects: Sequence[Object]) -> None:
        self._objects = objects

    def request(self, _method: str, path: str, **_: Any) -> Object:
        place = path.split("/")
        found = [each for each in self._objects if each["kind"].lower() + "s" == place[-1]]
        return {"metadata": {}, "items": [each for each in found if "namespaces" not in place or each["metadata"]["namespace"] == place[-2]]}


def node(name: str, zone: str = "a", cpu: str = "2", memory: str = "8Gi", labels: Mapping[str, str] | None = None) -> Object:
    metadata = {"name": name, "labels": {"topology.kubernetes.io/zone": zone, **(labels or {})}}
    return {"kind": "Node", "metadata": metadata, "spec": {}, "status": {"allocatable": {"cpu": cpu, "memory": memory, "pods": "110"}}}


def pod(namespace: str, name: str, on: str, cpu: str, memory: str) -> Object:
    spec = {"nodeName": on, "containers": [{"name": name, "resources": {"requests": {"cpu": cpu, "memory": memory}}}]}
    return {"kind": "Pod", "metadata": {"name": name, "namespace": namespace}, "spec": spec, "status": {"phase": "Running"}}


def released(items: list[Object], nodes: Sequence[Object]) -> Iterator[Object]:
    """Yield the nodes and the manifests of the services, with the pods of each Deployment and a run of a minute for each CronJob."""
    yield from nodes
    names = [each.name for each in contexts(items)]
    for each in render(items, images=images(*names), bindings=[], secrets=[]).definitions:
        yield each
        metadata = each["metadata"]
        for number in range(each["spec"].get("replicas", 2)) if each["kind"] == "Deployment" else ():
            template = each["spec"]["template"]
            own = {**template["metadata"], "name": f"{metadata['name']}-5c794b8d44-{number:05}", "namespace": NAMESPACE}
            spec = {**template["spec"], "nodeName": nodes[number % len(nodes)]["metadata"]["name"]}
            yield {"kind": "Pod", "metadata": own, "spec": spec, "status": {"phase": "Running"}}
        if each["kind"] == "CronJob":
            yield {"kind": "Job", "metadata": metadata, "status": {"startTime": "2026-12-24T10:00:00Z", "completionTime": "2026-12-24T10:01:00Z"}}


def contexts(items: list[Object]) -> list[Any]:
    return service_info.read(items, NAMESPACE, "localhost", Path(), [], None)[0]


def read(objects: Sequence[Object]) -> cluster.Cluster:
    return cluster.read(cast("Client", Lists(objects)), NAMESPACE, AT)


def use(cpu: int, mebibytes: float, hours: float = 168, killed_at: int | None = None) -> Use:
    return Use({"cpu": cpu, "memory": int(mebibytes * MIB)}, {"cpu": cpu // 2, "memory": int(mebibytes * MIB / 2)}, hours, killed_at)


def costs(items: list[Object], objects: Sequence[Object], uses: Mapping[tuple[str, str], Use], own: Object | None = None, **more: Any) -> Result:
    found = read(objects)
    priced = prices.price(found.nodes, prices.given(own), more.get("embedded", False))
    namespaces = Namespaces(NAMESPACE, ["postgres"], ["ingress"], more.get("shared", False))
    return report("prod", found, priced, Measured(7, uses, more.get("unknown", "")), contexts(items), namespaces, more.get("estimate", {}))


def sample(folder: Path) -> Result:
    """Return costs with all that a page can show."""
    plain = "apiVersion: score.dev/v1b1\nmetadata: {name: herald}\ncontainers: {herald: {image: .}}\n"
    items = [write(folder / "shop", SHOP), write(folder / "herald", plain)]
    labels = {"node.kubernetes.io/instance-type": "m6a.large", "topology.kubernetes.io/region": "eu-central-1"}
    nodes = [node(f"n{at}", zone, labels=labels) for at, zone in enumerate("abc")]
    others = [pod("postgres", "postgres-0", "n0", "500m", "1Gi"), pod("ingress", "gateway", "n1", "250m", "64Mi")]
    uses = {("shop", "web"): use(310, 140), ("shop", "proxy"): use(4, 21), ("shop-worker", "web"): use(42, 498, killed_at=512 * MIB)}
    uses |= {("shop-rank", "web"): use(800, 90, 16.8), ("herald", "herald"): use(12, 31)}
    estimate = {"items": [{"item": "EKS control plane", "quantity": 1, "monthly": 73.0}], "node_items": []}
    return costs(items, [*released(items, nodes), *others], uses, estimate=estimate)

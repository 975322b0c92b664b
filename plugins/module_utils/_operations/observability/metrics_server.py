# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a cluster gets metrics-server, and warn of autoscalers that have no metrics.

The program compiles in seconds after Kubernetes, whose packages it shares, and in several minutes alone.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import API_SERVICE, AUTOSCALER, DEPLOYMENT, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs


@dataclass(frozen=True)
class Cluster:
    """``observed``: the role observability runs in it already. ``server``: whose program serves resource metrics. ``autoscalers``: some need these."""

    observed: bool = False
    server: Literal["none", "ours", "foreign"] = "none"
    autoscalers: bool = False


def wanted(cluster: Cluster, profile: str, *, autoscales: bool, compiled: bool, cached: bool) -> bool:
    """Return whether the role observability runs metrics-server.

    ``autoscales``: a service has an autoscaler. ``compiled``: this machine compiled the cluster's Kubernetes. ``cached``: its cache has the program.
    """
    if cluster.server != "none":
        return cluster.server == "ours"
    # Other environments fill the cache. It counts only on the first run, or a later run would change the cluster for no reason of its own.
    cheap = compiled or (cached and not cluster.observed)
    return autoscales or cluster.autoscalers or profile == "full" or cheap


def read(client: Client, namespace: str, watched: Sequence[str] = ()) -> Cluster:
    """Read the facts for ``wanted``. ``namespace``: that of the role observability. ``watched``: the only namespaces whose autoscalers count, if any."""
    observed = client.get(STATEFUL_SET, namespace, "metrics") is not None
    # An installation that is not complete has only its Deployment.
    server = client.get(API_SERVICE, None, "v1beta1.metrics.k8s.io") or client.get(DEPLOYMENT, "kube-system", "metrics-server")
    if server is None:
        own = [each for each in client.find(AUTOSCALER) if not watched or each["metadata"]["namespace"] in watched]
        return Cluster(observed, "none", any(map(_needs_metrics, own)))
    ours = (server["metadata"].get("labels") or {}).get(PART_OF) == ApplySet("observability", namespace).id
    return Cluster(observed, "ours" if ours else "foreign")


def is_cached(source: Path, progress: Progress) -> bool:
    """Return whether the cache has the program that ``go_program`` compiles from this folder."""
    request = programs.Request(source=source, programs=(programs.Program("metrics-server"),), cache=build_cache.cache_dir())
    return not programs.ensure(request, True, progress).changed


def scaled(services: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the names of those services of ``score_info`` that have an autoscaler."""
    return [name for name, service in services.items() if service.get("autoscales")]


def blind(client: Client, namespace: str, expected: Sequence[str]) -> list[str]:
    """Return the autoscalers that get no resource metrics, as ``namespace/name``. ``expected``: those in ``namespace`` that may not exist yet."""
    if client.kind("metrics.k8s.io/v1beta1", "PodMetrics") is not None:
        return []
    try:
        found = client.find(AUTOSCALER)
    except Denied:  # the user of a shared cluster may only see the own namespace
        found = client.find(AUTOSCALER, namespace)
    names = {f"{each['metadata']['namespace']}/{each['metadata']['name']}" for each in found if _needs_metrics(each)}
    return sorted(names | {f"{namespace}/{name}" for name in expected})


def warning(autoscalers: Sequence[str], provider: str, profile: str) -> str:
    """Return the consequence for these blind autoscalers, and the remedies. ``provider``: of the cluster."""
    remedy = {
        "kind": "Write `observability_profile: minimal` and run `site.yml`" if profile == "off" else "Run `site.yml --tags observability`",
        "eks": "List the add-on metrics-server in eks_addons and run `site.yml` (a rehearsal does not run this add-on)",
    }.get(provider, "Install metrics-server in the cluster")
    return (
        f"The cluster has no metrics-server, so these autoscalers don't follow the load: {', '.join(autoscalers)}. {remedy}. "
        "For a fixed number of pods, write `autoscaling: false` for the service in slipway_services."
    )


def _needs_metrics(autoscaler: Object) -> bool:
    """Return whether an autoscaler asks for processor time or memory, as it does by default. Other programs serve custom and external metrics."""
    spec = autoscaler["spec"]
    if spec.get("minReplicas", 1) == spec.get("maxReplicas"):  # it only keeps a number, as for Flagger's pods
        return False
    return not spec.get("metrics") or any(metric["type"] in ("Resource", "ContainerResource") for metric in spec["metrics"])

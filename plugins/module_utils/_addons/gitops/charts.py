# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write charts as HelmReleases: https://fluxcd.io/flux/components/helm/helmreleases/

A HelmRelease has the name and the namespace of its release, so Flux upgrades a release that Helm has installed, and makes no second one.
Flux uninstalls a chart with its HelmRelease, volumes included. So none is pruned, not even by the revert of the commit that added it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import arrange, flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.folder import Change
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import KEPT_BY_FLUX, Puller
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import FLUX_TREE, HELM_RELEASE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

Chart = Mapping[str, Any]
"""An item of ``charts_wanted``, with its namespace."""


def files(puller: Puller, charts: Sequence[Chart]) -> dict[str, str]:
    """Return a file for each chart, and one with their namespaces."""
    if not charts:
        return {}
    notes = {**KEPT_BY_FLUX, "kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"}  # others may own them
    places = sorted({chart["namespace"] for chart in charts})
    namespaces = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": each, "annotations": notes}} for each in places]
    return arrange.folder(flux.CHARTS, {"namespace.yaml": namespaces} | {f"{each['namespace']}.{each['name']}.yaml": _objects(puller, each) for each in charts})


def callers(manifests: Sequence[Object], charts: Sequence[Chart]) -> set[str]:
    """Return the services that migrate, and name a Service in the namespace of a chart."""
    called = re.compile(rf"\w\.(?:{'|'.join(re.escape(chart['namespace']) for chart in charts)})(?![\w-])")
    migrating = {service_of(each) for each in manifests if charts and each["kind"] == "Job"}
    return {service_of(each) for each in manifests if service_of(each) in migrating and called.search(json.dumps(each).replace("\\n", " "))}


def left(found: Sequence[Change]) -> Iterator[str]:
    """Yield a line for each chart that leaves the tree."""
    moved = {change.path.rpartition("/")[2] for change in found if change.after}
    for change in found:
        *_, folder, file = change.path.split("/")
        if folder == flux.CHARTS and file not in moved and file.count(".") == 2:
            namespace, name, _ = file.split(".")
            command = f"kubectl --namespace {namespace} delete helmrelease,helmrepository {name}"
            yield f"the chart {name} leaves the GitOps repository, but stays installed; to uninstall it with its data, push the commit and run: {command}"


def _objects(puller: Puller, chart: Chart) -> list[Object]:
    repository, name = (chart["repository"], chart["chart"]) if chart.get("repository") else chart["chart"].rsplit("/", 1)
    metadata = {"name": chart["name"], "namespace": chart["namespace"], "labels": {FLUX_TREE: flux.name(puller)}, "annotations": dict(KEPT_BY_FLUX)}
    source = {"interval": "1h", "url": repository, **({"type": "oci"} if repository.startswith("oci://") else {})}
    release = {
        "interval": "10m",
        "releaseName": chart["name"],
        "chart": {"spec": {"chart": name, "version": chart["version"], "sourceRef": {"kind": "HelmRepository", "name": chart["name"]}}},
        "install": {"remediation": {"retries": 2}},
        "upgrade": {"remediation": {"retries": 2, "strategy": "rollback"}},
        "values": chart.get("values") or {},
    }
    return [
        {"apiVersion": flux.SOURCES, "kind": "HelmRepository", "metadata": metadata, "spec": source},
        {"apiVersion": HELM_RELEASE.api_version, "kind": HELM_RELEASE.kind, "metadata": metadata, "spec": release},
    ]

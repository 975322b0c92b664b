# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell when the pods of a restarted kubelet take requests again.

Before Kubernetes 1.35, a new kubelet reports each pod as unready until it has probed it (KEP-4781). That report may come seconds after the start, so a
ready pod in the API proves nothing by itself. The kubelet's count of probes does: it starts at zero.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

_PODS = 'kubectl get pods --all-namespaces --field-selector "spec.nodeName=$1" --output json'
_COUNTS = 'kubectl get --raw "/api/v1/nodes/$1/proxy/metrics/probes"'
_PASSED = re.compile(r'^prober_probe_total\{container="([^"]+)",.*pod_uid="([^"]+)",probe_type="Readiness",result="successful"\} [1-9]', re.MULTILINE)


def serving(engine: Engine, controller: str, node: str) -> set[str]:
    """Return the uids of the ready pods on a node; none if the API does not answer, as after its certificates have expired."""
    try:
        return {pod["metadata"]["uid"] for pod in _pods(engine, controller, node) if is_ready(pod)}
    except CommandFailed:
        return set()


def missing(engine: Engine, controller: str, node: str, served: Collection[str]) -> list[str]:
    """Return a line for each of these pods that does not take requests again yet."""
    if not served:
        return []
    try:
        # The counts first: the status of a pod must be newer than its probe.
        counts = engine.kubectl(controller, f"reading the probes of {node}", _COUNTS, node)
        return behind(_pods(engine, controller, node), served, counts)
    except CommandFailed as error:
        return [error.message]


def behind(pods: Iterable[Object], served: Collection[str], counts: str) -> list[str]:
    """``counts``: the kubelet's metrics of probes. Pods that end don't count, nor do static pods, which no Service selects."""
    passed, lines = set(_PASSED.findall(counts)), []
    for pod in pods:
        metadata, spec = pod["metadata"], pod["spec"]
        ends = "deletionTimestamp" in metadata or pod["status"].get("phase") in ("Succeeded", "Failed")
        if metadata["uid"] not in served or ends or "kubernetes.io/config.mirror" in metadata.get("annotations", {}):
            continue
        probed = {(each["name"], metadata["uid"]) for each in (*spec["containers"], *spec.get("initContainers", ())) if "readinessProbe" in each}
        if not (probed <= passed and is_ready(pod)):
            lines.append(f"pod {metadata['namespace']}/{metadata['name']} is not ready again")
    return lines


def _pods(engine: Engine, controller: str, node: str) -> list[Object]:
    return list(read_json(engine.kubectl(controller, f"listing the pods of {node}", _PODS, node), "the output of kubectl")["items"])

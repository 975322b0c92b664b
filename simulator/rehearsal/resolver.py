# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the DNS queries of pods to the simulated AWS, as EKS sends them to the resolver of the VPC."""

from __future__ import annotations

import re
import time
from pathlib import Path

from simulator.rehearsal.facts import RehearsalError
from simulator.world.cluster import DEPLOYMENT, Cluster, Kind, Object

_WHERE = ("kube-system", "coredns")
_FORWARD = re.compile(r"(?m)^(\s*forward \. )(.+?)(\s*\{?)$")
_SECONDS, _LOOK = 120.0, 0.3


def forwarded(corefile: str, resolver: str) -> str:
    """Return the Corefile, changed to forward all names outside the cluster to ``resolver`` ("address:port"). Raises RehearsalError."""
    if not _FORWARD.search(corefile):
        raise RehearsalError("the cluster's CoreDNS forwards no queries: its Corefile has no line that begins with: forward .")
    return _FORWARD.sub(rf"\g<1>{resolver}\g<3>", corefile)


def ensure(kubeconfig: Path, resolver: str) -> bool:
    """Point CoreDNS at ``resolver`` and wait for the rollout. Return whether anything changed. Raises RehearsalError and WorldError."""
    cluster, ends = Cluster(kubeconfig), time.monotonic() + _SECONDS
    cluster.limit(_SECONDS)
    found = _coredns(cluster, Kind("v1", "ConfigMap"))
    wanted = forwarded(found["data"]["Corefile"], resolver)
    if wanted == found["data"]["Corefile"]:
        return False
    cluster.merge(found, {"data": {"Corefile": wanted}})
    # Restart CoreDNS: it would take up to a minute to reload the file by itself.
    annotations = {"slipway.platform/resolver": resolver}
    cluster.merge(_coredns(cluster, DEPLOYMENT), {"spec": {"template": {"metadata": {"annotations": annotations}}}})
    while not _rolled_out(_coredns(cluster, DEPLOYMENT)):
        if time.monotonic() > ends:
            raise RehearsalError("CoreDNS did not load its new configuration; check it with: kubectl -n kube-system rollout status deployment/coredns")
        time.sleep(_LOOK)
    return True


def _coredns(cluster: Cluster, kind: Kind) -> Object:
    found = cluster.get(kind, *_WHERE)
    if found is None:
        raise RehearsalError(f"the cluster has no {kind.kind} {'/'.join(_WHERE)}")
    return found


def _rolled_out(found: Object) -> bool:
    status, replicas = found.get("status") or {}, found["spec"].get("replicas", 1)
    seen = status.get("observedGeneration", 0) >= found["metadata"].get("generation", 0)
    return bool(seen and status.get("updatedReplicas", 0) == replicas == status.get("availableReplicas", 0) == status.get("replicas", 0))

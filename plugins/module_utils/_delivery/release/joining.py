# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the pods of a release into the mesh, or out of it, without losing a request.

A running pod that changes sides loses its connections, so pods are replaced: those of a single workload at a time, behind an open gate (mesh.py).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, mesh, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import id_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import refresh

_ENDING_SECONDS = 60.0
"""Time for which the next workload waits for the old pods of the last. A worker may take hours to end, and takes no requests."""


def cross(client: Client, request: plan.Request, live: Mapping[tuple[str, str], Object], progress: Progress) -> Iterator[engine.Result]:
    """Apply all but the workloads that change sides, and then each of these. The request must keep the live objects that it lacks."""
    waiting = [each for each in request.manifests if mesh.crosses(live.get(id_of(each)), each)]
    accounts = mesh.accounts([*live.values(), *request.manifests], request.namespace)
    for done in range(len(waiting) + 1):
        later = set(map(id_of, waiting[done:]))
        yield refresh.apply(client, replace(request, manifests=tuple(each for each in request.manifests if id_of(each) not in later)), progress)
        _wait(client, lambda: list(filter(_is_ending, _pods(client, accounts))), min(_ENDING_SECONDS, request.timeout), progress)


def obstacle(client: Client, request: plan.Request, progress: Progress) -> str:
    """Wait until all pods of the release and their callers are in the mesh. Return why the gate must stay open, or ""."""
    accounts = mesh.accounts(request.manifests, request.namespace)

    def outside() -> list[Object]:
        return [pod for pod in _pods(client, accounts) if not mesh.captured(pod)]

    def foreign(pod: Object) -> bool:
        return pod["metadata"]["namespace"] != request.namespace and not _is_ending(pod)

    client.until = None
    left = list(filter(foreign, outside())) or _wait(client, outside, request.timeout, progress)
    if not left:
        return ""
    if mesh.labelled(left[0]):
        advice = "Istio has not taken it: see that istio-cni and ztunnel run on its node, then release again"
    else:
        advice = "run `site.yml` with slipway_mesh: istio" if foreign(left[0]) else "release again when it has ended"
    return f"the services still accept plain text and every caller in the mesh, because the pod {_name(left[0])} is outside the mesh; {advice}"


def _pods(client: Client, accounts: Collection[tuple[str, str]]) -> list[Object]:
    """Return the pods of these accounts that have a network, without migrations."""
    places = sorted({place for place, _ in accounts})
    found = [pod for place in places for pod in client.find(POD, place, fields="status.phase!=Succeeded,status.phase!=Failed")]
    running = [pod for pod in found if pod["status"].get("podIP") and labels.of(pod).get(labels.COMPONENT) != "migration"]
    return [pod for pod in running if (pod["metadata"]["namespace"], pod["spec"].get("serviceAccountName")) in accounts]


def _is_ending(pod: Object) -> bool:
    return bool(pod["metadata"].get("deletionTimestamp"))


def _name(pod: Object) -> str:
    return f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"


def _wait(client: Client, pods: Callable[[], list[Object]], seconds: float, progress: Progress) -> list[Object]:
    """Wait until there are no such pods. Return those that are left after this time."""
    client.until, shown = None, ""
    for waited in client.poll(seconds, 1):
        if not (left := pods()) or waited >= seconds:
            break
        if _name(left[0]) != shown:
            shown = _name(left[0])
            progress(Passing(f"mesh: waiting for the pod {shown}"))
    return left

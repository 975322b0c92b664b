# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the nodes, pods, workloads and volumes of a cluster. Amounts are thousandths of a core, and bytes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import islice, takewhile
from math import ceil
from statistics import fmean

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import listing, primaries, schedule, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, NEXT, selector
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import process_of, service_of

RESOURCES = ("cpu", "memory")
WEB, JOB = "service", "cron"
_COMPONENTS = (WEB, NEXT, "process", JOB)
_AHEAD, _MOST_RUNS = timedelta(days=365), 2000

Amounts = Mapping[str, int]
"""By the names in ``RESOURCES``. A limit that is not set is 0."""


@dataclass(frozen=True)
class Node:
    """``takes_pods``: neither a taint nor a cordon keeps services away."""

    name: str
    room: Amounts
    most_pods: int
    takes_pods: bool
    labels: Mapping[str, str]


@dataclass(frozen=True)
class Pod:
    """A pod that holds room on a node. ``workload``: its key; None if it belongs to no service. ``bound``: it runs on each node, or is part of this one."""

    namespace: str
    node: str
    requests: Amounts
    workload: tuple[str, str, str] | None = None
    bound: bool = False


@dataclass(frozen=True)
class Container:
    """``killed_at``: the limit at which a pod that still exists was killed for memory, 0 without a limit; None if none was killed."""

    name: str
    requests: Amounts
    limits: Amounts
    killed_at: int | None = None


@dataclass(frozen=True)
class Workload:
    """A Deployment or CronJob of a service, with the containers that last as long as its pods.

    ``pods``: those that run now; of a job, the average number, or None before its first run. ``targets``: of its autoscaler, in per cent of the requests.
    """

    name: str
    service: str
    component: str
    process: str
    containers: tuple[Container, ...]
    requests: Amounts
    pods: float | None
    targets: Mapping[str, int] = field(default_factory=dict)

    @property
    def key(self) -> tuple[str, str, str]:
        return self.service, self.component, self.process


@dataclass(frozen=True)
class Claim:
    namespace: str
    size: int
    shared: bool


@dataclass(frozen=True)
class Cluster:
    """``hidden``: why there are no nodes, pods and claims; "" if they could be read."""

    workloads: tuple[Workload, ...]
    nodes: tuple[Node, ...] = ()
    pods: tuple[Pod, ...] = ()
    claims: tuple[Claim, ...] = ()
    hidden: str = ""


def read(client: Client, namespace: str, now: datetime) -> Cluster:
    """Read the cluster. A person who may only read the namespace of the services still gets their workloads."""

    def own(kind: str, labels: str = selector("")) -> list[Object]:
        return list(listing.each(client, BY_NAME[kind], namespace, labels=labels))

    def every(kind: str) -> Iterator[Object]:
        return listing.each(client, BY_NAME[kind])

    pods, jobs, scalers = own("Pod"), own("Job"), own("HorizontalPodAutoscaler", "")
    deployments = primaries.serving(own("Deployment"), primaries.lookup(client, namespace))
    deployments += own("StatefulSet")
    found = [_deployment(each, pods, scalers) for each in deployments] + [_cron_job(each, pods, jobs, now) for each in own("CronJob")]
    workloads = tuple(
        sorted((each for each in found if each.component in _COMPONENTS), key=lambda one: (one.service, _COMPONENTS.index(one.component), one.name))
    )
    keys = {each.key for each in workloads}
    try:
        nodes = tuple(map(_node, every("Node")))
        placed = tuple(_pod(each, keys if each["metadata"]["namespace"] == namespace else set()) for each in every("Pod") if _holds_room(each))
        claims = tuple(_claim(each) for each in every("PersistentVolumeClaim") if (each.get("status") or {}).get("phase") == "Bound")
    except Denied as error:
        return Cluster(workloads, hidden=error.message)
    return Cluster(workloads, nodes, placed, claims)


def amounts(given: Mapping[str, str] | None) -> dict[str, int]:
    return {name: ceil((values.number(str((given or {}).get(name, 0))) or 0) * (1000 if name == "cpu" else 1)) for name in RESOURCES}


def added(parts: Iterable[Amounts]) -> dict[str, int]:
    listed = list(parts)
    return {name: sum(each[name] for each in listed) for name in RESOURCES}


def largest(parts: Iterable[Amounts]) -> dict[str, int]:
    listed = list(parts)
    return {name: max(each[name] for each in listed) for name in RESOURCES}


def _key(found: Object) -> tuple[str, str, str]:
    return service_of(found), (found["metadata"].get("labels") or {}).get(COMPONENT, ""), process_of(found)


def _holds_room(pod: Object) -> bool:
    return bool(pod["spec"].get("nodeName")) and (pod.get("status") or {}).get("phase") not in ("Succeeded", "Failed")


def _of(container: Object, kind: str) -> dict[str, int]:
    return amounts((container.get("resources") or {}).get(kind))


def _lasting(spec: Object) -> list[Object]:
    return [*spec["containers"], *(each for each in spec.get("initContainers") or () if each.get("restartPolicy") == "Always")]


def _requests(spec: Object) -> dict[str, int]:
    """Return the room that is reserved: https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers."""
    together = added(_of(each, "requests") for each in _lasting(spec))
    most = largest([together, _of(spec, "requests"), *(_of(each, "requests") for each in spec.get("initContainers") or ())])
    return added([most, amounts(spec.get("overhead"))])


def _node(node: Object) -> Node:
    spec, room = node.get("spec") or {}, (node.get("status") or {}).get("allocatable") or {}
    closed = spec.get("unschedulable") or any(each["effect"] != "PreferNoSchedule" for each in spec.get("taints") or ())
    return Node(node["metadata"]["name"], amounts(room), int(values.number(room.get("pods", "110")) or 0), not closed, node["metadata"].get("labels") or {})


def _pod(pod: Object, keys: set[tuple[str, str, str]]) -> Pod:
    bound = any(each["kind"] in ("DaemonSet", "Node") for each in pod["metadata"].get("ownerReferences") or ())
    return Pod(pod["metadata"]["namespace"], pod["spec"]["nodeName"], _requests(pod["spec"]), _key(pod) if _key(pod) in keys else None, bound)


def _claim(claim: Object) -> Claim:
    size = values.number((claim["status"].get("capacity") or {}).get("storage", "0")) or 0
    return Claim(claim["metadata"]["namespace"], int(size), "ReadWriteMany" in (claim["spec"].get("accessModes") or ()))


def _workload(name: str, template: Object, own: Sequence[Object], pods: float | None, targets: Mapping[str, int]) -> Workload:
    """Prefer the newest pod that runs to the template, because admission may add containers and requests."""
    spec = max(filter(_holds_room, own), key=lambda pod: pod["metadata"].get("creationTimestamp", ""), default=template)["spec"]
    containers = tuple(Container(each["name"], _of(each, "requests"), _of(each, "limits"), _killed_at(each["name"], own)) for each in _lasting(spec))
    return Workload(name, *_key(template), containers, _requests(spec), pods, targets)


def _killed_at(container: str, pods: Sequence[Object]) -> int | None:
    limits = []
    for pod in pods:
        status = pod.get("status") or {}
        states = [each for kind in ("containerStatuses", "initContainerStatuses") for each in status.get(kind) or () if each["name"] == container]
        if any(((each.get(when) or {}).get("terminated") or {}).get("reason") == "OOMKilled" for each in states for when in ("state", "lastState")):
            limits += [_of(each, "limits")["memory"] for each in _lasting(pod["spec"]) if each["name"] == container]
    return max(limits, default=None)


def _deployment(found: Object, pods: Sequence[Object], scalers: Sequence[Object]) -> Workload:
    name, template = found["metadata"]["name"], found["spec"]["template"]
    own = [each for each in pods if _key(each) == _key(template)]
    watched = [metric for each in scalers if each["spec"]["scaleTargetRef"]["name"] == name for metric in each["spec"].get("metrics") or ()]
    resources = [each.get("resource") or each.get("containerResource") or {} for each in watched]
    targets = {each["name"]: each["target"]["averageUtilization"] for each in resources if each.get("target", {}).get("averageUtilization")}
    return _workload(name, template, own, sum(map(_holds_room, own)), targets)


def _cron_job(found: Object, pods: Sequence[Object], jobs: Sequence[Object], now: datetime) -> Workload:
    spec = found["spec"]
    template = spec["jobTemplate"]["spec"]["template"]
    runs = [each.get("status") or {} for each in jobs if _key(each) == _key(template)]
    times = [[datetime.fromisoformat(each[end]) for end in ("startTime", "completionTime")] for each in runs if each.get("completionTime")]
    pods_on_average = 0.0 if spec.get("suspend") else None
    if times and not spec.get("suspend"):
        pods_on_average = fmean((end - start).total_seconds() for start, end in times) * _runs_a_second(spec, now)
        if spec.get("concurrencyPolicy", "Allow") != "Allow":
            pods_on_average = min(pods_on_average, 1.0)
    return _workload(found["metadata"]["name"], template, [each for each in pods if _key(each) == _key(template)], pods_on_average, {})


def _runs_a_second(spec: Object, now: datetime) -> float:
    coming = schedule.runs(spec["schedule"], spec.get("timeZone") or "UTC", now)
    runs = list(islice(takewhile(lambda moment: moment <= now + _AHEAD, coming), _MOST_RUNS))
    return len(runs) / (runs[-1] - now if len(runs) == _MOST_RUNS else _AHEAD).total_seconds()

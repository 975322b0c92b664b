# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove an environment from a cluster, in an order that leaves no cloud resources behind.

Objects with load balancers are deleted first, while the controller that removes the load balancers still runs. The cluster-scoped members of the
environment's sets follow, while the sets' parents still exist to list them; then the namespaces, one after the other, and the volumes of their claims.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, DATA_KINDS, GATEWAY, NAMESPACE, SERVICE, VOLUME, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.membership import Member, cluster_wide, owners
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import name_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import conditions

INGRESS = BY_NAME["Ingress"]
SYSTEM = ("default", "kube-node-lease", "kube-public", "kube-system")
"""Namespaces of every cluster, which cannot or should not be deleted."""
_POLL, _LINE = 2.0, 15.0
_SHOWN = 4


@dataclass(frozen=True)
class Request:
    """``namespaces``: in the order of deletion. ``everything``: the cluster will be deleted too, so include all other namespaces with sets of ours.

    ``of_cluster``: names of sets that belong to the cluster itself; a namespace with no other sets belongs to no environment.
    """

    namespaces: tuple[str, ...] = ()
    everything: bool = False
    of_cluster: tuple[str, ...] = ()
    timeout: float = 900
    check: bool = False


@dataclass(frozen=True)
class RemovalPlan:
    """``exposed``: objects with a load balancer; ``addresses``: theirs. ``others``: remaining namespaces with sets of ours. ``retained``: remaining volumes."""

    exposed: tuple[Member, ...] = ()
    namespaces: tuple[str, ...] = ()
    volumes: tuple[Member, ...] = ()
    wide: tuple[Member, ...] = ()
    addresses: tuple[str, ...] = ()
    others: tuple[str, ...] = ()
    retained: tuple[str, ...] = ()

    def names(self) -> list[str]:
        return [*map(str, self.exposed), *map(str, self.wide), *(f"Namespace {name}" for name in self.namespaces), *map(str, self.volumes)]


@dataclass(frozen=True)
class Result:
    """``reached``: whether the API answered. If not, ``reason`` says why, and the content of the cluster is unknown."""

    changed: bool = False
    reached: bool = True
    reason: str = ""
    removed: list[str] = field(default_factory=list)
    addresses: list[str] = field(default_factory=list)
    others: list[str] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)


def remove(client: Client, request: Request, progress: Callable[[str], None]) -> Result:
    """Remove the environment. Raise ``NotReady`` with the cause if an object is not deleted in time.

    If the API denies access or cannot be reached, return a result that says so.
    """
    client.until = client.clock() + request.timeout
    try:
        found = look(client, request)
    except (Denied, Unreachable) as error:
        return Result(reached=False, reason=error.message)
    if not request.check:
        work = _Work(client, progress)
        work.gone(found.exposed)
        work.gone(found.wide)
        for name in found.namespaces:
            work.gone([Member(NAMESPACE, "", name)])
        work.wait(list(found.volumes))  # their driver deletes them when the claims are gone
    names = found.names()
    return Result(bool(names), True, "", names, list(found.addresses), list(found.others), list(found.retained))


def look(client: Client, request: Request) -> RemovalPlan:
    there = {each["metadata"]["name"] for each in client.find(NAMESPACE)}
    sets = owners(client)
    with_sets = {parent.namespace for parent in sets} & there - set(SYSTEM)
    ours = [name for name in request.namespaces if name in there and name not in SYSTEM]
    ours += sorted(with_sets - set(ours)) if request.everything else []
    exposed = _exposed(client, None if request.everything else set(ours))
    # Include the volumes of namespaces that an earlier run deleted.
    deleted, retained = _volumes(client, {*ours, *request.namespaces})
    return RemovalPlan(
        exposed=tuple(map(_member, exposed)),
        namespaces=tuple(ours),
        volumes=tuple(map(_member, deleted)),
        wide=tuple(cluster_wide(client, [parent for parent in sets if parent.namespace in ours], DATA_KINDS)),
        addresses=tuple(dict.fromkeys(address for each in exposed for address in _addresses(each))),
        others=tuple(sorted({parent.namespace for parent in sets if parent.name not in request.of_cluster} & with_sets - set(ours))),
        retained=tuple(f"{name_of(each)}, because its reclaim policy is not Delete" for each in retained),
    )


def _exposed(client: Client, namespaces: set[str] | None) -> list[Object]:
    """Return the objects with a load balancer in these namespaces; with None, in all."""
    found = [each for kind in (GATEWAY, INGRESS, SERVICE) for each in client.find(kind, optional=True)]
    balanced = [each for each in found if each["kind"] != "Service" or each["spec"].get("type") == "LoadBalancer"]
    return [each for each in balanced if namespaces is None or each["metadata"]["namespace"] in namespaces]


def _volumes(client: Client, namespaces: set[str]) -> tuple[list[Object], list[Object]]:
    """Return the volumes of claims in these namespaces: those that go with their claim, and those that stay."""
    every = client.find(VOLUME)
    found = [each for each in every if (each["spec"].get("claimRef") or {}).get("namespace") in namespaces]
    deleted = [each for each in found if each["spec"].get("persistentVolumeReclaimPolicy") == "Delete"]
    return deleted, [each for each in found if each not in deleted]


def _member(live: Object) -> Member:
    kind = {"Gateway": GATEWAY, "Ingress": INGRESS, "Service": SERVICE, "PersistentVolume": VOLUME}[live["kind"]]
    return Member(kind, live["metadata"].get("namespace", ""), live["metadata"]["name"])


def _addresses(live: Object) -> list[str]:
    status = live.get("status") or {}
    points = (status.get("loadBalancer") or {}).get("ingress") or []
    return [each["value"] for each in status.get("addresses") or [] if each.get("value")] + [each["hostname"] for each in points if each.get("hostname")]


class _Work:
    def __init__(self, client: Client, progress: Callable[[str], None]) -> None:
        self.client, self.progress = client, progress

    def gone(self, members: Iterable[Member]) -> None:
        todo = list(members)
        self.client.map(lambda each: self.client.delete(each.kind, each.namespace or None, each.name), todo)
        self.wait(todo)

    def wait(self, members: list[Member]) -> None:
        shown, spoken = "", self.client.clock()
        left = members
        while True:
            lives = self.client.map(lambda each: self.client.get(each.kind, each.namespace or None, each.name), left)
            told = [f"{each}{_held(live)}" for each, live in zip(left, lives, strict=True) if live]
            left = [each for each, live in zip(left, lives, strict=True) if live]
            if not left:
                return
            now = self.client.clock()
            line = ", ".join(told[:_SHOWN]) + (f" and {len(told) - _SHOWN} more" if len(told) > _SHOWN else "")
            if self.client.until is not None and now >= self.client.until:
                raise NotReady(f"at {self.client.host} there is still {line}; remove the cause, then run again", object=str(left[0]))
            if line != shown or now - spoken >= _LINE:
                shown, spoken = line, now
                self.progress(Passing(f"waiting for the deletion of {line}"))
            self.client.sleep(_POLL)


def _held(live: Object) -> str:
    """Return the reason why an object still exists: its finalizers, or the conditions of a namespace."""
    finalizers = live["metadata"].get("finalizers") or []
    told = conditions(live).values() if live["kind"] == "Namespace" else ()
    said = [each["message"] for each in told if each.get("status") == "True" and each.get("message")]
    held = said or ([f"held by {', '.join(finalizers)}"] if finalizers else [])
    return f" ({'; '.join(held)})" if held else ""

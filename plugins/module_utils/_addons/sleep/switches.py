# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the objects that a sleep turns down, and turn them down and up."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    CRON_JOB,
    DEPLOYMENT,
    FLUX_TREE,
    KUSTOMIZATION,
    STATEFUL_SET,
    Kind,
    Object,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME, OURS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import Switch

PULLER, JOBS, SERVICES, DATABASES, ADDONS = "controller", "jobs", "services", "databases", "add-ons"
_OF_BACKUPS = f"{NAME}=backup"
_SKIP = "argocd.argoproj.io/skip-reconcile"  # Argo CD's user guide, "Skip Application Reconcile"


@dataclass(frozen=True)
class Scope:
    """``namespace``: that of the services. ``servers``: those of databases and other servers. ``drill``: that of a drill's copies.

    ``puller``: the object by which Flux or Argo CD applies the services. ``addons``: Deployments in kube-system that keep a single pod.
    """

    namespace: str
    servers: Sequence[str] = ()
    drill: str = ""
    puller: Mapping[str, str] | None = None
    addons: Sequence[str] = ()

    @property
    def namespaces(self) -> list[str]:
        return list(dict.fromkeys([self.namespace, *self.servers]))


def find(client: Client, scope: Scope) -> list[Switch]:
    """Return what is turned up now. So whatever a person has stopped or suspended is no part of the sleep, and stays as it is in the morning."""
    found = {str(one): one for turn, live in _objects(client, scope) if (one := _switch(turn, live)).awake > one.asleep}
    return list(found.values())


def read(client: Client, switch: Switch) -> Object | None:
    kind = client.kind(switch.api_version, switch.kind)
    return client.get(kind, switch.namespace, switch.name) if kind else None


def turn_down(client: Client, switches: Iterable[Switch]) -> list[Switch]:
    """Return those that changed. An autoscaler leaves a workload without pods alone."""
    due = [one for one in switches if (live := read(client, one)) and _level(live) > one.asleep]
    return [one for one in due if _set(client, one, one.asleep)]


def turn_up(client: Client, switches: Iterable[Switch]) -> list[Switch]:
    """Return those that changed. An object that somebody has turned up meanwhile keeps its value."""
    due = [one for one in switches if (live := read(client, one)) and _level(live) <= one.asleep]
    return [one for one in due if _set(client, one, one.awake)]


def released_down(client: Client, scope: Scope, since: datetime) -> set[tuple[str, str, str]]:
    """Return kind, namespace and name of each object that a release since then has suspended or left without pods. The morning must not undo that."""
    now = history.current(history.read(client, scope.namespace, scope.namespace))
    manifests = now.manifests if now and now.created and datetime.fromisoformat(now.created) >= since else ()
    turned = (each for each in manifests if each["kind"] in (DEPLOYMENT.kind, STATEFUL_SET.kind, CRON_JOB.kind))
    return {(each["kind"], scope.namespace, each["metadata"]["name"]) for each in turned if not _level(each)}


def _objects(client: Client, scope: Scope) -> Iterator[tuple[str, Object]]:
    places = [(JOBS, CRON_JOB, scope.namespace, OURS), *((JOBS, CRON_JOB, namespace, _OF_BACKUPS) for namespace in scope.namespaces)]
    places += [(SERVICES, kind, scope.namespace, OURS) for kind in (DEPLOYMENT, STATEFUL_SET)]
    places += [(DATABASES, kind, namespace, PART_OF) for namespace in scope.servers for kind in (DEPLOYMENT, STATEFUL_SET)]
    if scope.puller:
        yield PULLER, _puller(client, Switch(PULLER, **{key: scope.puller[key] for key in ("api_version", "kind", "namespace", "name")}, awake=1, asleep=0))
        if scope.puller["kind"] == KUSTOMIZATION.kind:  # those of the services work on without the one that has created them
            yield from ((PULLER, live) for live in client.find(KUSTOMIZATION, scope.puller["namespace"], f"{FLUX_TREE}={scope.puller['name']}"))
    for place, found in zip(places, client.map(lambda place: client.find(*place[1:]), places), strict=True):
        yield from ((place[0], live) for live in primaries.with_primaries(found, primaries.lookup(client, place[2])))
    yield from ((ADDONS, live) for name in scope.addons if (live := client.get(DEPLOYMENT, "kube-system", name)))


def _puller(client: Client, wanted: Switch) -> Object:
    live = read(client, wanted)
    if live is None:
        raise InvalidInput(
            f"the environment uses GitOps (slipway_tree), and its controller would start the services again. It can't be paused, because {wanted} "
            "does not exist: apply flux.yaml or argocd.yaml of the environment's folder (docs/deliver/gitops.md)"
        )
    return live


def _switch(turn: str, live: Object) -> Switch:
    return Switch(turn, live["apiVersion"], live["kind"], live["metadata"]["namespace"], live["metadata"]["name"], _level(live), int(turn == ADDONS))


def _level(live: Object) -> int:
    if live["apiVersion"] == DEPLOYMENT.api_version:
        return int(live["spec"].get("replicas", 1))
    return int(not live["spec"].get("suspend") and (live["metadata"].get("annotations") or {}).get(_SKIP) != "true")


def _set(client: Client, switch: Switch, level: int) -> bool:
    kind: Kind | None = client.kind(switch.api_version, switch.kind)
    assert kind is not None
    try:
        if switch.api_version == DEPLOYMENT.api_version:
            # As an autoscaler does, so that the next release may set another number.
            client.merge(kind, switch.namespace, f"{switch.name}/scale", {"spec": {"replicas": level}})
        elif switch.kind == "Application":
            client.merge(kind, switch.namespace, switch.name, {"metadata": {"annotations": {_SKIP: None if level else "true"}}})
        else:
            client.merge(kind, switch.namespace, switch.name, {"spec": {"suspend": None if level else True}})
    except NotFound:
        return False
    return True

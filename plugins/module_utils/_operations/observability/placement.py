# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a cluster can take the programs of the role observability: their namespaces, volumes and nodes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ENFORCE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import of as labels_of

OWNER = "slipway.platform/observes"
"""Annotation of the namespaces: the environment, and the namespace of its services."""

_WORKLOADS = (kinds.POD, kinds.CRON_JOB, kinds.DEPLOYMENT, kinds.STATEFUL_SET, kinds.DAEMON_SET)
_DEFAULT = ("storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class")
_USUAL = "standard"
_ARCHITECTURE = "kubernetes.io/arch"
_PASSING = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")
"""Taints by which Kubernetes marks a node that starts, or that is in trouble."""
_ANOTHER = "write another observability_namespace"


@dataclass(frozen=True)
class PlacementSpec:
    """``stores``: the StatefulSets with a volume. ``own_class``: the class that came with the cluster. ``grows``: it starts nodes when pods wait.

    ``owner``: the value of ``OWNER``; empty if the cluster has no other environments.
    """

    namespace: str
    architecture: str
    stores: Sequence[str] = ()
    storage_class: str = ""
    own_class: str = ""
    grows: bool = False
    owner: str = ""
    node_selector: Mapping[str, str] = field(default_factory=dict)
    tolerations: Sequence[Mapping[str, Any]] = ()

    @property
    def levels(self) -> dict[str, str]:
        """The namespaces with their levels of Pod Security."""
        return {self.namespace: "restricted", f"{self.namespace}-agents": "privileged"}

    @property
    def runnable(self) -> dict[str, str]:
        """The labels of the nodes that can run the images."""
        return {"kubernetes.io/os": "linux", _ARCHITECTURE: self.architecture}


@dataclass(frozen=True)
class ClusterResources:
    """``inside``: the workloads and claims in ``namespaces``. ``volumes`` are only read if no class has the wanted name."""

    namespaces: Sequence[Object] = ()
    inside: Sequence[Object] = ()
    classes: Sequence[Object] = ()
    volumes: Sequence[Object] = ()
    nodes: Sequence[Object] = ()


@dataclass(frozen=True)
class Placement:
    """``storage_classes``: by store; None leaves the choice to the cluster. ``runnable``: see ``PlacementSpec``."""

    storage_classes: dict[str, str | None]
    runnable: dict[str, str]
    warnings: list[str]
    changed: bool = False


def read(client: Client, wanted: PlacementSpec) -> ClusterResources:
    """Read the facts for ``place``."""
    namespaces = [live for name in wanted.levels if (live := client.get(kinds.NAMESPACE, None, name))]
    lists = client.map(lambda each: client.find(*each), [(kind, _name(live)) for live in namespaces for kind in (*_WORKLOADS, kinds.CLAIM)])
    classes = client.find(kinds.STORAGE_CLASS) if wanted.stores else []
    volumes = client.find(kinds.VOLUME) if wanted.stores and wanted.storage_class not in ("", *map(_name, classes)) else []
    return ClusterResources(namespaces, [live for each in lists for live in each], classes, volumes, client.find(kinds.NODE))


def place(wanted: PlacementSpec, found: ClusterResources | None) -> Placement:
    """Return the place of the programs, or raise ``InvalidInput`` with all obstacles. ``found``: None for a cluster that does not exist yet."""
    if found is None:
        return Placement(dict.fromkeys(wanted.stores, wanted.storage_class or wanted.own_class or None), wanted.runnable, [])
    foreign = [text for live in found.namespaces if (text := _foreign(wanted, live, found.inside))]
    stores = {name: _store(wanted, found, name) for name in ([] if foreign else wanted.stores)}
    obstacles = [*foreign, *dict.fromkeys(each.obstacle for each in stores.values() if each.obstacle), *_no_node(wanted, found.nodes)]
    if obstacles:
        raise InvalidInput("\n".join(obstacles))
    warnings = [*dict.fromkeys(each.warning for each in stores.values() if each.warning), *_unread_nodes(wanted, found.nodes)]
    return Placement({name: each.storage_class for name, each in stores.items()}, wanted.runnable, warnings)


# -- namespaces


def _foreign(wanted: PlacementSpec, namespace: Object, inside: Sequence[Object]) -> str:
    """Return why a namespace can't be ours, or "". An administrator may have created an empty one for us."""
    name, labels = _name(namespace), labels_of(namespace)
    owner = (namespace["metadata"].get("annotations") or {}).get(OWNER)
    if owner and wanted.owner and owner != wanted.owner:
        return (
            f"the namespace {name} observes the environment {owner}, not {wanted.owner}: set aws_cluster_environment, which gives "
            "each environment of a cluster its own namespaces and gateway (docs/environments/own-cluster.md). "
            f"If you renamed this environment, run: kubectl annotate namespace {name} {OWNER}-"
        )
    ours = ApplySet("observability", wanted.namespace).id
    if labels.get(PART_OF) == ours:
        return ""
    workloads = [live for live in inside if live["metadata"]["namespace"] == name and live["kind"] != kinds.CLAIM.kind]
    others = sorted(f"{live['kind']} {_name(live)}" for live in workloads if labels_of(live).get(PART_OF) != ours)
    if others:
        return f"the namespace {name} is in use ({_some(others)}), and Slipway's network policies would cut its pods off: {_ANOTHER}"
    if (level := labels.get(ENFORCE, wanted.levels[name])) != wanted.levels[name]:
        return f"the namespace {name} enforces Pod Security {level}, but Slipway sets {wanted.levels[name]}: remove its label {ENFORCE}, or {_ANOTHER}"
    return ""


# -- volumes


@dataclass(frozen=True)
class _Store:
    storage_class: str | None = None
    obstacle: str = ""
    warning: str = ""


def _store(wanted: PlacementSpec, found: ClusterResources, name: str) -> _Store:
    """Choose the class of a store. Kubernetes changes neither that of a StatefulSet nor that of a claim."""
    live = {(each["kind"], _name(each)): each["spec"] for each in found.inside if each["metadata"]["namespace"] == wanted.namespace}
    running, claim = live.get(("StatefulSet", name)), live.get((kinds.CLAIM.kind, f"data-{name}-0"))
    named, fixed = wanted.storage_class, running["volumeClaimTemplates"][0]["spec"] if running else claim
    if fixed is None:
        return _new_store(wanted, found)
    used = (claim or fixed).get("storageClassName")
    if named in ("", used, fixed.get("storageClassName") if running else used):
        return _Store(fixed.get("storageClassName"))
    differs = f"observability_storage_class is {named}, but the volume of {name} has {used or 'no class'}"
    start_anew = f"kubectl --namespace {wanted.namespace} delete --ignore-not-found statefulset/{name} pvc/data-{name}-0"
    text = f"{differs}: remove the setting, or delete its data: {start_anew}"
    return _Store(obstacle=text) if running else _Store(used, warning=text)


def _new_store(wanted: PlacementSpec, found: ClusterResources) -> _Store:
    names, named = sorted(map(_name, found.classes)), wanted.storage_class
    remedy = f"write one of {_some(names, 10)}" if names else "install a provisioner of volumes with a class"
    if named:
        # Volumes that an administrator created by hand may name a class that does not exist.
        known = {*names, wanted.own_class, *(each["spec"].get("storageClassName") for each in found.volumes)}
        return _Store(named) if named in known else _Store(obstacle=f"observability_storage_class is {named}, but the cluster has no such class: {remedy}")
    defaults = [each for each in found.classes if "true" in map((each["metadata"].get("annotations") or {}).get, _DEFAULT)]
    if defaults:
        # Kubernetes takes the newest, too: https://kubernetes.io/docs/concepts/storage/storage-classes/#default-storageclass
        return _Store(_name(max(sorted(defaults, key=_name), key=lambda each: each["metadata"].get("creationTimestamp", ""))))
    if wanted.own_class:
        return _Store(wanted.own_class)
    if _USUAL in names:
        return _Store(_USUAL, warning=f"the cluster has no default StorageClass, so metrics and logs get {_USUAL}: write observability_storage_class")
    if names:
        return _Store(obstacle=f"the cluster has no default StorageClass for metrics and logs: in observability_storage_class, {remedy}")
    return _Store(obstacle=f'the cluster has no StorageClass, but metrics and logs need volumes: {remedy}, or write observability_profile: "off"')


# -- nodes


def _no_node(wanted: PlacementSpec, nodes: Sequence[Object]) -> Iterator[str]:
    if wanted.grows or not nodes:
        return
    runnable = [node for node in nodes if wanted.runnable.items() <= labels_of(node).items()]
    chosen = [node for node in runnable if wanted.node_selector.items() <= labels_of(node).items()]
    taints = [[taint for taint in (node.get("spec") or {}).get("taints") or () if _repels(taint, wanted.tolerations)] for node in chosen]
    if not runnable:
        theirs = sorted({_platform(labels_of(node)) for node in nodes})
        yield f"this machine builds images for {_platform(wanted.runnable)}, but the nodes are {_some(theirs)}: set slipway_architecture to theirs"
    elif not chosen:
        labels = ", ".join(f"{key}={value}" for key, value in wanted.node_selector.items())
        yield f"no node of {_platform(wanted.runnable)} has the labels {labels}: correct observability_node_selector"
    elif all(taints):
        keys = sorted({taint["key"] for each in taints for taint in each})
        yield f"each node for metrics and logs has a taint ({_some(keys)}): add to observability_tolerations an item such as {{key: <taint>, operator: Exists}}"


def _repels(taint: Mapping[str, Any], tolerations: Sequence[Mapping[str, Any]]) -> bool:
    """Source: https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/"""
    if taint["effect"] == "PreferNoSchedule" or taint["key"].startswith(_PASSING):
        return False
    return not any(
        (each.get("effect") or taint["effect"]) == taint["effect"]
        and (each.get("key") or taint["key"]) == taint["key"]
        and (each.get("operator") == "Exists" or (each.get("value") or "") == taint.get("value", ""))
        for each in tolerations
    )


def _unread_nodes(wanted: PlacementSpec, nodes: Sequence[Object]) -> Iterator[str]:
    if others := sorted(_name(node) for node in nodes if not wanted.runnable.items() <= labels_of(node).items()):
        yield f"the log agent runs only on {_platform(wanted.runnable)}, so logs of pods on these nodes are not collected: {_some(others)}"


def _platform(labels: Mapping[str, str]) -> str:
    return f"{labels.get('kubernetes.io/os', 'unknown')}/{labels.get(_ARCHITECTURE, 'unknown')}"


def _name(live: Object) -> str:
    return str(live["metadata"]["name"])


def _some(texts: Sequence[str], most: int = 3) -> str:
    return ", ".join(texts[:most]) + (f" and {len(texts) - most} more" if len(texts) > most else "")

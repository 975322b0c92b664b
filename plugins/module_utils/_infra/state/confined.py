# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit a revision without a seal to the objects that a developer could have applied alone.

All other objects are guarded: the Namespace, its quota and limits, the policies of the mesh, and everything elsewhere.
Such a revision gets them as they run, so a run that applies it neither creates, changes nor prunes one.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, mesh, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF, ApplySet, Scope
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    BY_NAME,
    NAMESPACE,
    Key,
    Object,
    split_api_version,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ownership import settled

OF_DEVELOPERS = frozenset(
    (
        *("ConfigMap", "PersistentVolumeClaim", "Service", "ServiceAccount"),
        *("Deployment.apps", "StatefulSet.apps", "CronJob.batch", "Job.batch"),
        *("HorizontalPodAutoscaler.autoscaling", "PodDisruptionBudget.policy", "NetworkPolicy.networking.k8s.io"),
        *("HTTPRoute.gateway.networking.k8s.io", "ListenerRuleConfiguration.gateway.k8s.aws"),
        "Route.route.openshift.io",
    )
)
"""The kinds that Slipway makes for services, and that a developer may write."""
_GUARDED = (BY_NAME["LimitRange"], BY_NAME["ResourceQuota"], mesh.AUTHENTICATION, mesh.AUTHORIZATION)
"""The other kinds that it makes in their namespace."""
_SERVING = ("CronJob", "Deployment", "HTTPRoute", "Route", "Service", "StatefulSet")


@dataclass(frozen=True)
class LeftOut:
    """``key``: None without a valid kind, name or labels. ``is_usual``: Slipway makes such guarded objects here."""

    key: Key | None
    is_usual: bool = False

    def __str__(self) -> str:
        return printable(str(self.key))[:120] if self.key else "an object without a valid kind, name or labels"

    def may_replace(self, pruned: Collection[tuple[str, str]]) -> bool:
        """``pruned``: kinds and names. An unusual object, such as a DaemonSet or a List, may stand for any."""
        if self.key and (self.key.kind, self.key.name) in pruned:
            return True
        return not self.is_usual and any(kind in _SERVING for kind, _ in pruned)


@dataclass(frozen=True)
class Confined:
    """``changed``: the names of the objects that differ from the stored ones, for people.

    ``left_out``: the stored objects that don't count at all.
    """

    manifests: tuple[Object, ...]
    changed: tuple[str, ...]
    left_out: tuple[LeftOut, ...]


def guarded(manifests: Iterable[Any], namespace: str) -> list[Any]:
    """Return the manifests that a developer could not have applied."""
    return [each for each in manifests if not _is_developers(each, namespace)]


def is_usual(manifests: Iterable[Any], namespace: str) -> bool:
    """Tell whether the guarded manifests are such as Slipway makes. In a new cluster, none runs to compare with."""

    def usual(manifest: Object) -> bool:
        key = _key(manifest, namespace)
        if key == Key("", NAMESPACE.kind, "", namespace):
            restricted = labels.of(manifest).get(labels.ENFORCE) == "restricted"
            return restricted and manifest["metadata"].keys() == {"name", "labels"}
        return _is_usual(key, namespace)

    found = guarded(manifests, namespace)
    valid = all(_is_manifest(each) and usual(each) for each in found)
    return valid and any(each["kind"] == NAMESPACE.kind for each in found)


def running(client: Client, group: ApplySet, space: Object) -> dict[Key, Object]:
    """Return the guarded members of a set. ``space``: its Namespace.

    Developers can write the set's parent, so Slipway's own kinds count without it. A user who may not list a kind
    can't prune it either.
    """
    scope = Scope(frozenset(kind.group_kind for kind in _GUARDED), frozenset([group.namespace]))
    with suppress(Conflict, Denied):  # an apply reports these
        scope |= group.read(client) or scope
    known = {NAMESPACE.group_kind, *(OF_DEVELOPERS if len(scope.namespaces) == 1 else ())}

    def members(kind: str) -> Iterable[Object]:
        with suppress(Denied):
            return group.members(client, Scope(frozenset([kind]), scope.namespaces), _GUARDED).values()
        return ()

    found = [each for listed in client.map(members, sorted(scope.group_kinds - known)) for each in listed]
    found += [space] if labels.of(space).get(PART_OF) == group.id else []
    return {_key(each, ""): each for each in guarded(found, group.namespace) if _lasts(each)}


def confine(manifests: Sequence[Any], group: ApplySet, live: Mapping[Key, Object]) -> Confined:
    """Return the manifests with the guarded objects as they are ``live``."""
    kept, left_out, left = [], list[LeftOut](), dict(live)
    for manifest in manifests:
        if _is_developers(manifest, group.namespace):
            kept.append(manifest)
        elif not _is_manifest(manifest):
            left_out.append(LeftOut(None))
        elif (key := _key(manifest, group.namespace, live)) not in left:
            left_out.append(LeftOut(key, _is_usual(key, group.namespace)))
        elif manifest["kind"] != "Secret" and settled(group.member(manifest), left[key], MANAGER):
            kept.append(manifest)
            del left[key]
    changed = tuple(sorted({*map(str, left_out), *map(str, left)}))
    return Confined((*kept, *(_as_it_runs(left[key]) for key in sorted(left))), changed, tuple(left_out))


def _is_usual(key: Key, namespace: str) -> bool:
    return key.namespace == namespace and any((key.group, key.kind) == (one.group, one.kind) for one in _GUARDED)


def _is_manifest(value: Any) -> bool:
    """Names and labels become paths, in requests and in the tree of render.yml."""
    metadata = value.get("metadata") if isinstance(value, dict) else None
    if not isinstance(metadata, dict) or not isinstance(marks := metadata.get("labels") or {}, dict):
        return False
    texts = (value.get("apiVersion"), value.get("kind"), metadata.get("name"), metadata.get("namespace") or "")
    if not all(isinstance(each, str) for each in (*texts, *marks.values())):
        return False
    return not any(map(values.label_value, marks.values()))


def _is_developers(manifest: Any, namespace: str) -> bool:
    if not _is_manifest(manifest):
        return False
    key = _key(manifest, namespace)
    kind = f"{key.kind}.{key.group}" if key.group else key.kind
    valid = "." not in key.kind and not values.object_name(key.name)
    return valid and kind in OF_DEVELOPERS and key.namespace == namespace


def _key(manifest: Object, namespace: str, live: Iterable[Key] = ()) -> Key:
    """``namespace``: that of a manifest which names none, unless it is ``live`` outside of namespaces."""
    metadata = manifest["metadata"]
    wide = Key(split_api_version(manifest["apiVersion"])[0], manifest["kind"], "", metadata["name"])
    if wide.kind == NAMESPACE.kind or wide in live:
        return wide
    return Key(wide.group, wide.kind, metadata.get("namespace") or namespace, wide.name)


def _lasts(live: Object) -> bool:
    """Controllers pass the set's label on to their objects, and a rollout makes its own again."""
    passing = live["metadata"].get("ownerReferences") or live["metadata"].get("deletionTimestamp")
    return not passing and labels.of(live).get(labels.COMPONENT) != labels.NEXT


def _as_it_runs(live: Object) -> Object:
    """Return a manifest that changes nothing. It has no Secret's data, and only the annotations of earlier applies."""
    metadata, applies = live["metadata"], live["metadata"].get("managedFields") or ()
    fields = [each.get("fieldsV1") or {} for each in applies if each["operation"] == "Apply"]
    owned = {key for each in fields for key in each.get("f:metadata", {}).get("f:annotations", ())}
    annotations = metadata.get("annotations") or {}
    kept = {
        "name": metadata["name"],
        "namespace": metadata.get("namespace"),
        "labels": {key: value for key, value in labels.of(live).items() if key not in (PART_OF, labels.NAMESPACE_NAME)},
        "annotations": {key: value for key, value in annotations.items() if f"f:{key}" in owned},
    }
    left_out = ("status", {"Secret": "data", NAMESPACE.kind: "spec"}.get(live["kind"]))
    content = {key: value for key, value in live.items() if key not in left_out}
    return content | {"metadata": {key: value for key, value in kept.items() if value}}

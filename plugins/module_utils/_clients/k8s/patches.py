# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change rendered objects by the patches of an inventory. Pure functions; ``patch_rules.py`` says what is refused.

A patch is a JSON merge patch (RFC 7386), except that lists of named items are merged item by item.
Applying a patch a second time changes nothing.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, patch_rules
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patch_rules import CONTAINER_LISTS, POD, identity

Option = Iterable[Mapping[str, Any]] | None
_WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob")
_PLACEMENT = ("nodeSelector", "tolerations")


@dataclass(frozen=True)
class Patch:
    """An item of the option ``patches``. An empty ``name``, ``service`` or ``process`` matches all.

    ``title``: its place in the inventory. ``set``: the set of objects that it is for; "" for the services.
    """

    title: str
    kind: str
    merge: Mapping[str, Any]
    set: str = ""
    name: str = ""
    service: str = ""
    process: str = ""

    @property
    def kinds(self) -> tuple[str, ...]:
        """The kinds of the objects that it can change."""
        return (POD, *_WORKLOADS) if self.kind == POD else (self.kind,)

    def part_of(self, manifest: Object) -> Object | None:
        """Return the object or its pod template if the patch is for it."""
        own_labels = labels.of(manifest)
        has_pod = manifest["kind"] in _WORKLOADS
        process = labels.process(labels.of(labels.template(manifest)) if has_pod else own_labels)
        name, service = manifest["metadata"]["name"], own_labels.get(labels.INSTANCE)
        wanted = ((self.name, name), (self.service, service), (self.process, process))
        if any(value and value != actual for value, actual in wanted):
            return None
        if self.kind == POD and has_pod:
            return labels.template(manifest)
        return manifest if manifest["kind"] == self.kind else None


def read(items: Option) -> tuple[Patch, ...]:
    """Convert the option ``patches``. Raises ``InvalidInput`` for a change that no patch may make."""
    patches = []
    for index, item in enumerate(items or ()):
        given = {key: value for key, value in item.items() if value is not None}
        patch = Patch(**{"title": f"patches[{index}]", **given})
        patch_rules.check(patch.kind, patch.merge, patch.title)
        patches.append(patch)
    return tuple(patches)


def of_set(patches: Iterable[Patch], name: str) -> list[Patch]:
    return [patch for patch in patches if patch.set == name]


def applied(patches: Sequence[Patch], manifest: Object) -> Object:
    """Return the object with all patches that are for it, in their order. The given object stays as it is."""
    if not patches:
        return manifest
    patched = deepcopy(manifest)
    for patch in patches:
        if (part := patch.part_of(patched)) is not None:
            part.update(_merged(part, patch.merge))
    return patched


def for_set(option: Option, name: str, manifests: Sequence[Object]) -> tuple[list[Object], list[str]]:
    """Return the patched objects of a set, and the warnings about its patches."""
    patches = of_set(read(option), name)
    return [applied(patches, manifest) for manifest in manifests], list(warnings(patches, manifests))


def placement(pod: Mapping[str, Any]) -> Object:
    """Return the fields of a pod's spec that choose its nodes. An affinity to other pods is left out."""
    fields = {key: pod[key] for key in _PLACEMENT if pod.get(key)}
    of_nodes = (pod.get("affinity") or {}).get("nodeAffinity")
    return fields | ({"affinity": {"nodeAffinity": of_nodes}} if of_nodes else {})


def placement_in_set(option: Option, name: str, workload: str) -> Object:
    """Return the ``placement`` that the patches of a set give to the pods of this workload."""
    pod = {"kind": POD, "metadata": {"name": workload}, "spec": {}}
    return placement(applied(of_set(read(option), name), pod)["spec"])


def differences(before: Any, after: Any, path: str = "") -> Iterator[tuple[str, Any, Any]]:
    """Yield the path of each value that differs, and both values. None stands for a missing one."""
    if isinstance(before, Mapping) and isinstance(after, Mapping):
        for key in sorted({*before, *after}):
            yield from differences(before.get(key), after.get(key), f"{path}.{key}" if path else key)
    elif _is_merged_by_items(before) and _is_merged_by_items(after):
        old_items, new_items = ({identity(item): item for item in items} for items in (before, after))
        for name in old_items | new_items:
            yield from differences(old_items.get(name), new_items.get(name), f"{path}[{name[0]}]")
    elif before != after:
        yield path, before, after


def _is_merged_by_items(value: Any) -> bool:
    return isinstance(value, list) and bool(value) and all(map(identity, value))


def warnings(patches: Iterable[Patch], manifests: Sequence[Object]) -> Iterator[str]:
    """Name each patch without effect. It is no error: an inventory also serves earlier and later versions."""
    for patch in patches:
        parts = [part for part in map(patch.part_of, manifests) if part is not None]
        if not parts:
            kinds = sorted({manifest["kind"] for manifest in manifests})
            choice = "" if patch.kind in (POD, *kinds) else f"; the kinds are {', '.join([*kinds, POD])}"
            yield f"{patch.title} matches no {patch.kind}: correct its target, or remove it{choice}"
        elif patch.kind == POD:
            existing = {name for part in parts for name in _containers(part)}
            for name in sorted(_containers(patch.merge) - existing):
                yield f"{patch.title} matches no container {name}: write one of {', '.join(sorted(existing))}"


def _containers(pod: Mapping[str, Any]) -> set[str]:
    spec = pod.get("spec") or {}
    containers = [container for key in CONTAINER_LISTS for container in spec.get(key) or ()]
    return {container["name"] for container in containers}


def _merged(current: Any, change: Any) -> Any:
    if _is_merged_by_items(change):
        return _merged_list(current, change)
    if not isinstance(change, Mapping):
        return deepcopy(change)
    merged = dict(current) if isinstance(current, Mapping) else {}
    for key, value in change.items():
        if value is None:
            merged.pop(key, None)
        elif key not in CONTAINER_LISTS:
            merged[key] = _merged(merged.get(key), value)
        elif key in merged:
            merged[key] = _merged_containers(merged[key], value)
    return merged


def _merged_containers(current: list[Object], changes: list[Object]) -> list[Object]:
    """A new container would need an image. The pods of one service have different containers, so none is added."""
    by_name = {change["name"]: change for change in changes}
    return [_merged(container, by_name.get(container["name"], {})) for container in current]


def _merged_list(current: Any, changes: list[Any]) -> list[Any]:
    items = list(current) if isinstance(current, list) else []
    places = {identity(item): place for place, item in enumerate(items)}
    for change in changes:
        if (place := places.get(identity(change))) is None:
            items.append(_merged({}, change))
        else:
            items[place] = _merged(items[place], change)
    return items

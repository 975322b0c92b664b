# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workloads: the topmost objects that make pods, and pods that nothing of the kind makes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object, pod_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import MANAGED
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import has_ended

KINDS = ("Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job", "ReplicaSet", "Pod")


def named(one: Object) -> str:
    """Return ``Kind namespace/name``, the subject of a fact."""
    metadata = one["metadata"]
    return f"{one['kind']} {metadata['namespace']}/{metadata['name']}" if metadata.get("namespace") else f"{one['kind']} {metadata['name']}"


def dig(value: object, *keys: str) -> Object:
    """Return the dictionary below these keys, or an empty one."""
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value if isinstance(value, dict) else {}


@dataclass(frozen=True)
class Workload:
    """``pods``: those that have not ended and are not ending.

    ``siblings``: the ReplicaSets or pods of the same foreign controller, itself too, as of an Argo Rollout.
    """

    object: Object
    pods: list[Object] = field(default_factory=list)
    siblings: list[Workload] = field(default_factory=list, repr=False, compare=False)

    def __str__(self) -> str:
        return named(self.object)

    @property
    def kind(self) -> str:
        return str(self.object["kind"])

    @property
    def name(self) -> str:
        return str(self.object["metadata"]["name"])

    @property
    def namespace(self) -> str:
        return str(self.object["metadata"]["namespace"])

    @property
    def template(self) -> Object:
        return pod_of(self.object | {"kind": self.kind}) or {}

    @property
    def labels(self) -> dict[str, str]:
        """The labels of its pods."""
        return dig(self.template, "metadata", "labels")

    @property
    def spec(self) -> Object:
        """The specification of its pods."""
        return dig(self.template, "spec")

    @property
    def containers(self) -> list[Object]:
        """All containers, the init containers last."""
        return [*(self.spec.get("containers") or []), *(self.spec.get("initContainers") or [])]

    @property
    def replicas(self) -> int:
        return int(dig(self.object, "spec").get("replicas", 1))

    @property
    def group(self) -> list[Workload]:
        """The workloads that stand in for each other."""
        return self.siblings or [self]

    @property
    def images(self) -> list[str]:
        return list(dict.fromkeys(one.get("image", "") for one in self.containers))

    @property
    def volumes(self) -> list[Object]:
        return list(self.spec.get("volumes") or [])

    @property
    def claims(self) -> list[str]:
        """The names of the claims that its template mounts."""
        return [name for one in self.volumes if (name := dig(one, "persistentVolumeClaim").get("claimName"))]

    @property
    def claim_templates(self) -> list[Object]:
        return list(dig(self.object, "spec").get("volumeClaimTemplates") or [])

    @property
    def ours(self) -> bool:
        """Whether Slipway manages it."""
        found = dig(self.object, "metadata", "labels") | self.labels
        return found.get(MANAGED) == "slipway" or any(key.startswith("slipway.platform/") for key in found)

    @property
    def lasting(self) -> bool:
        """Whether its pods run until they are stopped."""
        return bool(self.spec.get("restartPolicy", "Always") == "Always")


def workloads(by_kind: Mapping[str, Sequence[Object]]) -> list[Workload]:
    """Return the workloads of a namespace. An object whose owner is not among these, such as the pod of an operator, is a workload itself."""
    objects = {(one["kind"], one["metadata"]["name"]): one for kind in KINDS for one in by_kind.get(kind, ())}
    found: dict[tuple[str, str], Workload] = {}
    for key, one in objects.items():
        if _over(one):
            continue
        top = key
        for _ in KINDS:  # owners can form a circle
            top = above if (above := owner(objects[top])) in objects else top
        workload = found.setdefault(top, Workload(objects[top]))
        if one["kind"] == "Pod":
            workload.pods.append(one)
    groups: dict[tuple[str, ...], list[Workload]] = {}
    for each in found.values():
        if each.kind in ("ReplicaSet", "Pod") and owner(each.object)[0]:
            groups.setdefault((each.kind, *owner(each.object)), []).append(each)
    for group in groups.values():
        for each in group:
            each.siblings.extend(group)
    return list(found.values())


def owner(one: Object) -> tuple[str, str]:
    """Return the kind and name of an object's controller; both are empty without one."""
    return next(((each["kind"], each["name"]) for each in one["metadata"].get("ownerReferences") or [] if each.get("controller")), ("", ""))


def _over(one: Object) -> bool:
    status = dig(one, "status")
    ended = one["kind"] == "Job" and has_ended(one)
    replaced = one["kind"] == "ReplicaSet" and owner(one)[0] and dig(one, "spec").get("replicas") == 0
    replaced = replaced or (primaries.is_target(one) and dig(one, "spec").get("replicas") == 0)  # Flagger's copy serves
    return bool(one["metadata"].get("deletionTimestamp") or status.get("phase") in ("Succeeded", "Failed") or ended or replaced)

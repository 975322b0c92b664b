# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which claim stands behind each volume, and create the claims. Volumes with the same id are one, unless each has a claim already."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID, share
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import processes, quantity
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest, short_name
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.pod import VOLUME_SIZE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Resource, Workload

KIND = "PersistentVolumeClaim"
Existing = Mapping[str, Manifest] | None
"""The claims of the namespace by name, or None if they are unknown."""
_UNKNOWN = "volumes with the same id use the claim {}, even if one has a claim of its own already; set `existing`, so that each keeps its data"


def existing(where: Mapping[str, Any] | None, namespace: str, workloads: Sequence[Workload]) -> Existing:
    """Read the claims, if a volume has an id. The tree comes first, because a cluster that pulls it may be behind it or out of reach."""
    if not where or not any(resource.id for workload in workloads for resource in workload.of_type("volume")):
        return None
    tree, kubeconfig = (Path(where[key]) if where.get(key) else None for key in ("tree", "kubeconfig"))
    if tree and (tree / "kustomization.yaml").exists():
        found = [each for file in sorted(tree.rglob(f"{KIND.lower()}.yaml")) for each in _yaml.read_all(read_file(file, MANIFESTS), str(file), MANIFESTS)]
    else:
        found = _in_cluster(kubeconfig, namespace) if kubeconfig and kubeconfig.exists() else []
    return {each["metadata"]["name"]: each for each in found if each}


def _in_cluster(kubeconfig: Path, namespace: str) -> list[Manifest]:
    # Loading Kubernetes' client takes longer than rendering 50 services, and few renderings need it.
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import client

    return client.Client.open(kubeconfig).find(CLAIM, namespace)


def assign(found: Sequence[Context], there: Existing) -> tuple[list[Context], list[str]]:
    """Return the contexts with their claims, and warnings."""
    volumes: dict[str, tuple[Context, Resource]] = {}
    for context in found:
        for resource in context.persistent:
            if volumes.setdefault(name := f"{context.origin}-{resource.name}", (context, resource))[0] is not context:
                raise InvalidInput(f"two services create the same {KIND} {name}; rename a service or a resource")
    recorded = {name: (each["metadata"].get("labels") or {}).get(ID, "") for name, each in (there or {}).items()}
    sharing = share({name: _id(*volume) for name, volume in volumes.items()}, recorded)
    users: dict[str, list[tuple[Context, Resource]]] = {}
    for own in sorted(volumes, key=lambda own: sharing.uses[own] != own):
        users.setdefault(sharing.uses[own], []).append(volumes[own])
    made: dict[str, dict[str, Manifest]] = {context.name: _of_stateful_sets(context) for context in found}
    for name, group in users.items():
        label = sharing.ids.get(name, "") if there is not None or len(group) > 1 else ""
        claim = _claim(name, label, group, (there or {}).get(name))
        for context, resource in group:
            made[context.name][resource.name] = claim
    unknown = [_UNKNOWN.format(name) for name, group in users.items() if there is None and len(group) > 1]
    return [replace(context, claims=made[context.name]) if made[context.name] else context for context in found], [*sharing.warnings, *unknown]


def template(context: Context, written: Mapping[str, Any]) -> Manifest:
    """Create the specification of the claims for an item of a team's ``volumeClaimTemplates``."""
    is_shared = "ReadWriteMany" in written["spec"].get("accessModes", ())
    size = {"size": str(written["spec"]["resources"]["requests"]["storage"])}
    resource = Resource(written["metadata"]["name"], "volume", "shared" if is_shared else None, None, size)
    spec: Manifest = _claim("", "", [(context, resource)], None)["spec"]
    return spec


def _of_stateful_sets(service: Context) -> dict[str, Manifest]:
    """Create the claims that the StatefulSets would create, so that they are saved, and can grow."""
    made: dict[str, Manifest] = {}
    if service.workload.adopted is None:
        return made
    for _, process in processes.each(service):
        owner = service.workload.adopted.workloads[process.name]
        for volume, written in pods.claim_templates(owner).items():
            for name in (f"{volume}-{owner.name}-{number}" for number in range(process.replicas)):
                if name in made or name in service.workload.resources:
                    cause = f"{owner.file}: {owner.title} would get the claim {name}, but that name is taken"
                    raise InvalidInput(f"{cause}; rename its volume", service=service.name)
                metadata, spec = service.metadata(name), template(service, written)
                made[name] = {"apiVersion": "v1", "kind": KIND, "metadata": metadata, "spec": spec}
    return made


def volumes(found: Sequence[Context]) -> list[dict[str, str]]:
    """Describe the claim of each persistent volume of each service."""
    named = [(context, resource, claim["metadata"]["name"]) for context in found for resource, claim in context.claims.items()]
    return [{"name": name, "namespace": each.settings.namespace, "claim": name, "service": each.name, "resource": resource} for each, resource, name in named]


def _id(context: Context, resource: Resource) -> str:
    """Return the id under which a volume is shared. Without the class ``shared``, it counts within the service."""
    return (resource.id if resource.resource_class == "shared" else short_name(f"{context.origin}_{resource.id}")) if resource.id else ""


def _claim(name: str, label: str, users: Sequence[tuple[Context, Resource]], live: Manifest | None) -> Manifest:
    """Create a claim. Only one node at a time can use it, unless it is shared. It has the largest size that a user asks for, and never shrinks."""
    context, resource = users[0]
    modes = ["ReadWriteMany" if resource.resource_class == "shared" else "ReadWriteOnce"]
    if live and live["spec"]["accessModes"] != modes:
        raise InvalidInput(
            f"{context.workload.file}: resources.{resource.name}: the volume {name} exists with another class, which can't change; add a volume with "
            "another name, and copy the files into it",
            service=context.name,
        )
    sizes = [quantity.kubernetes(each.params["size"]) for _, each in users if "size" in each.params]
    sizes += [str(live["spec"]["resources"]["requests"]["storage"])] if live and label else []
    size = max(sizes, key=lambda each: values.number(each) or 0, default=VOLUME_SIZE)
    metadata = context.metadata(name)
    if name != f"{context.origin}-{resource.name}":  # its service is gone
        metadata["labels"] = {key: value for key, value in metadata["labels"].items() if key not in context.selector()}
    metadata["labels"] |= {ID: label} if label else {}
    spec = {"accessModes": modes, "resources": {"requests": {"storage": size}}, **_storage_class(context, resource)}
    return {"apiVersion": "v1", "kind": KIND, "metadata": metadata, "spec": spec}


def _storage_class(context: Context, resource: Resource) -> dict[str, str]:
    name = context.settings.storage_class
    if resource.resource_class == "shared":
        name = context.settings.shared_storage_class
        if not name:
            raise InvalidInput(
                f"{context.workload.file}: resources.{resource.name}: this environment has no volumes that pods on several nodes can write to; name a "
                "StorageClass that has them in the inventory: release_settings: {shared_storage_class: ...}",
                service=context.name,
            )
    return {"storageClassName": name} if name else {}

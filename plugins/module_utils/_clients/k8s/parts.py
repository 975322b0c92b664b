# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which services a release changes. Waiting, judging and restoring all follow this rule. Pure functions.

A release consists of parts, which change independently:

    shop                    the objects of a service, and the rules that admit it in the NetworkPolicies of the services that it calls
    shop/flags              its feature flags, which people change while a new version is on its way
    ResourceQuota/services  an object of no service
"""

from __future__ import annotations

import json
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, mesh
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

PRIMARY = "-primary"
"""Flagger appends this to the name of a service in the pods that serve its users (primaries.py)."""
SECRET_VERSIONS = "slipway.platform/secret-versions"
"""Annotation of a pod template: ``name=version`` of each Secret that it reads, with commas between them."""
MIGRATION_INPUTS = "slipway.platform/migration-inputs"
"""Annotation of the pod template of a migration that names its files: a digest of all that it depends on (migrations.py)."""
MIGRATION_EFFECT = "slipway.platform/migration-effect"
"""Annotation of such a migration's Job: the same without the other settings of its pod (migration_work.py)."""
SMOKE_IMAGES = "slipway.platform/smoke-images"
"""Annotation of a service's Deployment: the images of its tests' pods, with commas between them."""


def service_of(manifest: Mapping[str, Any]) -> str:
    own = labels.of(manifest)
    name = str(own.get(labels.NAME, ""))
    return name.removesuffix(PRIMARY) if name == f"{own.get(labels.INSTANCE)}{PRIMARY}" else name


def process_of(manifest: Mapping[str, Any]) -> str:
    return str(labels.of(manifest).get(labels.PROCESS, ""))


def is_companion(manifest: Mapping[str, Any]) -> bool:
    return labels.COMPANION in labels.of(manifest)


def deployments(manifests: Iterable[Object]) -> dict[str, Object]:
    """Return the Deployment of each service by name. Those of its further processes are no services."""
    return {m["metadata"]["name"]: m for m in manifests if m["kind"] == "Deployment" and not process_of(m)}


def images_by_container(deployment: Object, manifests: Iterable[Object]) -> dict[str, str]:
    """Return the images of a service's main pods, and as ``process/container`` those that differ in a process."""
    main, program = _images(deployment), labels.template(deployment)["spec"]["containers"][0].get("image")
    lasting = [each for each in manifests if each["kind"] in ("Deployment", "StatefulSet") and process_of(each)]
    own = [each for each in lasting if service_of(each) == service_of(deployment)]
    further = [(process_of(each), *pair) for each in own for pair in _images(each).items()]
    return main | {f"{process}/{name}": image for process, name, image in further if image != main.get(name, program)}


def _images(workload: Object) -> dict[str, str]:
    spec = labels.template(workload)["spec"]
    return {each["name"]: each.get("image", "") for each in (*(spec.get("initContainers") or ()), *spec["containers"])}


def smoke_images(manifest: Object) -> list[str]:
    annotations = (manifest.get("metadata") or {}).get("annotations") or {}
    return [image for image in str(annotations.get(SMOKE_IMAGES, "")).split(",") if image]


def service_in(peer: Object) -> str:
    """Return the service of this namespace that a peer of a NetworkPolicy names, or ""."""
    return "" if "namespaceSelector" in peer else str(((peer.get("podSelector") or {}).get("matchLabels") or {}).get(labels.NAME, ""))


def callers(manifests: Iterable[Object], services: Container[str]) -> set[str]:
    """Return the services that may call one of these."""
    policies = [manifest for manifest in manifests if service_of(manifest) in services]
    return {_caller(rule) for policy in policies for rule in _rules(policy)} - {""}


def flags_of(service: str) -> str:
    return f"{service}/flags"


def part_of(manifest: Object) -> str:
    """Return the part of a manifest or of a live object."""
    service, kind, name = service_of(manifest), manifest["kind"], manifest["metadata"]["name"]
    if not service:
        return f"{kind}/{name}"
    return flags_of(service) if (kind, name) == ("ConfigMap", f"{service}-flags") else service


def changed(old: Sequence[Object], new: Sequence[Object]) -> frozenset[str]:
    """Return the parts that are added, removed or different."""
    before, after = ({(part, json.dumps(piece, sort_keys=True)) for m in each for part, piece in _pieces(m)} for each in (old, new))
    return frozenset(part for part, _ in before ^ after)


def take(base: Sequence[Object], other: Sequence[Object], parts: Container[str]) -> tuple[Object, ...]:
    """Return ``base``, with these parts as they are in ``other``."""
    callers: dict[tuple[str, str], list[Object]] = {}
    for source, taken in ((base, False), (other, True)):
        for manifest in source:
            callers.setdefault(id_of(manifest), []).extend(rule for rule in _rules(manifest) if _caller(rule) and (_caller(rule) in parts) == taken)
    chosen = [*(m for m in base if part_of(m) not in parts), *(m for m in other if part_of(m) in parts)]
    joined = [_admitting(m, callers[id_of(m)]) if _of_service(m, "NetworkPolicy") else m for m in chosen]
    return tuple(joined if changed(joined, other) else other)


@dataclass(frozen=True)
class Change:
    """The share of one run in an apply of the whole set. It replaces the manifests ``before``, and changes ``parts``.

    ``held``: the parts of other releases that have not ended. ``alone``: manual changes to the remaining parts are not repaired either.
    ``back``: the manifests are those of an earlier release. ``confirm`` raises an error once another run has taken over.
    """

    before: Sequence[Object]
    parts: frozenset[str]
    held: frozenset[str] = frozenset()
    alone: bool = False
    back: bool = False
    confirm: Callable[[], None] = lambda: None

    def owns(self, manifest: Object) -> bool:
        """Tell whether the run fails if it can't write an object. A run that changes no part only repairs, and owns all that it repairs."""
        return not self.parts or part_of(manifest) in self.parts

    def leaves(self, manifest: Object) -> bool:
        """Tell whether the run neither writes nor removes an object.

        Every run writes the NetworkPolicies of services and the gate of the mesh, since they admit other services.
        """
        if part_of(manifest) in self.parts or _of_service(manifest, "NetworkPolicy") or mesh.in_gate(manifest):
            return False
        return self.alone or part_of(manifest) in self.held or (self.back and manifest["kind"] == "Job")

    def renews(self, manifest: Object) -> bool:
        """Tell whether the run has to wait for a manifest, even if an interrupted run has applied it already."""
        return part_of(manifest) in self.parts and differs(self._earlier.get(id_of(manifest)), manifest)

    @cached_property
    def _earlier(self) -> dict[tuple[str, str], Object]:
        return {id_of(manifest): manifest for manifest in self.before}


def differs(old: Object | None, new: Object) -> bool:
    """Tell whether a change can decide if an object is ready. A workload that keeps its pods stays as good or as broken as it was."""
    return old is None or _essence(old) != _essence(new)


def _essence(manifest: Object) -> Any:
    spec = manifest.get("spec")
    if manifest["kind"] in ("Deployment", "StatefulSet", "DaemonSet") and isinstance(spec, dict):
        return spec.get("template"), spec.get("replicas")
    return spec, manifest.get("data"), manifest["metadata"].get("uid")


def id_of(manifest: Object) -> tuple[str, str]:
    return manifest["kind"], manifest["metadata"]["name"]


def _of_service(manifest: Object, kind: str) -> bool:
    return manifest["kind"] == kind and bool(service_of(manifest))


def _pieces(manifest: Object) -> Iterator[tuple[str, Any]]:
    """Yield the contents of a manifest, each with its part."""
    calls = [rule for rule in _rules(manifest) if _caller(rule)]
    yield part_of(manifest), _admitting(manifest, []) if calls else manifest
    yield from ((_caller(rule), [id_of(manifest), rule]) for rule in calls)


def _rules(manifest: Object) -> list[Object]:
    return list((manifest.get("spec") or {}).get("ingress") or []) if _of_service(manifest, "NetworkPolicy") else []


def _caller(rule: Object) -> str:
    peers = rule.get("from") or []
    return service_in(peers[0]) if len(peers) == 1 else ""


def _admitting(policy: Object, calls: Sequence[Object]) -> Object:
    """Return the policy with these rules for callers. They stand where ``score_render`` puts them, or the next run would write the policy again."""
    own = [rule for rule in _rules(policy) if not _caller(rule)]
    if [rule for rule in _rules(policy) if _caller(rule)] == list(calls):
        return policy
    scrapers = [rule for rule in own if any("matchExpressions" in peer.get("namespaceSelector", {}) for peer in rule.get("from") or [])]
    rules = [*(rule for rule in own if rule not in scrapers), *sorted(calls, key=_caller), *scrapers]
    return policy | {"spec": {key: value for key, value in policy["spec"].items() if key != "ingress"} | ({"ingress": rules} if rules else {})}

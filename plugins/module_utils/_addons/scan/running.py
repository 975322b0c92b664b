# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the images of a cluster: those of its pods, and those of workloads that have no pod now, such as cron jobs and sleeping services."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds, listing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object, pod_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import without_ended_helpers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference

_KINDS = (kinds.POD, kinds.DEPLOYMENT, kinds.STATEFUL_SET, kinds.DAEMON_SET, kinds.CRON_JOB)
_LISTS = {"containers": "containerStatuses", "initContainers": "initContainerStatuses", "ephemeralContainers": "ephemeralContainerStatuses"}
# A registry may have an image of the same name, but that is not the one that runs.
_IN_NODES = "it was loaded into the nodes, and no registry is known to have it; to scan it, push it and name it by digest"


@dataclass(frozen=True)
class Target:
    """``reference``: where to read the image; None with the ``problem`` if nowhere. ``used_by``: namespace/kind/name of workloads."""

    name: str
    used_by: tuple[str, ...]
    reference: Reference | None
    problem: str = ""


def read(client: Client, namespaces: Sequence[str]) -> list[Target]:
    """Read these namespaces, or all without any. A list that may not be read becomes a target with a problem."""
    refused = []

    def objects() -> Iterator[tuple[str, Object]]:
        for namespace in namespaces or [""]:
            for kind in _KINDS:
                try:
                    yield from ((kind.kind, each) for each in listing.each(client, kind, namespace or None))
                except Denied as error:
                    refused.append(Target(f"all {kind.plural} of {namespace or 'the cluster'}", (f"{namespace}/{kind.kind}/*",), None, error.message))

    return [*targets(objects()), *refused]


def targets(objects: Iterable[tuple[str, Object]]) -> list[Target]:
    """Return each image once. ``objects``: pods and workloads with their kinds. A tag stands for the digests that its pods run, if it has any."""
    users: dict[str, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for kind, each in objects:
        for name, running in _images({**without_ended_helpers(each), "kind": kind}):
            users[name][running].add(_user(kind, each))
    found: dict[tuple[str, Reference | None, str], set[str]] = defaultdict(set)
    for name, by_id in users.items():
        for running in by_id.keys() - {""} or {""}:
            found[_place(name, running)] |= by_id.get(running, set()) | by_id.get("", set())
    return sorted((Target(name, tuple(sorted(used)), place, problem) for (name, place, problem), used in found.items()), key=lambda each: each.name)


def _images(value: Object) -> Iterator[tuple[str, str]]:
    """Yield the name of each image, and the ID that a node reports for it, or ""."""
    status, spec = value.get("status") or {}, (pod_of(value) or {}).get("spec") or {}
    if status.get("phase") in ("Succeeded", "Failed"):
        return
    for containers, statuses in _LISTS.items():
        ids = {each["name"]: each.get("imageID") or "" for each in status.get(statuses) or ()}
        yield from ((each["image"], ids.get(each["name"], "")) for each in spec.get(containers) or () if each.get("image"))
    yield from ((each["image"]["reference"], "") for each in spec.get("volumes") or () if (each.get("image") or {}).get("reference"))


def _user(kind: str, value: Object) -> str:
    metadata = value["metadata"]
    owner = next((each for each in metadata.get("ownerReferences") or () if each["kind"] != "Node"), {"kind": kind, "name": metadata["name"]})
    suffix = (metadata.get("labels") or {}).get("pod-template-hash")
    if owner["kind"] == "ReplicaSet" and suffix:
        owner = {"kind": "Deployment", "name": owner["name"].removesuffix(f"-{suffix}")}
    return f"{metadata['namespace']}/{owner['kind']}/{owner['name']}"


def _place(name: str, running: str) -> tuple[str, Reference | None, str]:
    """Return the name to show, and the reference or the problem."""
    try:
        reference = Reference.familiar(name)
        if reference.digest or not running:
            return name, reference, ""
        if "@" not in running:
            return name, None, _IN_NODES
        return name, reference.with_digest(Digest.parse(running.rpartition("@")[2])), ""
    except InvalidInput as error:
        return name, None, error.message

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare every container of every pod with the record of its service. Pure functions.

A node identifies a running image by the digest that was pulled (``status.*ContainerStatuses[].imageID``, set by the container runtime): that of
the index, of the manifest for the node's platform, or of the configuration. A record contains all of them, so no registry is needed.

The runtime treats two images with the same configuration as one, and may report either by the digest of the other. ``status.*.image`` helps: for an
image without a tag it is the digest of the configuration.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME, is_synced
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import deployments, images_by_container, process_of, service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import without_ended_helpers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record

YES, NO, UNKNOWN = "yes", "no", "unknown"
NOT_RELEASED = "not released: it runs files that `watch` has synced; end `watch`, or deploy"
_KINDS = (("initContainerStatuses", "init"), ("containerStatuses", "container"), ("ephemeralContainerStatuses", "ephemeral"))
_ID = re.compile(r"sha256:[0-9a-f]{64}")
_DIGEST = re.compile(r"sha(?:256:[0-9a-f]{64}|512:[0-9a-f]{128})\Z")


@dataclass(frozen=True)
class Intended:
    """The intended release of a service. ``contents``: the digests that a node may report for the image. ``containers``: the digest of each container
    in the pod template; empty if the record was made without the cluster. ``signer`` is empty for a release that has no record.
    """

    service: str
    version: str
    digest: str
    since: datetime
    signer: str
    contents: frozenset[str]
    containers: Mapping[str, str]
    author: str = ""


@dataclass(frozen=True)
class ContainerVerdict:
    """``kind``: container, init (including sidecars that start first) or ephemeral. ``runs``: the digest; empty if the node does not report it."""

    name: str
    kind: str
    runs: str
    intended: str
    verdict: str
    reason: str


@dataclass(frozen=True)
class _Container:
    """``image``: the image ID that the node reports. ``shown``: the image name that it reports. ``asked``: the reference in the specification."""

    name: str
    kind: str
    image: str = ""
    shown: str = ""
    asked: str = ""


@dataclass(frozen=True)
class PodVerdict:
    namespace: str
    pod: str
    service: str
    verdict: str
    reason: str
    containers: tuple[ContainerVerdict, ...]


def intended(records: Iterable[Record]) -> dict[str, Intended]:
    """Return the newest recorded release of each service."""
    found: dict[str, Intended] = {}
    for record in records:
        said = record.statement.predicate
        after = said.get("after") or {}
        service, digest = str(after.get("service", "")), record.digest
        found[service] = Intended(
            service,
            str(after.get("version", "")),
            digest,
            record.time,
            record.signer,
            frozenset([digest, *(after.get("contents") or [])]),
            after.get("containers") or {},
        )
    return found


def judge(pods: Iterable[Mapping[str, Any]], records: Mapping[str, Intended], coming: Mapping[str, Intended] | None = None) -> tuple[PodVerdict, ...]:
    """Return a verdict for each living pod. ``coming``: the new versions of rollouts, which are intended, too."""
    return tuple(sorted((_either(pod, records, coming or {}) for pod in living(pods)), key=lambda found: (found.service, found.pod)))


def living(pods: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the pods that run or will run: not those that have ended or are being deleted."""
    return [pod for pod in pods if not pod["metadata"].get("deletionTimestamp") and _phase(pod) not in ("Succeeded", "Failed")]


def source_of(wanted: Intended) -> str:
    return "the record" if wanted.signer else "the release"


def digest_of(reference: str) -> str:
    """Return the digest at the end of an image ID or reference; empty if there is none."""
    match = _DIGEST.search(reference)
    return match[0] if match else ""


def containers_of(template: Mapping[str, Any]) -> dict[str, str]:
    """Return the digest of each container in a pod specification; empty for an image with only a tag."""
    listed = [*(template.get("initContainers") or []), *(template.get("containers") or [])]
    return {container["name"]: digest_of(container.get("image", "")) for container in listed}


def containers_in(manifests: Sequence[Object]) -> dict[str, dict[str, str]]:
    """Return the digest of each container in the pod templates, by service."""
    found = {service: images_by_container(each, manifests) for service, each in deployments(manifests).items()}
    return {service: {name: digest_of(image) for name, image in own.items()} for service, own in found.items()}


def templates(kubeconfig: Path, namespace: str) -> dict[str, dict[str, str]]:
    client = Client.open(kubeconfig)
    return containers_in([*client.find(DEPLOYMENT, namespace), *client.find(STATEFUL_SET, namespace)])


def _either(pod: Mapping[str, Any], records: Mapping[str, Intended], coming: Mapping[str, Intended]) -> PodVerdict:
    new = coming.get(service_of(pod))
    is_new = new is not None and containers_of(pod.get("spec") or {}).items() <= new.containers.items()
    old = _pod(pod, records)
    return _pod(pod, coming) if new and old.verdict != YES and (is_new or _pod(pod, coming).verdict == YES) else old


def _pod(pod: Mapping[str, Any], records: Mapping[str, Intended]) -> PodVerdict:
    metadata = pod["metadata"]
    service = service_of(pod)
    record = records.get(service)
    if record and (process := process_of(pod)):
        own = {key.partition("/")[2]: each for key, each in record.containers.items() if key.startswith(f"{process}/")}
        record = replace(record, containers={**record.containers, **own})
    containers = tuple(_container(found, record) for found in _containers(without_ended_helpers(pod)))
    worst = next((c for verdict in (NO, UNKNOWN) for c in containers if c.verdict == verdict), None)
    if is_synced(pod):
        verdict, reason = NO, NOT_RELEASED
    elif record is None:
        verdict, reason = UNKNOWN, f"there is no record of {service}" if service else f"it has no label {NAME}, so it matches no record"
    elif worst:
        verdict, reason = worst.verdict, f"{worst.name}: {worst.reason}"
    else:
        verdict, reason = (YES, "") if containers else (UNKNOWN, "it has no container yet")
    return PodVerdict(metadata.get("namespace", ""), metadata["name"], service, verdict, reason, containers)


def _containers(pod: Mapping[str, Any]) -> Iterator[_Container]:
    """Yield every container in the specification, and those that are only in the status."""
    status, spec = pod.get("status") or {}, pod.get("spec") or {}
    for key, kind in _KINDS:
        said = {one["name"]: one for one in status.get(key) or []}
        named = {one["name"]: one for one in spec.get(key.replace("Statuses", "s")) or []}
        for name in dict.fromkeys([*named, *said]):
            seen = said.get(name, {})
            yield _Container(name, kind, seen.get("imageID") or "", seen.get("image") or "", named.get(name, {}).get("image") or "")


def _container(found: _Container, record: Intended | None) -> ContainerVerdict:
    runs = digest_of(found.image)
    # A container that is not in the record may still run the service's image, like the pod of a migration.
    wanted = (record.containers.get(found.name) or (record.digest if runs in record.contents else "")) if record else ""
    verdict, reason = _compare(found, runs, wanted, record)
    return ContainerVerdict(found.name, found.kind, runs, wanted, verdict, reason)


def _compare(found: _Container, runs: str, wanted: str, record: Intended | None) -> tuple[str, str]:
    if record is None:
        return UNKNOWN, "it has no record to compare with"
    if not runs:
        return UNKNOWN, "the node has not reported its image yet" if not found.image else f"the node reports its image without a digest: {found.image}"
    configuration = found.shown if _ID.fullmatch(found.shown) else ""
    if runs == wanted or (wanted in record.contents and not record.contents.isdisjoint((runs, configuration))):
        return YES, ""
    if wanted and digest_of(found.asked) == wanted and not record.signer:  # no record lists the image's other digests, and the runtime pulled this one
        return YES, ""
    if wanted and digest_of(found.asked) == wanted and not configuration:
        return UNKNOWN, f"it should run {wanted}, but the node reports {runs}: a different image, or another digest of the same one"
    if wanted:
        return NO, f"it runs {runs}, but {source_of(record)} says {wanted}"
    if record.containers and found.name not in record.containers:
        return NO, f"it runs {runs}, but {source_of(record)} has no such container"
    return UNKNOWN, f"it runs {runs}, but {source_of(record)} has no digest for it"


def _phase(pod: Mapping[str, Any]) -> str:
    return str((pod.get("status") or {}).get("phase", ""))

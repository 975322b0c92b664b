# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the images and the release candidates that a version stands for."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import tags as tag_names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, soak_times, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust


@dataclass(frozen=True)
class Folder:
    """The repositories of the services below ``path``: a registry, or registry/folder. An empty path has none."""

    path: str
    connect: Connect

    def place(self, service: str) -> tuple[Registry, str]:
        reference = Reference.parse(f"{self.path}/{service}")
        return self.connect(reference.registry), reference.repository

    def digests(self, services: Collection[str], tag: str) -> dict[str, str]:
        """Return the digest of each service that has the tag."""
        places = {name: self.place(name) for name in services if self.path}
        found = {name: registry.find(repository, tag) for name, (registry, repository) in places.items()}
        return {name: str(each.digest) for name, each in found.items() if each}

    def tags(self, service: str) -> list[str]:
        with suppress(NotFound):
            if self.path:
                registry, repository = self.place(service)
                return list(registry.tags(repository))
        return []

    def facts(
        self,
        service: str,
        digest: str,
        environment: str | None,
        kind: str,
        trust: Trust | None,
    ) -> list[Fact]:
        """Return the statements of a type, oldest first. None stands for any environment, or any signer."""
        uri = attestations.predicate_type(kind)
        found = attached.read_types(*self.place(service), Digest.parse(digest), uri.__eq__, trust).statements
        own = (each for each in attestations.facts(found) if each.type == kind and environment in (None, each.environment))
        return sorted(own, key=lambda each: each.time)


def of_release(version: str, tags: Collection[str], scheme: tag_names.Scheme) -> list[str]:
    """Return the tags that are candidates of a release, highest first."""
    tag = release.form(version, scheme, ["release"])
    found = [] if isinstance(tag, release.Refusal) else release.candidates(tag, scheme, dict.fromkeys(tags, ""))
    return [each.text for each in found]


def for_promotion(
    version: str,
    services: Collection[str],
    source: Folder,
    policy: Policy,
    plans: Sequence[Plan],
) -> dict[str, str]:
    """For each service that lacks the version's tag, return the waiting plan's candidate, or the one that runs."""
    if not of_release(version, [f"{version.partition('_')[0]}-rc.1"], policy.versions.scheme):
        return {}
    changes = (one for plan in plans for one in plan.changes if one.version == version and not one.rollback)
    kept = {one.service: waiting.candidate_of(one.source) for one in changes}
    lacking = sorted(set(services) - source.digests(services, version).keys())
    found = {name: kept.get(name) or _running(version, name, source, policy) for name in lacking}
    return {name: tag for name, tag in found.items() if tag and tag != version}


def _running(version: str, service: str, source: Folder, policy: Policy) -> str:
    """Return "" if the version has no candidates at all, which the plan explains."""
    upstream = policy.upstream_name
    trust = Trust.from_files(policy.keys).only(policy.recorders(upstream))
    known = of_release(version, source.tags(service), policy.versions.scheme)
    for tag in known:
        digest = source.digests([service], tag)[service]
        claims = source.facts(service, digest, upstream, soak_times.CLAIM, trust)
        marks = soak_times.in_order(claims, soak_times.notices(*source.place(service), digest, upstream))
        if not claims or soak_times.last(marks).until:
            continue
        # Several candidates may share an image. After a rollback, only the description tells which one runs.
        described = max(claims, key=soak_times.order_of).predicate.get("description")
        records = [each.predicate["after"] for each in source.facts(service, digest, upstream, "promoted", trust)]
        fitting = [each["version"] for each in records if described in (None, each.get("description", described))]
        if not records or tag in fitting:
            return tag
    if known:
        cause = f"{upstream} has no {service} {version}, and none of its candidates is known to run there"
        raise InvalidInput(f"{cause}; name one of {', '.join(known[:5])} with -e candidate=<tag>")
    return ""


def for_rejection(
    version: str,
    services: Collection[str],
    folders: Sequence[Folder],
    environment: str,
    plans: Sequence[Plan],
) -> tuple[list[str], list[str]]:
    """Return the images that are new in a version, and a note on each other one. ``folders``: destination and source.

    An unchanged service has the image of its earlier version, which must stay available for a rollback.
    """
    found = _images_of(version, services, folders, plans)
    images, notes = [], []
    for name, (folder, digest) in sorted(found.items()):
        has_it = folders[0].digests([name], digest)
        records = folders[0].facts(name, digest, environment, "promoted", None) if has_it else []
        first = records[0].predicate["after"]["version"] if records else version
        image = f"{folder}/{name}@{digest}"
        if first in (version, re.sub(r"-rc\.\d+", "", version)):  # a candidate's release is no earlier version
            images.append(image)
        else:
            notes.append(f"{name} {version} has the image of {first}, so it is left out; to include it, name {image}")
    if found and not images:
        raise InvalidInput(f"nothing was signed: {version} has no new image: {'; '.join(notes)}")
    return images, notes


def _images_of(
    version: str,
    services: Collection[str],
    folders: Sequence[Folder],
    plans: Sequence[Plan],
) -> Mapping[str, tuple[str, str]]:
    """Return folder and digest by service: of the release, or else of the waiting plan, or else of the source's tag."""
    tagged = ((each.path, each.digests(services, version)) for each in folders)
    here, source = ({name: (path, digest) for name, digest in found.items()} for path, found in tagged)
    changes = (one for plan in plans for one in plan.changes if one.version == version and one.digest)
    planned = {one.service: (one.source.rpartition(f"/{one.service}:")[0], one.digest) for one in changes}
    return {**source, **{name: each for name, each in planned.items() if name in services}, **here}

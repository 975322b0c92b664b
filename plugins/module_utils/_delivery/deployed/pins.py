# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pin the builds that an environment can return to, so that the registry's cleanup spares them.

A pin is a tag. Each environment reuses its few pins in a repository, because prod's role may delete no tag.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from itertools import count

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.admission import images_in
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_PREFIX = "sha256-kept."
"""On ECR, tags that begin with sha256- may move, and the rule for calendar versions spares tags with a dot."""
_VERSION = re.compile(r"v.*|.*\..*")
"""The tags whose images ECR's rules spare. The embedded registry does that, too."""
_PARALLEL = 8


@dataclass(frozen=True)
class Pinned:
    """``lines``: one for each new pin."""

    lines: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def needed(state: ReleaseState, coming: Sequence[Object]) -> set[str]:
    """Return the images of a coming release and of all stored revisions, except those of versions."""
    releases = [coming, *(revision.manifests for revision in state.revisions)]
    images = {image for manifests in releases for image in _without_versions(manifests)}
    if state.scope["pulls"]:  # its history is in git, where a commit can be reverted
        by_service: dict[str, list[str]] = defaultdict(list)
        for entry in state.kept.entries:
            if entry.tag and not _VERSION.fullmatch(entry.tag):
                by_service[entry.service].append(entry.image)
        images.update(image for released in by_service.values() for image in released[-history.KEEP :])
    return images


def _without_versions(manifests: Sequence[Object]) -> set[str]:
    versioned = {served.image for served in versions(manifests).values() if _VERSION.fullmatch(served.tag)}
    return set(images_in(manifests)) - versioned


def by_repository(images: Iterable[str]) -> dict[tuple[str, str], set[str]]:
    """Return the digests for each registry and repository."""
    digests: dict[tuple[str, str], set[str]] = defaultdict(set)
    for image in map(Reference.parse, sorted(images)):
        digests[image.registry, image.repository].add(str(image.digest))
    return digests


def pin(registry: Registry, repository: str, environment: str, digests: Collection[str]) -> Pinned:
    """Give each image a pin, unless it has one or is gone. Take the pins of images that are not needed any more."""
    prefix = f"{_PREFIX}{environment}."
    pins = _read(registry, repository, prefix)
    reusable = [tag for tag, digest in pins.items() if digest not in digests]
    unused = (tag for number in count(1) if (tag := f"{prefix}{number}") not in pins)
    done = Pinned()
    for digest in sorted(set(digests) - set(pins.values())):
        manifest = registry.find(repository, digest)
        if manifest is None:
            continue
        tag = reusable.pop(0) if reusable else next(unused)
        try:
            _put(registry, repository, tag, manifest)
        except Conflict:
            cause = f"{registry.host}/{repository} keeps each released build, because its tag {tag} can't move"
            done.warnings.append(f"{cause}: add sha256-* to registry_mutable_tags")
            reusable, tag = [], next(unused)
            _put(registry, repository, tag, manifest)
        done.lines.append(f"{registry.host}/{repository}:{tag} is {digest}")
    return done


def _put(registry: Registry, repository: str, tag: str, manifest: Manifest) -> None:
    registry.put_manifest(repository, tag, manifest.body, manifest.descriptor.media_type)


def _read(registry: Registry, repository: str, prefix: str) -> Mapping[str, str]:
    """Return the digest of each pin."""
    try:
        listed = registry.tags(repository)
    except NotFound:
        return {}
    tags = sorted(tag for tag in listed if tag.startswith(prefix) and tag.removeprefix(prefix).isdecimal())
    with ThreadPoolExecutor(_PARALLEL) as pool:
        manifests = list(pool.map(lambda tag: registry.find(repository, tag), tags))
    return {tag: str(manifest.digest) for tag, manifest in zip(tags, manifests, strict=True) if manifest}

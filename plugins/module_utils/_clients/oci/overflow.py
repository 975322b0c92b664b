# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attach artifacts to an image that has many, without using up its referrers.

ECR refuses the 101st referrer of an image (github.com/onyx-dot-app/onyx/pull/13996). So further artifacts have no
subject, and an index under the tag ``sha256-<hex>.more`` lists them. Taking one off that list needs no right to delete.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, referrers, refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.lists import SharedList
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.referrers import Artifact
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry

ROUTINE, RECORDS = 30, 45
"""Referrers up to which each kind becomes one. A promotion adds those of its source, and the sum stays below 100."""
_SPARE = 50
"""Further referrers of each kind where the index can't change. The rest is kept for rejections."""
_TIDY_EVERY = 10


@dataclass(frozen=True)
class Place:
    """``room``: the referrers from which an artifact goes to the overflow; None: only if the registry refuses it.

    ``outdated``: returns the attachments that can leave the overflow. That reads them, so it is rarely asked.
    """

    room: int | None = RECORDS
    outdated: Callable[[], Collection[Digest]] = frozenset


OF_RECORDS = Place()


def attach(
    registry: Registry,
    repository: str,
    subject: Descriptor,
    artifact: Artifact,
    place: Place = OF_RECORDS,
) -> Descriptor:
    """Attach an artifact as a referrer if there is room, or else to the overflow, unless it is attached."""
    if place.room is not None and len(listed := referrers.direct(registry, repository, subject.digest)) >= place.room:
        referring, _ = referrers.packed(artifact, subject)
        if referring.digest in {each.digest for each in listed}:
            return referring
        try:
            return _list(registry, repository, subject.digest, artifact, place)
        except Conflict as error:  # the registry lets no tag move, and lists no tags
            if len(listed) >= place.room + _SPARE:
                cause = f"{repository}@{subject.digest} has {len(listed)} attachments, and their index can't change"
                step = "let the tags sha256-* move; on ECR, keep them in registry_mutable_tags"
                raise Conflict(f"{cause} ({error.message}): {step}", **error.facts) from None
    try:
        return referrers.attach(registry, repository, subject, artifact)
    except Conflict as error:
        if refusals.reason_of(error) != refusals.TOO_MANY_REFERRERS:
            raise
        if len(referrers.direct(registry, repository, subject.digest)) < referrers.CROWDED:
            raise  # nobody would look there
    return _list(registry, repository, subject.digest, artifact, place)


def extend(further: SharedList, described: Sequence[Descriptor], outdated: Collection[Digest] = ()) -> None:
    """Change the overflow. Only Slipway reads it, so a snapshot will do where the shared tag can't move."""

    def is_listed() -> bool:
        return {entry.digest for entry in described} <= {entry.digest for entry in further.read()}

    try:
        further.add(described, outdated)
    except Conflict:
        if not further.registry.wait_for(is_listed):
            raise


def _list(registry: Registry, repository: str, digest: Digest, artifact: Artifact, place: Place) -> Descriptor:
    further, (described, body) = referrers.further(registry, repository, digest), referrers.packed(artifact, None)
    count = len(further.read())
    outdated = place.outdated() if count and count % _TIDY_EVERY == 0 else ()
    referrers.upload(registry, repository, artifact)
    registry.put_manifest(repository, str(described.digest), body, names.MANIFEST)
    extend(further, [described], outdated)
    return described

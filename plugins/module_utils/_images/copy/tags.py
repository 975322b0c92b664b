# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and set the tags of a destination. Reject changes of immutable tags, and detect concurrent changes."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import refusals, tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Image, Request
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.session import Session


def read(session: Session, registry: Registry, repository: str, tag: str, check_mode: bool = False) -> str:
    """Return the digest of a tag, computed from its manifest, or "" if the tag is absent."""
    try:
        return str(registry.manifest(repository, tag).digest)
    except NotFound as error:
        if "NAME_UNKNOWN" in error.facts.get("codes", []):
            place = session.place(registry.host, repository)
            place.empty = place.new = True
        return ""
    except Denied as error:
        # A token that may push would tell, but Quay creates the repository when it issues one.
        if not check_mode or not registry.may_be_absent(repository, error):
            raise
        place = session.place(registry.host, repository)
        place.empty = place.new = place.hidden = True
        return ""


def to_set(request: Request, image: Image, digest: Digest, before: Mapping[str, str]) -> list[str]:
    """Return the tags that do not have this digest yet. Raise ``Conflict`` if an immutable one has another."""
    wrong = [tag for tag in image.tags if before[tag] != str(digest)]
    held = [tag for tag in wrong if before[tag] and request.immutable and tag not in request.moving_tags]
    if held:
        raise Conflict(
            f"{image.destination}:{held[0]} is {before[held[0]]} and would become {digest}, but tags are immutable. "
            "Promote to a new tag, or add this one to moving_tags if it may change",
            host=image.destination.registry,
            reason=refusals.TAG_CONFLICT,
        )
    return wrong


def set_and_read(session: Session, image: Image, before: Mapping[str, str], wanted: Sequence[str], digest: Digest, put: Callable[[str], object]) -> None:
    """Set tags, and wait until the registry shows each. ``before``: their earlier digests."""
    registry, repository = session.registry(image.destination.registry), image.destination.repository

    def one(tag: str) -> None:
        try:
            put(tag)
        except Conflict as error:
            # A registry with immutable tags may reject a tag that already has this digest, and not show it yet.
            if "status" not in error.facts or registry.wait_for(lambda: read(session, registry, repository, tag)) != str(digest):
                raise
            return
        tagging.confirm(registry, repository, tag, digest, before[tag])

    # The first tag also stores missing blobs.
    for tag in wanted[:1]:
        one(tag)
    session.each(one, wanted[1:])

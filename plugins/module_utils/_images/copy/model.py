# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request and the result of a promotion."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.selector import Selector

CARRY, REQUIRE, IGNORE = "carry", "require", "ignore"
CHANGED, UNCHANGED, FAILED = "changed", "unchanged", "failed"


@dataclass(frozen=True)
class Image:
    """An image to promote: set ``tags`` in the destination's repository to the digest of ``source``.

    With ``select``, the source is a repository, and stands for an image for each selected tag.
    """

    source: Reference
    destination: Reference
    tags: tuple[str, ...]
    select: Selector | None = None


@dataclass(frozen=True)
class Request:
    """``referrers``: carry, require (also for images that already exist) or ignore the attachments of an image.

    ``catches_up``: carry them also to an image that already exists, since a source may be signed after it was copied.
    """

    images: tuple[Image, ...]
    access: Access
    referrers: str = CARRY
    immutable: bool = True
    moving_tags: frozenset[str] = frozenset()
    check_mode: bool = False
    catches_up: bool = False


@dataclass
class Done:
    """Counts the operations for an image, or in check mode those that would be done."""

    manifests: int = 0
    mounted: int = 0
    copied: int = 0
    bytes: int = 0
    referrers: list[str] = field(default_factory=list)
    operations: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Promoted:
    """The result for an image. ``before`` and ``after``: digest by tag, empty if the tag is absent."""

    source: str
    destination: str
    digest: str
    state: str
    reason: str
    msg: str
    before: dict[str, str]
    after: dict[str, str]
    manifests: int
    blobs_mounted: int
    blobs_copied: int
    bytes: int
    requests: int
    referrers: list[str]
    operations: list[str]


@dataclass(frozen=True)
class Result:
    """The results for all images, in the requested order."""

    images: tuple[Promoted, ...]
    requests: int
    seconds: float
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return any(image.state == CHANGED for image in self.images)

    @property
    def failed(self) -> tuple[Promoted, ...]:
        return tuple(image for image in self.images if image.state == FAILED)

    @property
    def diff(self) -> dict[str, Any]:
        def lines(which: str) -> str:
            return "".join(f"{image.destination}:{tag} {digest or '-'}\n" for image in self.images for tag, digest in getattr(image, which).items())

        return {"before_header": "tags", "after_header": "tags", "before": lines("before"), "after": lines("after")}

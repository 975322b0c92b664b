# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the nodes' image. Kubernetes is compiled only on request, or if no quicker image can be had."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Registries
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import image_name
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.image_name import BUILD, PACKAGES, PULLED
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import RECREATE

QUICKEST = "quickest"
_BY_DIGEST = re.compile(r"(?!.*://)\S+@sha256:[0-9a-f]{64}")
_PATIENCE = 5.0  # seconds for a registry to answer


@dataclass(frozen=True)
class Choice:
    """``origin``: see ``image_name``. ``image``: the image to pull, by digest. ``reason``: half a sentence for people, empty if nothing was ruled out."""

    origin: str
    image: str = ""
    reason: str = ""


@dataclass(frozen=True)
class Offer:
    """The images that this machine can get. The functions are called only if their answer matters, because they ask the network.

    ``compiled``: whether the cache has a compiled Kubernetes. ``no_pull`` and ``no_packages`` return an obstacle as half a sentence, or "".
    """

    compiled: Callable[[], bool]
    no_pull: Callable[[Reference], str]
    no_packages: Callable[[], str]


def choose(wanted: str, upstream: str, version: str, present: str, offer: Offer) -> Choice:
    """Choose for a cluster whose nodes have the image ``present``, which is empty for a new one. Nodes can't be replaced, so they keep their kind of image.

    ``wanted`` is an image, ``build``, ``packages``, ``quickest`` or empty. ``upstream`` counts only if it has the minor version of ``version``.
    """
    if wanted not in ("", QUICKEST):
        return _named(wanted, present, offer)
    if present:
        return _as_it_is(present)
    if wanted == QUICKEST and offer.compiled():
        return Choice(BUILD)
    reference = Reference.parse(upstream) if upstream else None
    obstacles = []
    if reference and reference.digest and _minor(reference.tag or "") == _minor(version):
        obstacles.append(offer.no_pull(reference))
        if not obstacles[-1]:
            return Choice(PULLED, str(reference.with_digest(reference.digest)))
    if wanted == QUICKEST:
        obstacle = offer.no_packages()
        if not obstacle:
            return Choice(PACKAGES, reason="".join(obstacles))
        obstacles.append(obstacle)
    return Choice(BUILD, reason=", and ".join(obstacles))


def _named(wanted: str, present: str, offer: Offer) -> Choice:
    if wanted not in (BUILD, PACKAGES) and not _BY_DIGEST.fullmatch(wanted):
        raise InvalidInput(
            f"kind_node_image {wanted} is not an image with a digest: write {QUICKEST}, {PACKAGES}, {BUILD}, "
            "or an image as <name>@sha256:<64 hex digits>, so that everyone gets the same nodes"
        )
    chosen = Choice(wanted) if wanted in (BUILD, PACKAGES) else Choice(PULLED, wanted)
    # The plan of the cluster would refuse this, too, but only after the image is built.
    if present and (image_name.origin(present) == PACKAGES) != (wanted == PACKAGES):
        raise Conflict(f"kind_node_image is {wanted}, but the nodes of the cluster have the image {present}. To keep them, write {QUICKEST}. {RECREATE}")
    if wanted == PACKAGES and not present and (obstacle := offer.no_packages()):
        raise InvalidInput(f"kind_node_image is {PACKAGES}, but {obstacle}: write {QUICKEST} or {BUILD}")
    return chosen


def _as_it_is(image: str) -> Choice:
    origin = image_name.origin(image)
    return Choice(origin, image if origin == PULLED else "")


def registry_answers(image: Reference) -> bool:
    """Ask the registry for an image, with a short timeout. Any refusal counts as no answer, because the image can still be built."""
    try:
        with Registries(Access(request_timeout=_PATIENCE, deadline=_PATIENCE)) as connect:
            return connect(image.registry).exists(image.repository, str(image.digest))
    except SlipwayError:
        return False


def _minor(version: str) -> tuple[str, ...]:
    return tuple(version.removeprefix("v").split(".")[:2])

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the descriptions that a promotion releases: those that the previous environment has verified, or for a rollback those of the record."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.declaration import OTHER_DIGEST
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, bundle, candidates, plan, signed_specs, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.bundle import Bundle
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust

_FILES_NAMED = 5


@dataclass(frozen=True)
class Promotion:
    """``names``: the promoted services; None means all. ``back``: it returns to the ``version`` of each, which the key "" gives for all.

    ``sources``: the candidates of a saved plan. Otherwise each is the tag ``candidate`` in the folder ``registry``, which is empty while it is unknown.
    ``service``: the one that was asked for. ``waits``: a pipeline asks, from the candidate's commit.
    """

    names: frozenset[str] | None
    back: bool
    version: Mapping[str, str]
    service: str = ""
    sources: Mapping[str, str] = field(default_factory=dict)
    registry: str = ""
    candidate: str = ""
    waits: bool = False

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Promotion:
        registry, waits = str(option.get("from") or ""), bool(option.get("commit"))
        if option.get("plan"):
            planned = plan.read(Path(option["plan"]).expanduser()).plan
            changes, asked = planned.changes, planned.way_back or {}
            versions = {"": asked["version"]} if asked else {each.service: each.version for each in changes}
            sources, back = {each.service: each.source for each in changes}, any(each.rollback for each in changes)
            return cls(frozenset(sources), back, versions, asked.get("service", ""), sources, registry, "", waits)
        service, version = str(option.get("service") or ""), str(option.get("version", ""))
        names, candidate = frozenset([service]) if service else None, str(option.get("candidate") or version)
        return cls(names, bool(option.get("rollback")), {"": version}, service, {}, registry, candidate, waits)

    def covers(self, name: str) -> bool:
        return self.names is None or name in self.names

    def source(self, name: str) -> str:
        return self.sources.get(name) or f"{self.registry}/{name}:{self.candidate}"


@dataclass
class Taken:
    """By service, the score.yaml that takes the place of the checkout's (``paths``), and ``{digest, description}`` of its release (``requested``).

    ``pinned``: the digests of the images that those descriptions name by tag.
    """

    paths: dict[str, str] = field(default_factory=dict)
    requested: dict[str, dict[str, str]] = field(default_factory=dict)
    pinned: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    is_way_back: bool = False

    def take(self, state: ReleaseState, name: str, found: Bundle) -> None:
        self.paths[name] = str(state.kept.unpack(found.description))
        self.pin(name, found.images)

    def pin(self, name: str, images: Mapping[str, str]) -> None:
        """An environment runs one digest for each tag."""
        for image, digest in images.items():
            shared = self.pinned.setdefault(image, digest)
            if shared == digest:
                continue
            cause = f"{name} ran with {image} at {short(digest)}, but another service has {short(shared)}"
            if not self.is_way_back:
                waivers.of_task().require(OTHER_DIGEST, image, cause, "promote both from the same release")
            self.notes.append(f"{cause}, so both get that")


def fetch(connect: Connect, image: str, signed: str, advice: str) -> Bundle:
    """Return the attached description of an image, which is named by digest. No other may take its place."""
    place = Reference.parse(image)
    try:
        return bundle.fetch(connect(place.registry), place.repository, str(place.digest), signed)
    except SlipwayError as error:
        raise Conflict(f"nothing was changed, because the service spec {short(signed)} of {image} can't be used: {error.message}; {advice}") from None


def find_candidates(state: ReleaseState, listed: Sequence[Listed], promotion: Promotion) -> dict[str, str]:
    """Return the candidates of a request that names none. A pipeline waits for its own tag instead."""
    try:
        asked = state.rejections
    except InvalidInput:
        return {}
    is_open = not (promotion.waits or promotion.sources or state.scope["promotion"].get("candidate"))
    if not (is_open and asked.rules and asked.trust and asked.rules.upstream_name and promotion.registry):
        return {}
    names = [each.name for each in listed if each.name and each.built and promotion.covers(each.name)]
    entries = waiting.Waiting(state.store, state.scope["namespace"]).read() if state.store else []
    with asked.connect() as connect:
        source, plans = candidates.Folder(promotion.registry, connect), [each.saved.plan for each in entries]
        return candidates.for_promotion(promotion.candidate, names, source, asked.rules, plans)


def verified(state: ReleaseState, listed: Sequence[Listed], promotion: Promotion, taken: Taken, now: datetime) -> None:
    """Take the description of each candidate that a trusted verification signs. ``promotion_plan`` explains a wrong policy and a missing candidate."""
    try:
        asked = state.rejections
    except InvalidInput:
        return
    if not (asked.rules and asked.trust and asked.rules.upstream_name and promotion.registry):
        return
    upstream, coming = asked.rules.upstream_name, [each for each in listed if each.name and each.built and promotion.covers(each.name)]
    with asked.connect() as connect:
        differing = [f"{each.name}: {files}" for each in coming if (files := _verified(state, each, promotion, taken, connect, now))]
    if differing:
        taken.warnings.append(f"the checkout differs from the service spec that {upstream} verified, so the verified one is released: {'; '.join(differing)}")
    if unsigned := [name for name, each in taken.requested.items() if not each["description"]]:
        taken.warnings.append(
            f"no verification in {upstream} signs the score.yaml of {', '.join(unsigned)}, so that of the checkout is used: verify the candidate there"
        )
    if unbuilt := list(_changed_without_a_build(state, listed)):
        taken.notes.append(f"the plan has the checkout's score.yaml of {', '.join(unbuilt)}, which builds no image")


def _verified(state: ReleaseState, listed: Listed, promotion: Promotion, taken: Taken, connect: Connect, now: datetime) -> str:
    """Take the description of a service, and return the files in which the checkout differs."""
    policy, found = state.rejections.rules, None
    assert policy is not None
    with suppress(InvalidInput, NotFound):
        source = Reference.parse(promotion.source(listed.name))
        found = connect(source.registry).manifest(source.repository, str(source.digest or source.tag)).digest
    if found is None:
        return ""
    image = f"{source.registry}/{source.repository}@{found}"
    bundles = cache(lambda signed: fetch(connect, image, signed, f"verify the candidate in {policy.upstream_name} again, which attaches it"))
    facts = _facts(source, found, state.rejections.trust, connect)
    signed = signed_specs.signed(policy, facts, source.tag or "", lambda each: not listed.differences(bundles(each).description), promotion.waits, now)
    taken.requested[listed.name] = {"digest": str(found), "description": signed.hash}
    if not signed.hash:
        return ""
    taken.take(state, listed.name, bundles(signed.hash))
    files = listed.differences(bundles(signed.hash).description)
    more = [f"{len(files) - _FILES_NAMED} more"] if len(files) > _FILES_NAMED else []
    return ", ".join([*files[:_FILES_NAMED], *more]) + (f" (verified as {signed.guessed}, not as {source.tag or 'this digest'})" if signed.guessed else "")


def _facts(source: Reference, digest: Digest, trust: Trust | None, connect: Connect) -> list[Fact]:
    """Return the verifications and records of a candidate. Raise if one can't be read, because it could sign another description."""
    starts = tuple(attestations.predicate_type(name).rpartition("/")[0] + "/" for name in ("verified", "promoted"))
    found = attached.read_types(connect(source.registry), source.repository, digest, lambda kind: kind.startswith(starts), trust).statements
    if lost := next((one for one in found if one.code == "unreadable"), None):
        raise Unreachable(f"nothing was changed, because the verified service spec of {source} is unknown: {lost.reference}: {lost.problem}; try again")
    return [fact for fact in attestations.facts(found) if fact.digest == str(digest)]


def _changed_without_a_build(state: ReleaseState, listed: Sequence[Listed]) -> Iterator[str]:
    served = state.served([each.name for each in listed])
    for each in (one for one in listed if not one.built):
        entry = served[each.name].entry if each.name in served else None
        before = state.kept.description(entry) if entry else None
        if before is None or each.differences(before, released=True):
            yield each.name

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose where a statement is attached, so that routine ones never use up the room at an image."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import overflow, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, repeats
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, bundle, discovery
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import decode

_SURPLUS = 50
"""Statements that a copy may have besides those of its source. Finding the outdated ones reads them all."""


@dataclass(frozen=True)
class Image:
    registry: Registry
    repository: str
    digest: Digest

    def place(self, kind: str, predicate: Mapping[str, Any], now: datetime) -> overflow.Place:
        """Whoever may push can rewrite the overflow. So a rejection avoids it, and a failure does for longer."""
        if kind == "rejected":
            return overflow.Place(None)
        is_routine = kind in repeats.ROUTINE and predicate.get("passed") is not False
        return overflow.Place(overflow.ROUTINE if is_routine else overflow.RECORDS, lambda: self._outdated(now))

    def linked(self, kind: str, predicate: Mapping[str, Any], signer: Signer) -> Mapping[str, Any]:
        """Let a statement for the overflow stand for its signer's earlier ones, which can then go."""
        at = self.registry, self.repository, self.digest
        if kind not in repeats.LINKED or len(referrers.direct(*at)) < overflow.ROUTINE:
            return predicate
        own, time = Trust({signer.name: signer.public_key}), timestamps.parse(predicate["time"])
        environment = predicate.get("environment", "")
        new = attestations.Fact(kind, str(self.digest), environment, time, signer.name, predicate, "")
        found = attestations.facts(attached.read_types(*at, attestations.predicate_type(kind).__eq__, own).statements)
        return repeats.linked(new, [fact for fact in found if (fact.type, fact.digest) == (kind, new.digest)])

    def follow(self, source: Image, now: datetime) -> None:
        """Take the statements off the overflow of a copy that its source has dropped, unless a gate needs them."""
        further = referrers.further(self.registry, self.repository, self.digest)
        at_source = {entry.digest for entry in referrers.referrers(source.registry, source.repository, source.digest)}
        surplus = {entry.digest for entry in further.read()} - at_source
        if len(surplus) >= _SURPLUS:
            overflow.extend(further, (), surplus & self._outdated(now))

    def _outdated(self, now: datetime) -> set[Digest]:
        """Judge the statements of all signers, without their keys: a promotion brings those of other environments."""
        kinds = {attestations.predicate_type(name) for name in repeats.READ}
        found = discovery.bundles(self.registry, self.repository, self.digest, kinds.__contains__)
        if any(each.unreadable for each in found):
            return set()  # it may break a series
        claimed = [fact for each in found for fact in _claims(each)]
        facts = [fact for fact in claimed if fact.digest == str(self.digest) and fact.time <= now]
        gone = repeats.outdated(sorted(facts, key=lambda fact: (fact.time, fact.reference)))
        return {Digest.parse(reference.partition("@")[2]) for reference in gone}


def _claims(found: discovery.SignatureArtifact) -> list[attestations.Fact]:
    """Read a statement without verifying it. Its signer includes the key, because a name may get a new one."""
    try:
        packed = bundle.decode(found.data)
        statement = decode(packed.envelope.payload, packed.envelope.payload_type)
    except InvalidInput:
        return []
    signed = attached.Signed(statement, str(statement.predicate.get("by")), found.reference)
    return [replace(fact, by=f"{fact.by} {packed.hint}") for fact in attestations.facts([signed])]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign the result of a scan at the image's digest."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.database import Database
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.model import Image
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest, attestations
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust

_REPEATED_AFTER = timedelta(hours=12)
"""An equal result is news again after this time, so that each daily scan renews it for the gate's ``max_age``."""


def ensure(image: Image, place: Reference, known: Database, signer: Signer, connect: Connect, now: datetime, check_mode: bool) -> bool:
    """Attach the statement ``scanned``, unless it is the image's newest already. Return whether it was missing."""
    fields: dict[str, object] = {"scanner": "grype", "findings": [each.stated for each in image.findings]}
    fields |= {"database": stamp(known.built), "sbom": image.sbom}
    # The sample proves nothing anyway, so its gaps are named, and do not end a trial.
    fields |= {"unknown": image.reason} if image.reason and not known.sample else {}
    more = {
        "examined": list(image.coverage.examined),
        "unexamined": list(image.coverage.unexamined),
        "programs": _programs(image),
    }
    fields |= {name: value for name, value in more.items() if value}
    fields |= {"sample": True} if known.sample else {}
    place = place.with_digest(Digest.parse(image.digest))
    if _is_newest(fields, place, signer, connect, now):
        return False
    return attest.attest([attest.AttestationSpec("scanned", str(place), fields)], signer, connect, now, check_mode).changed


def _programs(image: Image) -> dict[str, list[str]]:
    """Return the packages with findings in each Go program, which OpenVEX may name as its product."""
    programs = sorted({program for each in image.findings for program in each.within})
    return {program: sorted({each.purl for each in image.findings if program in each.within}) for program in programs}


def _is_newest(fields: Mapping[str, Any], place: Reference, signer: Signer, connect: Connect, now: datetime) -> bool:
    def facts(trust: Trust | None) -> list[attestations.Fact]:
        assert place.digest is not None
        found = attached.read_types(connect(place.registry), place.repository, place.digest, attestations.predicate_type("scanned").__eq__, trust)
        scans = [each for each in attestations.facts(found.statements) if each.type == "scanned"]
        return [each for each in scans if all(each.predicate.get(name) == fields.get(name) for name in ("scanner", "sample"))]

    def is_equal(fact: attestations.Fact) -> bool:
        said = {name: value for name, value in fact.predicate.items() if name not in ("by", "time", "earlier")}
        return said == fields

    own = facts(Trust({signer.name: signer.public_key}))
    if not own or not is_equal(own[-1]) or not timedelta() <= now - own[-1].time < _REPEATED_AFTER:
        return False
    # The gate may trust another key, whose later result would stay the one that counts.
    return all(is_equal(each) for each in facts(None) if each.time >= own[-1].time)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lift the rejections of an image, with a signed statement that names each of them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import rejected
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Fact, Facts, names, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.images import named
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint, pem


def lift(
    image: str,
    reason: str,
    everywhere: bool,
    asked: Rejections,
    signer: Signer,
    connect: Connect,
    now: datetime,
    check_mode: bool = False,
    unjudged: bool = False,
) -> attest.Result:
    """Lift the rejections that apply to the environment; with ``everywhere``, those of all environments. Raise ``InvalidInput`` if the key can lift none.

    The statement goes to each repository that has one of them, because some readers see only one.
    ``unjudged``: the policy can't be read, so the key may be one that lifts the rejections of others.
    """
    given = named(image, "the image")
    digest = str(connect(given.registry).manifest(given.repository, str(given.digest or given.tag)).digest)
    part, fields = _rules(asked), {"reason": reason, "key": pem(signer.public_key)}
    _check_key(asked, signer)
    applies = None if everywhere else {"", asked.environment, asked.rules.upstream_name if asked.rules else ""}
    wanted: list[attest.AttestationSpec] = []
    lifted: dict[str, Fact] = {}
    stay: dict[str, Fact] = {}
    ever_rejected = False
    for place in _places(given, Digest.parse(digest), asked):
        judged = rejected.judged(part, _read(asked, place, connect), digest, applies)
        standing, ever_rejected = [each for each, lift in judged if lift is None], ever_rejected or bool(judged)
        own = _own(standing, asked, signer, place, connect) if standing else {}
        others = {rejected.name_of(each): each for each in standing if rejected.name_of(each) not in own}
        # Two statements, because a reader without a policy refuses one that names the rejection of another key.
        for each in filter(None, (own, others if unjudged else {})):
            wanted.append(attest.AttestationSpec("lifted", str(place), {**fields, "rejections": sorted(each)}))
            lifted |= each
        stay |= {} if unjudged else others
    rest = list(_staying(stay.values(), part, digest))
    if not wanted and rest:
        raise InvalidInput(f"{signer.name} can lift no rejection of {short(digest)}. It is {'. It is '.join(rest)}")
    if not ever_rejected:
        where = "any environment" if everywhere else f"{asked.environment}; for the rejections of other environments, add -e everywhere=true"
        raise InvalidInput(f"there is nothing to lift: {short(digest)} is not rejected in {where}")
    done = attest.attest(wanted, signer, connect, now, check_mode)
    return replace(
        done, lifted=[f"{short(digest)} was {rejected.told(each)}" for each in lifted.values()], warnings=[f"{short(digest)} stays {text}" for text in rest]
    )


def _rules(asked: Rejections) -> rejected.Rejected:
    part = asked.rules.rejected if asked.rules else rejected.Rejected()
    return part if asked.trust else replace(part, lifters=frozenset())


def _own(found: list[Fact], asked: Rejections, signer: Signer, place: Reference, connect: Connect) -> dict[str, Fact]:
    """Return the rejections that the signer may lift, by name. Without a policy's keys, a name proves nothing."""
    proving = asked if asked.trust else replace(asked, trust=Trust({signer.name: signer.public_key}))
    signed, part = _read(proving, place, connect).facts, _rules(asked)
    return {rejected.name_of(one): one for one in found if one in signed and rejected.may_lift(part, signer.name, one)}


def _staying(rejections: Iterable[Fact], part: rejected.Rejected, digest: str) -> Iterator[str]:
    """Say why the image stays rejected, and who can change that."""
    for each in rejections:
        yield f"{rejected.told(each)}; only the key of {names({each.by, *part.lifters})} can lift that"
    for entry in part.entries:
        if entry.digest == digest:
            yield f"on the policy's reject list, by {entry.by}: {entry.reason}; remove it from gates.rejected"


def _check_key(asked: Rejections, signer: Signer) -> None:
    known = asked.trust.keys.get(signer.name) if asked.trust else signer.public_key
    if known is None or fingerprint(known) != signer.key_id:
        why = "has no key of that name" if known is None else "has another key under that name"
        raise InvalidInput(
            f"an attestation by {signer.name} ({signer.key_id}) would not count, because the policy of {asked.environment} {why}: "
            "sign with the key that signed the rejection, or with one in bypass.from"
        )


def _places(image: Reference, digest: Digest, asked: Rejections) -> list[Reference]:
    """Return the image, and its copies in the registries of the environment and at the source of its promotions."""
    name = image.repository.rpartition("/")[2]
    copies = (Reference.parse(f"{registry}/{name}") for registry in (*asked.registries, asked.source) if registry)
    return list(dict.fromkeys(replace(each, tag=None).with_digest(digest) for each in (image, *copies)))


def _read(asked: Rejections, place: Reference, connect: Connect) -> Facts:
    try:
        return Facts(asked.read(place, ("rejected", "lifted"), connect))
    except NotFound:
        return Facts()

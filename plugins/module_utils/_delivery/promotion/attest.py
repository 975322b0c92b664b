# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign attestations about images, and attach them to their digests in the registry."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.ecr import is_ecr
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.rejected import name_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, routine
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.images import named
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject

# These statements report a result at a certain time, so the same result later is a new statement.
_ALWAYS_NEWS = ("tested", "verified", "scanned")


@dataclass(frozen=True)
class AttestationSpec:
    """A requested statement: its type, the image (a tag is resolved once), and the fields of its type.

    ``once``: an equal earlier result will do. ``counts``: tells whether an equal earlier statement can replace it.
    """

    type: str
    image: str
    fields: Mapping[str, Any]
    once: bool = False
    counts: Callable[[attestations.Fact], bool] = lambda _: True


@dataclass(frozen=True)
class Attached:
    """An attached statement. ``reference``: its address; ``said``: the time in it (RFC 3339)."""

    type: str
    image: str
    digest: str
    reference: str
    said: str
    changed: bool


@dataclass(frozen=True)
class Result:
    """``statements``: in the order of the request. ``lifted``: the rejections that they lift, for people.

    ``lines``: the result for the person who signs. ``follows``: the step after an approval.
    """

    statements: tuple[Attached, ...]
    lifted: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    follows: dict[str, Any] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return any(one.changed for one in self.statements)


def attest(wanted: Sequence[AttestationSpec], signer: Signer, connect: Connect, now: datetime, check_mode: bool = False) -> Result:
    """Attach the missing statements. All of them are checked before anything is written."""
    checked = [_checked(one, signer.name, now) for one in wanted]
    return Result(tuple(_attach(one, image, predicate, signer, connect, check_mode) for one, image, predicate in checked))


def _checked(one: AttestationSpec, by: str, now: datetime) -> tuple[AttestationSpec, Reference, dict[str, Any]]:
    if one.type == "promoted":
        raise InvalidInput("use promotion_record for a promotion, because it also writes the ledger")
    image = named(one.image, f"attestation {one.type!r}")
    predicate = attestations.predicate(one.type, one.fields, by, now)
    _refuse_expired(one, now)
    return one, image, predicate


def _attach(one: AttestationSpec, image: Reference, predicate: Mapping[str, Any], signer: Signer, connect: Connect, check_mode: bool) -> Attached:
    registry = connect(image.registry)
    subject = registry.manifest(image.repository, str(image.digest or image.tag)).descriptor
    is_news = one.type in _ALWAYS_NEWS and not one.once
    before = None if is_news else _said_before(connect, image, str(subject.digest), one, predicate, signer)
    if before and one.type == "rejected" and _is_lifted(before, connect, image):
        # Within the same second, it would be the very statement that was lifted.
        predicate, before = {**predicate, "time": max(predicate["time"], stamp(before.time + timedelta(seconds=1)))}, None
    if before:
        return Attached(one.type, one.image, str(subject.digest), before.reference, stamp(before.time), False)
    where = ""
    if not check_mode:
        at = routine.Image(registry, image.repository, subject.digest)
        place = at.place(one.type, predicate, timestamps.parse(predicate["time"]))
        predicate = at.linked(one.type, predicate, signer)
        statement = Statement(attestations.predicate_type(one.type), (Subject(image.repository, subject.digest),), predicate)
        try:
            attachment = attached.attach(registry, image.repository, subject, statement, signer, place)
        except Denied as error:
            hint = "; if it belongs to another AWS account, name your IAM role in registry_approvers of its inventory" if is_ecr(image.registry) else ""
            raise Denied(f"{error.message}{hint}", **error.facts) from None
        where = f"{image.registry}/{image.repository}@{attachment.digest}"
    return Attached(one.type, one.image, str(subject.digest), where, predicate["time"], True)


def _said_before(
    connect: Connect,
    image: Reference,
    digest: str,
    one: AttestationSpec,
    predicate: Mapping[str, Any],
    signer: Signer,
) -> attestations.Fact | None:
    """Return an equal statement by this key that is valid for at least as long. Of deployments, only the newest counts."""
    kind = one.type
    found = attached.read(connect(image.registry), image.repository, Digest.parse(digest), Trust({signer.name: signer.public_key}))
    matter = [fact for fact in attestations.facts(found.statements) if fact.type == kind and fact.environment == predicate.get("environment", "")]
    for fact in filter(one.counts, reversed(matter[-1:] if kind == "deployed" else matter)):
        ends = fact.predicate.get("expires")
        if _content(fact.predicate) == _content(predicate) and (not ends or timestamps.parse(ends) >= timestamps.parse(predicate["expires"])):
            return fact
    return None


def _is_lifted(rejection: attestations.Fact, connect: Connect, image: Reference) -> bool:
    """Tell whether any statement claims to lift a rejection. If it does not count, a second rejection does no harm."""
    kind = attestations.predicate_type("lifted")
    found = attached.read_types(connect(image.registry), image.repository, Digest.parse(rejection.digest), lambda listed: listed == kind, None)
    return any(name_of(rejection) in fact.predicate["rejections"] for fact in attestations.facts(found.statements) if fact.type == "lifted")


def _content(predicate: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in predicate.items() if name not in ("time", "expires", "earlier", "after_gap")}


def _refuse_expired(one: AttestationSpec, now: datetime) -> None:
    ends = one.fields.get("expires")
    if ends and timestamps.parse(ends, "'expires'") <= now:
        raise InvalidInput(f"the attestation {one.type!r} on {one.image} would expire at {ends}, which has passed: set a later time")

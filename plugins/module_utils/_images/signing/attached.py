# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signed statements that are attached to an image.

``attach`` writes a Sigstore bundle as OCI referrer, as ``cosign attest`` 3 does. ``read`` also reads the envelopes
that cosign 2 stores under the tag ``sha256-<hex>.att``. Anybody who may write to the registry can attach a statement,
so only its signature counts, and only for the digests that the signed statement names.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import overflow, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import bundle, discovery, dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.discovery import Problem, SignatureArtifact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Opened, Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import (
    IMAGE_SIGNATURE,
    PAYLOAD_TYPE,
    Statement,
    claimed_type,
    decode,
    encode,
)

# Annotation with the digest of the statement, so that a second run finds the statement without reading the bundle.
STATEMENT = "dev.slipway.statement"
_ENVELOPE = "application/vnd.dsse.envelope.v1+json"


@dataclass(frozen=True)
class Signed:
    """A statement that was found. If ``problem`` is set (``code``: see ``found.Problem``), statement and signer are empty."""

    statement: Statement | None
    signer: str
    reference: str
    problem: str = ""
    code: str = ""


@dataclass(frozen=True)
class Attached:
    """All statements that are attached to an image, in the registry's order."""

    statements: tuple[Signed, ...]


def attach(
    registry: Registry,
    repository: str,
    subject: Descriptor,
    statement: Statement,
    signer: Signer,
    place: overflow.Place = overflow.OF_RECORDS,
) -> Descriptor:
    """Sign a statement and attach it to an image. Do nothing if this key has already attached the same statement."""
    if not statement.is_about(subject.digest):
        raise InvalidInput(f"the attestation can't be attached to {subject.digest}: it does not name this digest")
    payload = encode(statement)
    marks = _marks(payload, statement.predicate_type)
    if there := _present(registry, repository, subject, marks, Trust({signer.name: signer.public_key})):
        return there
    artifact = referrers.Artifact(bundle.TYPE, bundle.encode(PAYLOAD_TYPE, payload, signer), marks)
    return overflow.attach(registry, repository, subject, artifact, place)


def attach_envelope(registry: Registry, repository: str, digest: str, envelope: Mapping[str, Any], trust: Trust) -> tuple[Descriptor, bool]:
    """Attach a statement that is signed already, unless a trusted key has attached it. Return the attachment, and whether it is new."""
    signed, subject = dsse.parse(envelope), registry.manifest(repository, digest).descriptor
    marks = _marks(signed.payload, claimed_type(signed.payload))
    if there := _present(registry, repository, subject, marks, trust):
        return there, False
    content = bundle.pack(signed.payload_type, signed.payload, signed.signatures[0].value, signed.signatures[0].key_id)
    return overflow.attach(registry, repository, subject, referrers.Artifact(bundle.TYPE, content, marks)), True


def envelopes(registry: Registry, repository: str, digest: Digest, predicate_type: str) -> list[dict[str, Any]]:
    """Return the unverified envelopes of an image's statements of a type, as ``attach_envelope`` got them. Raise if one can't be fetched."""
    listed = []
    for one in discovery.bundles(registry, repository, digest, lambda kind: kind == predicate_type):
        if one.unreadable:
            raise Unreachable(f"{one.reference} cannot be read, so its content is unknown: {one.unreadable}")
        try:
            packed = bundle.decode(one.data)
        except InvalidInput:
            continue
        signatures = [{"keyid": packed.hint, "sig": packed.envelope.signatures[0].value}]
        listed.append({"payloadType": packed.envelope.payload_type, "payload": dsse.encode64(packed.envelope.payload), "signatures": signatures})
    return listed


def read(
    registry: Registry,
    repository: str,
    digest: Digest,
    trust: Trust,
    needed: Callable[[str], bool] = lambda _: True,
) -> Attached:
    """Read every statement that is attached to an image, valid or not. Raise only if the registry can't list them.

    An attachment that can't be fetched is ``unreadable`` unless its predicate type is not ``needed``. The type's
    annotation is unsigned, but whoever can change it can also remove the attachment.
    """
    listed = discovery.bundles(registry, repository, digest, lambda kind: kind != IMAGE_SIGNATURE)
    statements = [_judge(one, digest, lambda data: _bundle(data, trust), needed) for one in listed]
    older = discovery.layers(registry, repository, digest, "att", _ENVELOPE)
    statements += [_judge(one, digest, lambda data: dsse.open_envelope(data, trust), needed) for one in older]
    return Attached(tuple(one for one in statements if one is not None))


def _marks(payload: bytes, predicate_type: str) -> dict[str, str]:
    return {STATEMENT: str(Digest.of(payload)), discovery.PREDICATE_TYPE: predicate_type, "dev.sigstore.bundle.content": "dsse-envelope"}


def read_types(registry: Registry, repository: str, digest: Digest, wanted: Callable[[str], bool], trust: Trust | None) -> Attached:
    """Read the bundles whose predicate type may be ``wanted``. Without ``trust``, nothing is verified: use that only for statements that forbid something."""
    listed = discovery.bundles(registry, repository, digest, wanted)
    opened = partial(_bundle, trust=trust) if trust else _claimed
    statements = [_judge(one, digest, opened, wanted) for one in listed]
    return Attached(tuple(one for one in statements if one is not None))


def _claimed(data: bytes) -> Opened:
    envelope = bundle.decode(data).envelope
    return Opened(envelope.payload_type, envelope.payload, str(decode(envelope.payload, envelope.payload_type).predicate.get("by")))


def _bundle(data: bytes, trust: Trust) -> Opened | None:
    """Open a bundle. Return None for an image signature, which is no statement that a policy could ask for."""
    value = bundle.decode(data)
    return None if claimed_type(value.envelope.payload) == IMAGE_SIGNATURE else bundle.open_bundle(value, trust)


def _judge(
    one: SignatureArtifact,
    digest: Digest,
    opened: Callable[[bytes], Opened | None],
    needed: Callable[[str], bool],
) -> Signed | None:
    if one.unreadable and one.label and not needed(one.label):
        return Signed(None, "", one.reference, f"{one.unreadable}; its type {one.label} is not needed", "unneeded")
    if one.unreadable:
        return Signed(None, "", one.reference, one.unreadable, "unreadable")
    try:
        content = opened(one.data)
        if content is None:
            return None
        statement = decode(content.payload, content.payload_type)
        if not statement.is_about(digest):
            raise Conflict(f"the attestation is about {', '.join(str(subject.digest) for subject in statement.subjects[:3])}, not about {digest}")
    except SlipwayError as error:
        problem = Problem.of(error)
        return Signed(None, "", one.reference, problem.text, problem.code)
    return Signed(statement, content.signer, one.reference)


def _present(registry: Registry, repository: str, subject: Descriptor, marks: dict[str, str], own: Trust) -> Descriptor | None:
    """Return the referrer that holds this statement, if it has a valid signature of one of these keys."""
    for listed in referrers.referrers(registry, repository, subject.digest):
        # A list should repeat annotations (distribution specification 1.1, "Listing Referrers"). If it does not, read the bundle.
        marked = listed.annotations.get(STATEMENT) == marks[STATEMENT]
        if not marked and (listed.annotations or not discovery.may_be_bundle(listed)):
            continue
        one = discovery.bundle_of(registry, repository, listed)
        try:
            if one and not one.unreadable and str(Digest.of(bundle.open_bundle(bundle.decode(one.data), own).payload)) == marks[STATEMENT]:
                return listed
        except SlipwayError:
            continue  # signed by another key, or damaged: attach ours beside it
    return None

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signed envelopes: DSSE 1.0 (github.com/secure-systems-lab/dsse), always with ECDSA on P-256 and SHA-256.

Neither an envelope nor a caller can choose the algorithm. The ``keyid`` in an envelope only improves error messages: the signer is found
by trying the trusted keys.
"""

from __future__ import annotations

import base64
import binascii
import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SIGNATURES, STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import PublicKey, fingerprint, load, verifies

MOST_SIGNATURES = SIGNATURES.most
NOT_TRUSTED = "is not trusted"
"""In the problem of a signature by an unknown key."""


class Signer(Protocol):
    """A private key that signs, in a file or in a service."""

    @property
    def name(self) -> str: ...

    @property
    def key_id(self) -> str:
        """The fingerprint of the public key (``public.fingerprint``)."""
        ...

    @property
    def public_key(self) -> PublicKey: ...

    def sign(self, data: bytes) -> bytes:
        """Return the signature over ``data``: ECDSA on P-256 with SHA-256, as DER (RFC 3279 section 2.2.3)."""
        ...


class Certificates(Protocol):
    """Trust in an identity that signs with short-lived certificates instead of a key (``keyless``)."""

    def open(self, bundle: bytes) -> Opened: ...


@dataclass(frozen=True)
class Trust:
    """The trusted signers: public keys by name and, optionally, an identity in a certificate."""

    keys: Mapping[str, PublicKey]
    certificates: Certificates | None = None

    @classmethod
    def from_files(cls, files: Mapping[str, Path | str], certificates: Certificates | None = None) -> Trust:
        """Load public keys, by name, from PEM files."""
        return cls({name: load(Path(path)) for name, path in files.items()}, certificates)

    def only(self, names: Collection[str]) -> Trust:
        """Keep only the keys with these names."""
        return replace(self, keys={name: key for name, key in self.keys.items() if name in names})

    def signer(self, signature: bytes, data: bytes, hint: str = "") -> str:
        """Return the name of the trusted key that made this signature over ``data``.

        Raise ``Untrusted`` if no trusted key made it. Raise ``InvalidInput`` if it is no signature, or if ``hint`` (a fingerprint) names
        a trusted key but the signature does not verify.
        """
        for name, key in self.keys.items():
            if verifies(key, signature, data):
                return name
        for name, key in self.keys.items():
            if hint == fingerprint(key):
                raise InvalidInput(f"the signature names the key {name!r} but does not verify: the signature or the signed data was changed")
        whose = f"the key {hint}" if hint else "another key"
        raise Untrusted(f"signed by {whose}, which {NOT_TRUSTED} (trusted keys: {', '.join(sorted(self.keys)) or 'none'})", key_id=hint)


@dataclass(frozen=True)
class Signed:
    """A signature of an envelope, in base64, and the key id that it claims."""

    value: str
    key_id: str = ""


@dataclass(frozen=True)
class Envelope:
    """A parsed envelope that is not verified yet."""

    payload_type: str
    payload: bytes
    signatures: tuple[Signed, ...]


@dataclass(frozen=True)
class Opened:
    """A verified payload, and the name of the trusted key that signed it."""

    payload_type: str
    payload: bytes = field(repr=False)
    signer: str


def pae(payload_type: str, payload: bytes) -> bytes:
    """Return the bytes that a signature covers: DSSE 1.0, "Pre-Authentication Encoding"."""
    kind = payload_type.encode()
    return b" ".join([b"DSSEv1", str(len(kind)).encode(), kind, str(len(payload)).encode(), payload])


def envelope(payload_type: str, payload: bytes, signer: Signer) -> bytes:
    """Sign a payload and return the envelope as JSON."""
    signature = {"keyid": signer.key_id, "sig": encode64(signer.sign(pae(payload_type, payload)))}
    return json.dumps({"payloadType": payload_type, "payload": encode64(payload), "signatures": [signature]}, separators=(",", ":")).encode()


def open_envelope(data: bytes, trust: Trust) -> Opened:
    """Verify an envelope and return its payload. A single valid signature by a trusted key is enough.

    Raise ``Untrusted`` if only others signed it, and ``InvalidInput`` if it can't be parsed or does not verify.
    """
    return check(parse(read_json(data, "the envelope", STATEMENT)), trust)


def check(found: Envelope, trust: Trust, hint: str = "") -> Opened:
    """Verify a parsed envelope, as ``open_envelope`` does. ``hint`` is the key that the surrounding document names."""
    signed = pae(found.payload_type, found.payload)
    problems: list[InvalidInput | Untrusted] = []
    for signature in found.signatures:
        try:
            return Opened(found.payload_type, found.payload, trust.signer(decode64(signature.value, "a signature"), signed, signature.key_id or hint))
        except (InvalidInput, Untrusted) as error:
            problems.append(error)
    # A damaged signature that claims a trusted key explains more than one by an unknown key.
    raise next((problem for problem in problems if isinstance(problem, InvalidInput)), problems[0])


def parse(value: Any) -> Envelope:
    """Parse the JSON value of an envelope. Raise ``InvalidInput``."""
    try:
        kind, payload, signatures = value["payloadType"], decode64(value["payload"], "the payload"), value["signatures"]
        listed = tuple(Signed(str(one["sig"]), str(one.get("keyid") or "")) for one in signatures)
    except (KeyError, TypeError, AttributeError) as error:
        raise InvalidInput(f"this is not a DSSE envelope with payloadType, payload and signatures: {type(error).__name__} {error}") from None
    if not isinstance(kind, str) or not kind:
        raise InvalidInput("the envelope lacks the type of its payload (payloadType)")
    if not 1 <= len(listed) <= MOST_SIGNATURES:
        raise InvalidInput(f"the envelope has {len(listed)} signatures; the limits are 1 and {MOST_SIGNATURES}")
    return Envelope(kind, payload, listed)


def encode64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def decode64(text: str, what: str) -> bytes:
    """Decode base64, standard or URL-safe (DSSE allows both). Raise ``InvalidInput`` for anything before, after or between."""
    try:
        return base64.b64decode(text.replace("-", "+").replace("_", "/").encode("ascii"), validate=True)
    except (AttributeError, UnicodeEncodeError, binascii.Error) as error:
        raise InvalidInput(f"{what} is not valid base64: it is truncated or changed ({error})") from None

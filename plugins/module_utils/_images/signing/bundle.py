# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sigstore bundles, version 0.3: a signed envelope and the material to verify it, in one JSON document.

Source: protobuf-specs, ``sigstore_bundle.proto``. ``encode`` writes the same as cosign 3 with a key: a hint that names the key, and no log
entry. ``open_bundle`` also opens bundles signed with a short-lived certificate if the trust includes ``Certificates``.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Envelope, Opened, Signer, Trust, check, encode64, pae, parse

TYPE = "application/vnd.dev.sigstore.bundle.v0.3+json"
TYPES = "application/vnd.dev.sigstore.bundle"
_READ = re.compile(r"application/vnd\.dev\.sigstore\.bundle(\.v0\.3(\.\d+)?\+json|\+json;version=0\.3)")


@dataclass(frozen=True)
class Bundle:
    """A parsed bundle that is not verified yet. ``hint`` is the fingerprint of the key, if the bundle names one."""

    envelope: Envelope
    hint: str
    certificate: bool
    data: bytes = field(repr=False)


def encode(payload_type: str, payload: bytes, signer: Signer) -> bytes:
    """Sign a payload and pack it into a bundle. The envelope has exactly one signature; the bundle names the key outside of it."""
    return pack(payload_type, payload, encode64(signer.sign(pae(payload_type, payload))), signer.key_id)


def pack(payload_type: str, payload: bytes, signature: str, key_id: str) -> bytes:
    """Pack a payload and its signature, in base64, into a bundle."""
    envelope = {"payload": encode64(payload), "payloadType": payload_type, "signatures": [{"sig": signature}]}
    value = {"mediaType": TYPE, "verificationMaterial": {"publicKey": {"hint": key_id}}, "dsseEnvelope": envelope}
    return json.dumps(value, separators=(",", ":")).encode()


def decode(data: bytes) -> Bundle:
    """Parse a bundle of version 0.3 with one signed envelope. Raise ``InvalidInput`` for anything else."""
    value = read_json(data, "the bundle", STATEMENT)
    material = value.get("verificationMaterial") if isinstance(value, dict) else None
    if not isinstance(material, dict) or not _READ.fullmatch(str(value.get("mediaType"))):
        raise InvalidInput("this is not a Sigstore bundle of version 0.3")
    if "dsseEnvelope" not in value:
        raise InvalidInput("the bundle has no DSSE envelope; a signature of a plain file can't vouch for an image")
    envelope = parse(value["dsseEnvelope"])
    if len(envelope.signatures) != 1:
        raise InvalidInput(f"the bundle's envelope has {len(envelope.signatures)} signatures instead of one")
    key = material.get("publicKey")
    if isinstance(key, dict):
        return Bundle(envelope, str(key.get("hint") or ""), False, data)
    if "certificate" in material or "x509CertificateChain" in material:
        return Bundle(envelope, "", True, data)
    raise InvalidInput("the bundle names neither a key nor a certificate (verificationMaterial)")


def open_bundle(bundle: Bundle, trust: Trust) -> Opened:
    """Verify a bundle. Errors are those of ``dsse.open_envelope``."""
    if not bundle.certificate:
        return check(bundle.envelope, trust, bundle.hint)
    if trust.certificates is None:
        raise Untrusted("signed with a certificate, not with a key; to trust it, set identity and issuer")
    return trust.certificates.open(bundle.data)

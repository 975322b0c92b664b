# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the gateway finds the same certificates and key in the files as Slipway.

The files go into a Secret byte for byte. Gateways in Go read them with ``tls.X509KeyPair``, which is stricter than
cryptography, and passes over a block that it can't read.
"""

from __future__ import annotations

import base64
import binascii
import re
from collections.abc import Iterator
from contextlib import suppress

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import UTF_16_MARKS
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.pair import Pair
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.asymmetric.types import CertificatePublicKeyTypes

_BLOCK = re.compile(
    rb"^-----BEGIN (?P<label>[A-Z0-9 ]+)-----[ \t]*\r?\n"
    rb"(?P<body>[A-Za-z0-9+/= \t\r\n]*\n)"
    rb"-----END (?P=label)-----[ \t]*(?:\r?\n|\Z)",
    re.MULTILINE,
)
# The object identifiers in DER of the types of key with which Go serves TLS.
_RSA, _ED25519 = bytes.fromhex("06092a864886f70d010101"), bytes.fromhex("06032b6570")
_CURVES = {
    "secp256r1": bytes.fromhex("06082a8648ce3d030107"),
    "secp384r1": bytes.fromhex("06052b81040022"),
    "secp521r1": bytes.fromhex("06052b81040023"),
}
_KEY_TYPES = "RSA, Ed25519, or ECDSA with the named curve P-256, P-384 or P-521"


def of_certificates(content: bytes, given: Pair) -> Iterator[str]:
    """Yield the faults of the certificate file."""
    certificates = (given.leaf, *given.chain)
    found = [der for label, der in _blocks(content) if label == b"CERTIFICATE"]
    if found != [certificate.public_bytes(serialization.Encoding.DER) for certificate in certificates]:
        yield f"the gateway would not find all certificates in it: {_advice(content, 'CERTIFICATE')}"
    key = given.leaf.public_key()
    usual = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    if not _identifier(key) or usual not in given.leaf.tbs_certificate_bytes:
        yield f"the gateway can't serve its type of key: get one for {_KEY_TYPES}"
    if given.leaf.serial_number < 0:
        yield "its serial number is negative, which the gateway refuses: get a new one"


def of_key(content: bytes, given: Pair) -> Iterator[str]:
    """Yield the faults of the key file. The gateway takes its first key."""
    label, der = next((block for block in _blocks(content) if block[0].endswith(b"PRIVATE KEY")), (b"", b""))
    public_key = given.leaf.public_key()
    if not _belongs_to(der, public_key):
        yield f"the gateway would not find the key in it: {_advice(content, 'PRIVATE KEY')}"
    elif label != b"RSA PRIVATE KEY" and _identifier(public_key) not in der:
        yield f"the gateway can't read this form of a key: save it as {_KEY_TYPES}"


def _blocks(content: bytes) -> Iterator[tuple[bytes, bytes]]:
    for found in _BLOCK.finditer(content):
        with suppress(binascii.Error):
            yield found["label"], base64.b64decode(b"".join(found["body"].split()), validate=True)


def _belongs_to(der: bytes, public_key: CertificatePublicKeyTypes) -> bool:
    try:
        # The same key was validated when it was first read, which is slow for RSA.
        key = serialization.load_der_private_key(der, None, unsafe_skip_rsa_key_validation=True)
    except (ValueError, TypeError):
        return False
    return key.public_key() == public_key


def _identifier(key: CertificatePublicKeyTypes) -> bytes:
    if isinstance(key, ec.EllipticCurvePublicKey):
        return _CURVES.get(key.curve.name, b"")
    if isinstance(key, rsa.RSAPublicKey):
        return _RSA
    return _ED25519 if isinstance(key, ed25519.Ed25519PublicKey) else b""


def _advice(content: bytes, label: str) -> str:
    if content.startswith((b"\xef\xbb\xbf", *UTF_16_MARKS)):
        return "save the file as UTF-8 without a byte order mark"
    lines = f"give -----BEGIN {label}----- and its END lines of their own"
    remedy = "add a missing line break, or remove indentation and byte order marks"
    return f"{lines}, with only base64 between them; {remedy}"

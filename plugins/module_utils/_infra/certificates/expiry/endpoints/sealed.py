# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypt the handshake of a TLS 1.3 server, which contains its certificates (RFC 8446 §5.2, §7.1).

The certificates are public, and the probe sends nothing with these keys. So they protect nothing, and a run uses the same for all servers.
"""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Callable
from functools import cache, partial
from itertools import count
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric import ec, x448, x25519
from cryptography.hazmat.primitives.ciphers.aead import AESCCM, AESGCM, ChaCha20Poly1305
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

X25519 = 29
_CURVES = {23: ec.SECP256R1(), 24: ec.SECP384R1(), 25: ec.SECP521R1()}
GROUPS = (X25519, *_CURVES, 30)  # the last is X448
# The digest, the size of the key and the cipher of each suite (§B.4).
SUITES: dict[int, tuple[str, int, Callable[[bytes], Any]]] = {
    0x1301: ("sha256", 16, AESGCM),
    0x1302: ("sha384", 32, AESGCM),
    0x1303: ("sha256", 32, ChaCha20Poly1305),
    0x1304: ("sha256", 16, AESCCM),
    0x1305: ("sha256", 16, partial(AESCCM, tag_length=8)),
}


def share(group: int) -> bytes:
    """Return the client's public key for a group of ``GROUPS``."""
    form = (Encoding.X962, PublicFormat.UncompressedPoint) if group in _CURVES else (Encoding.Raw, PublicFormat.Raw)
    return bytes(_key(group).public_key().public_bytes(*form))


def opener(suite: int, group: int, theirs: bytes, hellos: bytes) -> Callable[[bytes], bytes]:
    """Return a function that decrypts the server's records in turn. ``theirs``: its key share. ``hellos``: both hellos. Both raise ``ValueError``."""
    if suite not in SUITES or group not in GROUPS:
        raise ValueError("the server chose a cipher or group that was not offered")
    digest, size, kind = SUITES[suite]
    empty = hashlib.new(digest).digest()

    def expand(secret: bytes, label: bytes, context: bytes, length: int) -> bytes:
        return hmac.digest(secret, bytes((0, length, len(label) + 6)) + b"tls13 " + label + bytes((len(context),)) + context + b"\x01", digest)[:length]

    early = hmac.digest(b"", bytes(len(empty)), digest)
    handshake = hmac.digest(expand(early, b"derived", empty, len(empty)), _exchange(group, theirs), digest)
    traffic = expand(handshake, b"s hs traffic", hashlib.new(digest, hellos).digest(), len(empty))
    cipher, initial, numbers = kind(expand(traffic, b"key", b"", size)), int.from_bytes(expand(traffic, b"iv", b"", 12), "big"), count()

    def decrypt(content: bytes) -> bytes:
        try:
            return bytes(cipher.decrypt((initial ^ next(numbers)).to_bytes(12, "big"), content, b"\x17\x03\x03" + len(content).to_bytes(2, "big")))
        except InvalidTag:
            raise ValueError("a record can't be decrypted") from None

    return decrypt


@cache
def _key(group: int) -> Any:
    if group in _CURVES:
        return ec.generate_private_key(_CURVES[group])
    return (x25519.X25519PrivateKey if group == X25519 else x448.X448PrivateKey).generate()


def _exchange(group: int, theirs: bytes) -> bytes:
    if group in _CURVES:
        return bytes(_key(group).exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(_CURVES[group], theirs)))
    return bytes(_key(group).exchange((x25519.X25519PublicKey if group == X25519 else x448.X448PublicKey).from_public_bytes(theirs)))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypt the handshake of a TLS 1.3 server, which contains its certificates (RFC 8446 §5.2, §7.1).

The certificates are public, and the probe sends nothing with these keys, so they protect nothing. The client's private
key is therefore 1: its share is the group's generator, and the shared secret is the server's share. Only the
ciphers need cryptography, which a managed host may lack.
"""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Callable
from itertools import count

X25519, _X448 = 29, 30
_TAG, _SHORT_TAG = 16, 8  # bytes
# The generator of each group (RFC 7748 §4, SEC 2 §2).
GROUPS = {
    X25519: (9).to_bytes(32, "little"),
    23: bytes.fromhex(
        "04"  # uncompressed: x, then y
        "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"
        "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"
    ),
    24: bytes.fromhex(
        "04"
        "aa87ca22be8b05378eb1c71ef320ad746e1d3b628ba79b9859f741e082542a385502f25dbf55296c3a545e3872760ab7"
        "3617de4a96262c6f5d9e98bf9292dc29f8f41dbd289a147ce9da3113b5f0b8c00a60b1ce1d7e819d7a431d7c90ea0e5f"
    ),
    25: bytes.fromhex(
        "04"
        "00c6858e06b70404e9cd9e3ecb662395b4429c648139053fb521f828af606b4d3d"
        "baa14b5e77efe75928fe1dc127a2ffa8de3348b3c1856a429bf97e7e31c2e5bd66"
        "011839296a789a3bc0045c8a5fb42c7d1bd998f54449579b446817afbd17273e66"
        "2c97ee72995ef42640c550b9013fad0761353c7086a272c24088be94769fd16650"
    ),
    _X448: (5).to_bytes(56, "little"),
}
# The digest, the size of the key, the cipher and the size of its tag for each suite (§B.4).
SUITES = {
    0x1301: ("sha256", 16, "AESGCM", _TAG),
    0x1302: ("sha384", 32, "AESGCM", _TAG),
    0x1303: ("sha256", 32, "ChaCha20Poly1305", _TAG),
    0x1304: ("sha256", 16, "AESCCM", _TAG),
    0x1305: ("sha256", 16, "AESCCM", _SHORT_TAG),
}


def opener(suite: int, group: int, theirs: bytes, hellos: bytes) -> Callable[[bytes], bytes]:
    """Return a function that decrypts the server's records in turn. Both raise ``ValueError``.

    ``theirs``: its key share. ``hellos``: both hellos. Raise ``ImportError`` without cryptography.
    """
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers import aead

    if suite not in SUITES or group not in GROUPS:
        raise ValueError("the server chose a cipher or group that was not offered")
    digest, size, name, tag = SUITES[suite]
    empty = hashlib.new(digest).digest()

    def expand(secret: bytes, label: bytes, context: bytes, length: int) -> bytes:
        return hmac.digest(secret, bytes((0, length, len(label) + 6)) + b"tls13 " + label + bytes((len(context),)) + context + b"\x01", digest)[:length]

    early = hmac.digest(b"", bytes(len(empty)), digest)
    handshake = hmac.digest(expand(early, b"derived", empty, len(empty)), _exchange(group, theirs), digest)
    traffic = expand(handshake, b"s hs traffic", hashlib.new(digest, hellos).digest(), len(empty))
    key, numbers = expand(traffic, b"key", b"", size), count()
    initial = int.from_bytes(expand(traffic, b"iv", b"", 12), "big")
    cipher = getattr(aead, name)(key) if tag == _TAG else aead.AESCCM(key, tag_length=tag)

    def decrypt(content: bytes) -> bytes:
        nonce = (initial ^ next(numbers)).to_bytes(12, "big")
        try:
            return bytes(cipher.decrypt(nonce, content, b"\x17\x03\x03" + len(content).to_bytes(2, "big")))
        except InvalidTag:
            raise ValueError("a record can't be decrypted") from None

    return decrypt


def _exchange(group: int, theirs: bytes) -> bytes:
    """Return the shared secret: the first coordinate of the server's share."""
    if len(theirs) != len(GROUPS[group]):
        raise ValueError("the server's key share is invalid")
    return theirs if group in (X25519, _X448) else theirs[1 : 1 + len(theirs) // 2]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Password-based decryption and digests of PKCS#12: PBES2 and PBMAC1 (RFC 8018, RFC 9579), and the old ones (RFC 7292, appendices B and C). Pure."""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import rc2
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.decrepit.ciphers.algorithms import ARC4, TripleDES
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

_PBES2, _PBMAC1, _PBKDF2 = "1.2.840.113549.1.5.13", "1.2.840.113549.1.5.14", "1.2.840.113549.1.5.12"
_OLD = "1.2.840.113549.1.12.1."
_DIGESTS = {
    "1.2.840.113549.2.5": "md5",
    "1.3.14.3.2.26": "sha1",
    "2.16.840.1.101.3.4.2.4": "sha224",
    "2.16.840.1.101.3.4.2.1": "sha256",
    "2.16.840.1.101.3.4.2.2": "sha384",
    "2.16.840.1.101.3.4.2.3": "sha512",
}
_BY_HMAC = {f"1.2.840.113549.2.{last}": name for last, name in ((7, "sha1"), (8, "sha224"), (9, "sha256"), (10, "sha384"), (11, "sha512"))}
_LARGEST_RC2 = 1 << 20  # this implementation is slow, and no certificate store is larger
_KEY, _INITIAL, _MAC = 1, 2, 3  # purposes of derived bytes (RFC 7292 §B.3)


class Unsupported(Exception):
    """The algorithm is not supported. The text names it."""


@dataclass(frozen=True)
class Way:
    """An algorithm with its parameters. ``rounds``: the work to derive a key, for each password that is tried."""

    rounds: int
    apply: Callable[[bytes | None, bytes], bytes]


def decryption(data: bytes, algorithm: der.Element) -> Way:
    """Return the cipher of an AlgorithmIdentifier. ``apply`` decrypts, and raises ``ValueError`` if it detects a wrong password; None is no password.

    Raise ``Unsupported`` and ``der.NotDer``.
    """
    name, parameters = _algorithm(data, algorithm)
    if name == _PBES2:
        derivation, encryption = der.inside(data, parameters)
        rounds, derive = _pbkdf2(data, derivation)
        cipher, size = _cipher(data, encryption)
        return Way(rounds, lambda password, content: _without_padding(cipher(derive(password or b"", size), content)))
    if name.startswith(_OLD) and name.removeprefix(_OLD) in _OLD_CIPHERS:
        salt, rounds = _salt_and_rounds(data, parameters)
        size, old = _OLD_CIPHERS[name.removeprefix(_OLD)]

        def decrypt(password: bytes | None, content: bytes) -> bytes:
            made = [_derived("sha1", _wide(password), salt, rounds, purpose, length) for purpose, length in ((_KEY, size), (_INITIAL, 8))]
            return old(made[0], made[1], content)

        return Way(2 * rounds, decrypt)
    raise Unsupported(name)


def authentication(data: bytes, algorithm: der.Element, salt: bytes, rounds: int) -> Way:
    """Return the algorithm for the digest of a store, from the values of its MacData. Raise the errors of ``decryption``."""
    name, parameters = _algorithm(data, algorithm)
    if name == _PBMAC1:
        derivation, scheme = der.inside(data, parameters)
        rounds, derive = _pbkdf2(data, derivation)
        digest = _known(_BY_HMAC, _algorithm(data, scheme)[0])
        size = hashlib.new(digest).digest_size
        return Way(rounds, lambda password, content: hmac.digest(derive(password or b"", size), content, digest))
    digest = _known(_DIGESTS, name)
    size = hashlib.new(digest, usedforsecurity=False).digest_size
    return Way(rounds, lambda password, content: hmac.digest(_derived(digest, _wide(password), salt, rounds, _MAC, size), content, digest))


def _algorithm(data: bytes, algorithm: der.Element) -> tuple[str, der.Element]:
    """Return the algorithm's dotted name, and its parameters (itself if it has none)."""
    name, parameters = [*der.inside(data, algorithm), algorithm, algorithm][:2]
    return der.oid(data[name.start : name.end]), parameters


def _known(names: dict[str, str], name: str) -> str:
    if name not in names:
        raise Unsupported(name)
    return names[name]


def _salt_and_rounds(data: bytes, parameters: der.Element) -> tuple[bytes, int]:
    salt, rounds = list(der.inside(data, parameters))[:2]
    return data[salt.start : salt.end], int.from_bytes(data[rounds.start : rounds.end], "big")


def _pbkdf2(data: bytes, derivation: der.Element) -> tuple[int, Callable[[bytes, int], bytes]]:
    name, parameters = _algorithm(data, derivation)
    if name != _PBKDF2:
        raise Unsupported(name)
    salt, rounds = _salt_and_rounds(data, parameters)
    digests = [_known(_BY_HMAC, _algorithm(data, each)[0]) for each in der.inside(data, parameters) if each.tag == der.SEQUENCE]
    digest = digests[0] if digests else "sha1"
    return rounds, lambda password, size: hashlib.pbkdf2_hmac(digest, password, salt, rounds, size)


def _cipher(data: bytes, encryption: der.Element) -> tuple[Callable[[bytes, bytes], bytes], int]:
    """Return the cipher, and the size of its key in bytes."""
    name, parameters = _algorithm(data, encryption)
    kinds: dict[str, tuple[Any, int]] = {
        "2.16.840.1.101.3.4.1.2": (algorithms.AES, 16),
        "2.16.840.1.101.3.4.1.22": (algorithms.AES, 24),
        "2.16.840.1.101.3.4.1.42": (algorithms.AES, 32),
        "1.2.840.113549.3.7": (TripleDES, 24),
    }
    if name not in kinds:
        raise Unsupported(name)
    (kind, size), initial = kinds[name], data[parameters.start : parameters.end]
    return lambda key, content: _by_library(Cipher(kind(key), modes.CBC(initial)), content), size


def _by_library(cipher: Cipher[Any], content: bytes) -> bytes:
    try:
        decryptor = cipher.decryptor()
    except UnsupportedAlgorithm as error:
        raise Unsupported(str(error)) from None
    return decryptor.update(content) + decryptor.finalize()


def _triple_des(key: bytes, initial: bytes, content: bytes) -> bytes:
    return _without_padding(_by_library(Cipher(TripleDES((key + key[:8])[:24]), modes.CBC(initial)), content))


def _rc2(key: bytes, initial: bytes, content: bytes) -> bytes:
    if len(content) > _LARGEST_RC2:
        raise Unsupported(f"RC2 for more than {_LARGEST_RC2 >> 20} MiB")
    return _without_padding(rc2.decrypted(key, initial, content))


def _rc4(key: bytes, _: bytes, content: bytes) -> bytes:
    return _by_library(Cipher(ARC4(key), None), content)


# The size of the key in bytes and the decryption, by the last number of the algorithm's name.
_OLD_CIPHERS: dict[str, tuple[int, Callable[[bytes, bytes, bytes], bytes]]] = {
    "1": (16, _rc4),
    "2": (5, _rc4),
    "3": (24, _triple_des),
    "4": (16, _triple_des),
    "5": (16, _rc2),
    "6": (5, _rc2),
}


def _without_padding(clear: bytes) -> bytes:
    size = clear[-1] if clear else 0
    if not 0 < size <= 16 or clear[-size:] != bytes((size,)) * size:
        raise ValueError("invalid padding, so the password is wrong")
    return clear[:-size]


def _wide(password: bytes | None) -> bytes:
    """Encode a password for the old algorithms, with a zero at its end. If it is not UTF-8, each byte is a character, as in OpenSSL."""
    return b"" if password is None else der.text(0, password).encode("utf-16-be") + b"\0\0"


def _derived(digest: str, password: bytes, salt: bytes, rounds: int, purpose: int, size: int) -> bytes:
    """RFC 7292 §B.2."""
    made = hashlib.new(digest, usedforsecurity=False)
    block = made.block_size
    rest = _filled(salt, block) + _filled(password, block)
    found = b""
    while len(found) < size:
        once = hashlib.new(digest, bytes((purpose,)) * block + rest, usedforsecurity=False).digest()
        construct = getattr(hashlib, digest)
        for _ in range(rounds - 1):
            once = construct(once, usedforsecurity=False).digest()
        found += once
        added = int.from_bytes(_filled(once, block), "big") + 1
        parts = (int.from_bytes(rest[at : at + block], "big") + added for at in range(0, len(rest), block))
        rest = b"".join((part % (1 << 8 * block)).to_bytes(block, "big") for part in parts)
    return found[:size]


def _filled(text: bytes, block: int) -> bytes:
    """Repeat a text until it fills whole blocks."""
    size = -(-len(text) // block) * block
    return (text * (size // len(text) + 1))[:size] if text else b""

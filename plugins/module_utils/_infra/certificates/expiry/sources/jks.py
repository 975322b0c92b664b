# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read certificates from Java key stores (JKS, JCEKS). They are not encrypted, so this needs no password. Pure.

All numbers are big-endian. A store has a magic number, a version, the number of entries, the entries, and the SHA-1 of the password and all of this.

    entry        tag (1 key and chain, 2 certificate, 3 secret key), alias (u2 length, UTF-8), milliseconds (u8), and then
    1            u4 length and the encrypted key; u4 count and the certificates
    2            a certificate: in version 2 its type (u2 length, UTF-8); u4 length, DER
    3            a SealedObject, as Java serializes it; only in JCEKS
"""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Iterator
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der

MAGIC = {b"\xfe\xed\xfe\xed": "jks", b"\xce\xce\xce\xce": "jceks"}
_KEY, _CERTIFICATE, _SECRET = 1, 2, 3
_DIGEST = 20
_SIZES = {"B": 1, "C": 2, "D": 8, "F": 4, "I": 4, "J": 8, "S": 2, "Z": 1}  # sizes of Java's primitive types, by their letters in class descriptions
_WHITENER = b"Mighty Aphrodite"  # a constant of the format, instead of a salt


class Damaged(ValueError):
    """The data begins like a key store, but is invalid. The text names the place and the expected content."""


@dataclass(frozen=True)
class Entry:
    """``chain``: certificates in DER, leaf first; empty for a secret key. ``key``: the encrypted private key, if there is one."""

    alias: str
    chain: tuple[bytes, ...]
    key: bytes = field(default=b"", repr=False)


def entries(data: bytes) -> Iterator[Entry]:
    """Yield the entries up to the first error, and raise ``Damaged`` there."""
    reader = _Reader(data, len(data) - _DIGEST)
    reader.take(4)
    version, count = reader.number(4), reader.number(4)
    if version not in (1, 2):
        raise Damaged(f"its version is {version}, but only 1 and 2 exist")
    for _ in range(count):
        tag, alias = reader.number(4), reader.text()
        reader.take(8)
        if tag == _KEY:
            key = reader.take(reader.number(4))
            yield Entry(alias, tuple(_certificate(reader, version) for _ in range(reader.number(4))), key)
        elif tag == _CERTIFICATE:
            yield Entry(alias, (_certificate(reader, version),))
        elif tag == _SECRET:
            _Serialized(reader).skip()
            yield Entry(alias, ())
        else:
            raise Damaged(f"unknown kind of entry {tag} at byte {reader.at}")
    if reader.at != reader.end:
        raise Damaged(f"there are {reader.end - reader.at} bytes after its last entry")


def fits(data: bytes, password: bytes) -> bool:
    """Return whether the digest at the end matches this password (UTF-8) and the content."""
    try:
        characters = password.decode().encode("utf-16-be")
    except UnicodeDecodeError:
        return False
    made = hashlib.sha1(characters + _WHITENER + data[:-_DIGEST], usedforsecurity=False).digest()
    return hmac.compare_digest(made, data[-_DIGEST:])


def opened(key: bytes, password: bytes) -> bytes | None:
    """Decrypt a private key of a JKS store; None for a wrong password, and for JCEKS. It is a salt, the key masked by repeated SHA-1, and a digest."""
    try:
        _, octets = der.inside(key, der.element(key, 0))
        characters = password.decode().encode("utf-16-be")
    except ValueError:
        return None
    content = key[octets.start : octets.end]
    mask, plain = content[:_DIGEST], bytearray()
    for at in range(_DIGEST, len(content) - _DIGEST, _DIGEST):
        mask = hashlib.sha1(characters + mask, usedforsecurity=False).digest()
        plain += bytes(one ^ other for one, other in zip(content[at : min(at + _DIGEST, len(content) - _DIGEST)], mask, strict=False))
    return bytes(plain) if hashlib.sha1(characters + plain, usedforsecurity=False).digest() == content[-_DIGEST:] else None


def _certificate(reader: _Reader, version: int) -> bytes:
    if version == 2:
        reader.text()
    return reader.take(reader.number(4))


class _Reader:
    def __init__(self, data: bytes, end: int) -> None:
        self.data, self.at, self.end = data, 0, end

    def take(self, size: int) -> bytes:
        if size > self.end - self.at:
            raise Damaged(f"it ends before the {size} bytes that should follow byte {self.at}")
        self.at += size
        return self.data[self.at - size : self.at]

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size), "big")

    def text(self) -> str:
        return self.take(self.number(2)).decode("utf-8", "backslashreplace")


class _Serialized:
    """Skips a serialized Java object, which must be parsed to find its end (Java Object Serialization Specification, chapter 6).

    It supports only the part of the grammar that sealed keys use: objects with texts, arrays of bytes and primitive values.
    """

    def __init__(self, reader: _Reader) -> None:
        self._reader = reader

    def skip(self) -> None:
        if self._reader.take(4) != b"\xac\xed\x00\x05":
            raise Damaged(f"no serialized object at byte {self._reader.at - 4}")
        self._value(0)

    def _value(self, depth: int) -> None:
        reader, kind = self._reader, self._reader.number(1)
        if depth > 8:
            raise Damaged(f"too many nested objects at byte {reader.at}")
        if kind == 0x70:  # null
            return
        if kind == 0x71:  # reference to an earlier object
            reader.take(4)
        elif kind == 0x74:
            reader.text()
        elif kind == 0x75:  # array; sealed keys have only arrays of bytes
            self._class()
            reader.take(reader.number(4))
        elif kind == 0x73:
            for fields in reversed(self._class()):
                for code in sorted(fields, key=lambda code: code in "L["):
                    reader.take(_SIZES[code]) if code in _SIZES else self._value(depth + 1)
        else:
            raise Damaged(f"no value of a serialized object at byte {reader.at - 1}")

    def _class(self) -> list[str]:
        """Return the types of the fields of a class and of its superclasses, with a letter for each field."""
        reader, kind = self._reader, self._reader.number(1)
        if kind in (0x70, 0x71):  # none, or a reference to an earlier one, which only occurs for arrays
            reader.take(4 if kind == 0x71 else 0)
            return []
        if kind != 0x72:
            raise Damaged(f"no class of a serialized object at byte {reader.at - 1}")
        reader.text()
        reader.take(9)  # its version and flags
        fields = "".join(self._field() for _ in range(reader.number(2)))
        if reader.number(1) != 0x78:
            raise Damaged(f"a class of a serialized object has annotations at byte {reader.at - 1}")
        return [fields, *self._class()]

    def _field(self) -> str:
        code = chr(self._reader.number(1))
        self._reader.text()
        if code in "L[":
            self._value(0)  # the name of its type, or a reference to an earlier one
        return code

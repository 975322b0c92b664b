# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduce a file to its public parts before it leaves its host. Only recognized parts pass. Pure.

The result is PEM that ``sources/content.py`` judges like the original. A private key becomes a block with the label
``WITHHELD …`` and its public key, which is enough to compare it with a certificate.
"""

from __future__ import annotations

import codecs
import re
from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pem

WITHHELD = "WITHHELD "
VAULT = b"$ANSIBLE_VAULT;"
_JAVA = (b"\xfe\xed\xfe\xed", b"\xce\xce\xce\xce")
_SEQUENCE, _INTEGER, _BITS, _OCTETS, _CURVE, _POINT = 0x30, 0x02, 0x03, 0x04, 0xA0, 0xA1
_INDEFINITE = 0x80
_PKCS12 = bytes.fromhex("02010330")  # the version, and the beginning of the content
_SIGNED_DATA = bytes.fromhex("06092a864886f70d010702")
_RSA = bytes.fromhex("300d06092a864886f70d0101010500")
_ELLIPTIC = bytes.fromhex("06072a8648ce3d0201")
_FIELDS_OF_RSA = 9  # RFC 8017 A.1.2
_ABOUT_CERTIFICATES = re.compile(rb"-----BEGIN |LS0tLS1CRUdJTi|client-certificate|certificate-authority")
_WIDE_TEXT = "-----BEGIN ".encode("utf-16")
_OTHER_TEXT, _BROKEN_DER = b"?", b"\x30"


class _Element(NamedTuple):
    tag: int
    content: bytes
    whole: bytes


def is_sealed(data: bytes) -> bool:
    """Return whether only the controller can open it: a key store, or a file of ansible-vault. These pass whole."""
    return data.startswith((*_JAVA, VAULT)) or _begins_with(data, _PKCS12)


def is_wide(data: bytes) -> bool:
    """Return whether it is a text about certificates with zeros between its letters, as in UTF-16. It is not read."""
    if is_sealed(data) or data[:1] == bytes([_SEQUENCE]) or _ABOUT_CERTIFICATES.search(data):
        return False
    return bool(_ABOUT_CERTIFICATES.search(data.replace(b"\0", b"")))


def unmarked(data: bytes) -> bytes:
    """Return it without the byte-order mark of UTF-8."""
    return data[len(codecs.BOM_UTF8) :] if data.startswith(codecs.BOM_UTF8) else data


def as_text(data: bytes) -> bytes:
    """Return a text, followed by its certificates in Traefik's form; other data unchanged."""
    return unmarked(data) + pem.encoded_certificates(data)


def of(data: bytes) -> bytes:
    """Return the public parts of a file's content."""
    if not data or is_sealed(data):
        return data
    if is_wide(data):
        return _WIDE_TEXT
    data = as_text(data)
    # The controller lists a file with certificates that it does not read, so it must learn that there are some.
    hint = b" " + pem.ENCODED_CERTIFICATE if pem.ENCODED_CERTIFICATE in data else b""
    if b"-----BEGIN " in data:
        encrypted = b"Proc-Type: 4,ENCRYPTED" in data
        blocks = b"".join(_of_block(label, content, encrypted) for label, content in pem.blocks(data))
        return (blocks or _OTHER_TEXT) + hint
    if data[0] == _SEQUENCE:
        return b"".join(_of_der(data)) or _BROKEN_DER
    decoded = pem.from_base64(data)
    return of(decoded) if decoded else _OTHER_TEXT + hint


def _of_block(label: str, content: bytes | None, encrypted: bool) -> bytes:
    if label in pem.KEYS:
        return pem.block(WITHHELD + label, b"" if content is None and encrypted else _public_key(content or b""))
    if label in (*pem.CERTIFICATES, *pem.PKCS7, "X509 CRL"):
        if content is None:
            return pem.block(label, None)
        recognized = b"".join(_of_der(content, label))
        return recognized or pem.block(label, _BROKEN_DER)
    return pem.block(label, b"")


def _of_der(data: bytes, label: str = "CERTIFICATE") -> Iterator[bytes]:
    """Yield a block for each element; none if the first is not recognized. A label is not trusted: it may be wrong."""
    if _begins_with(data, _SIGNED_DATA) and data[1] == _INDEFINITE:
        yield pem.block(label, data)
        return
    rest = data
    while rest and rest[0] == _SEQUENCE:
        try:
            element = _first(rest)
            tags = [field.tag for field in _fields(element.content)]
        except ValueError:
            yield from [] if rest is data else [pem.block(label, _BROKEN_DER)]
            return
        if tags == [_SEQUENCE, _SEQUENCE, _BITS] or _begins_with(rest, _SIGNED_DATA):
            yield pem.block(label, element.whole)
        elif rest is data:  # after a certificate, it is ignored like OpenSSL's trust information
            if tags[:1] != [_INTEGER] and tags != [_SEQUENCE, _OCTETS]:
                return
            yield pem.block(f"{WITHHELD}PRIVATE KEY", _public_key(element.whole))
        rest = rest[len(element.whole) :]


def _public_key(private: bytes) -> bytes | None:
    """Return the SubjectPublicKeyInfo of a private key; empty if the key does not show it, None if it is damaged."""
    try:
        fields = _fields(_first(private).content)
        tags = [field.tag for field in fields]
        algorithm = b""
        if tags[:3] == [_INTEGER, _SEQUENCE, _OCTETS]:  # PKCS#8 wraps the older forms
            algorithm = fields[1].whole
            if _ELLIPTIC not in algorithm and algorithm != _RSA:
                return b""
            fields = _fields(_first(fields[2].content).content)
    except ValueError:
        return None
    if [field.tag for field in fields[:_FIELDS_OF_RSA]] == [_INTEGER] * _FIELDS_OF_RSA:
        numbers = _encoded(_SEQUENCE, fields[1].whole + fields[2].whole)  # modulus and public exponent
        return _encoded(_SEQUENCE, _RSA + _encoded(_BITS, b"\0" + numbers))
    optional = {field.tag: field.content for field in fields}  # RFC 5915 §3
    if _POINT not in optional:
        return b""
    algorithm = algorithm or _encoded(_SEQUENCE, _ELLIPTIC + optional.get(_CURVE, b""))
    return _encoded(_SEQUENCE, algorithm + optional[_POINT])


def _begins_with(data: bytes, beginning: bytes) -> bool:
    """Return whether it is a sequence whose content has this beginning. The rest may be truncated."""
    return len(data) > 1 and data[0] == _SEQUENCE and data.startswith(beginning, _start(data))


def _start(data: bytes) -> int:
    return 2 + max(data[1] - _INDEFINITE, 0)


def _first(data: bytes) -> _Element:
    """Return the first element of DER. Raise ``ValueError``."""
    if len(data) < 2 or data[1] == _INDEFINITE:
        raise ValueError("no element")
    start = _start(data)
    end = start + (data[1] if data[1] < _INDEFINITE else int.from_bytes(data[2:start], "big"))
    if end > len(data):
        raise ValueError("a truncated element")
    return _Element(data[0], data[start:end], data[:end])


def _fields(content: bytes, most: int = 16) -> list[_Element]:
    fields: list[_Element] = []
    while content and len(fields) < most:
        fields.append(_first(content))
        content = content[len(fields[-1].whole) :]
    return fields


def _encoded(tag: int, content: bytes) -> bytes:
    size = len(content).to_bytes((len(content).bit_length() + 7) // 8 or 1, "big")
    length = size if len(content) < _INDEFINITE else bytes([_INDEFINITE + len(size)]) + size
    return bytes([tag]) + length + content

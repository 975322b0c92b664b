# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the parts of DER (X.690) that certificates use for names, dates and serial numbers (RFC 5280 §4.1).

The cryptography library rejects certificates that OpenSSL and browsers accept, and warns about others. All of them expire, so this parser reads them all.
It verifies nothing. It also runs on managed hosts, so it needs only Python 3.8.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

SEQUENCE, SET, BOOLEAN, INTEGER, BIT_STRING, OCTET_STRING, OBJECT_IDENTIFIER, UTC_TIME, GENERALIZED_TIME = 0x30, 0x31, 0x01, 0x02, 0x03, 0x04, 0x06, 0x17, 0x18
VERSION, EXTENSIONS = 0xA0, 0xA3
CONSTRUCTED = 0x20
# Extensions by the bytes of their object identifiers (2.5.29.x).
BASIC_CONSTRAINTS, ALTERNATIVE_NAMES = bytes.fromhex("0603551d13"), bytes.fromhex("0603551d11")
_GENERAL_NAMES = {0x82: "dns", 0x86: "uri", 0x81: "email"}  # and 0x87, an address (§4.2.1.6)
_DEEPEST = 32
_TIME = re.compile(rb"(\d{2}|\d{4})(\d{2})(\d{2})(\d{2})(\d{2})(\d{2})?(?:\.\d+)?(?:Z|([+-])(\d{2})(\d{2}))?")
# The short names of RFC 4514 §3.
_ATTRIBUTES = {
    "2.5.4.3": "CN",
    "2.5.4.6": "C",
    "2.5.4.7": "L",
    "2.5.4.8": "ST",
    "2.5.4.9": "STREET",
    "2.5.4.10": "O",
    "2.5.4.11": "OU",
    "0.9.2342.19200300.100.1.25": "DC",
    "0.9.2342.19200300.100.1.1": "UID",
}


class NotDer(ValueError):
    """The bytes are not a certificate. The text names the place and the expected content."""


class Element(NamedTuple):
    """An element: its tag, and the offsets of its first byte, of its content, and of the first byte after it."""

    tag: int
    begin: int
    start: int
    end: int


class Parts(NamedTuple):
    """The parts of a certificate as elements of ``der``. ``version`` and ``extensions``: None if missing."""

    whole: Element
    version: Element | None
    serial: Element
    algorithm: Element
    issuer: Element
    validity: Element
    subject: Element
    key: Element
    extensions: Element | None


def element(der: bytes, at: int, limit: int | None = None) -> Element:
    """Return the element at an offset. It must end before ``limit``."""
    limit = len(der) if limit is None else limit
    if at + 2 > limit:
        raise NotDer(f"it ends at byte {at}, but more should follow")
    length, start = der[at + 1], at + 2
    if length & 0x80:
        count = length & 0x7F
        if not 1 <= count <= 4 or start + count > limit:
            raise NotDer(f"invalid length at byte {at + 1}")
        length, start = int.from_bytes(der[start : start + count], "big"), start + count
    if start + length > limit:
        raise NotDer(f"the element at byte {at} is longer than the data")
    return Element(der[at], at, start, start + length)


def inside(der: bytes, outer: Element) -> Iterator[Element]:
    """Yield the elements inside another one."""
    at = outer.start
    while at < outer.end:
        inner = element(der, at, outer.end)
        yield inner
        at = inner.end


@lru_cache(maxsize=256)  # reading a certificate calls this twice
def parts(der: bytes) -> Parts:
    """Locate the parts of a certificate. Raise ``NotDer``."""
    whole = element(der, 0)
    body = element(der, whole.start, whole.end)
    if whole.tag != SEQUENCE or body.tag != SEQUENCE:
        raise NotDer("it does not begin like a certificate")
    fields = list(inside(der, body))
    version = fields.pop(0) if fields and fields[0].tag == VERSION else None
    if [field.tag for field in fields[:6]] != [INTEGER, SEQUENCE, SEQUENCE, SEQUENCE, SEQUENCE, SEQUENCE]:
        raise NotDer("it does not have the parts of a certificate")
    number, algorithm, issuer, times, subject, key, *others = fields
    return Parts(whole, version, number, algorithm, issuer, times, subject, key, next((field for field in others if field.tag == EXTENSIONS), None))


def check_signature_parts(der: bytes, where: Parts) -> None:
    """Raise ``NotDer`` unless an algorithm and a signature follow the signed part. Else other data has replaced them."""
    fields = islice(inside(der, where.whole), 3)
    if [field.tag for field in fields] != [SEQUENCE, SEQUENCE, BIT_STRING]:
        raise NotDer("it has no signature")


def serial(der: bytes, where: Parts) -> int:
    """Return the serial number. Some are zero or negative, although this is forbidden (RFC 5280 §4.1.2.2)."""
    return int.from_bytes(der[where.serial.start : where.serial.end], "big", signed=True)


def validity(der: bytes, where: Parts) -> tuple[datetime, datetime]:
    """Return the beginning and the end of the validity, in UTC."""
    times = list(inside(der, where.validity))
    if len(times) != 2:
        raise NotDer("its validity does not have two times")
    return moment(der, times[0]), moment(der, times[1])


def moment(der: bytes, time: Element) -> datetime:
    """Return a time in UTC. Raise ``NotDer``."""
    text = der[time.start : time.end]
    match = _TIME.fullmatch(text)
    if match is None or time.tag not in (UTC_TIME, GENERALIZED_TIME) or (len(match[1]) == 2) != (time.tag == UTC_TIME):
        raise NotDer(f"{text!r} is not a time")
    year = int(match[1])
    if time.tag == UTC_TIME:
        year += 1900 if year >= 50 else 2000  # RFC 5280 §4.1.2.5.1
    try:
        month, day, hour, minute, second = (int(part or 0) for part in match.groups()[1:6])
        found = datetime(year, month, day, hour, minute, second, tzinfo=timezone.utc)  # noqa: UP017
    except ValueError as error:
        raise NotDer(f"{text!r} is not a time: {error}") from None
    if match[7]:  # offsets are forbidden in certificates, but old ones have them
        offset = timedelta(hours=int(match[8]), minutes=int(match[9]))
        found = found - offset if match[7] == b"+" else found + offset
    return found


def name(der: bytes) -> str:
    """Convert a distinguished name (the whole element) to the format of RFC 4514, last part first."""
    written = []
    for relative in inside(der, element(der, 0)):
        attributes = [list(inside(der, attribute)) for attribute in inside(der, relative)]
        written.append("+".join(_attribute(der, *attribute) for attribute in attributes if len(attribute) == 2))
    return ",".join(reversed(written))


def _attribute(der: bytes, kind: Element, value: Element) -> str:
    dotted = oid(der[kind.start : kind.end])
    content = der[value.start : value.end]
    return f"{_ATTRIBUTES.get(dotted, dotted)}={f'#{content.hex()}' if value.tag == BIT_STRING else _escaped(text(value.tag, content))}"


def extensions(der: bytes, where: Parts) -> dict[bytes, Element]:
    """Return the extensions (§4.1.2.9) by the bytes of their object identifiers. Of duplicates, return the first."""
    found: dict[bytes, Element] = {}
    for listed in inside(der, where.extensions) if where.extensions else ():
        for each in inside(der, listed):
            found.setdefault(der[each.start : each.start + 2 + der[each.start + 1]] if each.end - each.start > 1 else b"", each)
    return found


def value(der: bytes, extension: Element) -> Element:
    """Return the value of an extension, which is an element inside an octet string."""
    *_, octets = inside(der, extension)
    return element(der, octets.start, octets.end)


def alternative_names(der: bytes, names: Element) -> Iterator[str]:
    """Yield the names as ``dns:…``, ``ip:…``, ``uri:…`` or ``email:…``. Skip other kinds."""
    for each in inside(der, names):
        content = der[each.start : each.end]
        if each.tag in _GENERAL_NAMES:
            yield f"{_GENERAL_NAMES[each.tag]}:{text(each.tag, content)}"
        elif each.tag == 0x87 and len(content) in (4, 16):
            yield f"ip:{ipaddress.ip_address(content)}"


def declares_ca(der: bytes, constraints: Element) -> bool:
    """Return whether basicConstraints (§4.2.1.9) declare an authority."""
    first = next(inside(der, constraints), None)
    return first is not None and first.tag == BOOLEAN and any(der[first.start : first.end])


def oid(content: bytes) -> str:
    """Convert an object identifier to dotted form (X.690 §8.19), or to hex if it is longer than any real one, because that is fast."""
    if len(content) > 64:
        return content.hex()
    numbers, value = [], 0
    for byte in content:
        value = value << 7 | byte & 0x7F
        if not byte & 0x80:
            numbers.append(value)
            value = 0
    first = numbers[0] if numbers else 0
    root = min(first // 40, 2)
    return ".".join(map(str, [root, first - 40 * root, *numbers[1:]]))


def text(tag: int, content: bytes) -> str:
    """Decode a string in the encoding that its type names. All older types count as Latin-1, as in OpenSSL."""
    encoding = {0x0C: "utf-8", 0x1E: "utf-16-be", 0x1C: "utf-32-be"}.get(tag, "latin-1")
    return content.decode(encoding, "backslashreplace")


def _escaped(value: str) -> str:
    escaped = re.sub(r'([,+"\\<>;])', r"\\\1", value).replace("\0", r"\00")
    if escaped[:1] == "#" or (escaped[:1] == " " and len(escaped) > 1):
        escaped = f"\\{escaped}"
    return f"{escaped[:-1]}\\ " if escaped[-1:] == " " else escaped


def written(tag: int, *contents: bytes) -> bytes:
    """Encode an element with these contents."""
    size = sum(map(len, contents))
    if size < 0x80:
        return bytes((tag, size)) + b"".join(contents)
    length = size.to_bytes((size.bit_length() + 7) // 8, "big")
    return bytes((tag, 0x80 | len(length))) + length + b"".join(contents)


def definite(data: bytes) -> bytes:
    """Convert the lengths of BER to those of DER: all are definite, and octet strings have a single part (X.690 §8.1.3.6, §8.7.3). Raise ``NotDer``.

    Java and CMS write BER. DER is returned unchanged, including the bytes after it.
    """
    if b"\x80" not in data[:64]:
        return data
    whole, end = _definite(data, 0, len(data), 0)
    return whole + data[end:]


def _definite(data: bytes, at: int, limit: int, depth: int) -> tuple[bytes, int]:
    """Return the element at an offset, and the offset of the next one."""
    if depth > _DEEPEST:
        raise NotDer(f"{depth} levels of nested elements at byte {at}")
    tag, open_ended = data[at], data[at + 1 : at + 2] == b"\x80"
    whole = Element(tag, at, at + 2, limit) if open_ended and tag & CONSTRUCTED else element(data, at, limit)
    if not tag & CONSTRUCTED:
        return data[at : whole.end], whole.end
    at, parts = whole.start, []
    while at < whole.end and not (open_ended and data[at : at + 2] == b"\0\0"):
        part, at = _definite(data, at, whole.end, depth + 1)
        parts.append(part)
    if open_ended and at >= whole.end:
        raise NotDer(f"it ends at byte {at}, but more should follow")
    if tag == OCTET_STRING | CONSTRUCTED:
        tag, parts = OCTET_STRING, [part[element(part, 0).start :] for part in parts]
    elif not open_ended and b"".join(parts) == data[whole.start : whole.end]:
        return data[whole.begin : whole.end], at  # keeps overlong lengths as well, because the signature of a certificate covers its exact bytes
    return written(tag, *parts), at + 2 if open_ended else at

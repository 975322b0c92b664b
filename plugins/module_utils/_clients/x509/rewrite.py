# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrite a certificate so that the cryptography library accepts it, with everything that decides whether clients accept it. Pure.

The library rejects some certificates that OpenSSL and browsers accept: with an ampersand in a PrintableString, an explicit default value, or a policy text
in Latin-1. It warns about serial numbers that are not positive, and will reject those as well. The copy does not match the signature, so verify that with
the original bytes. Names and dates are also read from these (der.py), so the copy has none.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der

_ID = "0603551d{:02x}"  # id-ce, 2.5.29
_KEY_USAGE, _NAME_CONSTRAINTS, _PURPOSES = (bytes.fromhex(_ID.format(number)) for number in (15, 30, 37))
_POINTS, _AUTHORITY_KEY = (bytes.fromhex(_ID.format(number)) for number in (31, 35))
_ACCESS = bytes.fromhex("06082b06010505070101")  # authorityInfoAccess: URLs of its issuer and responders
# These decide nothing. All clients support them, so it does not matter whether they are critical.
_DROPPED = {bytes.fromhex(_ID.format(number)) for number in (14, 17, 18, 32, 33, 36, 54)}
_ADDITIONAL = {_POINTS, _AUTHORITY_KEY, _ACCESS}
_ONLY_KEY_IDENTIFIER = bytes.fromhex("041830168014")  # the beginning of nearly all authorityKeyIdentifiers: a digest of 20 bytes, and nothing else
_ALWAYS = der.written(der.SEQUENCE, *(der.written(der.UTC_TIME, year + b"0101000000Z") for year in (b"00", b"49")))
_NO_NAME = der.written(der.SEQUENCE)
_ECDSA = bytes.fromhex("06082a8648ce3d0403")  # ecdsa-with-SHA2 but for its last byte
_NULL = b"\x05\0"
_THIRD = der.written(der.VERSION, der.written(der.INTEGER, b"\x02"))


def odd(data: bytes, where: der.Parts) -> bool:
    """Return whether the library warns about a serial number: its own, or that of its issuer (authorityCertSerialNumber, RFC 5280 §4.2.1.1)."""
    if der.serial(data, where) <= 0:
        return True
    if data.find(_AUTHORITY_KEY) < 0:
        return False
    named = der.extensions(data, where).get(_AUTHORITY_KEY)
    return named is not None and _names_odd_serial(data, named)


def rewritten(data: bytes, where: der.Parts, additional: bool = True) -> bytes:
    """Return the copy. ``additional``: include the extensions about its issuer and revocation. Raise ``NotDer``."""
    algorithm = _algorithm(data[where.algorithm.begin : where.algorithm.end])
    *_, signature = der.inside(data, where.whole)
    extensions = [
        _extension(data, identifier, each)
        for identifier, each in der.extensions(data, where).items()
        if identifier not in _DROPPED and (additional or identifier not in _ADDITIONAL) and not _names_odd_serial(data, each)
    ]
    first = where.version is None or not any(data[where.version.start + 2 : where.version.end])
    version = b"" if first and not extensions else _THIRD
    body = der.written(
        der.SEQUENCE,
        version,
        data[where.serial.begin : where.serial.end] if der.serial(data, where) > 0 else der.written(der.INTEGER, b"\x01"),
        algorithm,
        _NO_NAME,
        _ALWAYS,
        _NO_NAME,
        data[where.key.begin : where.key.end],
        der.written(der.EXTENSIONS, der.written(der.SEQUENCE, *extensions)) if extensions else b"",
    )
    return der.written(der.SEQUENCE, body, algorithm, data[signature.begin : signature.end])


def _algorithm(written: bytes) -> bytes:
    """Remove the NULL that some authorities write after ECDSA, which has no parameters (RFC 5758 §3.2)."""
    return der.written(der.SEQUENCE, written[2:-2]) if written[2:].startswith(_ECDSA) and written.endswith(_NULL) else written


def _extension(data: bytes, identifier: bytes, extension: der.Element) -> bytes:
    parts = list(der.inside(data, extension))
    critical = any(part.tag == der.BOOLEAN and any(data[part.start : part.end]) for part in parts)
    value = data[parts[-1].start : parts[-1].end]
    if identifier == der.BASIC_CONSTRAINTS:
        value = _constraints(value)
    elif identifier == _KEY_USAGE:
        value = _bits(value)
    return der.written(der.SEQUENCE, identifier, b"\x01\x01\xff" if critical else b"", der.written(der.OCTET_STRING, value))


def _constraints(value: bytes) -> bytes:
    whole = der.element(value, 0)
    lengths = [value[each.begin : each.end] for each in der.inside(value, whole) if each.tag == der.INTEGER]
    return der.written(der.SEQUENCE, b"\x01\x01\xff" if der.declares_ca(value, whole) else b"", *lengths)


def _bits(value: bytes) -> bytes:
    """Encode a list of named bits as DER requires, without trailing zeros (X.690 §11.2.2)."""
    content = value[der.element(value, 0).start :]
    bits = int.from_bytes(content[1:], "big") >> content[0] << content[0] if content[1:] and content[0] < 8 else 0
    kept = bits.to_bytes(len(content[1:]), "big").rstrip(b"\0")
    unused = (kept[-1] & -kept[-1]).bit_length() - 1 if kept else 0
    return der.written(der.BIT_STRING, bytes((unused,)), kept)


def _names_odd_serial(data: bytes, extension: der.Element) -> bool:
    """Return whether this is an authorityKeyIdentifier with an authorityCertSerialNumber, tag [2], that is zero or negative."""
    at = extension.start + len(_AUTHORITY_KEY)
    if data[extension.start : at] != _AUTHORITY_KEY or data[at : at + len(_ONLY_KEY_IDENTIFIER)] == _ONLY_KEY_IDENTIFIER:
        return False
    try:
        numbers = [field for field in der.inside(data, der.value(data, extension)) if field.tag == 0x82]
    except der.NotDer:
        return False
    return any(int.from_bytes(data[number.start : number.end], "big", signed=True) <= 0 for number in numbers)

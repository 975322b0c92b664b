# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the blocks of PEM. This also runs on managed hosts, so it needs only Python 3.8. Pure."""

from __future__ import annotations

import base64
import binascii
import re
from collections.abc import Iterator

CERTIFICATES = ("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE")  # labels of the three kinds in OpenSSL
# Labels of OpenSSL and others for PKCS#7 in PEM. Windows labels it as a certificate.
PKCS7 = ("PKCS7", "CMS", "PKCS #7 SIGNED DATA")
KEYS = ("PRIVATE KEY", "ENCRYPTED PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "DSA PRIVATE KEY")
# Text around blocks is ignored, and so are different or missing line breaks (RFC 7468 §2). Markers are paired in code: a regular expression for whole
# blocks takes minutes for a megabyte of unfinished blocks, and would merge a truncated block with the next.
_MARKER = re.compile(rb"-----(BEGIN|END) ([A-Z0-9 #]{1,40})-----")
# Escaped characters of JSON, YAML and variable files, such as line breaks: \n, \/, \u003d.
_ESCAPED = re.compile(rb"\\+(?:u00([0-9A-Fa-f]{2})|[nrt])?")


def blocks(data: bytes) -> Iterator[tuple[str, bytes | None]]:
    """Yield the label and content of each PEM block. The content is None if it is truncated, not base64, or encrypted as in RFC 1421."""
    begun: re.Match[bytes] | None = None
    for marker in _MARKER.finditer(data):
        if marker[1] == b"BEGIN":
            if begun:
                yield begun[2].decode(), None
            begun = marker
        elif begun:
            yield begun[2].decode(), _content(data[begun.end() : marker.start()]) if begun[2] == marker[2] else None
            begun = None
    if begun:
        yield begun[2].decode(), None


def _content(text: bytes) -> bytes | None:
    if b"\\" in text:  # never part of base64, so it must be an escaped character
        text = _ESCAPED.sub(lambda match: bytes.fromhex(match[1].decode()) if match[1] else b"", text)
    try:
        return base64.b64decode(b"".join(text.split()), validate=True)
    except binascii.Error:
        return None


def from_base64(data: bytes) -> bytes | None:
    """Decode DER or PEM from plain base64, as APIs and Secrets return it."""
    text = b"".join(data.split()) if data.lstrip()[:2] in (b"MI", b"LS") else b""
    try:
        return base64.b64decode(text, validate=True)
    except binascii.Error:
        return None

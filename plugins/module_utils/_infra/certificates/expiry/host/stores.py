# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell from its name, type and first bytes that a file under a pattern is no store, without reading all of it."""

from __future__ import annotations

import os
import re
import stat
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import public
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import paths

_NAME = re.compile(r"\.(pem|crt|cer|cert|der|p7b|p7c|p12|pfx|jks|jceks|ks|keystore|truststore|crl)(\.vault)?\Z")
# A sequence whose first element is a version, an identifier or a sequence.
_DER = re.compile(rb"\x30(?:[\x00-\x80]|\x81.|\x82..|\x83...|\x84....)[\x02\x06\x30]", re.DOTALL)
_HEAD = 4096  # bytes


def is_named_so(name: str) -> bool:
    """Return whether a file with this name should be a store, so that it is a problem if it is none."""
    return name.lower() == "acme.json" or bool(_NAME.search(name.lower()))


def is_other(path: Path) -> bool:
    """Return whether it certainly is something else, such as a socket or a database's file. An error proves nothing."""
    if is_named_so(path.name):
        return False
    try:
        status = path.stat()
        if not stat.S_ISREG(status.st_mode):
            return True
        head = _head(path)
    except OSError:
        return False
    text, is_binary, _ = head.partition(b"\0")
    if public.is_sealed(head) or public.is_wide(head) or _DER.match(head) or b"-----BEGIN " in text:
        return False
    return bool(is_binary) or status.st_size > paths.LARGEST


def _head(path: Path) -> bytes:
    handle = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOCTTY | os.O_CLOEXEC)
    try:
        return os.read(handle, _HEAD)
    finally:
        os.close(handle)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open PKCS#12 files with the cryptography library, and say why one stays closed. Pure."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEY_ROUNDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import keys, rounds
from cryptography.exceptions import InternalError, UnsupportedAlgorithm
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.hazmat.primitives.serialization.pkcs12 import PKCS12KeyAndCertificates, load_pkcs12
from cryptography.x509 import InvalidVersion

_VERSION = b"\x02\x01\x03"
_OLD = bytes.fromhex("2a864886f70d010c01")  # pkcs-12PbeIds: RC2, RC4 and triple DES with SHA-1
_LEGACY = "it uses old encryption (RC2 or triple DES), which newer programs refuse; export it again"
_MOST_ROUNDS = KEY_ROUNDS.most
_CONVERT = "convert it to PEM with openssl pkcs12"
# The library raises the same error for all of these causes.
_OTHER_CAUSES = f"else it was changed, or has a certificate or cipher that cryptography refuses: {_CONVERT}"


@dataclass(frozen=True)
class Store:
    """``certificates``: the name and DER of each, first that of ``key``. The library gives only a store's first key."""

    certificates: tuple[tuple[str, bytes], ...] = ()
    key: keys.Key | None = None
    problems: tuple[Problem, ...] = ()
    remarks: tuple[Problem, ...] = ()


def looks_like(data: bytes) -> bool:
    """Return whether it begins like such a file: a sequence with the version 3, perhaps of indefinite length (BER)."""
    return data[:1] == b"\x30" and data.find(_VERSION, 2, 9) >= 2


def read(data: bytes, passwords: Callable[[], Sequence[bytes]]) -> Store:
    """Read a store. Try the given passwords first, and then none."""
    try:
        work = rounds.demanded(data)
    except der.NotDer as error:
        return _closed("damaged", f"it begins like PKCS#12, but is truncated or changed: {error}")
    if work > _MOST_ROUNDS:
        cause = f"deriving the key from its password takes {work} rounds"
        return _closed("unsupported", f"{cause}; the limit is {_MOST_ROUNDS}")
    given = passwords()
    for password in (*given, None):
        try:
            return _opened(data, password)
        except ValueError:
            continue
        except (InternalError, InvalidVersion, TypeError, UnsupportedAlgorithm):
            return _closed("unsupported", f"it has a key or certificate that cryptography refuses; {_CONVERT}")
    if given:
        return _closed("wrong_password", f"the given password does not open it, and is probably wrong; {_OTHER_CAUSES}")
    return _closed("password_needed", f"it needs a password: set password_file or password_variable; {_OTHER_CAUSES}")


def _opened(data: bytes, password: bytes | None) -> Store:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # of BER, old keys and odd serial numbers; such certificates expire as well
        loaded = load_pkcs12(data, password)
        key = keys.Key(loaded.key.public_key()) if loaded.key else None
    remarks = (Problem("legacy_encryption", _LEGACY),) if _OLD in data else ()
    return Store(_certificates(loaded), key, remarks=remarks)


def _certificates(loaded: PKCS12KeyAndCertificates) -> tuple[tuple[str, bytes], ...]:
    entries = [entry for entry in (loaded.cert, *loaded.additional_certs) if entry]
    names = [(entry.friendly_name or b"").decode(errors="backslashreplace") for entry in entries]
    return tuple(zip(names, (entry.certificate.public_bytes(Encoding.DER) for entry in entries), strict=True))


def _closed(code: str, text: str) -> Store:
    return Store(problems=(Problem(code, text),))

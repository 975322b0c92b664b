# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare private keys with certificates. Only the public part of a key leaves this module. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import PurePath

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEY_ROUNDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import rounds
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.types import PublicKeyTypes
from cryptography.hazmat.primitives.serialization import load_der_private_key, load_der_public_key

_CERTIFICATE = re.compile(r"(.*?)(?:([._-]?)(?:cert|certificate|crt|fullchain))?(\d*)\.(?:crt|cer|cert|pem|der)")


@dataclass(frozen=True)
class Key:
    """``public``: None if it is unknown, because the key is ``damaged``, encrypted, or of a type that the library does not support."""

    public: PublicKeyTypes | None = None
    damaged: bool = False

    def fits(self, certificate: Certificate) -> bool:
        return self.public is not None and certificate.key != "unknown" and self.public == read.public_key(certificate.der)


def key(data: bytes, passwords: Iterable[bytes] = ()) -> Key:
    """Read a key from DER: PKCS#8, which may be encrypted (RFC 5958), or the older form of its type."""
    try:
        first, _, *_ = der.inside(data, der.element(data, 0))
        if first.tag != der.SEQUENCE:
            return _loaded(data, None)
        affordable = passwords if rounds.demanded(data) <= KEY_ROUNDS.most else ()
    except ValueError:
        return Key(damaged=True)
    opened = (_loaded(data, password) for password in affordable)
    return next((each for each in opened if each.public is not None), Key())


def withheld(public: bytes | None) -> Key:
    """Read the public part of a key that stayed on its host (``host/public.py``)."""
    try:
        with read.any_key_type():
            return Key(damaged=True) if public is None else Key(load_der_public_key(public))
    except (ValueError, UnsupportedAlgorithm):
        return Key()


def _loaded(data: bytes, password: bytes | None) -> Key:
    try:
        # The validation of an RSA key takes up to a second, and only protects programs that use the key.
        with read.any_key_type():
            return Key(load_der_private_key(data, password, unsafe_skip_rsa_key_validation=True).public_key())
    except (ValueError, TypeError, UnsupportedAlgorithm):
        return Key()


def compared(found: Key, leaf: Certificate, where: str) -> tuple[str, tuple[Problem, ...]]:
    """Return the value of the fact ``private_key``, and the problem if there is one. ``where``: the place of the key, for the text."""
    if found.damaged:
        return "not compared", (Problem("damaged", f"the private key in {where} is missing, truncated or changed"),)
    if found.public is None or leaf.key == "unknown":
        return "not compared", ()
    if found.fits(leaf):
        return "fits", ()
    return "does not fit", (Problem("wrong_key", f"the private key in {where} does not belong to «{leaf.title}»"),)


def assigned(found: Sequence[Key], chains: Sequence[Sequence[Certificate]]) -> dict[int, Key]:
    """Assign the keys of a file to its chains, by their positions. A key that fits no certificate goes to the next server's chain without one.

    Servers read the first key of a file, so that one counts in any case.
    """
    made: dict[int, Key] = {}
    stray = []
    for each in found:
        place = next((place for place, chain in enumerate(chains) if any(map(each.fits, chain))), None)
        if place is None:
            stray.append(each)
        elif each.fits(chains[place][0]):
            made[place] = each
    leaves = [place for place, chain in enumerate(chains) if not chain[0].is_ca]
    keyless = [place for place in leaves if place not in made]
    if chains and stray and stray[0] is found[0] and not keyless:
        keyless = leaves[:1] or [0]
    return made | dict(zip(keyless, stray, strict=False))


def name_for(certificate: str, exists: Callable[[str], bool]) -> str | None:
    """Return the name of the key that belongs to a certificate by convention: ``tls.key`` for ``tls.crt``, ``privkey.pem`` for ``fullchain.pem``."""
    parts = _CERTIFICATE.fullmatch(certificate)
    if parts is None:
        return None
    stem, (base, joint, number) = PurePath(certificate).stem, parts.groups()
    names = [f"{stem}.key", f"{stem}-key.pem", f"{stem}.key.pem", f"{stem}_key.pem"]
    if joint is not None:
        names += [f"{base}{number}.key", *(f"{base}{joint}{word}{number}.pem" for word in ("key", "privkey"))]
    return next(filter(exists, names), None)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read certificates from bytes. Every certificate with dates is read, even if the cryptography library can't verify it."""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import lru_cache
from hashlib import sha256

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der as walk
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pem, rewrite
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.types import PublicKeyTypes
from cryptography.hazmat.primitives.serialization import load_der_public_key
from cryptography.utils import CryptographyDeprecationWarning

CERTIFICATES, pem_blocks = pem.CERTIFICATES, pem.blocks
_CURVES = {"secp256r1": "P-256", "secp384r1": "P-384", "secp521r1": "P-521"}
_KEPT = 1024
_NEVER = datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC)  # RFC 5280 §4.1.2.5
_name = lru_cache(maxsize=_KEPT)(walk.name)  # many certificates have the same few issuers


@lru_cache(maxsize=_KEPT)
def certificate(data: bytes) -> Certificate:
    """Read a certificate from DER. Raise ``InvalidInput`` for other data. Invalid parts are omitted.

    Recent certificates are cached, because many chains contain the same intermediates.
    """
    try:
        where = walk.parts(data)
        walk.check_signature_parts(data, where)
    except walk.NotDer as error:
        raise InvalidInput(f"it is not a certificate: {error}") from None
    data = data[: where.whole.end]  # a TRUSTED CERTIFICATE is followed by OpenSSL's own settings
    try:
        not_before, not_after = walk.validity(data, where)
    except walk.NotDer as error:
        raise InvalidInput(f"it is a certificate whose dates can't be read: {error}") from None
    names, is_ca = _extensions(data, where)
    return Certificate(
        subject=_named(data, where.subject),
        issuer=_named(data, where.issuer),
        serial=f"{walk.serial(data, where):X}",
        not_before=not_before,
        not_after=not_after,
        names=names,
        fingerprint=sha256(data).hexdigest(),
        key=_key(data),
        is_ca=is_ca,
        der=data,
    )


def revocation_list(data: bytes) -> Certificate | None:
    """Read the issuer and the dates of a CRL (RFC 5280 §5.1) from DER; None for other data. It ends at its next update, or never."""
    try:
        fields = list(walk.inside(data, walk.element(data, walk.element(data, 0).start)))
        _, issuer, begins, *others = fields[1:] if fields and fields[0].tag == walk.INTEGER else fields
        ends = walk.moment(data, others[0]) if others and others[0].tag in (walk.UTC_TIME, walk.GENERALIZED_TIME) else _NEVER
        name = _named(data, issuer)
        return Certificate(f"CRL of {name}", name, "", walk.moment(data, begins), ends, fingerprint=sha256(data).hexdigest())
    except ValueError:
        return None


@lru_cache(maxsize=_KEPT)
def parse(data: bytes) -> x509.Certificate | None:
    """Return the library's object with all extensions, for verification; None if the library rejects even a rewritten copy.

    A copy (rewrite.py) has neither names nor dates nor the signed bytes. Take these from ``Certificate`` and ``signed_bytes``.
    """
    where = walk.parts(data)
    found = None if rewrite.odd(data, where) else _loaded(data)
    for additional in (True, False):
        if found is None:
            try:
                found = _loaded(rewrite.rewritten(data, where, additional))
            except (walk.NotDer, IndexError):  # an invalid extension
                return None
    return found


def _loaded(data: bytes) -> x509.Certificate | None:
    try:
        parsed = x509.load_der_x509_certificate(data)
        _ = parsed.extensions  # parsed on first access, which may fail
    except (ValueError, TypeError, UnsupportedAlgorithm, x509.InvalidVersion, x509.DuplicateExtension, x509.UnsupportedGeneralNameType):
        return None
    return parsed


@lru_cache(maxsize=_KEPT)
def public_key(data: bytes) -> PublicKeyTypes:
    """Return the public key of a certificate in DER. Raise ``ValueError`` or ``UnsupportedAlgorithm`` if the library does not support it."""
    with any_key_type():
        return load_der_public_key(key_bytes(data))


@contextmanager
def any_key_type() -> Iterator[None]:
    """Load keys without the library's warning about old types, such as DSA. Their certificates expire as well."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", CryptographyDeprecationWarning)
        yield


def key_bytes(data: bytes) -> bytes:
    """Return the public key of a certificate in DER (SubjectPublicKeyInfo)."""
    key = walk.parts(data).key
    return data[key.begin : key.end]


def signed_bytes(data: bytes) -> bytes:
    """Return the part of a certificate that its issuer signed (tbsCertificate)."""
    body = walk.element(data, walk.element(data, 0).start)
    return data[body.begin : body.end]


def _named(data: bytes, name: walk.Element) -> str:
    try:
        return _name(data[name.begin : name.end])
    except walk.NotDer:
        return ""


def _extensions(data: bytes, where: walk.Parts) -> tuple[tuple[str, ...], bool]:
    """Return the alternative names, and whether it is an authority. An invalid part does not hide the others."""
    names: tuple[str, ...] = ()
    is_ca = False
    try:
        found = walk.extensions(data, where)
        if walk.ALTERNATIVE_NAMES in found:
            names = tuple(walk.alternative_names(data, walk.value(data, found[walk.ALTERNATIVE_NAMES])))
        if walk.BASIC_CONSTRAINTS in found:
            is_ca = walk.declares_ca(data, walk.value(data, found[walk.BASIC_CONSTRAINTS]))
    except walk.NotDer:
        pass
    return names, is_ca


def _key(data: bytes) -> str:
    try:
        key = public_key(data)
    except (ValueError, UnsupportedAlgorithm):
        return "unknown"
    if isinstance(key, ec.EllipticCurvePublicKey):
        return f"EC {_CURVES.get(key.curve.name, key.curve.name)}"
    # RSAPublicKey, Ed25519PublicKey, ...: classes have the names of algorithms, which the library adds and removes.
    algorithm = type(key).__name__.removesuffix("PublicKey")
    return f"{algorithm} {getattr(key, 'key_size', '')}" if algorithm in ("RSA", "DSA") else algorithm

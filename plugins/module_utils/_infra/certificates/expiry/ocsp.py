# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create requests and verify responses of the Online Certificate Status Protocol (RFC 6960). Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from hashlib import sha1
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers
from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.x509 import ocsp
from cryptography.x509.oid import ExtendedKeyUsageOID

MEDIA_TYPE = "application/ocsp-request"
_ANSWERS = {
    ocsp.OCSPResponseStatus.UNAUTHORIZED: "it does not know this certificate (unauthorized)",
    ocsp.OCSPResponseStatus.TRY_LATER: "it asks to try again later",
    ocsp.OCSPResponseStatus.INTERNAL_ERROR: "it has an internal error",
    ocsp.OCSPResponseStatus.MALFORMED_REQUEST: "it can't read the request",
    ocsp.OCSPResponseStatus.SIG_REQUIRED: "it requires a signed request",
}


class NoStatus(Exception):
    """The response does not show the status of the certificate. The text gives the reason."""


@dataclass(frozen=True)
class Status:
    """``revoked_at``: None if the certificate is not revoked. ``next_update``: time of the next status; None if a newer one is always available."""

    revoked_at: datetime | None
    reason: str
    this_update: datetime
    next_update: datetime | None


def question(certificate: Certificate, issuer: Certificate) -> ocsp.OCSPRequest:
    """Create a request. It identifies the issuer by SHA-1, which protects nothing here, and is all that many responders support (RFC 5019 §2.1.1)."""
    data, where = issuer.der, der.parts(issuer.der)
    *_, key = der.inside(data, where.key)
    name, bits = data[where.subject.begin : where.subject.end], data[key.start + 1 : key.end]  # after the number of unused bits
    by_name, by_key = (sha1(each, usedforsecurity=False).digest() for each in (name, bits))
    return ocsp.OCSPRequestBuilder().add_certificate_by_hash(by_name, by_key, int(certificate.serial, 16), hashes.SHA1()).build()


def encoded(asked: ocsp.OCSPRequest) -> bytes:
    return asked.public_bytes(serialization.Encoding.DER)


def status(answer: bytes, asked: ocsp.OCSPRequest, issuer: Certificate, now: datetime, skew: timedelta) -> Status:
    """Return the status in a response. Raise ``NoStatus``, also if the signer was not authorized."""
    try:
        response = ocsp.load_der_ocsp_response(answer)
    except (ValueError, TypeError):
        raise NoStatus("the response is not OCSP") from None
    if response.response_status is not ocsp.OCSPResponseStatus.SUCCESSFUL:
        raise NoStatus(_ANSWERS[response.response_status])
    single = next((each for each in response.responses if _is_about(each, asked)), None)
    if single is None:
        raise NoStatus("the response is about another certificate")
    if not any(_signed(response, signer) for signer in _signers(response, issuer, now, skew)):
        raise NoStatus("the response is not signed by an authorized responder")
    if single.this_update_utc - skew > now:
        raise NoStatus(f"the response is dated in the future: {stamp(single.this_update_utc)}")
    if single.next_update_utc is not None and single.next_update_utc + skew < now:
        raise NoStatus(f"the response was valid until {stamp(single.next_update_utc)}")
    if single.certificate_status is ocsp.OCSPCertStatus.UNKNOWN:
        raise NoStatus("it does not know this certificate (unknown)")
    reason = single.revocation_reason.value if single.revocation_reason else ""
    return Status(single.revocation_time_utc, reason, single.this_update_utc, single.next_update_utc)


def _is_about(single: ocsp.OCSPSingleResponse, asked: ocsp.OCSPRequest) -> bool:
    if single.serial_number != asked.serial_number:
        return False
    if not isinstance(single.hash_algorithm, hashes.SHA1):  # it identifies the issuer by another digest; the signature will show the issuer
        return True
    return (single.issuer_key_hash, single.issuer_name_hash) == (asked.issuer_key_hash, asked.issuer_name_hash)


def _signers(response: ocsp.OCSPResponse, issuer: Certificate, now: datetime, skew: timedelta) -> Iterator[Any]:
    """Yield the keys that may sign: the issuer's own, and those of responders that it authorized (RFC 6960 §4.2.2.2)."""
    yield read.public_key(issuer.der)
    for each in response.certificates:
        try:
            made = read.certificate(each.public_bytes(serialization.Encoding.DER))
            if not issuers.same_name(made.issuer, issuer.subject) or not issuers.signed(made, issuer):
                continue
            usage = each.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
        except (ValueError, TypeError, InvalidInput, issuers.Unsupported, UnsupportedAlgorithm, x509.ExtensionNotFound):
            continue
        if ExtendedKeyUsageOID.OCSP_SIGNING in usage and each.not_valid_before_utc - skew <= now <= each.not_valid_after_utc + skew:
            yield each.public_key()


def _signed(response: ocsp.OCSPResponse, key: Any) -> bool:
    try:
        digest = response.signature_hash_algorithm
        if isinstance(key, rsa.RSAPublicKey) and digest is not None:
            key.verify(response.signature, response.tbs_response_bytes, padding.PKCS1v15(), digest)
        elif isinstance(key, ec.EllipticCurvePublicKey) and digest is not None:
            key.verify(response.signature, response.tbs_response_bytes, ec.ECDSA(digest))
        else:
            key.verify(response.signature, response.tbs_response_bytes)
    except (InvalidSignature, UnsupportedAlgorithm, ValueError, TypeError, AttributeError):
        return False
    return True

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read certificate revocation lists (RFC 5280 §5), and check whether a list is valid for a certificate. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CERTIFICATES
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.ocsp import NoStatus, Status
from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm

LARGEST = CERTIFICATES.size  # the largest authorities split their lists into smaller shards


@dataclass(frozen=True)
class Listed:
    """A revocation list: the library's object, the name of its issuer (RFC 4514), and the signed bytes."""

    parsed: x509.CertificateRevocationList
    issuer: str
    content: bytes


def load(data: bytes) -> Listed:
    """Read a list in DER, or in PEM, which some authorities use against the rules (RFC 5280 §4.2.1.13). Raise ``NoStatus``."""
    if data.lstrip().startswith(b"-----BEGIN"):
        data = next((content for label, content in read.pem_blocks(data) if label == "X509 CRL" and content), b"")
    try:
        whole = der.element(data, 0)
        body = der.element(data, whole.start, whole.end)
        _, issuer = [field for field in der.inside(data, body) if field.tag == der.SEQUENCE][:2]
        # The library rejects some valid names, as in certificates (rewrite.py). So read the issuer's name here, and give the library a list without it.
        nameless = der.written(der.SEQUENCE, data[body.start : issuer.begin], der.written(der.SEQUENCE), data[issuer.end : body.end])
        parsed = x509.load_der_x509_crl(der.written(der.SEQUENCE, nameless, data[body.end : whole.end]))
        return Listed(parsed, der.name(data[issuer.begin : issuer.end]), data[body.begin : body.end])
    except (ValueError, TypeError, UnsupportedAlgorithm):
        raise NoStatus("the response is not a revocation list") from None


def status(listed: Listed, signed: bool, certificate: Certificate, now: datetime, skew: timedelta) -> Status:
    """Return the status of a certificate in a list. ``signed``: whether the certificate's issuer signed the list.

    Raise ``NoStatus`` for a list that is outdated, of another issuer, or for other kinds of certificates.
    """
    parsed = listed.parsed
    if not issuers.same_name(listed.issuer, certificate.issuer) or not signed:
        raise NoStatus("the list is not signed by the issuer of the certificate")
    if parsed.last_update_utc - skew > now:
        raise NoStatus(f"the list is dated in the future: {stamp(parsed.last_update_utc)}")
    if parsed.next_update_utc is not None and parsed.next_update_utc + skew < now:
        raise NoStatus(f"the list was valid until {stamp(parsed.next_update_utc)}")
    scope = _extension(parsed, x509.IssuingDistributionPoint)
    others = (scope.only_contains_user_certs if certificate.is_ca else scope.only_contains_ca_certs) if scope is not None else False
    if others or (scope is not None and scope.only_contains_attribute_certs):
        raise NoStatus("the list is for other kinds of certificates")
    entry = parsed.get_revoked_certificate_by_serial_number(int(certificate.serial, 16))
    if entry is None:
        return Status(None, "", parsed.last_update_utc, parsed.next_update_utc)
    reason = _extension(entry, x509.CRLReason)
    return Status(entry.revocation_date_utc, reason.reason.value if reason else "", parsed.last_update_utc, parsed.next_update_utc)


def signed(listed: Listed, issuer: Certificate) -> bool:
    """Verify that the issuer signed the list. This is slow for large lists."""
    try:
        return issuers.fits(listed.parsed, listed.content, issuer)
    except issuers.Unsupported:
        return False


def _extension(of: Any, kind: type[Any]) -> Any:
    try:
        return of.extensions.get_extension_for_class(kind).value
    except (x509.ExtensionNotFound, ValueError):
        return None

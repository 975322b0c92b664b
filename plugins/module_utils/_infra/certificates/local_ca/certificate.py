# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of a certificate that decide about its renewal. ``_clients/x509`` reads certificates of others."""

from __future__ import annotations

import hashlib
import ipaddress
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TypeVar

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.x509.oid import ExtendedKeyUsageOID

USAGES = {"server": ExtendedKeyUsageOID.SERVER_AUTH, "client": ExtendedKeyUsageOID.CLIENT_AUTH}

_Extension = TypeVar("_Extension", bound=x509.ExtensionType)


@dataclass(frozen=True)
class Certificate:
    """Fields of RFC 5280. Names are sorted; serial and digest are lower-case hex; times are UTC.

    ``permitted`` contains the subtrees of a name constraint: DNS names and networks. It is empty if there is no constraint.
    """

    serial: str
    not_before: datetime
    not_after: datetime
    dns: tuple[str, ...]
    ip: tuple[str, ...]
    usages: tuple[str, ...]
    permitted: tuple[str, ...]
    sha256: str

    @property
    def lifetime(self) -> timedelta:
        return self.not_after - self.not_before


def describe(certificate: x509.Certificate) -> Certificate:
    """Convert a certificate of the package cryptography."""
    names = _extension(certificate, x509.SubjectAlternativeName)
    usages = _extension(certificate, x509.ExtendedKeyUsage)
    constraints = _extension(certificate, x509.NameConstraints)
    return Certificate(
        serial=f"{certificate.serial_number:x}",
        not_before=certificate.not_valid_before_utc,
        not_after=certificate.not_valid_after_utc,
        dns=tuple(sorted(names.get_values_for_type(x509.DNSName))) if names else (),
        ip=tuple(sorted(str(ip) for ip in names.get_values_for_type(x509.IPAddress))) if names else (),
        usages=tuple(sorted(name for name, oid in USAGES.items() if usages and oid in usages)),
        permitted=tuple(sorted(str(name.value) for name in constraints.permitted_subtrees or [])) if constraints else (),
        sha256=certificate.fingerprint(hashes.SHA256()).hex(),
    )


def public_key_sha256(key: object) -> str:
    """Return the SHA-256 (hex) of the SubjectPublicKeyInfo. It is the same for a certificate and its key."""
    encoded: bytes = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)  # type: ignore[attr-defined]
    return hashlib.sha256(encoded).hexdigest()


def permits(permitted: tuple[str, ...], name: str) -> bool:
    """Tell whether a name constraint (RFC 5280 §4.2.1.10) permits a DNS name or an address. An empty constraint permits all."""
    if not permitted:
        return True
    try:
        address = ipaddress.ip_address(name)
    except ValueError:
        host = name.removeprefix("*.")
        return any(host == tree or host.endswith(f".{tree}") for tree in permitted if "/" not in tree)
    return any(address in ipaddress.ip_network(tree) for tree in permitted if "/" in tree)


def _extension(certificate: x509.Certificate, kind: type[_Extension]) -> _Extension | None:
    try:
        return certificate.extensions.get_extension_for_class(kind).value
    except x509.ExtensionNotFound:
        return None

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates with their keys: a certificate authority, and the server certificates that it signs (RFC 5280; ECDSA P-256)."""

from __future__ import annotations

import hashlib
import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from simulator import files

_BACKDATED = timedelta(minutes=5)  # for clients whose clock is a little behind
Key = ec.EllipticCurvePrivateKey


@dataclass(frozen=True)
class Pair:
    certificate: x509.Certificate
    key: Key

    @property
    def pem(self) -> bytes:
        """The certificate in PEM, without the key."""
        return self.certificate.public_bytes(serialization.Encoding.PEM)

    def is_due(self, now: datetime) -> bool:
        """Return whether at most a third of the certificate's lifetime is left."""
        begins, ends = self.certificate.not_valid_before_utc, self.certificate.not_valid_after_utc
        return ends - now <= (ends - begins) / 3

    def write(self, base: Path) -> None:
        """Write ``base``.key and ``base``.crt; the key first, so that an interruption leaves a pair that ``read`` refuses."""
        key = self.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        files.write(base.with_suffix(".key"), key)
        files.write(base.with_suffix(".crt"), self.pem, 0o644)


def read(base: Path) -> Pair | None:
    """Read the files of ``write``; None if one is missing, or they do not belong together."""
    try:
        certificate = x509.load_pem_x509_certificate(base.with_suffix(".crt").read_bytes())
        key = serialization.load_pem_private_key(base.with_suffix(".key").read_bytes(), None)
    except (FileNotFoundError, ValueError):
        return None
    return Pair(certificate, key) if isinstance(key, Key) and key.public_key() == certificate.public_key() else None


def create_ca(name: str, now: datetime, days: int, key: Key | None = None) -> Pair:
    """Make a root. Its subject depends on name and key only, so certificates that it signed stay valid when it is renewed."""
    key = key or ec.generate_private_key(ec.SECP256R1())
    public = key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    subject = _name(f"{name} {hashlib.sha256(public).hexdigest()[:8]}")
    builder = _builder(subject, subject, key, now, days, signs=True)
    builder = builder.add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(key.public_key()), critical=False)
    return Pair(builder.sign(key, hashes.SHA256()), key)


def server(issuer: Pair, hosts: Iterable[str], now: datetime, days: int) -> Pair:
    """Make the certificate of a server with these names and addresses."""
    key = ec.generate_private_key(ec.SECP256R1())
    builder = (
        _builder(_name("server"), issuer.certificate.subject, key, now, days, signs=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer.key.public_key()), critical=False)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
        .add_extension(x509.SubjectAlternativeName([_general(host) for host in hosts]), critical=False)
    )
    return Pair(builder.sign(issuer.key, hashes.SHA256()), key)


def _builder(subject: x509.Name, issuer: x509.Name, key: Key, now: datetime, days: int, *, signs: bool) -> x509.CertificateBuilder:
    others = ("content_commitment", "key_encipherment", "data_encipherment", "key_agreement", "encipher_only", "decipher_only")
    usage = x509.KeyUsage(digital_signature=not signs, key_cert_sign=signs, crl_sign=signs, **dict.fromkeys(others, False))
    return (
        x509.CertificateBuilder(issuer, subject, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - _BACKDATED)
        .not_valid_after(now + timedelta(days=days))
        .add_extension(x509.BasicConstraints(ca=signs, path_length=0 if signs else None), critical=True)
        .add_extension(usage, critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def _name(common_name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.ORGANIZATION_NAME, "Slipway"), x509.NameAttribute(NameOID.COMMON_NAME, common_name)])


def _general(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(host))
    except ValueError:
        return x509.DNSName(host)

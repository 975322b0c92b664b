# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify a step of a path: whether a certificate signed another, and was allowed to do so (RFC 5280 §6.1, as tolerant as OpenSSL).

These rules choose among paths and name the common faults; OpenSSL has the last word (openssl.py). Cached results depend only on the certificates, so the
signature of an intermediate is verified once for a thousand servers.
"""

from __future__ import annotations

import ipaddress
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.asymmetric.padding import AsymmetricPadding
from cryptography.x509.oid import ExtendedKeyUsageOID, ExtensionOID

_Extension = TypeVar("_Extension", bound=x509.ExtensionType)
_KEPT = 4096
_NETSCAPE = "2.16.840.1.113730.1.1"  # netscape-cert-type, a bit string; the last three bits mark authorities for TLS, mail and code
_KNOWN = {
    ExtensionOID.AUTHORITY_KEY_IDENTIFIER,
    ExtensionOID.BASIC_CONSTRAINTS,
    ExtensionOID.CERTIFICATE_POLICIES,
    ExtensionOID.CRL_DISTRIBUTION_POINTS,
    ExtensionOID.EXTENDED_KEY_USAGE,
    ExtensionOID.INHIBIT_ANY_POLICY,
    ExtensionOID.KEY_USAGE,
    ExtensionOID.NAME_CONSTRAINTS,
    ExtensionOID.OCSP_NO_CHECK,
    ExtensionOID.POLICY_CONSTRAINTS,
    ExtensionOID.POLICY_MAPPINGS,
    ExtensionOID.SUBJECT_ALTERNATIVE_NAME,
    ExtensionOID.SUBJECT_KEY_IDENTIFIER,
    x509.ObjectIdentifier(_NETSCAPE),
}
# OpenSSL also accepts the two old purposes "Server Gated Cryptography", but not anyExtendedKeyUsage.
_SERVER = {ExtendedKeyUsageOID.SERVER_AUTH, x509.ObjectIdentifier("1.3.6.1.4.1.311.10.3.3"), x509.ObjectIdentifier("2.16.840.1.113730.4.1")}


class Unsupported(Exception):
    """The library can't read this certificate or does not support its signature, so it can't be verified."""


def same_name(left: str, right: str) -> bool:
    """Compare two names, regardless of string types, case and spaces (RFC 5280 §7.1)."""
    return canonical(left) == canonical(right)


@lru_cache(maxsize=_KEPT)
def canonical(name: str) -> str:
    return " ".join(name.casefold().split())


def are_equivalent(left: Certificate, right: Certificate) -> bool:
    """Return whether two certificates have the same subject, issuer and key."""
    return (left.subject, left.issuer) == (right.subject, right.issuer) and read.key_bytes(left.der) == read.key_bytes(right.der)


@lru_cache(maxsize=_KEPT)
def signed(child: Certificate, issuer: Certificate) -> bool:
    """Verify the signature of the child with the issuer's key. Raise ``Unsupported``."""
    return fits(_loaded(child), read.signed_bytes(child.der), issuer)


def issued(child: Certificate, issuer: Certificate) -> bool:
    """Return whether the issuer signed a stored certificate. For a signature of an unknown kind, assume so.

    Verifying doubles the time for a file. So trust the key identifier of an issuer that lasts longer, because it can't change the verdict.
    """
    if issuer.not_after >= child.not_after and (identifier := _identifier(issuer)) and identifier in child.der:
        return True
    try:
        return signed(child, issuer)
    except Unsupported:
        return True


@lru_cache(maxsize=_KEPT)
def _identifier(issuer: Certificate) -> bytes:
    """Return the subjectKeyIdentifier of an issuer as its certificates encode it in their authorityKeyIdentifier; b"" if it has none."""
    try:
        own = _extension(_loaded(issuer), x509.SubjectKeyIdentifier)
    except Unsupported:
        return b""
    return der.written(0x80, own.digest) if own else b""


def fits(parsed: x509.Certificate | x509.CertificateRevocationList, content: bytes, issuer: Certificate) -> bool:
    """Verify the signature of ``parsed`` with the issuer's key. ``content``: the signed bytes. Raise ``Unsupported``."""
    key = _key(issuer)
    try:
        key.verify(parsed.signature, content, *_how(parsed, key))
    except InvalidSignature:
        return False
    except UnsupportedAlgorithm as error:
        raise Unsupported(str(error)) from None
    except (TypeError, ValueError, AttributeError):  # the signature is of another kind than the key
        return False
    return True


def _how(parsed: x509.Certificate | x509.CertificateRevocationList, key: Any) -> tuple[Any, ...]:
    """Return the arguments of ``key.verify`` that depend on the signature. Raise ``ValueError`` if a key of another kind made it."""
    parameters, digest = parsed.signature_algorithm_parameters, parsed.signature_hash_algorithm
    if isinstance(key, rsa.RSAPublicKey) and isinstance(parameters, AsymmetricPadding):
        return (parameters, digest)
    if isinstance(key, ec.EllipticCurvePublicKey) and isinstance(parameters, ec.ECDSA):
        return (parameters,)
    if parameters is None and not isinstance(key, rsa.RSAPublicKey | ec.EllipticCurvePublicKey):
        return (digest,) if digest else ()  # of the other types, only DSA has a digest
    raise ValueError("another kind of key")


def objection(issuer: Certificate, leaf: Certificate, between: int, anchor: bool) -> str:
    """Return why the issuer may not sign for this leaf; "" if it may. ``between``: authorities between them. ``anchor``: the issuer is a trusted root."""
    rules = _rules(issuer)
    if rules.no_authority and not (anchor and rules.old_root):
        return rules.no_authority
    if rules.path_length is not None and between > rules.path_length:
        return f"it allows {rules.path_length} CAs below it, but there are {between} (pathlen)"
    if rules.not_for_servers:
        return "it may not sign for servers (extendedKeyUsage)"
    return rules.foreign or _outside(rules.names, leaf.names)


def leaf_objection(leaf: Certificate) -> str:
    """Return why clients refuse this certificate for a server, regardless of its issuer; "" if they accept it."""
    parsed = _loaded(leaf)
    purposes = _extension(parsed, x509.ExtendedKeyUsage)
    if purposes is not None and not _SERVER & set(purposes):
        return "it is not for servers (extendedKeyUsage)"
    usage = _extension(parsed, x509.KeyUsage)
    if usage is not None and not (usage.digital_signature or usage.key_encipherment or usage.key_agreement):
        return "its key may not be used for TLS (keyUsage)"
    return _unknown_extension(parsed)


@lru_cache(maxsize=_KEPT)
def weakness(certificate: Certificate, anchor: bool = False) -> str:
    """Return ``weak_signature``, ``weak_key`` or "". ``anchor``: it is a trusted root, whose signature nobody relies on."""
    try:
        digest = _loaded(certificate).signature_hash_algorithm
    except (Unsupported, UnsupportedAlgorithm):
        digest = None
    if digest is not None and digest.name in ("md5", "sha1") and not anchor:
        return "weak_signature"
    least = {"RSA": 2048, "DSA": 2048, "EC": 224}.get(certificate.key.partition(" ")[0])
    return "weak_key" if least and _key(certificate).key_size < least else ""


@dataclass(frozen=True)
class _Rules:
    """The rights of an authority by its extensions. ``old_root``: it declares them in a way older than basicConstraints, which only roots may do."""

    no_authority: str
    old_root: bool
    path_length: int | None
    not_for_servers: bool
    names: x509.NameConstraints | None
    foreign: str


@lru_cache(maxsize=_KEPT)
def _rules(issuer: Certificate) -> _Rules:
    parsed = _loaded(issuer)
    basic = _extension(parsed, x509.BasicConstraints)
    usage = _extension(parsed, x509.KeyUsage)
    purposes = _extension(parsed, x509.ExtendedKeyUsage)
    no_authority = ""
    if basic is None:
        no_authority = "it has no basicConstraints, so it is not a CA"
    elif not basic.ca:
        no_authority = "it is not a CA (basicConstraints)"
    elif usage is not None and not usage.key_cert_sign:
        no_authority = "its key may not sign certificates (keyUsage)"
    return _Rules(
        no_authority=no_authority,
        old_root=basic is None and (usage.key_cert_sign if usage else parsed.version is x509.Version.v1 or _of_netscape(parsed)),
        path_length=basic.path_length if basic else None,
        not_for_servers=purposes is not None and not _SERVER & set(purposes),
        names=_extension(parsed, x509.NameConstraints),
        foreign=_unknown_extension(parsed),
    )


def _of_netscape(parsed: x509.Certificate) -> bool:
    kinds = [each.value for each in parsed.extensions if each.oid.dotted_string == _NETSCAPE]
    return any(isinstance(kind, x509.UnrecognizedExtension) and len(kind.value) == 4 and bool(kind.value[3] & 4) for kind in kinds)


def _loaded(certificate: Certificate) -> x509.Certificate:
    parsed = read.parse(certificate.der) if certificate.der else None
    if parsed is None:
        raise Unsupported("the library can't read it")
    return parsed


@lru_cache(maxsize=_KEPT)
def _key(certificate: Certificate) -> Any:
    if not certificate.der:
        raise Unsupported("only its dates are known")
    try:
        return read.public_key(certificate.der)
    except (UnsupportedAlgorithm, ValueError) as error:
        raise Unsupported(f"the library does not support its key: {error}") from None


def _extension(parsed: x509.Certificate, kind: type[_Extension]) -> _Extension | None:
    try:
        return parsed.extensions.get_extension_for_class(kind).value
    except x509.ExtensionNotFound:
        return None
    except (ValueError, x509.DuplicateExtension, x509.UnsupportedGeneralNameType) as error:
        raise Unsupported(f"its extensions can't be read: {error}") from None


def _unknown_extension(parsed: x509.Certificate) -> str:
    foreign = [extension.oid.dotted_string for extension in parsed.extensions if extension.critical and extension.oid not in _KNOWN]
    return f"it has a critical extension that clients don't know: {foreign[0]}" if foreign else ""


def _outside(constraints: x509.NameConstraints | None, names: tuple[str, ...]) -> str:
    """Return why name constraints (RFC 5280 §4.2.1.10) exclude these names; "" if they permit them."""
    for name in names if constraints else ():
        kind, _, value = name.partition(":")
        permitted = [tree for tree in (constraints and constraints.permitted_subtrees) or () if _KINDS.get(type(tree)) == kind]
        excluded = [tree for tree in (constraints and constraints.excluded_subtrees) or () if _KINDS.get(type(tree)) == kind]
        if (permitted and not any(_within(tree, value) for tree in permitted)) or any(_within(tree, value) for tree in excluded):
            return f"it may not sign for {value} (nameConstraints)"
    return ""


_KINDS: dict[type, str] = {x509.DNSName: "dns", x509.IPAddress: "ip"}


def _within(tree: x509.GeneralName, value: str) -> bool:
    if isinstance(tree, x509.IPAddress):
        network = tree.value
        return isinstance(network, ipaddress.IPv4Network | ipaddress.IPv6Network) and ipaddress.ip_address(value) in network
    base, host = str(tree.value).lower(), value.lower()
    return not base or host == base or host.endswith(base if base.startswith(".") else f".{base}")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``gateway_certificate_info``."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base import input_files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CERTIFICATES, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pair
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm import existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.given import as_gateway, chain
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.x509.oid import ExtendedKeyUsageOID

_WHERE = "ingress_certificate_files"
_LEAST_RSA_BITS = 2048
_FOR_SERVERS = {ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.ANY_EXTENDED_KEY_USAGE}


@dataclass(frozen=True)
class Result:
    """``certificates``: for files, a single item with the keys that ``local_ca`` and ``acme_certificate`` return, too."""

    certificates: list[dict[str, Any]]
    warnings: list[str] = field(default_factory=list)
    changed: ClassVar[bool] = False


def gateway_certificate_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    if acm := params["acm"]:
        existing.check(Aws(Access(acm["region"], acm["profile"]), progress), acm["arns"], params["hostnames"])
        return Result([])
    files, now = params["files"], utc_now()
    if not (files and files["certificate_file"] and files["key_file"]):
        raise InvalidInput(f"ingress_issuer is files: write certificate_file and key_file in {_WHERE}")
    try:
        given = pair.read(Path(files["certificate_file"]), Path(files["key_file"]), now)
    except InvalidInput as error:
        raise InvalidInput(f"{_WHERE}.{error.message}") from None
    leaf = given.leaf
    _check_files(given, Path(files["certificate_file"]), Path(files["key_file"]), now)
    names = pair.dns_names(leaf)
    if lacking := pair.uncovered(params["hostnames"], names):
        valid = f"it is for {printable(', '.join(names)) or 'no DNS name'}"
        advice = "get one with all names, or change the host"
        raise InvalidInput(f"{_WHERE}: the certificate is not valid for {', '.join(lacking)} ({valid}): {advice}")
    facts = {
        "certificate_file": files["certificate_file"],
        "dns": names,
        "not_before": stamp(leaf.not_valid_before_utc),
        "not_after": stamp(leaf.not_valid_after_utc),
        "serial": f"{leaf.serial_number:x}",
        "sha256": leaf.fingerprint(hashes.SHA256()).hex(),
    }
    return Result([facts], list(_doubts(given, files["ca_file"], now)))


def _check_files(given: pair.Pair, certificate_file: Path, key_file: Path, now: datetime) -> None:
    unread = as_gateway.of_certificates(read_file(certificate_file, CERTIFICATES), given)
    if faults := [*unread, *_of_use(given.leaf, now), *chain.faults(given, now)]:
        raise InvalidInput(f"{_WHERE}.certificate_file: {'; '.join(faults)}")
    if faults := list(as_gateway.of_key(read_file(key_file, CERTIFICATES), given)):
        raise InvalidInput(f"{_WHERE}.key_file: {'; '.join(faults)}")


def _doubts(given: pair.Pair, ca_file: str | None, now: datetime) -> Iterator[str]:
    """Refuse a chain that clients can't follow. Without ``ca_file``, they may trust a CA below a fault further up."""
    if not ca_file:
        yield from (f"{_WHERE}.certificate_file: {doubt}" for doubt in chain.doubts(given, now))
        if not given.chain and given.leaf.issuer != given.leaf.subject:
            advice = "append the intermediate certificates, or name the private CA that signed it in ca_file"
            raise InvalidInput(f"{_WHERE}.certificate_file has no chain, which many clients need: {advice}")
        return
    try:
        trusted = x509.load_pem_x509_certificates(input_files.public(Path(ca_file), f"{_WHERE}.ca_file"))
    except ValueError:
        raise InvalidInput(f"{_WHERE}.ca_file: {ca_file} must contain certificates in PEM") from None
    if not chain.reaches(given, trusted, now):
        advice = "append the intermediate certificates to certificate_file, or name the right CA"
        cause = "the certificate's chain does not reach ca_file, so clients will refuse it"
        raise InvalidInput(f"{_WHERE}: {cause}: {advice}")


def _of_use(leaf: x509.Certificate, now: datetime) -> Iterator[str]:
    if leaf.not_valid_before_utc > now:
        yield f"it is valid only from {stamp(leaf.not_valid_before_utc)}: keep the earlier one until then"
    usages = [extension.value for extension in leaf.extensions if isinstance(extension.value, x509.ExtendedKeyUsage)]
    if usages and _FOR_SERVERS.isdisjoint(usages[0]):
        yield "it is not for servers: get one with the usage serverAuth"
    key_usages = [extension.value for extension in leaf.extensions if isinstance(extension.value, x509.KeyUsage)]
    if key_usages and not key_usages[0].digital_signature:  # RFC 8446, 4.4.2.2
        yield "its key may not sign, which TLS needs: get one with the usage digitalSignature"
    key = leaf.public_key()
    if isinstance(key, rsa.RSAPublicKey) and key.key_size < _LEAST_RSA_BITS:
        yield f"its key has only {key.key_size} bits: get one with at least {_LEAST_RSA_BITS}"

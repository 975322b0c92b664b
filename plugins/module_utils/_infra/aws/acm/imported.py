# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Import certificates from files into ACM. A renewed certificate is imported under the same ARN, which load balancers keep.

API reference: ImportCertificate, DescribeCertificate, GetCertificate. ACM User Guide, "Reimport a certificate": the type and size of the key can't
change, and tags are set separately.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import take
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, until_done
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pair
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.pair import Pair
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm import certificates
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.certificates import IDENTITY, Result
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

NAME = "Name"
"""Tag for the name of a certificate, which the AWS console shows."""
_SERVED = 60.0  # seconds until ACM returns an imported certificate; it takes about one


@dataclass(frozen=True)
class Request:
    """``arn``: of an existing certificate. ``name``: imported anew if it does not exist. ``tags`` include the name; None leaves tags alone."""

    arn: str = ""
    name: str = ""
    certificate_file: Path = Path()
    key_file: Path = Path()
    present: bool = True
    tags: Mapping[str, str] | None = None
    purge_tags: bool = False
    identity: Mapping[str, str] = field(default_factory=dict)

    @property
    def title(self) -> str:
        return self.name or self.arn


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the option and what to write instead."""
    arn, name, present = params["arn"], params["name"], params["state"] == "present"
    if bool(arn) == bool(name):
        raise InvalidInput("name, arn: set one of them, the name (its tag Name) or the ARN of the certificate")
    if arn and ":acm:" not in arn:
        raise InvalidInput(f"arn: {arn} is not the ARN of a certificate in ACM (arn:aws:acm:<region>:<account>:certificate/<id>)")
    if arn and f":{params['region']}:" not in arn:
        raise InvalidInput(f"arn: {arn} is not in {params['region']}, the region of this task")
    missing = [option for option in ("certificate_file", "key_file") if not params[option]]
    if missing and present:
        raise InvalidInput(f"{', '.join(missing)}: name the PEM file; for a certificate that ACM issues, set domain instead")
    own = texts(params["tags"])
    if own.get(NAME, name) != name and name:
        raise InvalidInput(f"tags: Name is {own[NAME]}, but name is {name}; leave Name out of tags")
    return Request(
        arn=arn,
        name=name,
        certificate_file=Path(params["certificate_file"] or ""),
        key_file=Path(params["key_file"] or ""),
        present=present,
        tags={**own, **({NAME: name} if name else {})} if own or params["purge_tags"] else None,
        purge_tags=params["purge_tags"],
        identity={key: own[key] for key in IDENTITY if key in own},
    )


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    """Read the files and ACM's certificate before anything is imported or deleted."""
    if not request.present:
        return _absent(aws, request, _find(aws, request), check_mode)
    with wrong_at(request.title):
        ours = _read_files(request, aws.clock.now())
    theirs = _find(aws, request)
    if theirs and _key_type(theirs.leaf) != _key_type(ours.leaf):
        raise Conflict(
            f"{request.title}: the new key is {_key_type(ours.leaf)}, but that of {theirs.arn} is {_key_type(theirs.leaf)}, which ACM can't change; "
            f"import the certificate under another name, and use that one instead of {theirs.arn}",
            arn=theirs.arn,
        )
    return _present(aws, request, ours, theirs, check_mode)


def _present(aws: Aws, request: Request, ours: Pair, theirs: Imported | None, check_mode: bool) -> Result:
    before, after = _state(theirs.leaf, theirs.chain) if theirs else {}, _state(ours.leaf, ours.chain)
    done = [] if before == after else [f"import {after['serial']} as {request.title}"]
    if request.tags is not None:
        now = theirs.tags if theirs else {}
        after["tags"] = tags.wanted(now, request.tags, request.purge_tags)
        before |= {"tags": dict(now)} if theirs else {}
    arn = theirs.arn if theirs else LATER
    if done and not check_mode:
        arn = _import(aws, request, ours, theirs.arn if theirs else "")
    steps = certificates.tag_steps(request.title, arn, before["tags"], after["tags"]) if theirs and "tags" in after else []
    if not check_mode:
        take(aws, steps)
    return Result(
        before={request.title: before},
        after={request.title: after},
        actions=(*done, *(step.text for step in steps)),
        arn=arn,
        domain=_domain(ours.leaf),
        status="ISSUED",
        serial=f"{ours.leaf.serial_number:x}",
        not_after=stamp(ours.leaf.not_valid_after_utc),
        in_use_by=list(theirs.in_use_by) if theirs else [],
    )


def _state(leaf: x509.Certificate, chain: tuple[x509.Certificate, ...]) -> dict[str, Any]:
    behind = [f"{each.subject.rfc4514_string()} sha256 {_sha256(each)}" for each in chain]
    # Compare hashes, too: serial numbers are unique only for an issuer, and an issuer's name may stand on several certificates.
    return {"serial": f"{leaf.serial_number:x}", "sha256": _sha256(leaf), "chain": behind}


def _import(aws: Aws, request: Request, ours: Pair, arn: str) -> str:
    """Import the certificate and wait until ACM returns it."""
    new = request.tags or {NAME: request.name}
    where: dict[str, Any] = {"CertificateArn": arn} if arn else {"Tags": tags.pairs(new)}
    chain = {"CertificateChain": _pem(ours.chain)} if ours.chain else {}
    made = aws.call("acm", "import_certificate", Certificate=_pem((ours.leaf,)), PrivateKey=ours.key, **chain, **where)["CertificateArn"]

    def look() -> Seen[None]:
        leaf, behind = _held(aws, made)
        return Seen(None, f"serial {leaf.serial_number:x}", (leaf, behind) == (ours.leaf, ours.chain))

    until_done(aws, f"certificate {request.title}", look, _SERVED)
    return str(made)


def _absent(aws: Aws, request: Request, theirs: Imported | None, check_mode: bool) -> Result:
    if theirs and theirs.in_use_by:
        raise Conflict(
            f"certificate {request.title} ({theirs.arn}) is in use by {', '.join(theirs.in_use_by)}; delete these first or give them another certificate",
            in_use_by=list(theirs.in_use_by),
        )
    if theirs and not check_mode:
        aws.call("acm", "delete_certificate", CertificateArn=theirs.arn)
    return Result(
        before={request.title: _state(theirs.leaf, theirs.chain) if theirs else {}},
        after={request.title: {}},
        actions=(f"delete certificate {theirs.arn}",) if theirs else (),
    )


def _read_files(request: Request, now: datetime) -> Pair:
    """Raise ``InvalidInput`` if ACM would refuse the files, or clients would not accept them."""
    files = pair.read(request.certificate_file, request.key_file, now)
    if not isinstance(files.leaf.public_key(), rsa.RSAPublicKey | ec.EllipticCurvePublicKey):
        kind = _key_type(files.leaf)
        raise InvalidInput(f"key_file: ACM accepts RSA and ECDSA, but the key in {request.key_file} is {kind}")
    return files


def _pem(certificates: tuple[x509.Certificate, ...]) -> bytes:
    return b"".join(each.public_bytes(serialization.Encoding.PEM) for each in certificates)


def _sha256(certificate: x509.Certificate) -> str:
    return certificate.fingerprint(hashes.SHA256()).hex()


def _domain(certificate: x509.Certificate) -> str:
    """Return the first DNS name in alphabetical order, or "" if there is none."""
    return min(pair.dns_names(certificate), default="")


def _key_type(certificate: x509.Certificate) -> str:
    """Describe the certificate's key for people."""
    key = certificate.public_key()
    if isinstance(key, rsa.RSAPublicKey):
        return f"RSA of {key.key_size} bits"
    return f"ECDSA on {key.curve.name}" if isinstance(key, ec.EllipticCurvePublicKey) else type(key).__name__.removesuffix("PublicKey")


@dataclass(frozen=True)
class Imported:
    """Certificate in ACM. ``tags`` is {} if the request leaves tags alone."""

    arn: str
    leaf: x509.Certificate
    chain: tuple[x509.Certificate, ...]
    in_use_by: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)


def _find(aws: Aws, request: Request) -> Imported | None:
    """Return the imported certificate. Raises ``Conflict`` if ACM issued it, since ACM then renews it, or if several match."""
    arn, tags = (request.arn, None) if request.arn else _by_name(aws, request)
    if not arn:
        return None
    try:
        detail = certificates.describe(aws, arn)
    except NotFound:
        if not request.present:
            return None
        raise NotFound(f"{arn} is not in {aws.region}; correct it, or set name to import a new certificate", arn=arn) from None
    if detail.get("Type") != "IMPORTED":
        raise Conflict(
            f"{arn} ({detail.get('DomainName', '')}) was issued by ACM, which renews it itself; do not import over it, and refer to it by domain", arn=arn
        )
    if tags is None:
        tags = certificates.tags_of(aws, arn) if request.tags is not None else {}
    leaf, chain = _held(aws, arn)
    return Imported(arn, leaf, chain, tuple(sorted(detail.get("InUseBy") or ())), tags)


def _held(aws: Aws, arn: str) -> tuple[x509.Certificate, tuple[x509.Certificate, ...]]:
    """Return certificate and chain. For a certificate without a chain, ACM returns the certificate itself as its chain: drop that."""
    answer = aws.call("acm", "get_certificate", CertificateArn=arn)
    leaf = x509.load_pem_x509_certificate(answer["Certificate"].encode())
    chain = x509.load_pem_x509_certificates(answer["CertificateChain"].encode()) if answer.get("CertificateChain", "").strip() else []
    return leaf, tuple(each for each in chain if each != leaf)


def _by_name(aws: Aws, request: Request) -> tuple[str, dict[str, str] | None]:
    """Return ARN and tags of the certificate with this name, ignoring certificates whose tags name another owner."""
    arns = [each["CertificateArn"] for each in certificates.summaries(aws) if each.get("Type", "IMPORTED") == "IMPORTED"]
    tagged = dict(zip(arns, aws.together(lambda arn: certificates.tags_of(aws, arn), arns), strict=True))
    found = {arn: tags for arn, tags in tagged.items() if tags.get(NAME) == request.name and _is_ours(request, tags)}
    if len(found) > 1:
        raise Conflict(
            f"{request.name}: {len(found)} certificates in {aws.region} have this name ({', '.join(sorted(found))}); set arn, rename one, "
            "or distinguish them by the tags slipway:environment and slipway:name"
        )
    return next(iter(found.items()), ("", None))


def _is_ours(request: Request, tags: Mapping[str, str]) -> bool:
    return all(tags.get(key, value) == value for key, value in request.identity.items())

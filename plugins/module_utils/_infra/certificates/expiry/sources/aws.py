# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in AWS by the lists of ACM, IAM and RDS, which include the dates.

API references: ACM ListCertificates and DescribeCertificate, IAM ListServerCertificates, RDS DescribeDBInstances and DescribeCertificates.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.certificates import describe, each_summary
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import AwsPart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context

_ATTEMPTS = 3
# Requested certificates that were never issued, so they can't expire.
_NEVER_ISSUED = {"PENDING_VALIDATION", "VALIDATION_TIMED_OUT", "FAILED"}
_RENEWS = timedelta(days=60)  # ACM begins a renewal no earlier than this before the end


def collect(parts: Sequence[AwsPart], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the certificates in AWS. If a service refuses access or does not answer, yield a row with the problem, and continue with the others."""
    for part in parts:
        # Use the timeouts of all sources, so that an unresponsive service does not delay the others.
        access = Access(part.region, part.profile, part.endpoint_url, part.endpoint_urls, attempts=_ATTEMPTS)
        aws = Aws(replace(access, connect=request.connect_timeout, read=max(request.timeout, 1)))
        for service in part.services:
            region = "global" if service == "iam" else part.region
            row = ObservedCertificate("aws", f"{service} {region}", {"service": service, "region": region}, thresholds=part.thresholds)
            try:
                aws.client(service)  # fails if no request is possible at all
                yield from _SERVICES[service](aws, row, context.now())
            except Exception as error:  # rows that were found before the error stay
                yield replace(row, problems=(inventory.problem(error, service),))


def _acm(aws: Aws, row: ObservedCertificate, now: datetime) -> Iterator[ObservedCertificate]:
    for each in each_summary(aws):
        arn, status = each["CertificateArn"], each.get("Status", "")
        if status not in _NEVER_ISSUED:
            problems = [*_acm_problems(each), *_renewal(aws, each, now)]
            yield _row(row, f"acm {each.get('DomainName', '')} {arn.rpartition('/')[2]}", arn, _of_acm(each), problems, _acm_facts(each))


def _renewal(aws: Aws, each: Mapping[str, Any], now: datetime) -> Iterator[Problem]:
    """Ask about the renewal of a certificate that ACM should be renewing now. The list does not show its state."""
    if each.get("RenewalEligibility") != "ELIGIBLE" or not each.get("NotAfter") or each["NotAfter"] - now > _RENEWS:
        return
    try:
        renewal = describe(aws, each["CertificateArn"]).get("RenewalSummary") or {}
    except SlipwayError as error:
        yield Problem("renewal_unknown", f"the state of its renewal is unknown: {error.message}")
        return
    if renewal.get("RenewalStatus") in ("FAILED", "PENDING_VALIDATION"):
        why = renewal.get("RenewalStatusReason") or renewal["RenewalStatus"]
        yield Problem("renewal_failed", f"ACM can't renew it ({why}); check the validation records and CAA records of its names")


def _of_acm(each: Mapping[str, Any]) -> Certificate | None:
    domain = each.get("DomainName", "")
    names = dict.fromkeys([domain, *each.get("SubjectAlternativeNameSummaries", ())])
    return _certificate(domain, each.get("NotBefore"), each.get("NotAfter"), tuple(f"dns:{name}" for name in names if name), _key(each.get("KeyAlgorithm", "")))


def _acm_problems(each: Mapping[str, Any]) -> Iterator[Problem]:
    if each.get("Status") == "REVOKED":
        when = each.get("RevokedAt")
        yield Problem("revoked", f"it was revoked{f' at {when:%Y-%m-%d}' if isinstance(when, datetime) else ''}")
    if each.get("RenewalEligibility") == "INELIGIBLE":
        imported = each.get("Type") == "IMPORTED"
        yield Problem("not_renewable", "ACM does not renew it: " + ("it was imported, so import its successor" if imported else "nothing uses it"))


def _acm_facts(each: Mapping[str, Any]) -> dict[str, Any]:
    keys = {"Status": "status", "Type": "type", "InUse": "in_use", "Exported": "exported", "RenewalEligibility": "renewal_eligibility"}
    return {ours: each[theirs] for theirs, ours in keys.items() if theirs in each}


def _iam(aws: Aws, row: ObservedCertificate, _: datetime) -> Iterator[ObservedCertificate]:
    for each in aws.each("iam", "list_server_certificates", "ServerCertificateMetadataList", PaginationConfig={"PageSize": 1000}):
        name = each["ServerCertificateName"]
        yield _row(row, f"iam {each.get('Path', '/')}{name}", each["Arn"], _certificate(name, None, each.get("Expiration")))


def _rds(aws: Aws, row: ObservedCertificate, _: datetime) -> Iterator[ObservedCertificate]:
    """Yield a row for each instance, with its certificate and the authority that signed it, which clients trust by name."""
    authorities: dict[str, Any] = {}
    try:
        authorities = {each["CertificateIdentifier"]: each for each in aws.each("rds", "describe_certificates", "Certificates")}
    except Exception as error:  # the instances still contain the dates of their own certificates
        yield replace(row, name=f"{row.name} authorities", problems=(inventory.problem(error, "rds"),))
    for each in aws.each("rds", "describe_db_instances", "DBInstances"):
        name, details = each["DBInstanceIdentifier"], each.get("CertificateDetails") or {}
        signed_by = details.get("CAIdentifier") or each.get("CACertificateIdentifier") or ""
        authority = authorities.get(signed_by) or {}
        chain = (
            _certificate(name, None, details.get("ValidTill"), issuer=signed_by),
            _certificate(signed_by, authority.get("ValidFrom"), authority.get("ValidTill")),
        )
        problems = [] if authority else [Problem("incomplete", f"RDS does not return the expiry of its authority{f' {signed_by}' if signed_by else ''}")]
        facts = {"ca": signed_by, "engine": each.get("Engine", "")}
        yield replace(_row(row, f"rds {name}", each.get("DBInstanceArn", name), None, problems, facts), chain=tuple(link for link in chain if link))


def _row(
    row: ObservedCertificate,
    name: str,
    arn: str,
    certificate: Certificate | None,
    problems: Iterator[Problem] | Sequence[Problem] = (),
    facts: Mapping[str, Any] | None = None,
) -> ObservedCertificate:
    return replace(row, name=name, labels={**row.labels, "arn": arn}, chain=(certificate,) if certificate else (), problems=tuple(problems), facts=facts or {})


def _certificate(
    subject: str, begins: datetime | None, ends: datetime | None, names: tuple[str, ...] = (), key: str = "unknown", issuer: str = ""
) -> Certificate | None:
    if ends is None:
        return None
    first = begins.astimezone(UTC) if begins else None
    return Certificate(f"CN={subject}", f"CN={issuer}" if issuer else "", "", first, ends.astimezone(UTC), names, key=key)


def _key(algorithm: str) -> str:
    """Convert ``EC_prime256v1`` and ``RSA_2048`` to the format of ``Certificate.key``."""
    kind, _, size = algorithm.replace("-", "_").partition("_")
    return f"{kind} {({'prime256v1': 'P-256', 'secp384r1': 'P-384', 'secp521r1': 'P-521'}).get(size, size)}" if size else "unknown"


_SERVICES: Mapping[str, Callable[[Aws, ObservedCertificate, datetime], Iterator[ObservedCertificate]]] = {"acm": _acm, "iam": _iam, "rds": _rds}

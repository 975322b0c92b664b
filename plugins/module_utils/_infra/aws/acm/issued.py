# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates that ACM issues: find, request, validate by DNS and delete them."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step, take
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm import certificates
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.certificates import IDENTITY, Result
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.division import FIRST_LENGTH
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import ensure as route53
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import options, zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import ZoneSelector
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import Record, host

_DOMAIN = re.compile(r"(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
_ALIVE = ("ISSUED", "PENDING_VALIDATION")
_NEVER = datetime(1970, 1, 1, tzinfo=UTC)
_KNOWN = 120.0  # seconds until ACM describes a new certificate with its records
_TTL = 300
# DescribeCertificate, FailureReason.
_REASONS = {
    "ADDITIONAL_VERIFICATION_REQUIRED": "AWS needs more information about the name: contact its support",
    "CAA_ERROR": 'a CAA record of the name or of a parent domain forbids it: add the CAA record 0 issue "amazon.com"',
    "DOMAIN_NOT_ALLOWED": "the name is on a list of unsafe domains",
    "DOMAIN_VALIDATION_DENIED": "the validation was denied",
    "INVALID_PUBLIC_DOMAIN": "the name is not public: import a certificate of your own CA instead",
}
_ENDED = ("FAILED", "VALIDATION_TIMED_OUT", "REVOKED", "EXPIRED", "INACTIVE")


@dataclass(frozen=True)
class Request:
    """``names``: all names, sorted. ``place``: the zone for the validation records; None creates no records."""

    domain: str
    names: tuple[str, ...] = ()
    present: bool = True
    key_algorithm: str = "RSA_2048"
    transparency_logging: bool | None = None
    place: ZoneSelector | None = None
    tags: Mapping[str, str] = field(default_factory=dict)
    purge_tags: bool = False
    wait: bool = True
    timeout: float = 1800

    @property
    def identity(self) -> dict[str, str]:
        return {key: self.tags[key] for key in IDENTITY if key in self.tags}


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the option and what to write instead."""
    if not params["domain"]:
        raise InvalidInput("domain: write the first name of the certificate that ACM issues, such as shop.example.com")
    given = [name.lower().removesuffix(".") for name in (params["domain"], *params["alternative_names"])]
    if len(given[0]) > FIRST_LENGTH and params["state"] == "present":
        raise InvalidInput(
            f"domain: {given[0]} has {len(given[0])} characters, and ACM takes {FIRST_LENGTH} in the first name; "
            "write a shorter name here, and this one in alternative_names",
        )
    return of_names(params, given)


def of_names(params: Mapping[str, Any], given: Sequence[str]) -> Request:
    """Return the request for these names, with the other options of ``params``. Raises ``InvalidInput``."""
    domain, names, present = given[0], sorted(set(given)), params["state"] == "present"
    wrong = [name for name in names if not _DOMAIN.fullmatch(name) or len(name) > 253]
    if wrong:
        options = "domain, alternative_names" if params["domain"] else "hostnames"
        raise InvalidInput(f"{options}: {', '.join(wrong)}: write names such as shop.example.com or *.example.com")
    if params["zone"] and params["zone_id"]:
        raise InvalidInput("zone, zone_id: set one of them, the zone's name or its id")
    zone = params["zone"].lower().removesuffix(".")
    outside = [name for name in names if zone and not (name == zone or name.endswith(f".{zone}"))]
    if outside and present:
        raise InvalidInput(f"zone: {', '.join(outside)}: not in zone {zone}; leave zone out, and create the returned validation_records yourself")
    has_zone = zone or params["zone_id"]
    return Request(
        domain=domain,
        names=tuple(names),
        present=present,
        key_algorithm=params["key_algorithm"] or "RSA_2048",
        transparency_logging=params["transparency_logging"],
        place=ZoneSelector(params["zone_id"].removeprefix("/hostedzone/"), zone) if has_zone else None,
        tags=texts(params["tags"]),
        purge_tags=params["purge_tags"],
        wait=params["wait"],
        timeout=params["timeout"],
    )


@dataclass
class State:
    """Settings before and after, and the steps between them, collected during a run."""

    before: dict[str, Any] = field(default_factory=dict)
    after: dict[str, Any] = field(default_factory=dict)
    steps: list[Step] = field(default_factory=list)


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    found = find(aws, request, lambda each: request.domain in each.names)
    if not request.present:
        return remove(aws, request, found, check_mode)
    if request.place:
        zones.find(aws, request.place)  # fail before requesting a certificate that can't be validated
    return _present(aws, request, found, check_mode)


def ensure_among(aws: Aws, request: Request, ours: Sequence[Listed], check_mode: bool) -> Result:
    """Ensure a certificate for a caller that has found the zone and listed our certificates."""
    return _present(aws, request, CertificateMatches(tuple(ours), _choose(aws, request, ours)), check_mode)


def _present(aws: Aws, request: Request, found: CertificateMatches, check_mode: bool) -> Result:
    state, now = State(), certificates.describe(aws, found.chosen.arn) if found.chosen else None
    if found.chosen is None:
        state.after = {"names": list(request.names), "key_algorithm": request.key_algorithm, "tags": dict(request.tags)}
        if request.transparency_logging is not None:
            state.after["transparency_logging"] = request.transparency_logging
        arn = LATER if check_mode else aws.call("acm", "request_certificate", **_request(aws, request))["CertificateArn"]
        done = [f"request certificate {request.domain}"]
    else:
        assert now
        arn, done = found.chosen.arn, []
        _update(request, found.chosen, now, state)
        if not check_mode:
            take(aws, state.steps)
    return _validated(aws, request, found, arn, now, state, done, check_mode)


def _request(aws: Aws, request: Request) -> dict[str, Any]:
    ask: dict[str, Any] = {"DomainName": request.domain, "ValidationMethod": "DNS", "KeyAlgorithm": request.key_algorithm}
    # Each run has a new token: boto3's retries then create only one certificate, and a run after a deletion gets a new one.
    ask["IdempotencyToken"] = f"slipway{aws.clock.now():%Y%m%d%H%M%S%f}"
    others = [name for name in request.names if name != request.domain]
    ask |= {"SubjectAlternativeNames": others} if others else {}
    ask |= {"Tags": tags.pairs(request.tags)} if request.tags else {}
    if request.transparency_logging is not None:
        ask["Options"] = _logging(request)
    return ask


def _logging(request: Request) -> dict[str, str]:
    return {"CertificateTransparencyLoggingPreference": "ENABLED" if request.transparency_logging else "DISABLED"}


def _update(request: Request, chosen: Listed, now: Mapping[str, Any], state: State) -> None:
    state.before = {"names": list(chosen.names), "key_algorithm": chosen.key_algorithm}
    state.after = dict(state.before)
    if request.transparency_logging is not None:
        logged = (now.get("Options") or {}).get("CertificateTransparencyLoggingPreference") != "DISABLED"
        state.before["transparency_logging"], state.after["transparency_logging"] = logged, request.transparency_logging
        if logged != request.transparency_logging:
            ask = {"CertificateArn": chosen.arn, "Options": _logging(request)}
            state.steps.append(Step(f"set transparency logging of certificate {request.domain}", "acm", "update_certificate_options", ask))
    _tags(request, chosen, state)


def _tags(request: Request, chosen: Listed, state: State) -> None:
    after = tags.wanted(chosen.tags, request.tags, request.purge_tags)
    state.before["tags"], state.after["tags"] = dict(chosen.tags), after
    state.steps += certificates.tag_steps(request.domain, chosen.arn, chosen.tags, after)


def _validated(
    aws: Aws, request: Request, found: CertificateMatches, arn: str, now: Mapping[str, Any] | None, state: State, done: list[str], check_mode: bool
) -> Result:
    """Set the validation records in the zone and, if the task waits, wait until ACM has issued the certificate."""
    pending = now is None or now["Status"] == "PENDING_VALIDATION"
    if pending and arn != LATER:
        now = _wait_for_records(aws, arn, request.domain) if not check_mode else now
    made = _set_records(aws, request, _validation_records(now) if now else (), check_mode)
    done += [*(step.text for step in state.steps), *(made.actions if made else ())]
    if request.place and now is None:
        done.append(f"set the validation records of {request.domain}")
    if request.wait:
        state.after["status"] = "ISSUED"
        if found.chosen:
            state.before["status"] = found.chosen.status
        if pending and not check_mode:
            now = _wait_until_issued(aws, request, arn)
    if made and made.changed and found.chosen:
        state.before["validation_records"], state.after["validation_records"] = dict(made.before), dict(made.after)
    return _result(request, found, arn, now, state, done)


def _result(request: Request, found: CertificateMatches, arn: str, now: Mapping[str, Any] | None, state: State, done: list[str]) -> Result:
    records = _validation_records(now) if now else ()
    ends = now.get("NotAfter") if now else None
    return Result(
        before={request.domain: state.before},
        after={request.domain: state.after},
        actions=tuple(done),
        arn=arn,
        domain=request.domain,
        status=now["Status"] if now else LATER,
        not_after=stamp(ends) or "",
        in_use_by=sorted(now.get("InUseBy") or ()) if now else [],
        validation_records=[{"name": each.name, "type": each.type, "value": each.values[0]} for each in records],
        superseded=sorted(each.arn for each in found.ours if each.arn != arn),
    )


@dataclass(frozen=True)
class Listed:
    """Certificate as ListCertificates returns it, with its tags."""

    arn: str
    status: str
    type: str
    key_algorithm: str
    in_use: bool
    names: tuple[str, ...]
    since: datetime
    tags: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class CertificateMatches:
    """``ours``: all certificates with the domain and our tags. ``chosen``: the one to manage. ``others``: names on all other certificates."""

    ours: tuple[Listed, ...] = ()
    chosen: Listed | None = None
    others: frozenset[str] = frozenset()


def find(aws: Aws, request: Request, related: Callable[[Listed], bool]) -> CertificateMatches:
    """Return the certificates with our tags. Read the tags only of those that are ``related``."""
    listed = [_listed(each) for each in certificates.summaries(aws)]
    named = [each for each in listed if related(each) and each.type == "AMAZON_ISSUED"]
    tagged = aws.together(lambda each: certificates.tags_of(aws, each.arn), named)
    ours = [Listed(**{**vars(each), "tags": its}) for each, its in zip(named, tagged, strict=True) if request.identity.items() <= its.items()]
    arns = {each.arn for each in ours}
    others = frozenset(name for each in listed if each.arn not in arns for name in each.names)
    return CertificateMatches(tuple(ours), _choose(aws, request, ours) if request.present else None, others)


def _listed(item: Mapping[str, Any]) -> Listed:
    domain = item.get("DomainName", "")
    return Listed(
        arn=item["CertificateArn"],
        status=item.get("Status", ""),
        type=item.get("Type", ""),
        key_algorithm=item.get("KeyAlgorithm", "").replace("RSA-", "RSA_").replace("EC-", "EC_"),
        in_use=bool(item.get("InUse")),
        names=tuple(sorted({domain, *(item.get("SubjectAlternativeNameSummaries") or ())} - {""})),
        since=item.get("CreatedAt") or _NEVER,
    )


def _choose(aws: Aws, request: Request, ours: Sequence[Listed]) -> Listed | None:
    """Prefer a certificate in use, then an issued one, then the newest. Two in use are ambiguous, since a renewal must reach the served one."""
    fit = [each for each in ours if each.names == request.names and each.key_algorithm == request.key_algorithm and each.status in _ALIVE]
    used = sorted(each.arn for each in fit if each.in_use)
    if len(used) > 1:
        raise Conflict(
            f"domain {request.domain} in {aws.region} has {len(used)} certificates in use ({', '.join(used)}); "
            "distinguish them by the tags slipway:environment and slipway:name, and set these in tags"
        )
    ranked = sorted(fit, key=lambda each: (each.in_use, each.status == "ISSUED", each.since, each.arn), reverse=True)
    return ranked[0] if ranked else None


def _validation_records(certificate: Mapping[str, Any]) -> tuple[Record, ...]:
    """Return the records that ACM expects, each once: a name and its wildcard share a record."""
    wanted = [each["ResourceRecord"] for each in certificate.get("DomainValidationOptions") or () if each.get("ResourceRecord")]
    found = {host(each["Name"]): Record(host(each["Name"]), each["Type"], _TTL, (each["Value"],)) for each in wanted}
    return tuple(found[name] for name in sorted(found))


def _wait_for_records(aws: Aws, arn: str, domain: str) -> dict[str, Any]:
    """Wait until ACM lists all validation records, and return the certificate. DescribeCertificate does not find a new one for some seconds."""

    def look() -> wait.Seen[dict[str, Any]]:
        try:
            found = certificates.describe(aws, arn)
        except NotFound:
            return wait.Seen({}, "not known yet")
        domains = found.get("DomainValidationOptions") or []
        complete = bool(domains) and all(each.get("ResourceRecord") for each in domains)
        ended = found["Status"] in _ENDED
        line = found["Status"] if ended else "waiting for its validation records"
        return wait.Seen(found, line, done=complete, failure=_failure(found) if ended and not complete else "")

    return wait.until_done(aws, f"certificate {domain}", look, _KNOWN)


def _set_records(aws: Aws, request: Request, wanted: tuple[Record, ...], check_mode: bool, present: bool = True) -> route53.Result | None:
    """Set or delete the records in the zone through the core of ``route53_record``; return None without a zone or without records."""
    if request.place is None or not wanted:
        return None
    return route53.ensure(aws, options.Request(request.place, wanted, present, timeout=request.timeout), check_mode)


def _wait_until_issued(aws: Aws, request: Request, arn: str) -> dict[str, Any]:
    """Wait until ACM has issued the certificate. Raises ``NotReady`` with ACM's reason, or with the names that are not validated."""

    def look() -> wait.Seen[dict[str, Any]]:
        found = certificates.describe(aws, arn)
        status = found["Status"]
        missing = sorted(each["DomainName"] for each in found.get("DomainValidationOptions") or () if each.get("ValidationStatus") == "PENDING_VALIDATION")
        line = f"{status} ({', '.join(missing)})" if missing else status
        return wait.Seen(found, line, done=status == "ISSUED", failure=_failure(found) if status in _ENDED else "")

    return wait.until_done(aws, f"certificate {request.domain}", look, request.timeout)


def _failure(certificate: Mapping[str, Any]) -> str:
    reason = certificate.get("FailureReason", "")
    if certificate["Status"] == "VALIDATION_TIMED_OUT":
        return "ACM did not find the records within 72 hours; check that the name is delegated to this zone, and run again"
    return f"{reason}: {_REASONS.get(reason, 'see the ACM User Guide, troubleshooting')}" if reason else "ACM gives no reason"


def remove(aws: Aws, request: Request, found: CertificateMatches, check_mode: bool) -> Result:
    """Delete all certificates with the domain and our tags. Without such tags, refuse if there are several."""
    if not request.identity and len(found.ours) > 1:
        arns = ", ".join(sorted(each.arn for each in found.ours))
        raise Conflict(
            f"domain {request.domain} in {aws.region} has {len(found.ours)} certificates ({arns}); choose one by the tags slipway:name or slipway:environment"
        )
    details = aws.together(lambda each: certificates.describe(aws, each.arn), found.ours)
    for each in details:
        if each.get("InUseBy"):
            raise Conflict(
                f"certificate {request.domain} ({each['CertificateArn']}) is in use by {', '.join(sorted(each['InUseBy']))}; "
                "delete these first or give them another certificate",
                in_use_by=sorted(each["InUseBy"]),
            )
    steps = [Step(f"delete certificate {each['CertificateArn']}", "acm", "delete_certificate", {"CertificateArn": each["CertificateArn"]}) for each in details]
    # Delete the records first: only the certificate names them, so an interrupted run still finds them.
    records = _unneeded(aws, details, found.others) if request.place else ()
    made = _set_records(aws, request, records, check_mode, present=False)
    if not check_mode:
        take(aws, steps)
    return Result(
        before={request.domain: {"arns": sorted(each["CertificateArn"] for each in details)} if details else {}},
        after={request.domain: {}},
        actions=(*(made.actions if made else ()), *(step.text for step in steps)),
        domain=request.domain,
    )


def _unneeded(aws: Aws, details: list[dict[str, Any]], others: AbstractSet[str]) -> tuple[Record, ...]:
    """Return the records that no other certificate needs for its renewal. ``others``: the names on those of the region.

    An account's certificates for one name share a record in all regions (ACM User Guide, "DNS validation").
    """
    candidates = _unshared(details, others)
    if not candidates:
        return ()
    try:
        return _unshared(details, others | certificates.names_elsewhere(aws))
    except SlipwayError as error:
        names = ", ".join(record.name for record in candidates)
        aws.progress(f"the validation records {names} stay, since another region may need them: {error.message}")
        return ()


def _unshared(details: list[dict[str, Any]], others: AbstractSet[str]) -> tuple[Record, ...]:
    """Return the records that validate none of the other names."""
    kept = {_base(name) for name in others}
    by_name: dict[str, Record] = {}
    for each in details:
        domains: list[Mapping[str, Any]] = [option for option in each.get("DomainValidationOptions") or () if _base(option["DomainName"]) not in kept]
        by_name |= {record.name: record for record in _validation_records({"DomainValidationOptions": domains})}
    return tuple(by_name.values())


def _base(name: str) -> str:
    return name.removeprefix("*.")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge certificates by their dates, names and issuers. Pure: the time is an argument.

A certificate is valid from notBefore to notAfter, both inclusive (RFC 5280 §4.1.2.5). A threshold applies from its exact second. The verdict on a
server's chain follows the path that clients use. Other certificates in the chain cause a warning at most: an expired cross-signed root that no
client needs is not an outage.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from functools import lru_cache

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import names, signers, verify
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import (
    ObservedCertificate,
    Problem,
    Row,
    Threshold,
    Thresholds,
    Verdict,
    Window,
    worst,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.verify import SKEW, Roots


@dataclass(frozen=True)
class Dates:
    """The judgement of a certificate by its dates alone. ``problem``: None if there is none. ``renew_at``: the time at which the first one begins."""

    certificate: Certificate
    problem: Problem | None
    renew_at: datetime | None


# Codes for the expiry of a certificate that clients do not need, since they have another one.
_NOT_NEEDED = {"expired": "expired_in_chain", "expires_soon": "expires_in_chain", "renewal_due": "expires_in_chain"}


def judge(found: ObservedCertificate, thresholds: Thresholds, now: datetime, roots: Roots | None, skew: timedelta = SKEW) -> Row:
    """Judge a row. ``roots``: those that clients trust; with None, judge names and dates only. ``now``: with time zone.

    ``skew``: how far this machine's clock may be behind the issuer's before a certificate counts as not yet valid.
    """
    now = now.astimezone(UTC)  # if both times have the same zone, Python compares wall clocks, which is wrong around clock changes
    limits = found.thresholds or thresholds
    problems = list(found.problems)
    if not found.chain and not any(problem.verdict is Verdict.UNKNOWN for problem in problems):
        problems.append(Problem("no_certificate", "no certificate was found"))
    matters, path = found.chain, None
    if found.peer is not None and found.chain:
        problems += names.check(found.peer, found.chain[0])
        if roots is not None:
            verified = verify.paths(found.chain, _roots(found.roots) if found.roots else roots, now, skew)
            matters, path = verified.followed, verified.best
            # Problems with dates are added for each certificate below.
            problems += [verified.problem] if verified.problem and verified.problem.code not in ("expired", "not_yet_valid") else []
            problems += verified.remarks
    elif found.peer is None:
        matters, of_issuers = signers.path(found, roots, now, skew)
        problems += [] if "host" in found.labels else of_issuers  # a server gets here if verification is off
    dates = [of_dates(certificate, limits, now, found.window if place == 0 else None, skew) for place, certificate in enumerate(matters)]
    if found.others_last is not None and found.others_last >= now:
        dates = [_of_list(each) for each in dates]
    problems += [each.problem for each in dates if each.problem]
    problems += _outside_path(found.chain, matters, limits, now)
    return _row(found, _sorted(problems), dates, path, now, limits)


@lru_cache(maxsize=1024)
def of_dates(certificate: Certificate, limits: Thresholds, now: datetime, window: Window | None = None, skew: timedelta = SKEW) -> Dates:
    """Judge a certificate by its dates. A renewal window of its issuer replaces the warning threshold."""
    ends, lifetime = certificate.not_after, certificate.lifetime
    critical_at = _before(ends, limits.critical.left(lifetime))
    warning_at = window.start if window else _before(ends, limits.warning.left(lifetime))
    return Dates(certificate, _problem(certificate, limits, now, warning_at, critical_at, window, skew), min(warning_at, critical_at))


def _problem(
    certificate: Certificate, limits: Thresholds, now: datetime, warning_at: datetime, critical_at: datetime, window: Window | None, skew: timedelta
) -> Problem | None:
    begins, ends = certificate.not_before, certificate.not_after
    if now < min(warning_at, critical_at) and (begins is None or begins <= now):
        return None  # the usual case, so no text is formatted before
    who = f"«{certificate.title}»"
    if begins is not None and begins > ends:
        return Problem("never_valid", f"{who} expires before it becomes valid: {stamp(begins)} to {stamp(ends)}")
    if now > ends:
        return Problem("expired", f"{who} expired {duration(now - ends, units=2)} ago, at {stamp(ends)}")
    if begins is not None and begins - now > skew:
        wait = duration(begins - now, units=2)
        return Problem("not_yet_valid", f"{who} is not valid before {stamp(begins)}, in {wait}")
    left = f"{who} expires in {duration(ends - now, units=2)}, at {stamp(ends)}"
    if now >= critical_at:
        return Problem("expires_soon", f"{left}; {_limit(limits.critical, certificate)} is critical")
    if now >= warning_at and window:
        over = "ended" if now > window.end else "ends"
        return Problem("renewal_due", f"{left}; its issuer's renewal window began at {stamp(window.start)} and {over} at {stamp(window.end)}")
    if now >= warning_at:
        return Problem("renewal_due", f"{left}; renewal is due at {_limit(limits.warning, certificate)}")
    return Problem("clock_skew", f"{who} is valid from {stamp(begins)}: a clock is slightly wrong")


def _of_list(dated: Dates) -> Dates:
    """Reduce the urgency for an authority in a list: the others still work, and the owner of the list can seldom renew a single one."""
    if dated.problem is None or dated.problem.code not in _NOT_NEEDED:
        return dated
    return Dates(dated.certificate, Problem(_NOT_NEEDED[dated.problem.code], f"{dated.problem.text}; others in the same list last longer"), None)


@lru_cache(maxsize=64)
def _roots(certificates: tuple[Certificate, ...]) -> Roots:
    """Return the authorities of a kubeconfig."""
    return Roots(certificates, partial=True)


def _before(moment: datetime, span: timedelta) -> datetime:
    """Subtract a duration from a time. Return the earliest possible time if the result is out of range."""
    try:
        return moment - span
    except OverflowError:
        return datetime.min.replace(tzinfo=moment.tzinfo)


def _limit(threshold: Threshold, certificate: Certificate) -> str:
    return f"{duration(threshold.left(certificate.lifetime), units=2)} or less"


def _outside_path(chain: Iterable[Certificate], matters: tuple[Certificate, ...], limits: Thresholds, now: datetime) -> Iterable[Problem]:
    """Report certificates outside the path that are about to expire, because a client with other roots may need them."""
    used = {certificate.fingerprint for certificate in matters}
    for certificate in chain:
        dated = of_dates(certificate, limits, now) if certificate.fingerprint not in used else None
        if dated and dated.problem and dated.problem.code in _NOT_NEEDED:
            yield Problem(_NOT_NEEDED[dated.problem.code], f"{dated.problem.text}; clients that verify the other path don't need it")


def _sorted(problems: Iterable[Problem]) -> tuple[Problem, ...]:
    """Sort the problems by urgency, and remove duplicates. Equally urgent problems keep their order."""
    return tuple(sorted(dict.fromkeys(problems), key=lambda problem: problem.verdict.urgency))


def _row(
    found: ObservedCertificate,
    problems: tuple[Problem, ...],
    dates: list[Dates],
    path: tuple[Certificate, ...] | None,
    now: datetime,
    limits: Thresholds,
) -> Row:
    first = min((each.certificate for each in dates), key=lambda certificate: certificate.not_after, default=None)
    lifetime = first.lifetime if first else None
    return Row(
        source=found.source,
        name=found.name,
        verdict=worst(problem.verdict for problem in problems),
        labels=found.labels,
        problems=problems,
        not_after=first.not_after if first else None,
        path_not_after=min(certificate.not_after for certificate in path) if path else None,
        sent_not_after=min((certificate.not_after for certificate in found.chain), default=None),
        remaining_seconds=int((first.not_after - now).total_seconds() // 1) if first else None,
        lifetime_seconds=int(lifetime.total_seconds()) if lifetime is not None else None,
        renew_at=min((each.renew_at for each in dates if each.renew_at), default=None),
        certificates=tuple(map(_without_bytes, found.chain)),
        facts=found.facts,
        thresholds=limits,
    )


@lru_cache(maxsize=1024)
def _without_bytes(certificate: Certificate) -> Certificate:
    """Remove the DER, to save memory with ten thousand rows."""
    return replace(certificate, der=b"")

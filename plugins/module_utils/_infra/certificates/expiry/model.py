# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data model of certificate monitoring: certificates that were found, their problems, and the verdicts. Values only.

    source ─► ObservedCertificate (certificates and problems, not judged) ─► judge.judge ─► Row (a verdict with its reasons) ─► report/*

All times have the time zone UTC.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import CODES as CODES
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import Problem as Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import Verdict as Verdict


def worst(verdicts: Iterable[Verdict], default: Verdict = Verdict.OK) -> Verdict:
    """Return the most urgent verdict; ``default`` if there is none."""
    return min(verdicts, key=lambda verdict: verdict.urgency, default=default)


def of_all(rows: Iterable[Row]) -> Verdict:
    """Return the overall verdict; unknown if there are no rows."""
    return worst((row.verdict for row in rows), Verdict.UNKNOWN)


@dataclass(frozen=True)
class Threshold:
    """The remaining time at which a threshold is reached: a fraction of the lifetime or a number of days, whichever is less."""

    fraction: float
    days: float
    has_own_fraction: bool = field(default=False, compare=False)

    def left(self, lifetime: timedelta | None) -> timedelta:
        """Return the remaining time for a certificate with this lifetime. If the lifetime is unknown (None), use the days."""
        absolute = timedelta(days=self.days)
        return absolute if lifetime is None else max(min(lifetime * self.fraction, absolute), timedelta(0))


@dataclass(frozen=True)
class Thresholds:
    warning: Threshold = Threshold(1 / 3, 30)
    critical: Threshold = Threshold(1 / 6, 14)


DEFAULT = Thresholds()


@dataclass(frozen=True)
class Window:
    """The issuer's suggested time for the renewal (ACME Renewal Information, RFC 9773 §4.2). ``explanation``: URL of the issuer's explanation, or ""."""

    start: datetime
    end: datetime
    explanation: str = ""


@dataclass(frozen=True)
class ObservedCertificate:
    """A row of the result before it is judged.

    ``source``: endpoint, file, content, kubernetes, cluster, aws or own. ``name``: the name for users (``example.com:443``, ``/etc/x.pem#2``,
    ``Secret ns/name tls.crt#1``). ``chain``: leaf first, as found; empty if none could be read, which a problem explains. ``peer``: the name
    or address that clients request; with it, the chain is verified as by a client; without it, only dates are judged.
    ``roots``: those that clients of this peer trust, instead of the request's. ``thresholds``: instead of the request's.
    ``facts``: JSON values for the result (in_use, ocsp, protocol, …). ``others_last``: for an authority in a list of several, the
    latest expiry in the list. ``beside``: authorities in the same place that may be its issuers.
    """

    source: str
    name: str
    labels: Mapping[str, str] = field(default_factory=dict)
    chain: tuple[Certificate, ...] = ()
    problems: tuple[Problem, ...] = ()
    peer: str | None = None
    roots: tuple[Certificate, ...] = ()
    thresholds: Thresholds | None = None
    window: Window | None = None
    facts: Mapping[str, Any] = field(default_factory=dict)
    others_last: datetime | None = None
    beside: tuple[Certificate, ...] = ()
    is_left_out: bool = False
    """Whether it only stands in ``excluded``, because the request allows its absence, or it may be no store."""


@dataclass(frozen=True)
class Row:
    """A row of the result. ``problems`` are sorted by the urgency of their codes.

    ``not_after``: the time at which it stops working: ``path_not_after`` (expiry of the best verified path) if there is one, else the earliest expiry
    on the path that was followed. ``sent_not_after``: the earliest expiry in the whole chain. ``renew_at``: the time at which it stops being ok.
    ``remaining_seconds`` is negative after the expiry; ``lifetime_seconds`` is that of the certificate that expires at ``not_after``.
    """

    source: str
    name: str
    verdict: Verdict
    labels: Mapping[str, str] = field(default_factory=dict)
    problems: tuple[Problem, ...] = ()
    not_after: datetime | None = None
    path_not_after: datetime | None = None
    sent_not_after: datetime | None = None
    remaining_seconds: int | None = None
    lifetime_seconds: int | None = None
    renew_at: datetime | None = None
    certificates: tuple[Certificate, ...] = ()
    facts: Mapping[str, Any] = field(default_factory=dict)
    thresholds: Thresholds = field(default=DEFAULT, compare=False)

    @property
    def reasons(self) -> tuple[str, ...]:
        return tuple(problem.text for problem in self.problems)


def certificate_json(certificate: Certificate) -> dict[str, Any]:
    """Convert a certificate to JSON, without the DER."""
    return {
        "subject": certificate.subject,
        "issuer": certificate.issuer,
        "serial": certificate.serial,
        "not_before": stamp(certificate.not_before),
        "not_after": stamp(certificate.not_after),
        "names": list(certificate.names),
        "fingerprint": certificate.fingerprint,
        "key": certificate.key,
        "is_ca": certificate.is_ca,
    }


def row_json(row: Row) -> dict[str, Any]:
    """Convert a row to JSON, for modules and the JSON report."""
    return {
        "source": row.source,
        "name": row.name,
        "labels": dict(row.labels),
        "verdict": str(row.verdict),
        "codes": [problem.code for problem in row.problems],
        "reasons": list(row.reasons),
        "not_after": stamp(row.not_after),
        "path_not_after": stamp(row.path_not_after),
        "sent_not_after": stamp(row.sent_not_after),
        "remaining_seconds": row.remaining_seconds,
        "lifetime_seconds": row.lifetime_seconds,
        "renew_at": stamp(row.renew_at),
        "certificates": [certificate_json(certificate) for certificate in row.certificates],
        "facts": dict(row.facts),
    }


def row_from_json(written: Mapping[str, Any]) -> Row:
    """Reverse ``row_json``. Raise ``KeyError``, ``TypeError`` or ``ValueError`` for anything else."""
    return Row(
        source=written["source"],
        name=written["name"],
        verdict=Verdict(written["verdict"]),
        labels=dict(written["labels"]),
        problems=tuple(map(Problem, written["codes"], written["reasons"])),
        not_after=_moment(written["not_after"]),
        path_not_after=_moment(written["path_not_after"]),
        sent_not_after=_moment(written["sent_not_after"]),
        remaining_seconds=written["remaining_seconds"],
        lifetime_seconds=written["lifetime_seconds"],
        renew_at=_moment(written["renew_at"]),
        certificates=tuple(map(_certificate_from_json, written["certificates"])),
        facts=dict(written["facts"]),
    )


def _certificate_from_json(written: Mapping[str, Any]) -> Certificate:
    begins, ends = _moment(written["not_before"]), datetime.fromisoformat(written["not_after"])
    return Certificate(**{**written, "not_before": begins, "not_after": ends, "names": tuple(written["names"])})


def _moment(written: str | None) -> datetime | None:
    return datetime.fromisoformat(written) if written else None

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether an exception of the policy or an OpenVEX statement excuses a finding, and say why not."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, purl, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import Finding, identifier
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Candidate, Fact, Facts, past

GRACE = timedelta(days=30)
LONGEST_EXCUSE = timedelta(days=90)
_IGNORED = "the scanner was told to ignore it, which is no exception"


@dataclass(frozen=True)
class Exemption:
    """A finding that ``owner`` accepts until ``expires`` (UTC). Only a rule with a severity needs no ``package``."""

    id: str
    owner: str
    reason: str
    expires: datetime
    package: str = ""


@dataclass(frozen=True)
class Rule:
    """``severity``: the highest that findings may have, or "" to block what a team can mend.

    ``claims``: those of the policy's OpenVEX files.
    """

    severity: str = ""
    grace: timedelta = GRACE
    exceptions: tuple[Exemption, ...] = ()
    claims: tuple[vex.Claim, ...] = ()


def _named_in(text: str) -> list[str]:
    """Return the IDs in the ``id`` of an exception, which may be a link or a list. Only the ID itself counts."""
    name = identifier(text)
    found = re.findall(r"CVE[-_ ][0-9]+[-_ ][0-9]+|GHSA(?:-[A-Z0-9]{4}){3}|(?:GO|PYSEC|RUSTSEC)-[0-9]+-[0-9]+", name)
    return list(dict.fromkeys([name, *(re.sub("[_ ]", "-", each) for each in found), *re.split(r"[\s,;/]+", name)]))


class Excuses:
    """The exceptions and OpenVEX statements for a candidate. Each that names a finding counts, or has a reason."""

    def __init__(self, rule: Rule, by: frozenset[str], candidate: Candidate, facts: Facts, now: datetime) -> None:
        self._rule, self._now = rule, now
        self._exceptions: dict[str, list[Exemption]] = defaultdict(list)
        for each in rule.exceptions:
            for name in _named_in(each.id):
                self._exceptions[name].append(each)
        self.unread: list[str] = []
        """The reasons why attached documents can't be read."""
        attached = [fact for fact in facts.facts if fact.digest == candidate.digest and fact.type.startswith(vex.TYPE)]
        claims = [*rule.claims, *(claim for fact in attached for claim in self._read(fact, by))]
        self._claims = vex.Claims(claims, candidate, now)

    def cover(self, finding: Finding) -> bool:
        return all(map(self._cover, finding.vulnerabilities))

    def _cover(self, finding: Finding) -> bool:
        if any(not self._misfit(each, finding) for each in self._naming(finding)):
            return True
        claim = self._claims.newest(finding)
        return claim is not None and not self._lapsed(claim)

    def name(self, finding: Finding) -> bool:
        return bool(self._naming(finding)) or self._claims.is_named(finding)

    def why_not(self, finding: Finding) -> list[str]:
        """Return the reasons why those that name a finding do not cover it."""
        left = [each for each in finding.vulnerabilities if not self._cover(each)]
        reasons = dict.fromkeys(reason for each in left for reason in self._why_not(each))
        if len(left) == len(finding.vulnerabilities):
            return list(reasons)
        return [f"its advisory also lists {', '.join(each.id for each in left)}, which nothing excuses", *reasons]

    def _why_not(self, finding: Finding) -> list[str]:
        nearest = sorted(self._naming(finding), key=lambda each: (_is_for(each, finding), each.expires), reverse=True)
        claim = self._claims.newest(finding)
        return [
            *([_IGNORED] if isinstance(finding, findings.Ignored) else []),
            *(self._misfit(each, finding) for each in nearest[:2]),
            *([self._lapsed(claim)] if claim else []),
            *self._claims.misfits(finding),
        ]

    def _naming(self, finding: Finding) -> list[Exemption]:
        return [each for name in sorted(finding.identifiers) for each in self._exceptions.get(name, ())]

    def _misfit(self, exception: Exemption, finding: Finding) -> str:
        """Return the reason why an exception does not count; empty if it does. The last day counts as a whole."""
        whose = f"the exception of {exception.owner}"
        if identifier(exception.id) not in finding.identifiers:
            return f"{whose} has more than the vulnerability's ID in `id`: write {finding.id}, and an exception for each vulnerability"
        if not _is_for(exception, finding):
            return f"{whose} is for the package `{exception.package}`, not `{finding.package}`"
        if self._now >= exception.expires:
            return f"{whose} expired at {past(exception.expires)}"
        too_long = not self._rule.severity and exception.expires - self._now > LONGEST_EXCUSE + timedelta(days=1)
        return f"{whose} lasts too long: write {self._now + LONGEST_EXCUSE:%Y-%m-%d} at the latest" if too_long else ""

    def _lapsed(self, claim: vex.Claim) -> str:
        whose, end = f"the OpenVEX statement of {claim.author}", claim.time + LONGEST_EXCUSE
        if not claim.harmless:
            return f"{whose} is the newest, and says {claim.status}"
        return f"{whose} expired at {past(end)}" if self._now >= end else ""

    def _read(self, fact: Fact, by: frozenset[str]) -> Sequence[vex.Claim]:
        try:
            claims = vex.read(fact.predicate, fact.digest)
        except InvalidInput as error:
            self.unread.append(f"the OpenVEX document that {fact.by} attached excuses no finding: {error.message}")
            return ()
        bars = {
            "does not apply to a rule with `severity`": bool(self._rule.severity),
            f"is signed by {fact.by}, who is not in `by`": fact.by not in by,
            f"is in a document with a time in the future, {fact.time:%Y-%m-%d}": fact.time > self._now + SKEW,
        }
        barred = next((reason for reason, applies in bars.items() if applies), "")
        return [replace(claim, barred=barred) for claim in claims] if barred else claims


def _is_for(exception: Exemption, finding: Finding) -> bool:
    """Tell whether an exception names a finding's package. Only Trivy names a Java library with its group."""
    if (wanted := purl.readings(exception.package)) and (url := finding.url):
        return any(each.covers(url) for each in wanted)
    kind = finding.url.kind if finding.url else ""
    names = {"", purl.spelled(finding.package, kind)}
    if finding.url and kind == "maven":
        names |= {finding.url.name, finding.url.name.rpartition("/")[2]}
    return purl.spelled(exception.package.strip() or exception.package, kind) in names

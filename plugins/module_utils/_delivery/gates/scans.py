# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which findings of a scan block a promotion.

With a severity, all findings above it block. Without one, those block that a team can mend: exploited ones, and fixable ones of high severity or above
that are new to the environment, or whose fix has been known for longer than the grace.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, sightings
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.excuses import Excuses, Rule
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import Finding, rank
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    RELEASES,
    SKEW,
    Candidate,
    Fact,
    Facts,
    moment,
    past,
    short,
)

_LISTED = 10
_SCAN = "ansible-playbook slipway.platform.scan -i"  # works in a project and in a checkout


def runs_upstream(candidate: Candidate, facts: Facts) -> bool:
    running = facts.releases.get(candidate.upstream)
    return running is not None and running.digest == candidate.digest


def command(candidate: Candidate, facts: Facts) -> str:
    """Return the command that scans a candidate. It names the image unless that runs in the previous environment."""
    named = "" if runs_upstream(candidate, facts) else f" -e image={candidate.source}"
    return f"{_SCAN} {candidate.upstream or candidate.environment}{named}"


def above(rule: Rule, found: Iterable[Finding], excuses: Excuses) -> list[str]:
    """Return the findings above the severity that no exception covers."""
    blocking = [one for one in found if rank(one.severity) > rank(rule.severity) and not excuses.cover(one)]
    explained = set([one for one in blocking if excuses.name(one) or isinstance(one, findings.Ignored)][: 2 * _LISTED])
    reasons = {one: excuses.why_not(one) for one in explained}
    details = ([one.severity.lower() or "unknown", *reasons.get(one, ())] for one in blocking)
    return [f"{one.id} ({'; '.join(words)})" for one, words in zip(blocking, details, strict=True)]


class Comparison:
    """The candidate's findings beside those of the running release. Only statements of the keys ``by`` count."""

    def __init__(self, rule: Rule, by: frozenset[str], candidate: Candidate, facts: Facts, now: datetime) -> None:
        self._rule, self._candidate, self._now = rule, candidate, now
        running = facts.releases.get(candidate.environment)
        self._running = running.digest if running else ""
        self._unknown = facts.why_unknown(RELEASES, candidate.environment) or (facts.why_unknown(FACTS, self._running) if running else "")
        trusted = [fact for fact in facts.facts if fact.by in by and fact.time <= now + SKEW and fact.digest in (candidate.digest, self._running)]
        self._excuses = Excuses(rule, by, candidate, facts, now)
        self._runs: set[tuple[str, str]] = set()
        self._sampled: dict[str, set[tuple[str, str]]] = {candidate.digest: set(), self._running: set()}
        self._fixes: dict[tuple[str, str], datetime] = {}
        self._scanned: dict[str, datetime] = {}
        for fact in sorted((fact for fact in trusted if fact.type in findings.TYPES), key=lambda fact: fact.time):
            self._learn(fact)
        for finding, time in _recorded(facts, candidate.environment):
            self._fixed(finding.keys, time)

    def judge(self, found: Sequence[Finding]) -> tuple[list[tuple[str, str]], str]:
        """Return code and reason of each problem, and a summary of the findings that do not block."""
        distinct = _distinct(found)
        to_fix = sorted((one for one in distinct if one.needs_fix), key=lambda one: (not one.exploited, -rank(one.severity), one.id, one.package))
        unexcused = [one for one in to_fix if not self._excuses.cover(one)]
        blocking = [one for one in unexcused if self._why(one)]
        if not blocking:
            return [], self._summary(len(distinct) - len(to_fix), len(to_fix) - len(unexcused), unexcused)
        if self._unknown and not any(one.exploited for one in blocking):
            return [("unknown", f"can't be compared with what runs in {self._candidate.environment}, which could not be read: {self._unknown}")], ""
        remedy = f"upgrade or remove these packages, or add exceptions to the policy{self._rescan(blocking)}"
        told = f"has findings to fix: {self._listed(blocking)}"
        return [("findings", "; ".join((told, *self._excuses.unread, remedy)))], ""

    def fixes(self, found: Iterable[Finding]) -> list[dict[str, str]]:
        """Return the start of each finding's grace. The record of the promotion keeps it, so that the next digest does not start it again."""
        starts = {(one.id, one.package): start for one in found if one.needs_fix and (start := self._start(one))}
        return [{"id": name, "package": package, "seen": stamp(start)} for (name, package), start in sorted(starts.items())]

    def _learn(self, fact: Fact) -> None:
        """Add a scan. A digest never changes, so a finding stays in it even if a later database has lost the advisory."""
        scan = findings.read(fact)
        found = sightings.of(fact, scan)
        if findings.by_sample(fact):  # it starts no grace, and makes no finding an old one
            self._sampled[fact.digest].update(found)
            return
        if not scan.unknown:
            self._scanned[fact.digest] = fact.time
        if fact.digest == self._running:
            self._runs.update(found)
        for key, time in found.items():
            if time:
                self._fixed([key], time)

    def _fixed(self, keys: Iterable[tuple[str, str]], time: datetime) -> None:
        for key in keys:
            self._fixes[key] = min(time, self._fixes.get(key, time))

    def _start(self, finding: Finding) -> datetime | None:
        return min((self._fixes[key] for key in finding.keys if key in self._fixes), default=None)

    def _why(self, finding: Finding) -> str:
        """Return the reason why a finding that needs a fix blocks; empty during its grace."""
        if finding.exploited:
            return "known to be exploited"
        start = self._start(finding)
        if start is None and finding.keys & self._sampled[self._running]:
            return "found with the sample database, which gives no grace"
        if start is None or not finding.keys & self._runs:
            return f"new in {self._candidate.environment}"
        return f"its fix was first seen at {past(start)}, and the limit is {exact(self._rule.grace)}" if self._now >= start + self._rule.grace else ""

    def _listed(self, blocking: Sequence[Finding]) -> str:
        """Tell the most urgent findings, and as many others whose exception or statement does not count."""
        named = [one for one in blocking[_LISTED:] if self._excuses.name(one)]
        shown = (*blocking[:_LISTED], *named[:_LISTED])
        told = [_told(one, self._why(one), self._excuses.why_not(one)) for one in shown]
        more = f", and {len(blocking) - len(told)} more" if len(blocking) > len(told) else ""
        unfit = f", {len(named) - _LISTED} of them with an exception or statement that does not count"
        return ", ".join(told) + more + (unfit if named[_LISTED:] else "")

    def _rescan(self, blocking: Iterable[Finding]) -> str:
        """Return advice if a finding may look new only because the running release was scanned before the advisory was published."""
        last, environment = self._scanned.get(self._running), self._candidate.environment
        real = (one for one in blocking if self._start(one) or not one.keys & self._sampled[self._candidate.digest])
        new = any(not one.exploited and not one.keys & self._runs for one in real)
        if not self._running or not new or (last and last >= self._scanned.get(self._candidate.digest, self._now)):
            return ""
        state = f"was last scanned at {past(last)}" if last else "has no scan"
        return f"; {short(self._running)}, which runs in {environment}, {state}: if it may have them too, run {_SCAN} {environment}"

    def _summary(self, others: int, excused: int, waiting: Sequence[Finding]) -> str:
        ends = [(start + self._rule.grace, one.id) for one in waiting if (start := self._start(one))]
        due = f"to fix, {min(ends)[1]} by {moment(min(ends)[0])}" if ends else ""
        counts = ((len(waiting), due), (excused, "excepted"), (others, "without a fix or below high"))
        return ", ".join(f"{count} {what}" for count, what in counts if count)


def _distinct(found: Iterable[Finding]) -> list[Finding]:
    """Return each flaw of a package once, with the aliases and programs of all its records."""
    distinct: dict[tuple[object, ...], Finding] = {}
    for one in found:
        key = (one.id, one.package, one.version, (url := one.url) and (url.kind, url.name), one.needs_fix, one.exploited)
        other = distinct.setdefault(key, one)
        if other is not one:
            within = tuple(dict.fromkeys((*(other.within or ("",)), *(one.within or ("",)))))
            distinct[key] = replace(one, aliases=tuple(dict.fromkeys((*other.aliases, *one.aliases))), within=within)
    return list(distinct.values())


def _told(finding: Finding, why: str, unfit: Iterable[str]) -> str:
    fix = f"fixed in {finding.fixed}" if finding.fixed else "no fix"
    details = "; ".join(filter(None, (finding.severity.lower(), why, fix, *unfit)))
    return f"{finding.id} in {' '.join(filter(None, (finding.package, finding.version)))} ({details})"


def _recorded(facts: Facts, environment: str) -> Iterator[tuple[Finding, datetime]]:
    """Yield what ``Comparison.fixes`` returned for the earlier promotions to an environment."""
    gates = (gate for fact in facts.facts if fact.type == "promoted" and fact.environment == environment for gate in fact.predicate.get("gates", ()))
    entries: Iterator[Mapping[str, str]] = (entry for gate in gates for entry in gate.get("fixes", ()))
    for entry in entries:
        yield Finding(entry["id"], "", entry["package"]), datetime.fromisoformat(entry["seen"])

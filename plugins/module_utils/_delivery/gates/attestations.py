# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Required attestations: tests that passed, an SBOM, provenance, a scan without findings that block (see ``scans``).

Of each type, the newest statement of each suite or scanner counts, so an earlier success does not make up for a later failure. Statements of the same
second all count, so the worse one decides. Scans with the sample database are a series of their own, which counts only if the policy names it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, time, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping, text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import excuses, findings, scans, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    LONG_AGO,
    RUNNING_SCANS,
    SKEW,
    Candidate,
    Fact,
    Facts,
    Remedy,
    Verdict,
    allow,
    allow_within,
    deny,
    names,
    past,
    short,
    span,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DATE, DURATION, NAME, NAMES, REASON, list_of

GATE = "attestations"
_NOUNS = {"scanned": "scan", "tested": "test result"}
_IN_PODS = "integration"
_OWN_TYPES = ("built", "tested", "scanned", "deployed", "verified", "promoted", "sbom", "provenance")
_ABSENT = ("missing", "too_old")
_OF_A_SCAN = ("scanner", "severity", "grace", "vex", "exceptions")


@dataclass(frozen=True)
class Required:
    """Required attestation. ``series``: a certain suite or scanner, or "" for any; ``rule``: for the findings, if it is a scan.

    ``sample``: scans with the sample database count, too.
    """

    type: str
    by: frozenset[str]
    max_age: timedelta | None = None
    series: str = ""
    rule: excuses.Rule | None = None
    sample: bool = False

    @property
    def is_our_scan(self) -> bool:
        return self.type == "scanned" and self.series in ("", "grype")

    @property
    def compares(self) -> bool:
        """Whether it compares the candidate's findings with those of the running release."""
        return self.rule is not None and not self.rule.severity


@dataclass(frozen=True)
class Attestations:
    required: tuple[Required, ...]

    def asked(self, candidate: Candidate) -> list[Required]:
        """A rollback needs no scan: it is the way out of an outage, and its digest has run here before."""
        return [required for required in self.required if not (candidate.rollback and required.compares)]

    def reads(self, kind: str, candidate: Candidate) -> bool:
        """Tell whether statements of a type can change the verdict."""
        if kind.startswith(vex.TYPE) and any(each.compares for each in self.asked(candidate)):
            return True
        types = {each.type for each in self.asked(candidate)}
        return kind in types or ("scanned" in types and kind in findings.TYPES)


@dataclass(frozen=True)
class _Judged:
    """Code and reason of every problem with a requirement. ``remark`` is shown if there is none; ``fixes``: see ``Verdict``. ``sample``: no real scan."""

    denials: list[tuple[str, str]]
    remark: str = ""
    fixes: list[dict[str, str]] = field(default_factory=list)
    sample: bool = False
    coverage: Coverage = field(default_factory=Coverage)

    @property
    def is_absent(self) -> bool:
        return any(code in _ABSENT for code, _ in self.denials)


def gate(part: Attestations, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    asked = part.asked(candidate)
    if not asked:
        return allow(GATE, "rollback: no scan is needed", "rollback")
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the attestations of {short(candidate.digest)}", why)
    judged = [_judge(required, candidate, facts, now) for required in asked]
    denials = list(dict.fromkeys(denial for one in judged for denial in one.denials))
    has = ", ".join(_had(required, one) for required, one in zip(asked, judged, strict=True))
    code = "sample" if any(one.sample for one in judged) else "ok"
    coverage = sum((one.coverage for one in judged), Coverage())
    verdict = deny(GATE, denials[0][0], "; ".join(text for _, text in denials)) if denials else allow_within(coverage, GATE, f"has {has}", code)
    absent = [required for required, one in zip(asked, judged, strict=True) if one.is_absent]
    verdict = _with_remedy(verdict, absent, candidate, facts)
    return replace(verdict, fixes=tuple(fix for one in judged for fix in one.fixes))


def _had(required: Required, judged: _Judged) -> str:
    return _title(required) + (" with the sample database only" if judged.sample else "") + (f" (findings: {judged.remark})" if judged.remark else "")


def _title(required: Required) -> str:
    return f"{required.type} ({required.series})" if required.series else required.type


def _advice(required: Required, candidate: Candidate, facts: Facts) -> str:
    return f": run {scans.command(candidate, facts)}" if required.is_our_scan else ""


def _with_remedy(verdict: Verdict, absent: Sequence[Required], candidate: Candidate, facts: Facts) -> Verdict:
    """``absent``: the requirements whose attestation is missing or too old."""
    verdict = replace(verdict, lacks=tuple(dict.fromkeys(required.type for required in absent)))
    our_scans = [required for required in absent if required.is_our_scan]
    if not our_scans:
        return verdict
    verdict = replace(verdict, advice=_advice(our_scans[0], candidate, facts))
    if verdict.code not in _ABSENT:  # a scan would not open the gate
        return verdict
    names_images = not scans.runs_upstream(candidate, facts)
    return replace(verdict, remedy=Remedy("scan", before=True, routine=True, images=names_images))


def _judge(required: Required, candidate: Candidate, facts: Facts, now: datetime) -> _Judged:
    title = _title(required)
    remedy = _advice(required, candidate, facts)
    newest = _newest(required, facts, candidate.digest, now)
    if not newest:
        noun = _NOUNS.get(required.type, f"attestation `{required.type}`") + title.removeprefix(required.type)
        signers = " or ".join(names(required.by).rsplit(", ", 1))
        remedy = remedy or _of_release(required, candidate, facts)
        return _Judged([("missing", f"no {noun} is signed by {signers}{remedy}")])
    recent = [fact for fact in newest if required.max_age is None or now - fact.time <= required.max_age]
    fresh = [fact for fact in recent if required.sample or not findings.by_sample(fact)]
    if recent and not fresh:
        real = f"{remedy} where grype's database can be reached, or set slipway_scan_database"
        return _Judged([("missing", f"{title} was made with the sample database, which only a policy with `sample: true` accepts{real}")])
    if not fresh and required.max_age is not None:
        last = max(fact.time for fact in newest)
        age = "has no time that can be read" if last == LONG_AGO else f"dates from {past(last)}, {span(now - last)} ago"
        return _Judged([("too_old", f"{title} {age}; the limit is {exact(required.max_age)}{remedy}")])
    if required.rule:
        return replace(_scans(required, required.rule, fresh, candidate, facts, now), sample=all(map(findings.by_sample, fresh)))
    failed = [fact for fact in fresh if required.type == "tested" and fact.predicate.get("passed") is not True]
    return _Judged([("failed", f"{title}: {fact.predicate.get('suite')} failed at {past(fact.time)}") for fact in failed])


def _of_release(required: Required, candidate: Candidate, facts: Facts) -> str:
    """The key of an environment signs the tests that run in its pods. No build will ever sign them."""
    if required.type != "tested" or required.series not in ("", _IN_PODS):
        return ""
    results = [fact for fact in facts.of("tested", candidate.digest) if _series(fact) == _IN_PODS]
    signer = next((fact.by for fact in results if fact.by not in required.by), "")
    return signer and f"; {signer} has signed that of smoke.command: to count it, add {signer} to `by` in policy.yml"


def _scans(required: Required, rule: excuses.Rule, fresh: Sequence[Fact], candidate: Candidate, facts: Facts, now: datetime) -> _Judged:
    results = [(f"{_title(required)} by {findings.scanner(fact)}", findings.read(fact)) for fact in fresh]
    real = [scan for fact, (_, scan) in zip(fresh, results, strict=True) if not findings.by_sample(fact)]
    coverage = sum((scan.coverage for scan in real or [scan for _, scan in results]), Coverage())
    if rule.severity:
        excused = excuses.Excuses(rule, required.by, candidate, facts, now)
        # An unreadable list counts as a finding.
        listed = [(title, [scan.unknown] if scan == findings.UNREADABLE else scans.above(rule, scan.findings, excused)) for title, scan in results]
        judged = _Judged([("findings", f"{title} has findings above {rule.severity}: {', '.join(found)}") for title, found in listed if found])
        results = [(title, scan) for title, scan in results if scan != findings.UNREADABLE]
    else:
        comparison, every = scans.Comparison(rule, required.by, candidate, facts, now), [one for _, scan in results for one in scan.findings]
        denials, remark = comparison.judge(every)
        judged = _Judged([(code, f"{_title(required)} {text}") for code, text in denials], remark, comparison.fixes(every))
    unknowns = [("unknown", f"{title} is UNKNOWN: {scan.unknown}") for title, scan in results if scan.unknown]
    return replace(judged, denials=[*judged.denials, *unknowns], coverage=coverage)


def _newest(required: Required, facts: Facts, digest: str, now: datetime) -> list[Fact]:
    """Return the statements of the newest second of each suite or scanner."""

    def trusted(kind: str) -> list[Fact]:
        return [fact for fact in facts.of(kind, digest) if fact.by in required.by and fact.time <= now + SKEW and required.series in ("", _series(fact))]

    found = trusted(required.type)
    # With a severity, other tools' statements only stand in for missing ones, so that a policy which passes without them still passes.
    if required.type == "scanned" and (required.compares or all(map(findings.by_sample, found))):
        found += [fact for kind in findings.FOREIGN for fact in trusted(kind)]
    # A report on misconfigurations or licences is no scan: it neither replaces one nor denies beside it.
    found = [fact for fact in found if not findings.searched_nothing(fact)] or found
    last = {(_series(fact), findings.by_sample(fact)): fact.time.replace(microsecond=0) for fact in sorted(found, key=lambda fact: fact.time)}
    return [fact for fact in found if fact.time >= last[_series(fact), findings.by_sample(fact)]]


def _series(fact: Fact) -> str:
    """Return the name that distinguishes statements of the same type."""
    return findings.scanner(fact) if fact.type in findings.TYPES else str(fact.predicate.get("suite", "")) if fact.type == "tested" else ""


def _check(setting: Setting) -> Iterator[Problem]:
    for entry in setting.entries():
        yield from _check_keys(entry)
        compares = entry.get("type") in findings.TYPES and not entry.get("severity")
        for exception in entry.entries("exceptions"):
            if compares and not exception.get("package"):
                hint = "name the package that has the finding, as the scan prints it"
                yield exception.wrong_key("`package` is missing", hint)
            yield from exception.at("expires").check_with(_end_of)


def _check_keys(entry: Setting) -> Iterator[Problem]:
    """Verify that the type of a requirement exists, and that its other keys apply to it."""
    kind = entry.get("type")
    if kind not in _OWN_TYPES and "://" not in kind:
        yield entry.at("type").wrong_value(f"`{kind}` is not a type of attestation", did_you_mean(kind, _OWN_TYPES))
    only_for = {"suite": ("tested",), "sample": ("scanned",), **dict.fromkeys(_OF_A_SCAN, findings.TYPES)}
    for key in only_for.keys() & entry.value:
        if kind not in only_for[key]:
            yield entry.at(key).wrong_key(f"does not apply to {kind}, only to {only_for[key][0]}")
        elif key in ("grace", "vex") and entry.get("severity"):
            message = "can't be combined with `severity`, which blocks all findings above it"
            yield entry.at(key).wrong_key(message, "remove one of them")
    if kind == "sbom" and entry.get("max_age"):
        yield entry.at("max_age").wrong_key("does not apply to an SBOM, which has no date")


def _required(entry: Setting) -> Required:
    kind, series = entry.get("type"), entry.get("suite") or entry.get("scanner") or ""
    rule = _rule(entry) if kind in findings.TYPES else None
    return Required(kind, entry.signers(), entry.period("max_age", None), series, rule, entry.get("sample", False))


def _rule(entry: Setting) -> excuses.Rule:
    listed = entry.get("exceptions", [])
    exceptions = tuple(excuses.Exemption(**{**one, "expires": _end_of(one["expires"])}) for one in listed)
    files = [entry.files[name] for name in entry.get("vex", []) if name in entry.files]
    claims = tuple(claim for file in files for claim in vex.read(file))
    return excuses.Rule(entry.get("severity", ""), entry.period("grace", excuses.GRACE), exceptions, claims)


def _end_of(day: str) -> datetime:
    """Return the end (UTC) of a date: the day itself still counts."""
    return datetime.combine(date.fromisoformat(day), time(), UTC) + timedelta(days=1)


_EXCEPTION_FIELDS = {"id": NAME, "package": NAME, "owner": NAME, "reason": REASON, "expires": DATE}
_EXCEPTION = mapping(_EXCEPTION_FIELDS, ("id", "owner", "reason", "expires"))
_ACCEPTED = "a list of findings that are accepted for a time"
_VEX = text("the path of an OpenVEX file (JSON), from the folder of the policy", minLength=1)
_FIELDS = {
    "type": text("a type: built, tested, scanned, deployed, sbom, provenance, or the URI of a predicate", minLength=1),
    "by": NAMES,
    "max_age": DURATION,
    "suite": NAME,
    "scanner": NAME,
    "sample": {"type": "boolean"},
    "severity": {"enum": list(findings.SEVERITIES)},
    "grace": DURATION,
    "vex": list_of(_VEX, "a list of paths of OpenVEX files"),
    "exceptions": {"type": "array", "items": _EXCEPTION, "x-expected": _ACCEPTED},
}
DEFINITION = Gate(
    GATE,
    schema=list_of(mapping(_FIELDS, ("type",)), "a list of attestations, each with its type"),
    check=_check,
    read=lambda setting: Attestations(tuple(map(_required, setting.entries()))),
    needs=lambda part: [RUNNING_SCANS] if any(required.compares for required in part.required) else [],
    judge=gate,
    awaited=("missing",),
    bypass="opens",
    skippable=True,
    evidence=lambda part: ["scan"] if any(each.is_our_scan for each in part.required) else [],
)

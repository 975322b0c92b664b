# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a candidate's migration was tried on a copy of the environment's own data.

The approvers must expressly accept each loss, break and long lock that the trial has found.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import approvals, signatures, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    SKEW,
    TRIALS,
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
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION, NAME, NAMES, list_of

GATE = "tried"
NOT_TRIED, HELD_BACK, FAILED, NO_CONSENT = "not_tried", "not_yet_trusted", "trial_failed", "no_consent"
EXEMPT = ("rollback", "empty", "no_migration", "skipped")
"""The codes of candidates that need no trial."""
PRECONDITIONS = (signatures.GATE, verified.GATE)
"""The gates that each image of a plan must pass, without a bypass, before it gets near the data."""
_MAX_AGE = timedelta(days=7)
_CHANGED_SCHEMAS = "changed-schemas"


@dataclass(frozen=True)
class Tried:
    """``by``: trusted signers. ``skipped``: services that need no trial. ``approvers``: None if the policy has none.

    ``lacks``: the ``PRECONDITIONS`` that the policy does not list, so that no trial can run.
    """

    by: frozenset[str]
    max_age: timedelta = _MAX_AGE
    only_changed_schemas: bool = False
    skipped: frozenset[str] = frozenset()
    approvers: approvals.Approvals | None = None
    lacks: tuple[str, ...] = ()


@dataclass(frozen=True)
class BreakingChange:
    """A loss, break or lock. ``name``: the word by which approvers accept it. ``text`` has no values of rows."""

    name: str
    text: str


@dataclass(frozen=True)
class ServiceTrial:
    """The result for one service, as it is signed. ``failure``: why it must not be released.

    ``migration_seconds``: None if the migration did not run. ``notes``: locks and failures that need no consent.
    """

    service: str
    digest: str
    migration_seconds: float | None = None
    failure: str = ""
    harms: tuple[BreakingChange, ...] = ()
    not_examined: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()

    def to_json(self) -> dict[str, Any]:
        lists = {"harms": list(map(asdict, self.harms)), "not_examined": list(self.not_examined)}
        return asdict(self) | lists | {"notes": list(self.notes)}

    @classmethod
    def from_json(cls, value: Mapping[str, Any]) -> ServiceTrial:
        harms = tuple(BreakingChange(printable(harm["name"]), printable(harm["text"])) for harm in value["harms"])
        gaps = tuple(map(printable, value["not_examined"]))
        seconds, failure = value["migration_seconds"], printable(value["failure"])
        notes = tuple(map(printable, value.get("notes", ())))
        return cls(value["service"], value["digest"], seconds, failure, harms, gaps, notes)


def gate(part: Tried, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    if exempt := _exemption(part, candidate, facts):
        return exempt
    if why := facts.why_unknown(TRIALS, candidate.environment):
        return unknown(GATE, f"the migrations and trials of {candidate.environment}", why)
    if part.lacks:
        remedy = f"add these to the policy, or write `tried: {{skip: [{candidate.service}]}}`"
        return deny(GATE, "no_trial", f"a trial of its migration needs the gates {names(part.lacks)}: {remedy}")
    trials = list(_trials_of(candidate, facts.trials))
    # A failure counts whoever has recorded it: it can only close the gate.
    counted = [(fact, found) for fact, found in trials if found.failure or _is_trusted(part, fact, now)]
    copy = f"a copy of the data of {candidate.environment}"
    if not counted:
        unsigned = f" in a trial that {names(part.by)} has signed" if trials else ""
        return deny(GATE, NOT_TRIED, f"its migration has not run on {copy}{unsigned}")
    fact, found = counted[-1]
    when = f"on {copy} at {past(fact.time)}"
    if found.failure:
        return deny(GATE, FAILED, f"{when}, {found.failure}")
    if now - fact.time > part.max_age:
        return deny(GATE, NOT_TRIED, f"last tried {when}; the limit is {exact(part.max_age)}")
    if found.harms:
        return _with_consent(part, candidate, facts, found, now)
    return allow_within(Coverage.of(without=found.not_examined), GATE, f"tried {when}{_duration(found)}")


def _exemption(part: Tried, candidate: Candidate, facts: Facts) -> Verdict | None:
    """Return the verdict on a candidate that needs no trial."""
    if candidate.rollback:
        return allow(GATE, "a rollback needs no trial", "rollback")
    if facts.empty:
        return allow(GATE, f"{candidate.environment} runs no release yet, so it has no data to try", "empty")
    if facts.migrating is not None and candidate.service not in facts.migrating:
        return replace(allow(GATE, "the release runs no migration on existing data", "no_migration"), silent=True)
    if candidate.service in part.skipped:
        return allow(GATE, "not tried, because the policy skips this service", "skipped")
    if part.only_changed_schemas and candidate.service in facts.same_schema:
        return allow(GATE, f"not tried, because the schema has not changed in {candidate.upstream}", "skipped")
    return None


def distrusted(verdicts: Iterable[Verdict]) -> list[Verdict]:
    """Return the verdicts that keep a plan's images from the data."""
    asked = [verdict for verdict in verdicts if verdict.gate in PRECONDITIONS]
    return [verdict for verdict in asked if verdict.outcome != "allow" or verdict.code == "bypassed"]


def held_back(verdict: Verdict, of_the_plan: Sequence[Verdict]) -> Verdict:
    """Ask for no trial while it would be refused."""
    lacking = distrusted(of_the_plan)
    if verdict.code != NOT_TRIED or not lacking:
        return verdict
    gates = names(each.gate for each in lacking)
    reason = f"only signed and verified images get a trial, and the plan has not passed: {gates}"
    return replace(verdict, code=HELD_BACK, reason=reason)


def accepts(approval: Mapping[str, Any], harms: Collection[str]) -> bool:
    """Tell whether the fields of an approval accept the harms with these names."""
    return set(harms) <= set(approval.get("accepts") or ())


def _trials_of(candidate: Candidate, trials: Sequence[Fact]) -> Iterator[tuple[Fact, ServiceTrial]]:
    for fact in (each for each in trials if each.predicate["plan"] == candidate.plan):
        for found in map(ServiceTrial.from_json, fact.predicate["services"]):
            if (found.service, found.digest) == (candidate.service, candidate.digest):
                yield fact, found


def _is_trusted(part: Tried, fact: Fact, now: datetime) -> bool:
    return fact.by in part.by and fact.time <= now + SKEW


def _duration(found: ServiceTrial) -> str:
    took = [] if found.migration_seconds is None else [f"the migration took {exact(found.migration_seconds)}"]
    return "".join(f"; {text}" for text in (*took, *found.notes))


def _with_consent(part: Tried, candidate: Candidate, facts: Facts, found: ServiceTrial, now: datetime) -> Verdict:
    harms = "; ".join(harm.text for harm in found.harms)
    said = f"on a copy of the data, {harms}{_duration(found)}"
    if part.approvers is None:
        return deny(GATE, "no_approvers", f"{said}; the policy has no approvers who could accept that")
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the approvals of {short(candidate.digest)}", why)
    needed = tuple(harm.name for harm in found.harms)
    signed = facts.of("approved", candidate.digest)
    valid = [fact for fact in signed if not approvals.why_invalid(part.approvers, candidate, fact, now)]
    given = {fact.by for fact in valid if accepts(fact.predicate, needed)}
    if len(given) >= part.approvers.quorum:
        verdict = allow_within(Coverage.of(without=found.not_examined), GATE, f"{said}; accepted by {names(given)}")
    else:
        count = f"{len(given)} of {part.approvers.quorum}"
        verdict = deny(GATE, NO_CONSENT, f"{said}; {count} approvers have accepted that")
    return replace(verdict, harms=needed, unexamined=found.not_examined)


def _read(setting: Setting) -> Tried:
    return Tried(
        by=frozenset(setting.get("by", setting.root.at("records").signers())),
        max_age=setting.period("max_age", _MAX_AGE),
        only_changed_schemas=setting.get("only") == _CHANGED_SCHEMAS,
        skipped=frozenset(setting.get("skip", ())),
        approvers=approvals.DEFINITION.part(setting),
        lacks=_lacking(setting),
    )


def _lacking(setting: Setting) -> tuple[str, ...]:
    return tuple(name for name in PRECONDITIONS if not setting.root.at("gates", name).given)


def _check(setting: Setting) -> Iterator[Problem]:
    for name in () if setting.at("skip").given else _lacking(setting):
        yield setting.wrong_key(f"runs a candidate on real data, so it needs the gate `{name}`", "add that gate")


_FIELDS = {
    "by": NAMES,
    "max_age": DURATION,
    "only": {"enum": [_CHANGED_SCHEMAS]},
    "skip": list_of(NAME, "a list of names of services"),
}
_REMEDIES = {NOT_TRIED: Remedy("drill", routine=True), FAILED: Remedy("drill"), NO_CONSENT: Remedy("approve")}
DEFINITION = Gate(
    GATE,
    schema={**mapping(_FIELDS), "x-expected": f"{{}} or a map of {', '.join(_FIELDS)}"},
    check=_check,
    read=_read,
    needs=lambda _: [TRIALS],
    judge=gate,
    awaited=(NOT_TRIED, HELD_BACK, NO_CONSENT),
    retried=(FAILED,),
    bypass="opens",
    remedy=_REMEDIES.get,
)

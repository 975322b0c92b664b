# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate all gates of a policy for a candidate: the verdicts, the overall outcome, and the time at which another try can help."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import bypass, rejected, soak, verified, versions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    KINDS,
    Candidate,
    Fact,
    Facts,
    Outcome,
    Verdict,
    allow,
    deny,
    moment,
    past,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy

_MAX_TURNS = 100


def digests_needed(policy: Policy, version: str, digest: str, tags: Mapping[str, str]) -> tuple[str, ...]:
    """Return the digests whose statements the gates need: the candidate's own and those of the other candidates for the same release."""
    tag = release.form(version, policy.versions.scheme, policy.versions.accept)
    others = () if isinstance(tag, release.Refusal) or tag.kind != "release" else release.candidates(tag, policy.versions.scheme, tags)
    return tuple(dict.fromkeys((digest, *(tags[other.text] for other in others))))


def evaluate(policy: Policy, candidate: Candidate, facts: Facts, now: datetime) -> tuple[Verdict, ...]:
    """Return the verdict of every gate in display order. ``now`` has a time zone."""
    if now.tzinfo is None:
        raise ValueError("now needs a time zone")
    if candidate.environment != policy.environment:
        return (deny("policy", "wrong_policy", f"this is the policy of {policy.environment}, not of {candidate.environment}"),)
    now = now.astimezone(UTC)
    record = versions.recorded(candidate, facts, now) if candidate.rollback else None
    judged = [(gate, gate.judge(part, candidate, facts, now)) for gate, part in policy.parts.items()]
    if policy.upstream_name and verified.DEFINITION not in policy.parts:
        unlisted = verified.Verified(policy.upstream_name, policy.upstream.by)
        judged += [(verified.DEFINITION, each) for each in verified.failure(unlisted, candidate, facts, now)]
    verdicts = [*_unassigned(facts), *_vague(policy, candidate)]
    verdicts += [_rolled_back(policy, gate, verdict, record, facts) if record else verdict for gate, verdict in judged]
    opened = bypass.read(policy.bypass, candidate, facts, now)
    return (*bypass.apply(verdicts, opened), bypass.gate(policy.bypass, candidate, facts, now))


def outcome(verdicts: Sequence[Verdict]) -> Outcome:
    """Combine verdicts: "deny" comes before "defer", and "defer" before "allow". No verdict at all is a "deny"."""
    outcomes = {verdict.outcome for verdict in verdicts}
    return "deny" if "deny" in outcomes or not outcomes else "defer" if "defer" in outcomes else "allow"


@dataclass(frozen=True)
class Forecast:
    """Forecast for a candidate if nothing but time passes. ``time`` (UTC) is None if time alone never opens the gates."""

    time: datetime | None
    reason: str


def forecast(
    policy: Policy,
    candidate: Candidate,
    facts: Facts,
    now: datetime,
    known: Sequence[Verdict] = (),
) -> Forecast:
    """Find the time at which all gates are open: a soak may end while a window is closed, and an approval may expire before both.

    ``known``: the verdicts at ``now``, if the caller has them.
    """
    time = now.astimezone(UTC)
    for _ in range(_MAX_TURNS):
        verdicts = known if known and time == now else evaluate(policy, candidate, facts, time)
        result = outcome(verdicts)
        if result == "allow":
            return Forecast(time, "all gates are open" if time == now else f"all gates are open at {moment(time)}")
        if result == "deny":
            reasons = "; ".join(f"{verdict.gate}: {verdict.reason}" for verdict in verdicts if verdict.outcome == "deny")
            return Forecast(None, reasons if time == now else f"at {moment(time)}: {reasons}")
        time = max(verdict.next_time for verdict in verdicts if verdict.next_time is not None)
        if any(verdict.code == soak.ASLEEP for verdict in verdicts):  # time alone does not end a night
            return Forecast(time, f"all gates are open at {moment(time)} at the earliest")
    return Forecast(None, f"no opening was found up to {moment(time)}")


def _unassigned(facts: Facts) -> list[Verdict]:
    """Deny if an unreadable source belongs to no gate."""
    return [deny("facts", "unknown", f"{key} could not be read: {why}") for key, why in facts.unknown.items() if key.partition(":")[0] not in KINDS]


def _vague(policy: Policy, candidate: Candidate) -> list[Verdict]:
    if candidate.rollback or not policy.vague:
        return []
    cause = "the policy has keys of people, so it must name the keys that count"
    return [deny("policy", "no_signers", f"{cause}: write `by: [NAME]` in {', '.join(policy.vague)}")]


def _rolled_back(policy: Policy, gate: Gate[Any], verdict: Verdict, record: Fact, facts: Facts) -> Verdict:
    """Open a gate for a rollback to a recorded release, if the release passed it before or the policy skips it."""
    if facts.undoes_last and verdict.outcome != "allow" and gate not in (rejected.DEFINITION, versions.DEFINITION):
        return allow(verdict.gate, f"rollback: it is the previous release; otherwise: {verdict.reason}", "rollback")
    skipped = verdict.gate in policy.rollback_skips
    if verdict.outcome == "allow" or not (skipped or verdict.code in gate.passed_before):
        return verdict
    why = "the policy skips this gate" if skipped else f"it passed this gate when it was promoted at {past(record.time)}"
    return allow(verdict.gate, f"rollback: {why}; otherwise: {verdict.reason}", "rollback")

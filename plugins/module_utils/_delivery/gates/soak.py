# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a digest has run, verified, in the previous environment for some time.

Only the time that the digest ran there counts, from the first verification that is still valid. A failed verification resets it, and another
success does not restart it. The time ends when the digest leaves, and begins again if it returns. It stops while that environment sleeps.
A digest that still runs there must still answer.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span, covered
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact, period
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting, check_upstream
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    LOOK_BEFORE,
    RELEASES,
    Candidate,
    Fact,
    Facts,
    Release,
    Stay,
    Verdict,
    allow,
    defer,
    deny,
    moment,
    names,
    past,
    short,
    span,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.nights import told
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import Verified

GATE, ASLEEP, END_UNKNOWN, NO_ANSWER = "soak", "asleep", "end_unknown", "no_answer"
_NO_END = datetime.max.replace(tzinfo=UTC)


@dataclass(frozen=True)
class Soak:
    """``time``: the required duration. ``verified``: the environment, and the signers whose verification starts the time."""

    time: timedelta
    verified: Verified


def gate(part: Soak, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    verdict, probe_result = _by_time(part, candidate, facts, now), facts.probe_result
    if verdict.outcome != "allow" or probe_result is None:
        return verdict
    if probe_result.failure:
        return deny(GATE, NO_ANSWER, f"it does not answer in {part.verified.upstream} any more: {probe_result.failure}")
    unasked = probe_result.unasked
    remark = f"whether it still answers is unknown: {unasked}" if unasked else "it still answers"
    return allow(GATE, f"{verdict.reason}; {remark}")


def to_ask_again(part: Soak, candidate: Candidate, facts: Facts, now: datetime) -> Fact | None:
    """Return the last verification of a digest whose soak is over, if it still runs there and is awake."""
    if _by_time(part, candidate, facts, now).outcome != "allow":
        return None
    running, stay = facts.releases.get(part.verified.upstream), facts.stays.get(candidate.digest)
    is_released = running is not None and running.digest == candidate.digest
    still_runs = stay.until is None if stay else is_released
    is_asleep = any(begin <= now < end for begin, end in _nights(part.verified, candidate.digest, facts))
    return verified.standing(part.verified, candidate.digest, facts, now).last if still_runs and not is_asleep else None


def _by_time(part: Soak, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    upstream = part.verified.upstream
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the attestations on {short(candidate.digest)}", why)
    if why := facts.why_unknown(RELEASES, upstream):
        return unknown(GATE, f"what runs in {upstream}", why)
    found = verified.standing(part.verified, candidate.digest, facts, now)
    if found.since is None:
        return verified.judge(part.verified, found, candidate.digest, now, GATE)
    running, stay = facts.releases.get(upstream), facts.stays.get(candidate.digest)
    nights = _nights(part.verified, candidate.digest, facts)
    if stay and stay.since:
        since = max(found.since, stay.since)
        return _running(part, since, nights, now) if stay.until is None else _ended(part, since, min(stay.until, now), stay, nights)
    if running is None:
        return deny(GATE, "not_running", f"no release is known to run in {upstream}, so no time is counted there")
    if stay:
        return deny(
            GATE, END_UNKNOWN, f"it is unknown whether and when it left {upstream}, because no trusted key has signed that it runs there: {_remedy(part)}"
        )
    if running.digest == candidate.digest:
        return _running(part, max(found.since, running.since), nights, now)
    return _replaced(part, candidate, facts, found.since, running, nights)


def _nights(part: Verified, digest: str, facts: Facts) -> list[Span]:
    """Return the times in which the previous environment slept. Any trusted key can stop the time, but only those of ``by`` can start it again.

    If the end of a night was not stated, it lasts until the next verification, release or night, which each prove a morning.
    """
    stated = facts.of("slept", digest, {part.upstream})
    awake = [fact.time for kind in ("verified", "deployed", "promoted") for fact in facts.of(kind, digest, {part.upstream}) if fact.by in part.by]
    begins = told(fact.predicate for fact in stated)
    ends = told(fact.predicate for fact in stated if fact.by in part.by)
    awake += begins
    return [(at, ends.get(at) or min((time for time in awake if time > at), default=_NO_END)) for at in begins]


def _running(part: Soak, since: datetime, nights: list[Span], now: datetime) -> Verdict:
    upstream, slept = part.verified.upstream, covered(nights, since, now)
    end, so_far = since + slept + part.time, max(now - since - slept, timedelta())
    said = f"has run in {upstream}, verified, for {span(so_far)}"
    apart = f" (not counted: {span(slept)} asleep)" if slept else ""
    if now >= end:
        return allow(GATE, f"{said}{apart}; {exact(part.time)} are required")
    if any(until == _NO_END for _begin, until in nights):
        return defer(GATE, ASLEEP, f"{said} of {exact(part.time)}{apart}; {upstream} is asleep, so it is done at {moment(end)} at the earliest", end)
    return defer(GATE, "soaking", f"{said} of {exact(part.time)}{apart}; done at {moment(end)}", end)


def _ended(part: Soak, since: datetime, until: datetime, stay: Stay, nights: list[Span]) -> Verdict:
    """Judge a digest that has left, or may have: the time until then counts, and no more is added."""
    upstream, soaked = part.verified.upstream, max(until - since - covered(nights, since, until), timedelta())
    said = f"ran in {upstream}, verified, for {span(soaked)}"
    if soaked >= part.time:
        return allow(GATE, f"{said} until {past(until)}; {exact(part.time)} are required")
    said += f" of {exact(part.time)} until"
    if stay.gone:
        again = f"promote the version that runs there, or release this one there again. If a run without a key has brought it back, {_remedy(part)}"
        return deny(GATE, "replaced", f"{said} it was replaced or removed there: {again}")
    return deny(GATE, END_UNKNOWN, f"{said} {past(until)}; a release may have replaced it since: let that release end, or {_remedy(part)}")


def _remedy(part: Soak) -> str:
    return f"verify {part.verified.upstream} again, with the key of {names(part.verified.by)}"


def _replaced(part: Soak, candidate: Candidate, facts: Facts, since: datetime, running: Release, nights: list[Span]) -> Verdict:
    """Judge a digest in whose place the cluster runs another one, by the times of the releases."""
    upstream = part.verified.upstream
    others = [
        fact.time
        for fact in facts.facts
        if fact.type in ("deployed", "promoted") and fact.environment == upstream and fact.digest != candidate.digest and fact.time > since
    ]
    until = min([running.since, *others])
    soaked = max(until - since - covered(nights, since, until), timedelta())
    if soaked >= part.time:
        return allow(GATE, f"ran in {upstream}, verified, for {span(soaked)} before {running.version}; {exact(part.time)} are required")
    reason = (
        f"ran in {upstream}, verified, for {span(soaked)} of {exact(part.time)} until {running.version} replaced it there: "
        "promote that version, or deploy this one again"
    )
    return deny(GATE, "replaced", reason)


def _read(setting: Setting) -> Soak:
    """Without the gate ``verified``, the verification of any key starts the time."""
    return Soak(period(setting.value), verified.DEFINITION.read(verified.DEFINITION.setting(setting)))


DEFINITION = Gate(
    GATE,
    schema=DURATION,
    check=check_upstream,
    read=_read,
    judge=gate,
    awaited=("not_verified", "not_running", END_UNKNOWN, NO_ANSWER),
    passed_before=("not_verified", "not_running", "soaking", ASLEEP, END_UNKNOWN, "replaced"),
    bypass="opens",
    remedy=lambda code: LOOK_BEFORE if code in ("not_running", "replaced") else verified.remedy(code),
    evidence=lambda _: ["verify"],
)

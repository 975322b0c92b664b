# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that the last verification in the previous environment passed."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, check_upstream
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    SKEW,
    Candidate,
    Fact,
    Facts,
    Remedy,
    Verdict,
    allow_within,
    deny,
    names,
    past,
    short,
    span,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION, NAMES

GATE = "verified"


@dataclass(frozen=True)
class Verified:
    """``upstream``: the previous environment. ``by``: trusted signers. ``max_age``: the longest time since the last success."""

    upstream: str
    by: frozenset[str]
    max_age: timedelta | None = None


@dataclass(frozen=True)
class Standing:
    """Result of all verifications. ``since``: the first success after the last failure; ``last``: the newest that counts."""

    since: datetime | None
    last: Fact | None


def gate(part: Verified, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the attestations on {short(candidate.digest)}", why)
    return judge(part, standing(part, candidate.digest, facts, now), candidate.digest, now)


def standing(part: Verified, digest: str, facts: Facts, now: datetime) -> Standing:
    """Combine the verifications of a digest. Another success keeps ``since``, and a failure resets it. A failure by any trusted key counts, and takes
    precedence over a success in the same second.
    """
    since: datetime | None = None
    last: Fact | None = None
    for fact in sorted(facts.of("verified", digest, {part.upstream}), key=lambda fact: (fact.time, not passed(fact))):
        if not passed(fact):
            since, last = None, fact
        elif fact.by in part.by and fact.time <= now + SKEW:
            since, last = since or fact.time, fact
    return Standing(since, last)


def passed(fact: Fact) -> bool:
    return fact.predicate.get("passed") is True


def judge(part: Verified, found: Standing, digest: str, now: datetime, name: str = GATE) -> Verdict:
    if found.last is None:
        return deny(name, "not_verified", f"{short(digest)} has not been verified in {part.upstream} by {names(part.by)}")
    when = f"in {part.upstream} at {past(found.last.time)} by {found.last.by}"
    if found.since is None:
        evidence = found.last.predicate.get("evidence")
        return deny(
            name, "verification_failed", f"the last verification {when} failed{f' ({evidence})' if evidence else ''}; earlier successes no longer count"
        )
    if part.max_age is not None and now - found.last.time > part.max_age:
        return deny(name, "too_old", f"last verified {when}, {span(now - found.last.time)} ago; the limit is {exact(part.max_age)}")
    return allow_within(coverage(found.last), name, f"verified {when}")


def failure(part: Verified, candidate: Candidate, facts: Facts, now: datetime) -> list[Verdict]:
    """Return the denial of a digest whose last verification has failed. It also holds in a policy without this gate."""
    found = standing(part, candidate.digest, facts, now)
    return [judge(part, found, candidate.digest, now)] if found.last and not found.since else []


def coverage(fact: Fact) -> Coverage:
    """A verification without ``examined`` and ``unexamined`` names nothing."""
    return Coverage.of(*(fact.predicate.get("examined") or ()), without=fact.predicate.get("unexamined") or ())


def remedy(code: str) -> Remedy | None:
    """After a failure, a person decides whether to verify again."""
    if code in ("not_verified", "too_old", "end_unknown", "no_answer", "verification_failed"):
        return Remedy("verify", before=True, routine=code != "verification_failed")
    return None


DEFINITION = Gate(
    GATE,
    schema={**mapping({"by": NAMES, "max_age": DURATION}), "x-expected": "{} or a map of by and max_age"},
    check=check_upstream,
    read=lambda setting: Verified(setting.root.get("from", ""), setting.signers(), setting.period("max_age", None)),
    judge=gate,
    awaited=("not_verified",),
    passed_before=("not_verified", "too_old"),  # a failed verification also stops a rollback,
    bypass="opens",
    remedy=remedy,
    evidence=lambda _: ["verify"],
)

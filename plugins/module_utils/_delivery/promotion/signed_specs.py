# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell from attestations which service spec belongs to a candidate, and which of them speak of it. Pure functions.

A change of score.yaml alone can give a second release with the same digest. Each has its own verification and its own soak.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Fact, Facts, Release
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.soak import Soak
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import Verified, passed


@dataclass(frozen=True)
class Signed:
    """``hash``: that of the description; empty if no verification signs one. ``guessed``: the tag as which it was verified, if that is not the candidate's."""

    hash: str = ""
    guessed: str = ""


def verifiers(policy: Policy) -> frozenset[str]:
    """Return the signers that may choose a description."""
    soak = policy.part(Soak)
    part = policy.part(Verified) or (soak.verified if soak else policy.upstream)
    return part.by


def signed(policy: Policy, facts: Iterable[Fact], tag: str, is_checkout: Callable[[str], bool], waits: bool, now: datetime) -> Signed:
    """Choose the description of a candidate from the statements on its digest.

    ``is_checkout``: tells whether the checkout has a description. ``waits``: the checkout is the candidate's commit, so no other description will do.
    """
    said = sorted((fact for fact in facts if fact.environment == policy.upstream_name and fact.time <= now + SKEW), key=lambda fact: fact.time, reverse=True)
    verified = [fact for fact in said if fact.type == "verified" and fact.by in verifiers(policy) and _description(fact)]
    if named := next((fact for fact in verified if tag in fact.predicate.get("versions", ())), None):
        return Signed(_description(named))
    good = {_description(fact): fact for fact in reversed(verified) if passed(fact)}
    for fact in said:
        if fact.type == "promoted" and fact.by in policy.upstream.by and fact.predicate["after"].get("version") == tag:
            return Signed(_description(fact) if _description(fact) in good else "")
    return _of_another_tag(good, is_checkout, waits)


def _of_another_tag(good: Mapping[str, Fact], is_checkout: Callable[[str], bool], waits: bool) -> Signed:
    """Choose among the descriptions that passed: that of the checkout, or else the newest."""
    newest = sorted(good, key=lambda each: good[each].time, reverse=True)
    if same := next(filter(is_checkout, newest), ""):
        return Signed(same)
    if waits or not newest:
        return Signed()
    return Signed(newest[0], good[newest[0]].predicate.get("versions", ["another tag"])[-1])


def about(policy: Policy, facts: Facts, digest: str, description: str) -> Facts:
    """Return the facts that count for a digest with this description; "" stands for the checkout's, of which only statements without one can speak.

    A failed verification counts for every description, because the image may be its cause.
    """
    upstream = policy.upstream_name
    said = [fact for kind in ("promoted", "verified", "running") for fact in facts.of(kind, digest, {upstream})]
    others = [fact for fact in said if _description(fact) not in ("", description)]
    passes = list(filter(passed, facts.of("verified", digest, {upstream})))
    own = [fact for fact in passes if _description(fact) == description]
    last = max((fact.time for fact in own if fact.by in verifiers(policy)), default=None)
    earlier, later = _around(others, last) if last else ([], [])
    # If the description has come back, its time there begins anew.
    dropped = [fact for fact in passes if fact not in own or any(fact.time <= other.time for other in earlier)]
    facts = replace(facts, facts=tuple(fact for fact in facts.facts if fact not in dropped))
    return _ended(facts, upstream, digest, later) if later else facts


def _around(facts: Sequence[Fact], time: datetime) -> tuple[list[Fact], list[Fact]]:
    return [fact for fact in facts if fact.time < time], [fact for fact in facts if fact.time >= time]


def _ended(facts: Facts, upstream: str, digest: str, later: Sequence[Fact]) -> Facts:
    """Let the first of these statements about other descriptions end the candidate's run, as another digest would."""
    first = min(later, key=lambda fact: fact.time)
    running, stay = facts.releases.get(upstream), facts.stays.get(digest)
    if stay and stay.since and (stay.until is None or stay.until > first.time):
        return replace(facts, stays={**facts.stays, digest: replace(stay, until=first.time, gone=True)})
    if running is None or (running.digest != digest and running.since <= first.time):
        return facts
    versions = first.predicate.get("versions") or [(first.predicate.get("after") or {}).get("version") or "the same image"]
    return replace(facts, releases={**facts.releases, upstream: Release(f"{versions[-1]}, with another score.yaml,", _description(first), first.time)})


def _description(fact: Fact) -> str:
    return str((fact.predicate["after"] if fact.type == "promoted" else fact.predicate).get("description") or "")

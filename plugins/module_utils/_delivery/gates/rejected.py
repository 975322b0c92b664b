# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deny rejected digests, for promotions and for rollbacks, unless a signed statement has lifted the rejection."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    Candidate,
    Fact,
    Facts,
    Verdict,
    allow,
    deny,
    nothing_to_judge,
    past,
    short,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DIGEST, NAME, REASON, list_of

GATE, LIFTED = "rejected", "lifted"


@dataclass(frozen=True)
class Entry:
    """A digest on the policy's reject list."""

    digest: str
    reason: str
    by: str


@dataclass(frozen=True)
class Rejected:
    """``lifters``: the people who may lift the rejections of others."""

    entries: tuple[Entry, ...] = ()
    lifters: frozenset[str] = frozenset()


def gate(part: Rejected, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    """Deny a rejected digest. A statement without an environment applies to all; a rejection in the previous environment blocks the promotion, too.

    The time of a rejection does not matter, because a wrong clock makes no digest good. ``now`` exists because every gate has it.
    """
    del now
    for entry in part.entries:
        if entry.digest == candidate.digest:
            return deny(GATE, "rejected", f"{short(candidate.digest)} is on the reject list, by {entry.by}: {entry.reason}")
    found = judged(part, facts, candidate.digest, {"", candidate.environment, candidate.upstream})
    for fact in (fact for fact, lift in found if lift is None):
        ignored = "".join(f"; not counted: {lift.by} may not lift it" for lift in _naming(fact, facts))
        return deny(GATE, "rejected", f"{short(candidate.digest)} was {told(fact)}{ignored}")
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"whether {short(candidate.digest)} is rejected", why)
    lifted = [f"was {told(fact)}; lifted at {past(lift.time)} by {lift.by}: {lift.predicate['reason']}" for fact, lift in found if lift]
    return allow(GATE, "; ".join(lifted), LIFTED) if lifted else nothing_to_judge(GATE, "not rejected")


def judged(part: Rejected, facts: Facts, digest: str, environments: Iterable[str] | None) -> list[tuple[Fact, Fact | None]]:
    """Return each rejection with the statement that lifts it, if one does."""
    found = facts.of("rejected", digest, environments)
    return [(fact, next((lift for lift in _naming(fact, facts) if may_lift(part, lift.by, fact)), None)) for fact in found]


def may_lift(part: Rejected, by: str, rejection: Fact) -> bool:
    return by == rejection.by or by in part.lifters


def name_of(rejection: Fact) -> str:
    """Return the digest of the attachment, which is the same in each copy of the image."""
    return rejection.reference.partition("@")[2]


def told(rejection: Fact) -> str:
    where = f" for {rejection.environment}" if rejection.environment else ""
    return f"rejected{where} at {past(rejection.time)} by {rejection.by}: {rejection.predicate.get('reason')}"


def _naming(rejection: Fact, facts: Facts) -> list[Fact]:
    return [lift for lift in facts.of("lifted", rejection.digest) if name_of(rejection) in lift.predicate["rejections"] and lift.predicate["reason"].strip()]


def read(setting: Setting) -> Rejected:
    entries = tuple(Entry(**entry) for entry in setting.value or ())
    return Rejected(entries, frozenset(setting.root.at("bypass").get("from", ())))


_ENTRY = mapping({"digest": DIGEST, "reason": REASON, "by": NAME}, ("digest", "reason", "by"))
DEFINITION = Gate(
    GATE,
    schema=list_of(_ENTRY, "a list of digests"),
    read=read,
    judge=gate,
    always=True,
    bypass="if listed",
)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Approval by a quorum of named people, each for one plan and for a limited time. The requester's own approval does not count."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping, whole
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, check_quorum
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    SKEW,
    Candidate,
    Fact,
    Facts,
    Remedy,
    Verdict,
    allow,
    deny,
    moment,
    names,
    past,
    short,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION, NAMES

GATE = "approvals"
_VALID = timedelta(days=7)


@dataclass(frozen=True)
class Approvals:
    """``quorum`` of ``people``. ``valid``: the longest time for which an approval counts, even if it states a later expiry."""

    quorum: int
    people: frozenset[str]
    valid: timedelta

    def approvers_for(self, requester: str) -> set[str]:
        """Return the people who may approve this person's promotion. Nobody approves their own."""
        return {person for person in self.people if not same_person(person, requester)}


def gate(part: Approvals, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the approvals of {short(candidate.digest)}", why)
    given: set[str] = set()
    ignored: list[tuple[str, str]] = []
    for fact in facts.of("approved", candidate.digest):
        if why := why_invalid(part, candidate, fact, now):
            ignored.append((fact.by, why))
        else:
            given.add(fact.by)
    count = f"{len(given)} of {part.quorum} approvals ({names(given)})"
    if len(given) >= part.quorum:
        return allow(GATE, count)
    open_to = part.approvers_for(candidate.requester) - given
    flaws = dict.fromkeys(f"{by} {why}" for by, why in ignored if by not in given)
    not_counted = f"; not counted: {'; '.join(flaws)}" if flaws else ""
    return deny(GATE, "quorum", f"{count} of this plan; {names(open_to)} can approve it{not_counted}")


def why_invalid(part: Approvals, candidate: Candidate, fact: Fact, now: datetime) -> str:
    """Return the reason why an approval does not count, as the words after its signer's name; empty if it does."""
    if fact.by not in part.people:
        return "is not an approver"
    if same_person(fact.by, candidate.requester):
        return "requested the promotion"
    if fact.environment != candidate.environment:
        return f"approved it for {fact.environment or 'no environment'}"
    if not candidate.plan or fact.predicate.get("plan") != candidate.plan:
        return "approved another plan"
    if fact.time > now + SKEW:
        return f"signed with a time in the future ({moment(fact.time)})"
    expires = expiry(fact)
    if expires is None:
        return "gave an approval that does not say when it expires"
    if now >= expires:
        return f"gave an approval that expired at {past(expires)}"
    return f"gave an approval that is older than {exact(part.valid)}" if now >= fact.time + part.valid else ""


def same_person(left: str, right: str) -> bool:
    """Compare two names without regard to case: the requester's name may come from another system than those in the policy."""
    return left.strip().casefold() == right.strip().casefold()


def expiry(fact: Fact) -> datetime | None:
    """Return the expiry of a statement, or None if it has none that can be read."""
    try:
        expires = datetime.fromisoformat(str(fact.predicate.get("expires")))
    except ValueError:
        return None
    return expires.astimezone(UTC) if expires.tzinfo else None


DEFINITION = Gate(
    GATE,
    schema=mapping({"quorum": whole(1, 100), "from": NAMES, "valid": DURATION}, ("quorum", "from")),
    check=lambda setting: check_quorum(setting, "from"),
    read=lambda setting: Approvals(setting.get("quorum"), setting.signers("from"), setting.period("valid", _VALID)),
    judge=gate,
    awaited=("quorum",),
    bypass="opens",
    skippable=True,
    remedy=lambda code: Remedy("approve") if code == "quorum" else None,
)

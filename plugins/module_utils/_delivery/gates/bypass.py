# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Emergency bypass: a signed statement by a named person, with a reason and an expiry, that opens the gates it lists.

It applies to one digest in one environment. The field ``bypass`` of each gate says whether it opens.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import expiry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Candidate, Fact, Facts, Verdict, allow, moment, past, span
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.table import GATES

GATE = "bypass"
PROMOTION = "promotion"
"""The name under which a bypass opens the promotion as a whole, except for the gates that the policy keeps shut."""
# Gates that a bypass opens only if the policy allows it.
SHUT = tuple(sorted(each.name for each in GATES if each.bypass == "if listed"))
_OPEN = frozenset((PROMOTION, *(each.name for each in GATES if each.bypass == "opens")))


@dataclass(frozen=True)
class Bypass:
    """``people`` may bypass gates for ``longest`` at most. ``also``: gates of ``SHUT`` that they may open too."""

    people: frozenset[str] = frozenset()
    longest: timedelta = timedelta(0)
    also: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Opened:
    """Result of all bypasses: the statement that opens each gate, and the reasons why others do not count."""

    gates: Mapping[str, Fact]
    ignored: tuple[str, ...]


def gate(part: Bypass, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    """Always allow, and name the bypassed gates, so that they are in the record."""
    opened = read(part, candidate, facts, now)
    ignored = f"; not counted: {'; '.join(opened.ignored)}" if opened.ignored else ""
    if not opened.gates:
        return replace(allow(GATE, f"no bypass{ignored}", "none"), silent=not ignored)
    told = [f"{name} by {_told(fact)}" for name, fact in sorted(opened.gates.items())]
    return allow(GATE, f"{', '.join(told)}{ignored}", "active")


def read(part: Bypass, candidate: Candidate, facts: Facts, now: datetime) -> Opened:
    gates: dict[str, Fact] = {}
    ignored: list[str] = []
    for fact in facts.of("bypassed", candidate.digest, {candidate.environment}):
        if flaw := _why_invalid(part, fact, now):
            ignored.append(f"{fact.by}: {flaw}")
            continue
        listed = fact.predicate.get("gates")
        for name in listed if isinstance(listed, list | tuple) else ():
            if not isinstance(name, str) or name not in _OPEN | part.also:
                ignored.append(f"{fact.by}: {name} can't be bypassed here")
            else:
                gates[str(name)] = fact
    return Opened(gates, tuple(dict.fromkeys(ignored)))


def apply(verdicts: Sequence[Verdict], opened: Opened) -> tuple[Verdict, ...]:
    """Return the verdicts with the bypassed gates open. Each of these names the person, the reason and the original verdict."""
    return tuple(
        replace(
            verdict, outcome="allow", code="bypassed", next_time=None, reason=f"bypassed by {_told(opened.gates[verdict.gate])}; otherwise: {verdict.reason}"
        )
        if verdict.gate in opened.gates and verdict.outcome != "allow"
        else verdict
        for verdict in verdicts
    )


def _told(fact: Fact) -> str:
    expires = expiry(fact)
    return f"{fact.by} until {moment(expires) if expires else 'ever'}: {fact.predicate.get('reason')}"


def _why_invalid(part: Bypass, fact: Fact, now: datetime) -> str:
    """Return the reason why a bypass does not count; empty if it does."""
    if fact.by not in part.people:
        return "may not bypass gates"
    if not str(fact.predicate.get("reason") or "").strip():
        return "gives no reason"
    if fact.time > now + SKEW:
        return f"is from the future ({moment(fact.time)})"
    expires = expiry(fact)
    if expires is None:
        return "does not say when it expires"
    if expires - fact.time > part.longest:
        return f"lasts {span(expires - fact.time)}; the limit is {exact(part.longest)}"
    return f"expired at {past(expires)}" if now >= expires else ""

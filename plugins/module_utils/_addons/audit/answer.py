# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts that judges find, and the rule that makes the answer to an item from them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import Item
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Covered


class State(StrEnum):
    """PROVEN: the behaviour was seen. CONFIGURED: the settings are right. ATTESTED: a person signed it. WAIVED: it fails, and somebody owns that."""

    FAILED = "failed"
    UNKNOWN = "unknown"
    WAIVED = "waived"
    ATTESTED = "attested"
    CONFIGURED = "configured"
    PROVEN = "proven"


WORST_FIRST = tuple(State)
HOLDS = (State.ATTESTED, State.CONFIGURED, State.PROVEN)


@dataclass(frozen=True)
class Fact(Covered):
    """A piece of evidence. ``subject``: its object, such as ``Deployment shop/web``. ``text`` never has a secret's value. ``fix``: the line that mends it.

    ``at``: when it was seen; None: in this run. ``fallback``: it counts only if no judge of the item has another fact, as "no Velero was seen".
    A fact that holds must name its ``coverage``.
    """

    state: State
    subject: str
    text: str
    fix: str = ""
    at: datetime | None = None
    fallback: bool = False

    @property
    def good(self) -> bool:
        return self.state in HOLDS


@dataclass(frozen=True)
class Answer:
    """``facts``: the worst first. ``at``: the time of the oldest fact that decides the state.

    ``passed_over``: the objects to which no judge applies.
    """

    item: Item
    state: State
    facts: tuple[Fact, ...]
    at: datetime
    passed_over: tuple[str, ...] = ()

    @property
    def coverage(self) -> Coverage:
        """The coverage of the facts that decide the state. A proof closes the gaps of the facts that were only read."""
        own = [fact.coverage for fact in self.facts if fact.state is self.state]
        gaps = [*(name for each in own for name in each.unexamined), *self.passed_over]
        return Coverage.of(*(name for each in own for name in each.examined), without=gaps)

    @property
    def fix(self) -> str:
        return "" if self.state in HOLDS else self.facts[0].fix or self.item.fix


def proven(subject: object, text: str, coverage: Coverage, at: datetime | None = None) -> Fact:
    return Fact(State.PROVEN, str(subject), text, at=at, coverage=coverage)


def configured(subject: object, text: str, coverage: Coverage, at: datetime | None = None) -> Fact:
    return Fact(State.CONFIGURED, str(subject), text, at=at, coverage=coverage)


def failed(subject: object, text: str, fix: str, at: datetime | None = None) -> Fact:
    return Fact(State.FAILED, str(subject), text, fix, at)


def unknown(subject: object, text: str, fix: str = "", at: datetime | None = None) -> Fact:
    return Fact(State.UNKNOWN, str(subject), text, fix, at)


def fallback(fact: Fact) -> Fact:
    return replace(fact, fallback=True)


def passed_over(subject: object, why: str) -> Fact:
    """The item does not apply to the subject. That decides nothing, but the answer names it as not examined."""
    fact = fallback(unknown(subject, why, "waive it, since it does not apply"))
    return replace(fact, coverage=Coverage.of(without=[f"{subject} ({why})"]))


def guarded(subject: object, facts: Callable[[], Iterable[Fact]]) -> Iterator[Fact]:
    """Yield the facts. An error, such as a missing right, ends them with an unknown one."""
    try:
        yield from facts()
    except SlipwayError as error:
        yield unknown(error.facts.get("subject") or subject, error.message, error.facts.get("fix", ""))


def answer(item: Item, by_judge: Sequence[Sequence[Fact]], now: datetime) -> Answer:
    """Any fault fails the item, and any gap leaves it unknown. Otherwise each judge is as good as its weakest fact, and the best judge counts."""
    groups = [kept for facts in by_judge if (kept := [fact for fact in facts if not fact.fallback])] or [list(facts) for facts in by_judge if facts]
    groups = groups or [[unknown("cluster", "nothing in the cluster shows this")]]
    weakest = [min((fact.state for fact in facts), key=WORST_FIRST.index) for facts in groups]
    state = (max if set(weakest) <= set(HOLDS) else min)(weakest, key=WORST_FIRST.index)
    ordered = sorted(dict.fromkeys(fact for facts in groups for fact in facts), key=lambda fact: WORST_FIRST.index(fact.state))
    if state in HOLDS:
        ordered.sort(key=lambda fact: fact.state is not state)
    at = min(fact.at or now for fact in ordered if fact.state is state)
    return Answer(item, state, tuple(ordered), at, _passed_over(by_judge))


def _passed_over(by_judge: Sequence[Sequence[Fact]]) -> tuple[str, ...]:
    return tuple(name for facts in by_judge for fact in facts if fact.fallback for name in fact.coverage.unexamined)

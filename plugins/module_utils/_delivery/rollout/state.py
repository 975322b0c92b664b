# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a rollout, which the cluster keeps beside the release, so that every run can resume it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.guard import Baseline
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import GOOD, SUSPECT, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy

FORMAT = stored.Format("rollout")

_STRIKES = 4
"""Strikes that reject a version. Pods of a good one may stall several times in a rollout, but hardly just when their users return."""
_REST, LONGEST_REST = 40.0, 900.0
"""Seconds for which users leave a suspect version. A stalled pod has recovered by then."""
_FORGOTTEN = 900.0
"""Seconds without harm after which earlier strikes no longer count."""
_MINUTE = 60


@dataclass(frozen=True)
class Doubt:
    """The harm for which the users of a step ``left`` the new version. They return at ``back`` or later. The step ``began`` before."""

    reason: str
    began: float
    left: float
    back: float


@dataclass(frozen=True)
class Stage:
    """A service in its current step, whose users last moved at ``since``, in seconds since the epoch. ``done``: it waits for the other services.

    ``answered``: the requests of its smoke test that the old version answered rightly before the migration; None before that is known.
    ``unproven``: its last step ended without requests or metrics, which only blue/green permits. ``cold``: the step has pods that had no users before.
    ``doubt``: the last reason for a second look at this step. ``strikes``: the weight of all such reasons in the rollout.
    """

    strategy: Strategy
    step: int
    since: float
    done: bool = False
    answered: tuple[int, ...] | None = None
    unproven: bool = False
    cold: bool = True
    doubt: Doubt | None = None
    strikes: int = 0

    @property
    def began(self) -> float:
        return self.doubt.began if self.doubt else self.since

    @property
    def resting(self) -> bool:
        """Tell whether all users get the old version until a second look."""
        return self.doubt is not None and self.since == self.doubt.left

    @property
    def weight(self) -> int:
        return 0 if self.resting else self.strategy.steps[self.step]

    @property
    def warm(self) -> float:
        """The end of the warm-up."""
        return self.began + self.cold * self.strategy.cold_seconds

    @property
    def due(self) -> float:
        """The earliest end of the step. Harm may come again, so each strike makes a second look longer."""
        least = self.strategy.least_seconds
        brief = min(least, _MINUTE)
        again = self.since + 3 * brief * max(1, self.strikes) if self.doubt else 0.0
        return max(self.began + least, self.warm + brief / 2, again)

    @property
    def struck_out(self) -> bool:
        return self.strikes >= _STRIKES

    def after(self, verdict: Verdict, now: float) -> Stage:
        """Return the stage after a verdict has moved its users. The first harm of a step is one strike at most, since it may be a coincidence."""
        if self.resting:
            return replace(self, since=round(now, 1)) if verdict.outcome == GOOD else self
        if verdict.outcome != SUSPECT:
            return self
        earlier = self.strikes if now - self.since - verdict.seconds < _FORGOTTEN else 0
        strikes = earlier + (verdict.strikes if self.doubt else min(1, verdict.strikes))
        # Blue/green must see whether the old version shows the same harm: for as long as it took to show, or to come again.
        again = 1.5 * (now - self.doubt.left) if self.doubt and verdict.strikes < 2 else 0.0
        rest = _REST if self.strategy.compares else min(LONGEST_REST, max(_MINUTE, verdict.seconds, again))
        left = round(now, 1)
        return replace(self, since=left, done=False, strikes=strikes, doubt=Doubt(verdict.reason, self.began, left, left + rest))

    @property
    def last(self) -> bool:
        return self.step == len(self.strategy.steps) - 1

    @property
    def passed(self) -> list[str]:
        """The kinds of tests that the version has passed at the end."""
        return [suite for suite in self.strategy.suites if not (self.unproven and suite == "rollout")]


@dataclass(frozen=True)
class State:
    """``words``: the decisions of people, ``{word, by, at}``. ``replaced``: the old version has no pods any more.

    ``fault``: the reason why the new version is bad, and ``rejected``: the services whose images are to blame. All users return to the old version,
    unless they are ``locked_out`` of it by the migration. ``baseline``: the services that answered at its begin.
    """

    services: Mapping[str, Stage]
    paused: bool = False
    words: tuple[Mapping[str, Any], ...] = field(default_factory=tuple)
    fault: str = ""
    rejected: tuple[str, ...] = ()
    locked_out: bool = False
    replaced: bool = False
    baseline: Baseline = field(default_factory=dict)

    @property
    def returns(self) -> bool:
        """Tell whether the return to the old version has begun."""
        return bool(self.fault) and not self.locked_out

    @property
    def forced(self) -> bool:
        """Tell whether all users get the new version although it has not passed its tests."""
        return self.locked_out or any(each["word"] == "full" for each in self.words)

    @property
    def done(self) -> bool:
        """Tell whether the new version may replace the old one completely."""
        return all(each.done for each in self.services.values())

    def dump(self) -> str:
        services = {name: {**asdict(each), "since": round(each.since, 1)} for name, each in self.services.items()}
        return json.dumps({**vars(self), stored.FIELD: FORMAT.version, "services": services}, sort_keys=True)

    @classmethod
    def load(cls, text: str, where: str) -> State:
        value = read_json(text, where)
        value = FORMAT.open(value, value.get(stored.FIELD), where)
        services = {name: _stage(each) for name, each in value["services"].items()}
        # These fields are optional in the stored state.
        later = (tuple(value.get("rejected", ())), value.get("locked_out", False), value.get("replaced", False))
        return cls(services, value["paused"], tuple(value["words"]), value["fault"], *later, value.get("baseline", {}))

    def moved(self, service: str, now: float, unproven: bool = False, cold: bool = True) -> State:
        """Return the state after the next step of a service began, or after its last one ended."""
        each = self.services[service]
        after = replace(each, done=True, unproven=unproven) if each.last else replace(each, step=each.step + 1, since=now, cold=cold, doubt=None)
        return self.having(service, after)

    def having(self, service: str, stage: Stage) -> State:
        return replace(self, services={**self.services, service: stage})

    def completed(self) -> State:
        """Return the state in which every service has passed all its steps."""
        return replace(self, services={name: replace(each, done=True) for name, each in self.services.items()})

    def told(self, word: str, by: str, at: str) -> State:
        """Return the state after a person paused the rollout, let it go on, or decided its end."""
        after = replace(self, paused=word == "pause", words=(*self.words, {"word": word, "by": by, "at": at}))
        if word == "abort":
            return replace(after, fault=self.fault or f"aborted by {by or 'a person'}", locked_out=False)
        if word == "full":
            return replace(after.completed(), fault="", rejected=(), locked_out=False)
        return after


def _stage(value: Mapping[str, Any]) -> Stage:
    answered = value.get("answered", ())
    return Stage(
        Strategy.from_json(value["strategy"]),
        value["step"],
        value["since"],
        value["done"],
        answered=None if answered is None else tuple(answered),
        doubt=Doubt(**value["doubt"]) if value.get("doubt") else None,
        **{key: value[key] for key in ("unproven", "cold", "strikes") if key in value},
    )

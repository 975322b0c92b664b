# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge a new version by the responses that its users get, compared with those of the old version at the same time. Pure functions.

Three rules keep good versions from being stopped:

- The difference must matter: ``_TOLERATED`` more of all requests fail, or more than twice as many are slow.
- It must not be chance: the probability of such a difference between equal versions is below ``_CHANCE``.
- It must last: it shows in ``_LASTING`` of the time, and in ``_PARTS`` parts of it at least. A pause of a machine is in one or two. Slow responses must fill
  that share of the whole step, since many programs are slow at first.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._rollout.strategy import Budget

GOOD, BAD, HOLD, UNKNOWN = "good", "bad", "hold", "unknown"

_TOLERATED = 0.005
_CHANCE = 1e-4
_DOUBTFUL = 0.01
_PARTS, _LASTING = 3, 0.4
_PART = 50
"""Requests to the new version in a part of the time, at least."""
_SHORTEST = 0.05
"""Durations below this, in seconds, count as equally fast."""
_USUAL = 0.1
"""A duration is slow if at most this share of the old version's requests takes longer."""
_SLOWER = 0.02
_NEARLY = 0.1
"""Requests to the old version that take half of a slow duration count as slow, too, up to this share: a pod on a busier node would have them cross it."""
_BROKEN = 0.2
"""If this share of the requests fails with both versions, nothing can be said about the new one."""


@dataclass(frozen=True)
class Counts:
    """Requests to one version. ``slower``: how many took longer than each duration in seconds."""

    requests: float = 0.0
    failed: float = 0.0
    slower: Mapping[float, float] = field(default_factory=dict)

    def __add__(self, other: Counts) -> Counts:
        bounds = {*self.slower, *other.slower}
        return Counts(self.requests + other.requests, self.failed + other.failed, {b: self.slower.get(b, 0) + other.slower.get(b, 0) for b in bounds})


@dataclass(frozen=True)
class Interval:
    """The requests to both versions in some seconds."""

    old: Counts
    new: Counts


@dataclass(frozen=True)
class Verdict:
    """``good``: the next step may begin; ``bad``: the new version must go; ``hold``: count further; ``unknown``: nothing was measured."""

    outcome: str
    reason: str


@dataclass(frozen=True)
class _Trouble:
    """A way in which responses can be worse: ``count`` returns such requests, ``limit`` the tolerated share for that of the old version.

    ``share``: the share of the step that has passed, or 1 if the trouble counts from the start.
    """

    text: str
    count: Callable[[Counts], float]
    limit: Callable[[float], float]
    share: float = 1.0


def judge(intervals: Sequence[Interval], needed: int, passed: float = 1.0, budget: Budget | None = None) -> Verdict:
    """Compare the versions. Fewer than ``needed`` requests to the new one are never enough for ``good``. ``passed``: the share of the step that is over.

    At its end, the new version must also keep its ``budget``.
    """
    old, new = sum((i.old for i in intervals), Counts()), sum((i.new for i in intervals), Counts())
    if not new.requests:
        return Verdict(HOLD if old.requests else UNKNOWN, "no request to the new version was measured yet")
    doubt, parts = "", _parts(intervals)
    for trouble in _troubles(old, min(passed, 1.0)):
        outcome = _compare(trouble, old, new, parts)
        if outcome == BAD:
            return Verdict(BAD, _explain(trouble, old, new))
        doubt = doubt or (_explain(trouble, old, new) if outcome == HOLD else "")
    if new.requests < needed:
        return Verdict(HOLD, f"{new.requests:.0f} of {needed} requests to the new version")
    if doubt:
        return Verdict(HOLD, f"{doubt}; this may be chance, so more requests are counted")
    if old.requests and min(old.failed / old.requests, new.failed / new.requests) > _BROKEN:
        return Verdict(HOLD, f"both versions fail: {_share(new.failed, new.requests)} of the requests to the new one")
    if budget and passed >= 1 and (excess := _excess(new, budget)):
        return Verdict(BAD, excess)
    if not old.requests:
        return Verdict(HOLD, f"{_share(new.failed, new.requests)} of the requests to the new version failed, and the old one had none to compare with")
    return Verdict(GOOD, f"{new.requests:.0f} requests to the new version, {_share(new.failed, new.requests)} failed")


def _excess(new: Counts, budget: Budget) -> str:
    """Return how the new version misses its budget, unless that may be chance. ``slower`` has only some durations, so the next longer one counts."""
    bound = min((bound for bound in new.slower if bound >= budget.seconds), default=None)
    counts = {"failed": (new.failed, budget.failed), f"took longer than {budget.seconds:g} s": (_slower(bound, new) if bound else 0.0, budget.slow)}
    for text, (count, allowed) in counts.items():
        if count > allowed * new.requests and probability(count, new.requests, allowed) < _DOUBTFUL:
            return f"{_share(count, new.requests)} of {new.requests:.0f} requests to the new version {text}; its objective allows {100 * allowed:g} %"
    return ""


def _troubles(old: Counts, passed: float) -> list[_Trouble]:
    found = [_Trouble("failed", lambda counts: counts.failed, lambda share: share + _TOLERATED)]
    for bound in sorted(old.slower):
        if bound >= _SHORTEST and old.requests and old.slower[bound] / old.requests <= _USUAL:
            half = max((each for each in old.slower if each <= bound / 2), default=bound)
            nearly = min(_NEARLY, (old.slower[half] - old.slower[bound]) / old.requests)
            found.append(_Trouble(f"took longer than {bound:g} s", partial(_slower, bound), partial(_slow_limit, nearly), max(passed, 0.01)))
    return found


def _slow_limit(nearly: float, share: float) -> float:
    return 2 * (share + nearly) + _SLOWER


def _slower(bound: float, counts: Counts) -> float:
    return counts.slower.get(bound, 0.0)


def _parts(intervals: Sequence[Interval]) -> list[Counts]:
    """Join the intervals until each part has enough requests to the new version."""
    parts = [Counts()]
    for each in intervals:
        parts[-1] += each.new
        if parts[-1].requests >= _PART:
            parts.append(Counts())
    return parts[:-1]


def _compare(trouble: _Trouble, old: Counts, new: Counts, parts: Sequence[Counts]) -> str:
    """Return ``bad``, ``hold`` if the difference may be chance, or ``good``."""
    limit = trouble.limit(trouble.count(old) / old.requests if old.requests else 0.0)
    if trouble.count(new) <= limit * new.requests:
        return GOOD
    chance = probability(trouble.count(new), trouble.count(old) + trouble.count(new), new.requests / (old.requests + new.requests))
    worse = sum(1 for part in parts if trouble.count(part) > limit * part.requests)
    if chance < _CHANCE and worse >= max(_PARTS, _LASTING * len(parts) / trouble.share):
        return BAD
    return HOLD if chance < _DOUBTFUL else GOOD


def probability(least: float, total: float, share: float) -> float:
    """Return the probability that at least ``least`` of ``total`` events hit a version that gets ``share`` of the requests (binomial distribution)."""
    first, count = math.ceil(least), max(math.ceil(least), round(total))
    if first <= 0 or share >= 1:
        return 1.0
    ways = math.lgamma(count + 1) - math.lgamma(first + 1) - math.lgamma(count - first + 1)
    term = result = math.exp(ways + first * math.log(share) + (count - first) * math.log1p(-share))
    for number in range(first, count):
        term *= (count - number) / (number + 1) * share / (1 - share)
        result += term
        if term < result * 1e-9 and number > count * share:
            break
    return min(1.0, result)


def _explain(trouble: _Trouble, old: Counts, new: Counts) -> str:
    theirs, ours = _share(trouble.count(old), old.requests), _share(trouble.count(new), new.requests)
    return f"{ours} of {new.requests:.0f} requests to the new version {trouble.text}, and {theirs} of those to the old one"


def _share(part: float, whole: float) -> str:
    return f"{100 * part / whole:.1f} %" if whole else "none"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random requests to ten pods and to their successors, and a rollout that the real judge decides on them. There is no cluster, so a run takes milliseconds."""

from __future__ import annotations

import math
import random
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from itertools import pairwise
from statistics import NormalDist

from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import measure
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.counts import Counts, total
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import BAD, GOOD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.state import Stage, State
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import Gateway

BOUNDS = (0.01, 0.025, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 2, 5, 10)
PODS, TICK, HOUR = 10, 5, 3600
Share = Callable[[float], float]


def always(value):
    return lambda _time: value


NEVER, SAME = always(0), always(1)


def during(start, seconds, value, period=math.inf, otherwise=0.0):
    """A value that holds for some seconds from the start, and again after each period."""
    return lambda time: value if time >= start and (time - start) % period < seconds else otherwise


@dataclass(frozen=True)
class Shape:
    """Requests a second to the whole service, and its responses by the seconds since the first user of the new version.

    ``errors``: the share that fails with both versions; ``common`` adds to it. ``fails`` and ``refuses``: further 5xx and 4xx of the new one. ``slower``: the
    factor of its durations, which have a ``median`` and a lognormal ``spread``; ``busy`` is that of both. ``stalls``: seconds for which each pod fails, once an
    hour on average. ``late``: the delay of the metrics, which ``end`` at some time. ``seconds``: of a step.
    """

    rate: float = 200
    strategy: str = "canary"
    errors: float = 0.001
    common: Share = NEVER
    fails: Share = NEVER
    refuses: Share = NEVER
    slower: Share = SAME
    busy: Share = SAME
    median: float = 0.0
    spread: float = 0.5
    stalls: float = 0
    late: float = TICK
    end: float = math.inf
    weights: tuple[int, ...] = (5, 25, 50)
    warm_up: int | None = None
    seconds: int = 60


@dataclass(frozen=True)
class Ending:
    """``outcome``: released, rejected or held. ``left``: seconds until users first left the new version."""

    outcome: str
    seconds: float
    left: float
    reason: str


class Crowd:
    """The figures of a gateway. Each is drawn once, when it is first read."""

    intervals = Gateway(None, "").intervals

    def __init__(self, shape, seed):
        self.shape, self.now, self.weights = shape, 0, []
        self._random, self._counts, self._stalls = random.Random(seed), {}, {}

    def unserved(self, service, window):
        return {}

    def requests(self, service, new, window, timed=True):
        known = min(self.now - self.shape.late, self.shape.end)
        return {span.start: self._between(new, span.start, span.end) for span in self.intervals(window) if span.end <= known}

    def _between(self, new, start, end):
        if (new, start, end) not in self._counts:
            parts = (self._between(new, time, time + TICK) for time in range(start, end, TICK))
            self._counts[new, start, end] = self._draw(new, start) if end - start == TICK else total(parts)
        return self._counts[new, start, end]

    def weight(self, time):
        return next((weight for since, weight in reversed(self.weights) if since <= time), 0)

    def _draw(self, new, time):
        shape, weight = self.shape, self.weight(time)
        count = self._some(10**7, shape.rate * TICK * (weight if new else 100 - weight) / 10**9)
        if not count:
            return Counts()
        pods = math.ceil(PODS * weight / 100) if new else PODS
        stalled = sum(self._stalled((new, pod), time) for pod in range(pods)) / pods if shape.stalls else 0
        failed = self._some(count, shape.errors + shape.common(time) + stalled + new * shape.fails(time))
        refused = self._some(count - failed, 0.01 + new * shape.refuses(time))
        slower, took = self._durations(count, shape.median * shape.busy(time) * (shape.slower(time) if new else 1)) if shape.median else ({}, 0.0)
        return Counts(count, failed, slower, refused, took)

    def _stalled(self, pod, time):
        starts = self._stalls.setdefault(pod, [-2 * HOUR])
        while starts[-1] < time + TICK:
            starts.append(starts[-1] + self._random.expovariate(1 / HOUR))
        return sum(max(0, min(time + TICK, start + self.shape.stalls) - max(time, start)) for start in starts) / TICK

    def _durations(self, count, median):
        if count <= 30:
            each = [median * self._random.lognormvariate(0, self.shape.spread) for _ in range(count)]
            return {bound: sum(seconds > bound for seconds in each) for bound in (0.0, *BOUNDS)}, sum(each)
        slower, took = {}, 0.0
        for low, share, mean in _buckets(median, self.shape.spread):
            slower[low], within = count, self._some(count, share)
            count, took = count - within, took + within * mean
        return slower, took

    def _some(self, count, share):
        """Draw from the binomial distribution."""
        if share < 1e-300:  # the division below would overflow
            return 0
        if share >= 1:
            return count
        if share > 0.5:
            return count - self._some(count, 1 - share)
        if count * share > 50:
            return max(0, min(count, round(self._random.gauss(count * share, math.sqrt(count * share * (1 - share))))))
        found = position = 0
        while (position := position + 1 + int(math.log(1 - self._random.random()) / math.log1p(-share))) <= count:
            found += 1
        return found


@cache
def _buckets(median, spread):
    """Return the lower border of each bucket, its share of the requests that are not faster, and their mean."""
    borders = [(0.0, 0.0, 0.0)]
    for bound in (*BOUNDS, math.inf):
        score = math.log(bound / median) / spread
        borders.append((bound, NormalDist().cdf(score), NormalDist().cdf(score - spread) * median * math.exp(spread**2 / 2)))
    return [(a[0], (b[1] - a[1]) / (1 - a[1]), (b[2] - a[2]) / (b[1] - a[1])) if b[1] > a[1] else (a[0], 0, 0) for a, b in pairwise(borders)]


def roll_out(shape, seed, samples=3):
    return watch(Crowd(shape, seed), samples)


def watch(crowd, samples=3):
    """Watch a rollout with default settings for a quarter of an hour and the time of so many ``samples``. Below 20 requests a second, later looks are rarer."""
    shape = crowd.shape
    strategy = Strategy("shop", shape.strategy, "", shape.weights, shape.seconds, 500, 300, warm_up=shape.warm_up)
    stage, left = Stage(strategy, 1, 0), math.inf
    patience = 900 + samples * sum(500 / (shape.rate * weight / 100) for weight in strategy.steps[1:])
    crowd.weights.append((0, stage.weight))
    while crowd.now < patience:
        crowd.now += TICK * (1 if crowd.now - stage.since < 200 else math.ceil(20 / shape.rate))
        verdict = measure.verdict(crowd, None, stage, crowd.now)
        after = stage.after(verdict, crowd.now)
        left = min(left, crowd.now if after.resting or verdict.outcome == BAD else math.inf)
        if verdict.outcome == BAD or after.struck_out:
            return Ending("rejected", crowd.now, left, verdict.reason)
        if verdict.outcome == GOOD and not stage.resting:
            after = State({"shop": stage}).moved("shop", crowd.now).services["shop"]
        if after.done:
            return Ending("released", crowd.now, left, verdict.reason)
        if after != stage:
            crowd.weights.append((crowd.now, after.weight))
        stage = after
    return Ending("held", crowd.now, left, verdict.reason)

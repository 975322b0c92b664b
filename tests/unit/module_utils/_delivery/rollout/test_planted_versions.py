# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real judge decides on the versions of `make rollout-test` that differ only in their errors and durations. That suite plays a few on a cluster."""

import math

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.counts import Counts
from rollouts.versions import BAD, BEFORE, GOOD, SIMULATED, USERS
from support.crowd import BOUNDS, TICK, Crowd, Shape, watch

SHAPE = Shape(sum(rate for _, rate, _ in USERS), weights=(10,), seconds=30)  # as in the score.yaml of suspect
USUAL = 0.002  # seconds of a response


class Suspect(Crowd):
    """The responses of tests/rollouts/suspect, whose program explains the variables."""

    def __init__(self, name, seed):
        super().__init__(SHAPE, seed)
        self._versions = (BEFORE.get(name, {}), (GOOD | BAD)[name])

    def _draw(self, new, time):
        share = (self.weight(time) if new else 100 - self.weight(time)) / 100
        requests = [(f"/{path}", " ".join(options).lower()) for path, rate, options in USERS for _ in range(self._some(rate * TICK, share))]
        answers = [self._answer(self._versions[new], *each, time + self._random.uniform(0, TICK)) for each in requests]
        slower = {bound: sum(seconds > bound for _, seconds in answers) for bound in (0.0, *BOUNDS)}
        return Counts(len(answers), sum(failed for failed, _ in answers), slower, 0, sum(seconds for _, seconds in answers))

    def _answer(self, variables, path, headers, time):
        """Return whether a request fails, and its seconds."""

        def number(name, default=0.0):
            return float(variables.get(name, default))

        hit = path.startswith(variables.get("ONLY_PATH", "")) and variables.get("ONLY_HEADER", "") in headers
        hit = hit and number("AFTER", -math.inf) <= time < number("UNTIL", math.inf)
        delay = number("SLOW") if hit and self._random.random() < number("SLOW_SHARE", 1) else 0
        return hit and self._random.random() < number("FAILS"), USUAL * self._random.lognormvariate(0, 0.5) + number("WORK") + delay


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 4))])
@pytest.mark.parametrize("name", SIMULATED)
def test_only_the_good_versions_are_released(name, seed):
    ending = watch(Suspect(name, f"{name} {seed}"))
    assert ending.outcome == ("released" if name in GOOD else "rejected"), ending

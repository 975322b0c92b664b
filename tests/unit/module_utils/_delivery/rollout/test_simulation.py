# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The judge's rates of error, on seeded random traffic."""

import math
import random
from collections import Counter

import pytest
from support.crowd import Shape, always, during, roll_out

BLUE_GREEN = "blueGreen"


def slow(seconds, **more):
    return Shape(median=0.08, slower=during(0, seconds, 5, otherwise=1), **more)


GOOD = {
    **{f"equal, {errors:.1%} errors, {rate}/s": Shape(rate, errors=errors) for rate in (2, 200) for errors in (0.001, 0.01, 0.05)},
    **{f"equal, blue/green, {rate}/s": Shape(rate, BLUE_GREEN, errors=0.01, median=0.1) for rate in (0.2, 1000)},
    "equal, widely spread durations": Shape(errors=0.01, median=0.1, spread=1.5),
    **{f"each pod stalls for {seconds} s an hour": Shape(stalls=seconds) for seconds in (5, 15, 30)},
    "each pod stalls, 20/s": Shape(20, stalls=30),
    "each pod stalls, blue/green": Shape(strategy=BLUE_GREEN, stalls=30),
    "a dependency fails for 30 s": Shape(common=during(20, 30, 1)),
    **{f"a dependency fails at {start} s, blue/green": Shape(strategy=BLUE_GREEN, common=during(start, 30, 1)) for start in (0, 100, 280)},
    "a dependency fails a tenth for 5 minutes, blue/green": Shape(strategy=BLUE_GREEN, common=during(60, 300, 0.1)),
    "a dependency is slow for 2 minutes, blue/green": Shape(strategy=BLUE_GREEN, median=0.1, busy=during(60, 120, 4, otherwise=1)),
    **{f"slow for its first {seconds} s": slow(seconds) for seconds in (15, 20, 25, 45)},
    "slow for its first 45 s, 20/s": slow(45, rate=20),
    "slow for its warm-up of 200 s": slow(200, warm_up=200, weights=(25,)),
    **{f"a tenth fails for 15 s from {start} s": Shape(1000, fails=during(start, 15, 0.1)) for start in (0, 40)},
    "5 % slower, across a border": Shape(median=0.098, spread=0.02, slower=always(1.05)),
    "slower by 10 ms": Shape(median=0.002, spread=0.1, slower=always(6)),
    "the metrics are 45 s late": Shape(late=45),
}

WORSE = {
    **{f"{more:.1%} more errors, 200/s": Shape(fails=always(more)) for more in (0.007, 0.01, 0.02, 0.05)},
    **{f"{more:.1%} more errors, 2/s": Shape(2, fails=always(more)) for more in (0.007, 0.01)},
    "0.7% more errors, blue/green, 2/s": Shape(2, BLUE_GREEN, fails=always(0.007)),
    **{f"all fail, {rate}/s": Shape(rate, fails=always(1)) for rate in (0.2, 2, 200)},
    "all fail, blue/green, 0.4/s": Shape(0.4, BLUE_GREEN, fails=always(1)),
    "all fail in a long warm-up": Shape(fails=always(1), warm_up=3600),
    "20 % slower": Shape(median=0.08, spread=0.05, slower=always(1.2)),
    **{f"50 % slower than {median} s": Shape(median=median, spread=0.05, slower=always(1.5)) for median in (0.02, 0.06, 0.55, 2.2, 5.5, 12)},
    "50 % slower, widely spread": Shape(median=0.1, spread=1.5, slower=always(1.5)),
    "a tenth gets 404": Shape(refuses=always(0.1)),
    "fails from the last 20 s": Shape(strategy=BLUE_GREEN, fails=during(280, math.inf, 0.05)),
    **{f"fails for 10 s in {period}": Shape(fails=during(35, 10, 1, period)) for period in (30, 60, 180)},
    "slow for 10 s in 40": Shape(median=0.08, slower=during(0, 10, 10, 40, 1)),
    "fails after a dependency did": Shape(common=during(0, 30, 1), fails=always(0.03)),
    "fails after a dependency did, blue/green": Shape(strategy=BLUE_GREEN, common=during(-60, 30, 1), fails=always(0.03)),
    "fails when the metrics have ended": Shape(strategy=BLUE_GREEN, end=100, fails=during(100, math.inf, 1)),
    "fails late, and the metrics are later": Shape(strategy=BLUE_GREEN, late=60, fails=during(270, math.inf, 1)),
}


def runs(shape, quick, many):
    """A run at a low rate has thousands of looks."""
    return 1 if quick else 20 if shape.rate < 20 else many


SIZES = pytest.mark.parametrize("quick", [True, pytest.param(False, marks=pytest.mark.slow)], ids=["once", "often"])


@SIZES
@pytest.mark.parametrize("name", GOOD)
def test_a_good_version_is_released(name, quick):
    count = runs(GOOD[name], quick, 100)
    ends = Counter(roll_out(GOOD[name], f"{name} {number}", samples=10).outcome for number in range(count))
    assert ends["rejected"] <= 0.01 * count
    assert ends["released"] >= int(0.7 * count), "a judge that holds every version rejects none either"


@SIZES
@pytest.mark.parametrize("name", WORSE)
def test_a_worse_version_is_not_released(name, quick):
    count = runs(WORSE[name], quick, 40)
    assert sum(roll_out(WORSE[name], f"{name} {number}").outcome == "released" for number in range(count)) <= 0.05 * count


@pytest.mark.parametrize("period", [40, 60, 90, 150])
@pytest.mark.parametrize("start", [-400, 20])
def test_blue_green_blames_no_version_for_a_dependency_that_keeps_failing(start, period):
    assert roll_out(Shape(strategy=BLUE_GREEN, common=during(start, 10, 1, period)), 1).outcome != "rejected"


@pytest.mark.parametrize(("rate", "seconds"), [(200, 20), (2, 150)])
def test_a_version_that_fails_every_request_soon_loses_its_users(rate, seconds):
    ends = [roll_out(Shape(rate, fails=always(1)), number) for number in range(30)]
    assert {each.outcome for each in ends} == {"rejected"}
    assert max(each.left for each in ends) <= seconds


@pytest.mark.parametrize("seed", [*range(10), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(10, 100))])
def test_harm_of_any_shape_that_goes_on_is_not_released(seed):
    chance = random.Random(seed)
    period = chance.choice([20, 45, 60, 90, 120])
    harm = {"start": chance.uniform(0, 120), "seconds": chance.uniform(0.3, 1) * period, "period": period}
    kinds = [{"fails": during(value=chance.uniform(0.1, 1), **harm)}, {"refuses": during(value=chance.uniform(0.4, 1), **harm)}]
    kinds.append({"median": 10 ** chance.uniform(-1.5, 0.5), "slower": during(value=chance.uniform(3, 10), otherwise=1, **harm)})
    shape = Shape(0.2 * 5000 ** chance.random(), chance.choice(["canary", BLUE_GREEN]), **chance.choice(kinds))
    assert roll_out(shape, seed).outcome != "released"

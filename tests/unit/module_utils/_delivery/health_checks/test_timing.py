# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples have their real size here, and pages take their time on a simulated clock."""

import itertools
import random
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import comparison, timing, visiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from support.site import REQUEST, Site, flaky, html, visitor


@pytest.fixture
def visit(monkeypatch):
    monkeypatch.setattr(timing, "_WORK_SECONDS", 0.001)
    with visitor(monkeypatch, visiting.SAMPLE) as visit:
        world = visit.world = SimpleNamespace(now=0.0, crowding=0.0)

        def sleep(seconds):
            world.now += seconds

        visit.asker = replace(visit.asker, clock=Clock(lambda: world.now + world.crowding * time.process_time(), sleep))
        yield visit


def taking(visit, seconds, response=None):
    """``seconds``: a number, or a function that returns the next one."""

    def answer():
        visit.world.now += seconds() if callable(seconds) else seconds
        return response() if response else html("Orders")

    return answer


def compared(visit, old, new, **changes):
    request = replace(REQUEST, **changes)
    before = visit(Site({"/": old}))
    return comparison.compare(before, visit(Site({"/": new}), before, request=request))


@pytest.mark.parametrize(("old", "new", "fails"), [(0.1, 3.7, True), (0.01, 0.37, True), (0.002, 0.15, False), (1.0, 2.5, False)])
def test_a_page_fails_if_it_is_clearly_slower(visit, old, new, fails):
    said = comparison.reasons(compared(visit, taking(visit, old), taking(visit, new)).failures)
    assert said == (f"takes {round(new * 1000):,} ms (before: {round(old * 1000):,} ms)" if fails else "")


def test_a_page_that_is_slow_only_for_a_while_or_now_and_then_passes(visit):
    before = visit(Site({"/": taking(visit, 0.05)}))
    chance, warm = random.Random(120), visit.world.now + 12
    for seconds in (lambda: 2.0 if visit.world.now < warm else 0.05, lambda: chance.choice([0.05, 0.05, 0.06, 3.0])):
        assert comparison.compare(before, visit(Site({"/": taking(visit, seconds)}), before)) == comparison.Comparison()


def test_a_page_may_warm_up_for_half_a_minute(visit):
    before = visit(Site({"/": taking(visit, 0.01)}))
    warm = visit.world.now + 25
    new = Site({"/": taking(visit, lambda: 0.35 if visit.world.now < warm else 0.02)})
    assert comparison.compare(before, visit(new, before)) == comparison.Comparison()


@pytest.mark.parametrize(("first_of_old", "first_of_new"), [(0.4, 0.3), (0.01, 0.01)])
def test_the_first_requests_do_not_decide_the_time(visit, monkeypatch, first_of_old, first_of_new):
    monkeypatch.setattr(visiting, "_AT_ONCE", 1)  # requests at the same time would add up on this clock
    old = itertools.chain([first_of_old] * 5, itertools.repeat(0.01))
    new = itertools.chain([first_of_new] * 5, itertools.repeat(0.3))
    found = compared(visit, taking(visit, old.__next__), taking(visit, new.__next__))
    assert comparison.reasons(found.failures) == "takes 300 ms (before: 10 ms)"


def test_a_busy_machine_makes_a_slower_page_unknown(visit):
    before = visit(Site({"/": taking(visit, 0.05)}))
    visit.world.crowding = 3.0
    found = comparison.compare(before, visit(Site({"/": taking(visit, 2.0)}), before))
    assert (found.failures, "is busy" in comparison.reasons(found.doubts)) == ((), True)


def test_a_slower_link_fails(visit):
    site = Site.of("/orders")
    before = visit(site.having({"/orders": taking(visit, 0.05)}))
    found = comparison.compare(before, visit(site.having({"/orders": taking(visit, 1.0)}), before))
    assert comparison.reasons(found.failures) == "links to /orders, which takes 1,000 ms (before: 50 ms)"


def test_the_printed_line_accepts_a_slower_page(visit):
    old, new = taking(visit, 0.05), taking(visit, 1.0)
    assert comparison.line_for_slower(compared(visit, old, new).failures, []) == "slower: [/]"
    assert compared(visit, old, new, slower=("/",)) == comparison.Comparison()


@pytest.mark.parametrize("other", [{"host": "shop.stage.example.org"}, {"way": "address"}])
def test_times_of_another_environment_or_way_are_no_standard(visit, other):
    before = Survey((replace(visit(Site({"/": taking(visit, 0.05)})).visits[0], **other),))
    assert comparison.compare(before, visit(Site({"/": taking(visit, 1.0)}), before)) == comparison.Comparison()


@pytest.mark.parametrize("seconds", [0.3, 4.0])
def test_one_failure_in_seven_is_stopped_however_long_the_page_takes(visit, seconds):
    before = visit(Site({"/": taking(visit, seconds)}))
    assert before.visits[0].entry.requests == visiting.SAMPLE
    for seed in range(2):
        site = Site({"/": taking(visit, seconds, flaky(html("Orders"), 1 / 7, seed))})
        assert "(before: 0 of 50)" in comparison.reasons(comparison.compare(before, visit(site, before)).failures)


def test_failures_among_too_few_requests_are_unknown(visit):
    (before,) = visit(Site({"/": html("Orders")})).visits
    few = Survey((replace(before, entry=replace(before.entry, requests=9)),))
    found = comparison.compare(few, visit(Site({"/": flaky(html("Orders"), 0.1, 1)}), few))
    assert (found.failures, "too few requests" in comparison.reasons(found.doubts)) == ((), True)


def test_a_rate_limit_leaves_occasional_errors_unexamined(visit):
    (found,) = visit(Site({"/": (200, b"hi", {"X-RateLimit-Remaining": "59"})})).visits
    assert found.gaps == ("occasional errors of https://shop.localhost/, whose rate limit allows too few requests",)

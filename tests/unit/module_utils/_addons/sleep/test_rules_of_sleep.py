# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting, the schedule, other runs, alerts and the age of backups."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.status import judge
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import timetable
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.setting import Setting
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import covered, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts, refusal
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import ASLEEP, WAKING, Night
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import alerts, asleep, expression
from support.runs import PlaybookRun

OFFICE = {"allowed": True, "awake": {"days": ["mon-fri"], "from": "07:00", "to": 19 * 60, "zone": "Europe/Berlin"}}
MONDAY, HOUR = datetime(2026, 11, 29, 23, tzinfo=UTC), timedelta(hours=1)  # midnight in Berlin


def at(hours: float) -> str:
    return str(stamp(MONDAY + hours * HOUR))


@pytest.mark.parametrize(
    ("night", "hours", "due"),
    [
        pytest.param(Night(), 12, "", id="by day"),
        pytest.param(Night(), 19, "sleep", id="in the evening"),
        pytest.param(Night(), 5 * 24 + 12, "sleep", id="on Saturday, after missed runs"),
        pytest.param(Night(ASLEEP, at(19)), 30, "sleep", id="again at night, for RDS"),
        pytest.param(Night(ASLEEP, at(19)), 24 + 15, "wake", id="late, after missed runs"),
        pytest.param(Night(ASLEEP, at(12)), 13, "sleep", id="a person put it to sleep by day"),
        pytest.param(Night(WAKING, at(19)), 22, "wake", id="an interrupted morning"),
        pytest.param(Night(earlier=((at(19), at(22)),)), 23.9, "", id="woken at night"),
        pytest.param(Night(earlier=((at(19), at(22)),)), 24, "sleep", id="two hours later"),
        pytest.param(Night(earlier=((at(12), at(18.5)),)), 19, "sleep", id="woken by day"),
    ],
)
def test_the_schedule_follows_the_hours(night: Night, hours: float, due: str) -> None:
    assert timetable.due(Setting.read(OFFICE), night, MONDAY + hours * HOUR)[0] == due


def test_without_hours_the_schedule_leaves_it_to_people() -> None:
    found = [timetable.due(Setting(allowed), night, MONDAY)[0] for allowed in (True, False) for night in (Night(), Night(ASLEEP, at(-200)))]
    assert found == ["", "sleep", "", "wake"]
    assert Setting.read(OFFICE).weekly_hours == 60


@pytest.mark.parametrize(
    ("value", "said"),
    [
        ({"allowed": "maybe"}, "slipway_sleep.allowed is maybe"),
        ({"awake": "mon-fri"}, "slipway_sleep.awake: is mon-fri; write for example"),
        ({"awake": {"until": "19:00"}}, "write for example"),
        ({"awake": {"days": "mon-fri"}}, "days is mon-fri; write a list"),
        ({"awake": {"days": ["monday"]}}, "write a list"),
        ({"awake": {"from": 7}}, "from is 7; write a time of day"),
        ({"awake": {"to": "25:00"}}, "to is 25:00"),
        ({"awake": {"from": "07:00", "to": "07:00"}}, "begins when it ends"),
        ({"awake": {"zone": "Berlin"}}, "did you mean `Europe/Berlin`"),
    ],
)
def test_a_mistake_in_the_setting_is_named(value: dict[str, Any], said: str) -> None:
    (found,) = error_texts(refusal("slipway_sleep", Setting.read, value))
    assert said in found


@pytest.mark.parametrize(
    ("playbook", "given", "wanted"),
    [
        ("site", {}, "wakes"),
        ("site", {"ansible_run_tags": ["image"]}, "goes on"),
        ("site", {"ansible_check_mode": True}, "stops"),
        ("promote", {}, "wakes"),
        ("promote", {"resume": True}, "stops"),
        ("backup", {}, "wakes"),
        ("backup", {"list": True}, "goes on"),
        ("drill", {}, "wakes"),
        ("certificates", {"renew": True}, "goes on"),
        ("rollback", {}, "goes on"),
        ("dump", {}, "stops"),
    ],
)
def test_each_run_wakes_the_environment_or_says_that_it_sleeps(playbook: str, given: dict, wanted: str) -> None:
    asleep = {"__slipway_returned": {"asleep": "since noon"}, "__lease": {"asleep": "since noon"}}
    run = PlaybookRun(playbook, **given, **asleep)
    stops = bool(run.option("results_info", "wake"))
    wakes = not stops and run.reaches("Wake the environment with the Lease")
    assert (stops, wakes) == (wanted == "stops", wanted == "wakes")


def test_the_nights_do_not_age_a_backup() -> None:
    kept, goals = Mock(span=(MONDAY, MONDAY), points=[]), Mock(rpo=HOUR, files_rpo=HOUR)
    assert [judge.backup(kept, goals, MONDAY, MONDAY + 12 * HOUR, nights)[0] for nights in ([], [(MONDAY, MONDAY + 11.5 * HOUR)])] == ["bad", "good"]


def test_all_alerts_rest_but_the_heartbeat() -> None:
    own = {"rules": [{"alert": "Own", "expr": "up == 0 # why"}, {"alert": "Watchdog", "expr": "vector(1)"}, {"record": "own:up", "expr": "up"}]}
    rules = [rule for group in (*alerts.groups(()), own) for rule in asleep.muted(group, "shop")["rules"]]
    assert [rule.get("alert") or rule["record"] for rule in rules if asleep.series("shop") not in rule["expr"]] == [alerts.HEARTBEAT, "Watchdog", "own:up"]
    assert not any(expression.fault(rule["expr"]) for rule in rules)


def test_each_hour_of_the_nights_counts_once() -> None:
    chance = random.Random(1)
    for _ in range(200):
        nights = [sorted(chance.sample(range(30), 2)) for _ in range(chance.randrange(5))]
        begin, end = chance.randrange(30), chance.randrange(30)
        hours = {hour for first, last in nights for hour in range(first, last) if begin <= hour < end}
        spans = [(MONDAY + first * HOUR, MONDAY + last * HOUR) for first, last in nights]
        assert covered(spans, MONDAY + begin * HOUR, MONDAY + end * HOUR) == len(hours) * HOUR


@pytest.mark.parametrize(("given", "usual"), [("7:00", "07:00"), (7 * 60, "07:00"), ("0:30", "00:30")])
def test_an_hour_may_have_one_digit_with_quotes_and_without(given: str | int, usual: str) -> None:
    assert Setting.read({"awake": {"from": given}}) == Setting.read({"awake": {"from": usual}})

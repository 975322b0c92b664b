# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Periods, moments, durations and polling, with generated inputs."""

from __future__ import annotations

import random
import re
from datetime import UTC, datetime, timedelta, timezone

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import PATTERN, duration, exact, period
from ansible_collections.slipway.platform.plugins.module_utils._base.timestamps import moment, parse

NOW = datetime(2026, 12, 1, 12, tzinfo=UTC)
SPELLINGS = {
    "seconds": "s sec secs second seconds",
    "minutes": "m min mins minute minutes",
    "hours": "h hour hours",
    "days": "d day days",
    "weeks": "w week weeks",
}


def generated(chance: random.Random) -> tuple[str, timedelta]:
    texts, total = [], timedelta()
    for unit in chance.sample(sorted(SPELLINGS), chance.randint(1, 5)):
        count = chance.choice([1, 30, 9999, chance.randint(1, 9999)])
        texts.append(f"{count}{chance.choice(['', ' '])}{chance.choice(SPELLINGS[unit].split())}")
        total += timedelta(**{unit: count})
    return chance.choice(["", " "]).join(texts), total


def test_every_spelling_has_one_value_as_period_as_age_and_in_a_schema() -> None:
    chance = random.Random(1)
    for _ in range(1000):
        text, value = generated(chance)
        assert period(text) == value
        assert re.search(PATTERN, text)
        age = chance.choice(["{}", "-{}", "{} ago", "{}-ago", "{}_ago", " {}ago\n"]).format(text)
        assert moment(age, NOW) == moment(age, NOW, assume_utc=True) == NOW - value


@pytest.mark.parametrize("text", ["", "30", "0s", "0h0m", "5ms", "1M", "1y", "1.5h", "-1h", "1h30", "1h ago", "٣s"])
def test_a_doubtful_period_is_refused_with_an_example(text: str) -> None:
    assert not re.search(PATTERN, text)
    with pytest.raises(InvalidInput, match=r"keep is .*: write a whole number above 0 with s, m, h, d or w, such as"):
        period(text, "keep")


def test_the_limits_of_a_period() -> None:
    assert (period("0s", zero=True), period("999999w")) == (timedelta(), timedelta(weeks=999999))
    assert period("1h0m05s") == timedelta(seconds=3605)
    with pytest.raises(InvalidInput, match="too long: write"):
        period("999999999w")


def test_a_text_that_passes_the_schema_is_read_and_fits_the_calendar() -> None:
    chance, passed = random.Random(2), 0
    for _ in range(2000):
        text = generated(chance)[0]
        at = chance.randrange(len(text))
        text = text[:at] + chance.choice(["", "0", "9", "99999", "s", " ", ".", "-"]) + text[at + chance.randrange(3) :]
        if re.search(PATTERN, text):
            passed += 1
            assert NOW - period(text) < NOW < NOW + period(text)
    assert passed > 200


def test_every_form_of_a_time_means_the_same_with_and_without_a_default_zone() -> None:
    chance = random.Random(3)
    forms = ["%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d_%-H:%M", "%Y%m%dT%H%M%S", "%G-W%V-%uT%H", "%Y-%m-%dT%H"]
    forms.append("%Y-%m-%d/%H:%M")
    for _ in range(500):
        zone = timezone(timedelta(minutes=chance.randrange(-720, 840, 15)))
        local = (NOW - timedelta(hours=chance.randrange(10**5))).replace(tzinfo=zone)
        bare, offset = local.strftime(chance.choice(forms)), local.strftime("%z")
        assert moment(bare + offset, NOW) == moment(bare + offset, NOW, assume_utc=True) == local
        assert moment(bare, NOW, assume_utc=True) == local.replace(tzinfo=UTC)
        assert parse(stamp(local)) == moment(stamp(local), NOW) == local
        with pytest.raises(InvalidInput, match="write "):
            moment(bare, NOW)


def test_dates_and_names_of_zones() -> None:
    assert moment("2026-12-01", NOW, assume_utc=True) == NOW.replace(hour=0)
    assert moment("2026-12-01 13:00 Europe/Berlin", NOW, assume_utc=True) == NOW


@pytest.mark.parametrize("text", ["", "ago", "30", "2026-12-01T10.30Z", "2026-12-01T10:301Z", "999999999w", "--1h"])
@pytest.mark.parametrize("assume_utc", [False, True])
def test_a_slip_is_no_moment(text: str, assume_utc: bool) -> None:
    with pytest.raises(InvalidInput, match="write "):
        moment(text, NOW, assume_utc=assume_utc)


@pytest.mark.parametrize("text", ["2026-12-01T10.30", "2026-12-01+02:00", "2026-12-01-02:00"])
def test_an_assumed_zone_hides_no_slip(text: str) -> None:
    with pytest.raises(InvalidInput, match="write "):
        moment(text, NOW, assume_utc=True)


def test_a_stamp_has_one_form() -> None:
    assert stamp(datetime(2026, 12, 1, 13, 0, 0, 999999, timezone(timedelta(hours=1)))) == "2026-12-01T12:00:00Z"
    assert (stamp(datetime.min.replace(tzinfo=UTC)), stamp(None)) == ("0001-01-01T00:00:00Z", None)
    with pytest.raises(ValueError, match="needs a time zone"):
        stamp(NOW.replace(tzinfo=None))


def test_durations_for_people() -> None:
    texts = ["0 s", "0 s", "59 s", "1 min", "3 min 12 s", "1 h 2 min", "1 d 3 min"]
    assert [duration(each) for each in (-5, 0.4, 59.9, 60, 192, 3725, 86580)] == texts
    long = timedelta(days=2, hours=3, minutes=5, seconds=0.1)
    assert [duration(long, units) for units in (1, 2, 3)] == ["2 d", "2 d 3 h", "2 d 3 h 5 min"]
    assert exact(long) == "2 d 3 h 5 min 1 s"


def test_a_written_duration_is_read_again() -> None:
    chance = random.Random(4)
    for _ in range(1000):
        length = timedelta(seconds=10 ** chance.uniform(-1, 9))
        assert timedelta() <= length - period(duration(length), zero=True) < timedelta(minutes=1)
        assert timedelta() <= period(exact(length)) - length < timedelta(seconds=1)


def ticking(start: float) -> Clock:
    times = [start]
    return Clock(lambda: times[-1], lambda seconds: times.append(times[-1] + seconds))


def test_a_poll_checks_at_once_and_last_at_its_deadline() -> None:
    chance = random.Random(5)
    for _ in range(300):
        seconds, pause = chance.choice([0, chance.uniform(0, 20)]), chance.uniform(0.1, 5)
        waits = list(ticking(chance.uniform(0, 1e6)).poll(seconds, pause))
        assert waits[:-1] == pytest.approx([pause * number for number in range(len(waits) - 1)])
        assert waits[-1] == pytest.approx(seconds)


def test_pauses_grow_and_slow_checks_count() -> None:
    assert list(ticking(0).poll(10, 1, longest=3)) == [0, 1, 2.5, 4.75, 7.75, 10]
    clock = ticking(0)
    assert len([clock.sleep(6) for _ in clock.poll(10, 1)]) == 2

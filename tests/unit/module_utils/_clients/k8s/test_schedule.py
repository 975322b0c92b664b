# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules as Kubernetes reads them."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta
from itertools import islice, takewhile
from zoneinfo import ZoneInfo

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import schedule


@pytest.mark.parametrize(
    ("key", "text", "expected"),
    [
        ("schedule", "0 3 * *", "has 4 fields"),
        ("schedule", "0 0 3 * * *", "has 6 fields"),
        ("schedule", "0 3 * * 1-7", "write 0 for Sunday"),
        ("schedule", "0 3 30 2 *", "never occurs"),
        ("schedule", "0 3 L * *", "`L` is not one of 1 to 31"),
        ("schedule", "CRON_TZ=UTC 0 3 * * *", "`timeZone`"),
        ("schedule", "@every 5m", "*/15"),
        ("schedule", "@dayly", "did you mean `@daily`"),
        ("schedule", "0\x1c3 * * *", "characters"),
        *(("timeZone", name, "time zone") for name in ("", "Local", "localtime", "posix/Europe/Berlin", "+02:00", "../etc/passwd")),
    ],
)
def test_refused(key: str, text: str, expected: str) -> None:
    assert expected in str(schedule.RULES[key](text))


@pytest.mark.parametrize(
    ("text", "zone", "after", "expected"),
    [
        ("0 0 */20 * mon", "UTC", "2027-01-17", ["01-18 00:00", "01-21 00:00", "01-25 00:00"]),  # a step makes it either day
        ("0 0 ? * 5/2", "UTC", "2027-01-01", ["01-08 00:00", "01-15 00:00", "01-22 00:00"]),  # 7 is no Sunday
        ("30 2 * * *", "Europe/Berlin", "2027-03-27", ["03-27 02:30", "03-29 02:30", "03-30 02:30"]),
        ("30 2 * * *", "Europe/Berlin", "2027-10-31", ["10-31 02:30", "10-31 02:30", "11-01 02:30"]),
        ("@monthly", "America/Argentina/Buenos_Aires", "2027-01-01", ["01-01 00:00", "02-01 00:00", "03-01 00:00"]),
    ],
)
def test_next_times(text: str, zone: str, after: str, expected: list[str]) -> None:
    times = islice(schedule.runs(text, zone, datetime.fromisoformat(after).replace(tzinfo=UTC)), 3)
    assert [each.strftime("%m-%d %H:%M") for each in times] == expected


@pytest.mark.parametrize("seed", range(12))
def test_the_times_are_those_at_which_the_clock_shows_them(seed: int) -> None:
    dice = random.Random(seed)
    zone, day = dice.choice([("Europe/Berlin", "03-27"), ("Europe/Berlin", "10-30"), ("America/Santiago", "04-03"), ("Australia/Lord_Howe", "10-02")])
    hours, minutes = dice.sample([0, 1, 2, 3, 23], 3), dice.sample([0, 15, 30, 45], 2)
    after = datetime.fromisoformat(f"2027-{day}T00:00Z") + timedelta(minutes=15 * dice.randrange(40))
    clock = [after + timedelta(minutes=15 * step) for step in range(1, 250)]
    expected = [each for each in clock if (wall := each.astimezone(ZoneInfo(zone))).hour in hours and wall.minute in minutes]
    found = schedule.runs(f"{minutes[0]},{minutes[1]} {','.join(map(str, hours))} * * *", zone, after)
    assert list(takewhile(lambda each: each <= clock[-1], (each.astimezone(UTC) for each in found))) == expected

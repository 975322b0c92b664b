# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A moment means one instant, however it is written, and is never replaced by another in silence."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta, timezone

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Kept, Point
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

NOW = datetime(2026, 12, 1, 12, tzinfo=UTC)
TEN = NOW - timedelta(hours=2)


@pytest.mark.parametrize(
    "text",
    [
        *("2026-12-01T10:00:00Z", "2026-12-01t10:00z", "2026-12-01 10:00:00 UTC", "2026-12-01 11:00:00+01", "2026-12-01 11:00:00 +0100"),
        *("2026-12-01T04:30-05:30", "2026-12-01T10:00:00.000000000Z", "2026-12-01 11:00 Europe/Berlin", "2026-12-01 9:00 UTC-1"),
        *("2h", "120m", "1h60m", "2 hours ago", "-2h", "1 hour 60 mins ago", " 7200s "),
    ],
)
def test_ways_to_write_one_moment(text):
    assert point_in_time.read(text, NOW) == TEN


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("2026-12-01T10:00:00", "has no time zone; write 2026-12-01T10:00:00Z"),
        ("2026-12-01 10:00", "has no time zone"),
        ("2026-12-01", "no time of day and no time zone"),
        ("2026-12-01 10:00 CST", "unknown or ambiguous"),
        ("2026-12-01 10:00 ../../etc/hosts", "unknown or ambiguous"),
        ("2026-10-25 02:30 Europe/Berlin", "twice or never"),
        ("2026-03-29 02:30 Europe/Berlin", "twice or never"),
        ("2026-12-01T12:00:01Z", "in the future"),
        ("2026-02-30T10:00Z", "is no moment"),
        ("2026-02-30", "is no moment: day"),
        ("2026-13-01 UTC", "is no moment: month"),
        ("0001-01-01T00:00+01:00", "is no moment"),
        ("2026-12-01T10:00+25:00", "is no moment"),
        ("999999999w", "is no moment"),
        *((text, "is no moment") for text in ("", "10:00", "01.12.2026 10:00", "1796119200", "5ms", "1M", "Before Import")),
    ],
)
def test_a_doubtful_moment_is_refused(text, said):
    with pytest.raises(InvalidInput, match=said):
        point_in_time.read(text, NOW)


def test_written_moments_are_read_again_and_any_damage_gives_a_moment_or_an_error():
    chance = random.Random(1)
    for _ in range(1000):
        moment = NOW - timedelta(microseconds=chance.randrange(10**14))
        text = moment.astimezone(timezone(timedelta(minutes=chance.randrange(-720, 840, 15)))).isoformat(chance.choice("T "))
        assert point_in_time.read(text, NOW) == point_in_time.read(point_in_time.written(moment), NOW) == moment
        at = chance.randrange(len(text))
        try:
            found = point_in_time.read(text[:at] + chance.choice(["", "9", "Z", " ", "/", "٣", "\0"]) + text[at + chance.randrange(9) :], NOW)
        except InvalidInput:
            continue
        assert isinstance(found, str) or found <= NOW


def test_a_target_is_never_later_than_the_moment_nor_earlier_than_it_must_be():
    chance = random.Random(2)
    for _ in range(1000):
        times = [TEN + timedelta(seconds=second, microseconds=chance.choice([0, 7])) for second in sorted(chance.sample(range(0, 60, 2), 4))]
        kept = Kept([Point("db", at) for at in times[:3]], chance.choice([None, (times[1], times[3])]))
        wanted = TEN + timedelta(seconds=chance.randrange(-5, 65))
        if wanted < times[0] or (kept.span and wanted > times[3]):
            with pytest.raises(InvalidInput, match="outside the kept range of db"):
                point_in_time.restore_to(wanted, kept, "db")
        else:
            best = wanted if kept.span and wanted >= times[1] else max(at for at in times[:3] if at <= wanted)
            assert point_in_time.time_of(point_in_time.restore_to(wanted, kept, "db"), kept) == best
        assert all(point_in_time.restore_to(point_in_time.read(tell.when(point.at), NOW), Kept(kept.points), "db") == point for point in kept.points)


def test_names_and_latest():
    kept = Kept([Point("db", TEN, "first"), Point("db", NOW)])
    assert [point_in_time.restore_to(name, kept, "db") for name in ("first", "latest")] == kept.points
    assert point_in_time.restore_to("latest", Kept(kept.points, (TEN, NOW)), "db") is None
    with pytest.raises(InvalidInput, match="no restore point yesterday; its newest restore points are first"):
        point_in_time.restore_to("yesterday", kept, "db")
    with pytest.raises(InvalidInput, match="no backup of db"):
        point_in_time.restore_to("latest", Kept(), "db")

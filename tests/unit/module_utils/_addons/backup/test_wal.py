# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The listed ranges, in generated lives of a server whose store loses backups and segments."""

import random
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import catalog, wal

SYSTEM = 7


def time(minute, second=0):
    return datetime.fromtimestamp(60 * minute + second, UTC)


class Life:
    """Each minute writes one segment, and some take a backup or restore the server. ``past``: the log at each minute."""

    def __init__(self, chance):
        self.size = chance.choice([1 << 20, 16 << 20])
        self.offset = chance.choice([0, 2**32 // self.size - 9])  # the names pass into the next folder
        self.past, self.backups, self.timelines, self.files = {}, [], {}, {}
        log, timeline, begun = (), 1, 0
        for minute in range(30):
            event = chance.choices(["write", "save", "restore"], [7, 3, 1])[0] if minute else "save"
            if event == "restore":
                log, timeline, begun = chance.choice(list(self.past.values())), timeline + 1, minute
            self.past[minute] = log = (*log, timeline)
            name = self.name(timeline, len(log) - 1)
            self.files[timeline, len(log) - 1] = time(minute, 59)
            ends = {each: self.position(place + 1) for place, each in enumerate(log) if each != timeline}
            self.timelines[timeline] = catalog.Timeline(timeline, time(begun), name, time(minute, 59), ends)
            if event == "save":
                start, stop = self.position(len(log) - 1) + 40, self.position(len(log) - 1) + 99
                times = time(minute, 1), time(minute, 9)
                self.backups.append(catalog.Backup(f"b{minute}", 1, *times, timeline, stop, start=start, segment=name))

    def position(self, place):
        return (self.offset + place) * self.size

    def name(self, timeline, place):
        return f"{timeline:08X}{self.position(place) >> 32:08X}{self.position(place) % 2**32 // self.size:08X}"

    def listed(self, lost):
        rows = [wal.Row(1, self.name(*each), self.name(*each), at) for each, at in sorted(self.files.items())]
        era = catalog.Era(17, SYSTEM, list(self.timelines.values()))
        return wal.Wal(catalog.Catalog(self.backups, {1: era}, (), frozenset(lost)), rows, time(29, 58))

    def restores(self, minute, backup):
        """Replay the log from a backup, as PostgreSQL would."""
        first, log = len(self.past[int(backup.label[1:])]) - 1, self.past[minute]
        return all((log[place], place) in self.files for place in range(first, len(log)))


@pytest.mark.parametrize("seed", range(40))
def test_the_ranges_have_exactly_the_moments_that_a_recovery_reaches(seed):
    chance = random.Random(seed)
    life = Life(chance)
    assert life.listed(()).kept("db").lost == []
    for each in chance.sample(sorted(life.files), chance.randint(1, 3)):
        del life.files[each]
    lost = [each.label for each in life.backups if chance.random() < 0.2]
    log = life.listed(lost)
    kept, unreached = log.kept("db"), []
    for minute in life.past:
        backup = log.catalog.plan(moment := time(minute, 30)).backup
        reached = backup.label not in lost and life.restores(minute, backup)
        assert any(first <= moment <= last for first, last in kept.ranges) == reached, minute
        unreached += [] if reached else [minute]
    assert bool(kept.lost) or not unreached
    sound = [each for each in life.backups if each.label not in lost and life.restores(int(each.label[1:]), each)]
    assert [point.id for point in kept.points] == [each.label for each in sound]
    assert all(any(first <= each <= last for first, last in kept.ranges) for each in log.old_times())


def test_the_times_of_a_copied_store_promise_nothing():
    life = Life(random.Random(3))
    life.files = dict.fromkeys(life.files, time(0) + timedelta(days=9))
    second = int(life.backups[1].label[1:])
    assert (set(life.past[second]), second > 1) == ({1}, True)
    del life.files[1, second - 1]
    assert not any(first <= time(second - 1, 30) <= last for first, last in life.listed(()).kept("db").ranges)

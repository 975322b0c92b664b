# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice among RDS's backups, with generated lives of an environment."""

from __future__ import annotations

import random
import re
from datetime import UTC, datetime, timedelta
from itertools import pairwise

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds import states
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds.states import POINT_TAG, Period
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.backups import Log, Snapshot, copy_label, copy_name

START = datetime(2026, 1, 1, tzinfo=UTC)
HOUR = timedelta(hours=1)
IDENTIFIER = re.compile(r"[a-z](-?[a-z0-9])*")  # of CreateDBInstance and CreateDBSnapshot


def test_each_history_gets_its_own_instance_and_loses_nothing_of_it() -> None:
    for seed in range(200):
        rng = random.Random(seed)
        begins = [START + HOUR * hours for hours in sorted(rng.sample(range(0, 900, 10), rng.randint(1, 5)))]
        logs, finals, periods = [], [], [Period(*pair) for pair in pairwise([*begins, None])]
        for number, period in enumerate(periods):
            source = {"SourceDbiResourceId" if period.ended else "SourceDBInstanceIdentifier": "shop"}
            logs.append(Log(source, f"db-{number}", "17.7", period.began + HOUR, period.began + HOUR, period.began + 3 * HOUR))
            finals += [Snapshot(f"shop-final-{number}", period.began + 4 * HOUR, f"db-{number}")] if period.ended else []
        kept = [each for each in logs if each.live or rng.random() < 0.7]
        for number, period in enumerate(periods):
            log = period.log(kept)
            assert log == (logs[number] if logs[number] in kept else None), seed
            points = [states.of_snapshot("", each) for each in period.snapshots(finals, log)]
            assert states.latest(log, points) == (states.of_snapshot("", finals[number]) if period.ended else logs[number].last), seed


def test_an_instance_that_outlived_its_cluster_belongs_to_both_histories() -> None:
    log = Log({"SourceDBInstanceIdentifier": "shop"}, "db-1", "17.7", START, START, START + 9 * HOUR)
    assert Period(START + HOUR, START + 2 * HOUR).log([log]) == Period(START + 10 * HOUR).log([log]) == log


def test_only_our_old_snapshots_of_the_same_instance_expire() -> None:
    def made(days: int, origin: str = "db-1") -> Snapshot:
        at = START + timedelta(days=days)
        return Snapshot(states.snapshot_name("shop", "odd--name-", at), at, origin, tags={POINT_TAG: "odd--name-"})

    others = [Snapshot("shop-final", START, "db-1"), Snapshot("by-hand", START, "db-1", tags={POINT_TAG: "x"}), made(1, "db-0"), made(20), made(50)]
    assert states.expired("shop", [made(2), *others], made(50), timedelta(days=35)) == [made(2)]
    assert IDENTIFIER.fullmatch(made(2).id)


def test_a_copy_has_a_valid_name_by_which_only_its_source_finds_it() -> None:
    rng = random.Random(1)
    for _ in range(300):
        name = "s" + "".join(rng.choice(["a", "7", "-b"]) for _ in range(rng.randint(0, 40)))[:49].rstrip("-")
        label = "r" + "1" * rng.randint(0, 15)
        copy = {"DBInstanceIdentifier": copy_name(name, label, str(rng.random())), "DBSubnetGroup": {"DBSubnetGroupName": name}}
        assert IDENTIFIER.fullmatch(copy["DBInstanceIdentifier"])
        assert len(copy["DBInstanceIdentifier"]) <= 63
        assert (copy_label(name, copy, name), copy_label(f"{name}x", copy, f"{name}x")) == (label, "")
        assert copy_label(name, copy | {"DBInstanceIdentifier": name}, name) == ""

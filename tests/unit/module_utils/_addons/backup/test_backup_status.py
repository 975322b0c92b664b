# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The age of backups and drills: only a recent one that was seen is good."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta
from pathlib import Path
from threading import Event
from unittest.mock import Mock

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Objectives
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.status import judge, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Changed, Kept, Point
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from support.prod import running_prod

NOW = datetime(2026, 11, 23, 10, tzinfo=UTC)
MINUTE, DAY = timedelta(minutes=1), timedelta(days=1)
GOALS = Objectives(rpo=MINUTE, files_rpo=60 * MINUTE, rto=15 * MINUTE)


def saved(*minutes: float) -> list[Point]:
    return [Point("uploads", NOW - each * MINUTE) for each in minutes]


@pytest.mark.parametrize(
    ("kept", "days", "verdict", "text"),
    [
        (Kept(saved(300, 150)), 9, "good", "saved 2 h 30 min ago"),
        (Kept(saved(151)), 9, "bad", "the limit is 2 h 30 min"),
        (Kept(saved(-60)), 9, "unknown", "from the future"),
        (Kept(saved(600), (NOW - DAY, NOW - MINUTE / 6)), 9, "good", "its WAL is saved up to 10 s ago; its last restore point is from 10 h ago"),
        (Kept(saved(1), (NOW - DAY, NOW - 11 * MINUTE)), 9, "bad", "up to 11 min ago"),
        (Kept(), 0, "not yet", "first backup"),
        (Kept(), 1, "unknown", "no backup"),
    ],
)
def test_a_part_is_judged_by_its_newest_state(kept: Kept, days: int, verdict: str, text: str) -> None:
    found, reason = judge.backup(kept, GOALS, NOW - days * DAY, NOW)
    assert (found, text in reason) == (verdict, True), reason


@pytest.mark.parametrize(("accepted", "verdict"), [([], "unknown"), (["*.db"], "good")])
def test_files_that_changed_during_the_newest_save_are_named(accepted, verdict):
    kept = Kept([Point("uploads", NOW, changed=Changed(1, ("shop.db",)))])
    target = BackupTarget("uploads", "volume", declared={"may_change": accepted})
    found, reason = judge.proven(judge.backup(kept, GOALS, NOW - DAY, NOW), target, kept)
    assert (found, "1 file that changed during the save (shop.db)" in reason) == (verdict, True)


def test_only_a_recent_pass_is_a_good_drill() -> None:
    dice = random.Random(1)
    for _ in range(200):
        days, passed, began = dice.uniform(-2, 14), dice.random() < 0.5, dice.choice([None, NOW - dice.uniform(0, 14) * DAY])
        last = Fact("restored", "", "prod", NOW - days * DAY, "", {"passed": passed}, "")
        assert judge.drill(last, GOALS, began, NOW)[0] == ("bad" if not passed else "good" if -5 / 1440 <= days <= 7 else "unknown")
        assert judge.drill(None, GOALS, began, NOW)[0] == ("not yet" if began and began >= NOW - 7 * DAY else "unknown")


def test_a_lost_store_is_unknown_and_hides_no_failed_drill(tmp_path: Path) -> None:
    with running_prod(tmp_path) as prod:
        outcome = {"environment": prod.name, "finished": "2026-01-01T00:00:00Z", "passed": False, "parts": [], "problems": ["rows differ"]}
        prod.module("backup_record", store=prod.store, outcome=outcome)
        backups = {"settings": {"store": {"path": "gone"}}, "environment": prod.name, "project_dir": str(tmp_path)}
        site = {"backups": backups, "state": {**prod.store, "namespace": "kube-system"}, "aws": {}, "results": {}}
        store, drill = prod.module("backup_status", environment=site)["findings"]
        assert (store["verdict"], drill["verdict"], drill["reason"].endswith("ago: rows differ")) == ("unknown", "bad", True)
        assert prod.module("backup_status", environment={**site, "backups": {}})["checks"] == []


def test_a_kind_that_hangs_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    ends = Event()
    monkeypatch.setattr(task, "SECONDS", 0)
    monkeypatch.setattr(task, "by_kind", lambda *_: [(Mock(kept=lambda *_, **__: ends.wait()), [BackupTarget("uploads", "volume")])])
    [found] = task._targets(Mock(results={}), GOALS, NOW)
    ends.set()
    assert (found.subject, found.verdict) == ("uploads", "unknown")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a drill with a kind that fails on demand, and the outcome that they give."""

from __future__ import annotations

import json
import random
from contextlib import ExitStack
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.data import Data
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill.outcome import Measured, Outcome, compared, shared_fate
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Bucket, Folder, Objectives
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Changed, Copy, Item, Kept, Point, Survey
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, NotReady, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker

START = datetime(2026, 12, 1, tzinfo=UTC)
OBJECTIVES = Objectives(timedelta(minutes=1), timedelta(hours=1), timedelta(minutes=15))
ROWS = {"orders": Item(400, "a")}
OLDER = Survey(Coverage.of("3 points"))
STEPS = ("kept", "save", "restore", "finish", "fingerprint", "check", "survey", "discard")


@dataclass
class Server:
    """A kind whose targets share their points. Each step takes ``seconds``, and the one that is ``broken`` fails."""

    age: float | None = 10
    logged: bool = True
    seconds: float = 5
    broken: str = ""
    error: SlipwayError | None = None
    copy: dict[str, Item] = field(default_factory=lambda: ROWS)
    time: float = 0
    changed: Changed = field(default_factory=Changed)
    older: Survey = OLDER
    calls: list[str] = field(default_factory=list)

    def step(self, name):
        self.calls.append(name)
        self.time += self.seconds
        if name == self.broken:
            raise self.error or CommandFailed(f"{name} failed\nDETAIL: the row (4111 1111)")

    def now(self):
        return START + timedelta(seconds=self.time)

    def kept(self, targets, *, flush=True):
        assert not flush
        self.step("kept")
        if self.age is None:
            return [Kept() for _ in targets]
        last = self.now() - timedelta(seconds=self.age)
        return [Kept([Point(target.name, last)], (START, last) if self.logged else None) for target in targets]

    def save(self, targets, name, *, quick=False, prove=False):
        assert (quick, prove) == (True, True)
        self.step("save")
        return [Point(target.name, self.now(), name, fingerprint=ROWS, changed=self.changed) for target in targets]

    def restore(self, targets, restore_to, label, namespace=""):
        self.step("restore")
        return [Copy(label, namespace) for _ in targets]

    def finish(self, target, copy):
        self.step("finish")
        return copy

    def survey(self, targets, namespace):
        self.step("survey")
        return [self.older for _ in targets]

    def fingerprint(self, target, copy=None):
        self.step("fingerprint")
        return self.copy

    def check(self, target, copy):
        self.step("check")
        return []

    def discard(self, target, copy):
        assert copy.namespace == "drill"
        self.step("discard")


def drilled(*kinds: Server, **declared) -> Outcome:
    outcome = Outcome("prod", "environment", Clock(lambda: sum(each.time for each in kinds), now=kinds[0].now), START)
    with ExitStack() as made:
        data = Data(outcome, "drill", Ticker(lambda _: None), made)
        for number, kind in enumerate(kinds):
            parts = [Measured(BackupTarget(f"{name}{number}", "postgres", declared=declared)) for name in "ab"]
            outcome.targets += parts
            data.prove(kind, parts)
            data.read_older_backups()
    outcome.judge(OBJECTIVES)
    return outcome


def test_parts_with_one_point_share_a_restore_and_only_restores_and_loads_count_as_rto():
    said = drilled(kind := Server()).to_json()
    assert kind.calls.count("restore") == 1
    assert (said["passed"], said["rpo_seconds"], said["files_rpo_seconds"], said["rto_seconds"]) == (True, 10, None, 15)
    assert [(part["passed"], part["count"]) for part in said["parts"]] == [(True, 400)] * 2


@pytest.mark.parametrize("step", STEPS)
def test_a_failed_step_fails_the_drill_hides_no_other_part_and_leaves_no_copy(step):
    outcome = drilled(broken := Server(broken=step), Server(age=0))
    said = outcome.to_json()
    assert (said["passed"], [part["passed"] for part in said["parts"]]) == (False, [False, False, True, True])
    assert (said["rto_seconds"] is None) == (step in STEPS[:4])
    assert ("restore" in broken.calls) == ("discard" in broken.calls)
    assert "4111" in outcome.report()
    assert "4111" not in json.dumps(said)
    assert ["FAILED" in line for line in outcome.table()[1:5]] == [True, True, False, False]


SILENCES = [
    availability.lost("pgBackRest", ""),
    Unreachable("pgbackrest: it did not end within 300 s"),
    NotReady("not ready in time", expired=True),
    *(CommandFailed(f"it ended with {status}", status=status) for status in (137, 143, -9, None)),
]


@pytest.mark.parametrize("step", STEPS)
def test_a_step_without_an_answer_is_neither_a_pass_nor_a_failure_and_hides_none(step):
    for error in SILENCES:
        outcome = drilled(Server(broken=step, error=error), Server(age=0))
        assert (outcome.passed, outcome.failures(), ["UNKNOWN" in line for line in outcome.table()[1:5]]) == (False, [], [True, True, False, False])
        with pytest.raises(Unreachable, match=f"is unknown: {error.message}"):
            outcome.check_known()
        beside = drilled(Server(broken=step, error=error), Server(copy={}))
        beside.check_known()
        assert [line.partition(":")[0] for line in beside.to_json()["problems"]] == ["a1, content", "b1, content"]


@pytest.mark.parametrize("error", [CommandFailed("a file is missing", status=1), NotReady("it crashes", expired=False)])
def test_a_bad_answer_is_a_failure(error):
    outcome = drilled(Server(broken="restore", error=error))
    outcome.check_known()
    assert outcome.failures()


def test_a_drill_that_is_blocked_asks_for_a_later_try():
    outcome = drilled(Server(broken="save", error=Busy("the session 7 of shop writes")))
    with pytest.raises(Busy, match="the session 7 of shop writes") as caught:
        outcome.check_known()
    assert (caught.value.facts, outcome.failures()) == ({"slipway_exit_status": 75}, [])


@pytest.mark.parametrize(
    ("changed", "accepted", "passed"),
    [
        (Changed(2, ("shop.db", "logs/a/b")), [], False),
        (Changed(2, ("shop.db", "logs/a/b")), ["logs/*"], False),
        (Changed(2, ("shop.db", "logs/a/b")), ["logs/*", "*.db"], True),
        (Changed(9, ("shop.db",)), ["*.db"], False),
        (Changed(9, ("shop.db",)), ["*"], True),
    ],
)
def test_changed_files_are_named_and_pass_only_if_the_inventory_accepts_them(changed, accepted, passed):
    outcome = drilled(Server(changed=changed), may_change=accepted)
    said = outcome.to_json()
    assert (said["passed"], said["parts"][0]["passed"]) == (passed, passed)
    for text in (said["not_examined"][0], said["parts"][0]["not_examined"][0], outcome.table()[-1]):
        assert "shop.db" in text
    assert ("may_change" in outcome.report()) != passed


def test_new_damage_in_older_backups_fails_and_a_known_loss_warns():
    failed = drilled(Server(older=Survey(OLDER.coverage, damage=["a pack is gone"])))
    assert (failed.passed, failed.to_json()["problems"][0]) == (False, "a0, older: a pack is gone")
    warned = drilled(Server(older=Survey(OLDER.coverage, lost=["Monday is lost"])))
    assert (warned.passed, warned.warnings()[0]) == (True, "a0, older: Monday is lost")
    assert "3 points" in warned.to_json()["parts"][0]["examined"]


def test_a_service_that_is_late_has_failed():
    outcome = drilled(Server())
    with outcome.checking("start", "service shop"):
        raise NotReady("not ready in time", expired=True)
    assert (len(outcome.failures()), outcome.rto) == (1, None)


def test_a_part_without_a_backup_fails_and_none_is_made():
    said = drilled(kind := Server(age=None)).to_json()
    assert (said["passed"], said["rto_seconds"], kind.calls) == (False, None, ["kept"])
    assert "has no backup" in said["problems"][0]


@pytest.mark.parametrize(("given", "missed"), [({"age": 61}, ".rpo"), ({"age": 3601, "logged": False}, ".files_rpo"), ({"seconds": 301}, ".rto")])
def test_a_missed_objective_fails(given, missed):
    assert drilled(Server(**{key: value and value - 1 for key, value in given.items()})).passed
    outcome = drilled(Server(**given))
    assert not outcome.passed
    assert f"objectives{missed} allows" in outcome.report()


def test_any_difference_fails_and_changes_the_hash():
    generator = random.Random(1)
    for _ in range(50):
        copy = generator.choice([{}, {"orders": Item(generator.randrange(400), "a")}, {"orders": Item(400, "b")}, ROWS | {"x\x1b[2J\n": Item(0, "")}])
        outcome = drilled(Server(copy=copy))
        assert not outcome.passed
        assert outcome.targets[0].sha256 != Measured(outcome.targets[0].target, fingerprint=ROWS).sha256
        assert all(problem.isprintable() for problem in compared(ROWS, copy))
    assert compared(ROWS, {"orders": Item(100, "b")}) == ["the copy differs from its source: orders has 100 of 400"]


@pytest.mark.parametrize(
    ("store", "shared"),
    [
        (Bucket("b", "eu-west-1", account="2"), []),
        (Bucket("b", "eu-west-1"), ["account"]),
        (Bucket("b", "eu-central-1", account="1"), ["account", "region"]),
        (Bucket("b", "eu-central-1", endpoint="https://s3.example.org"), []),
        (Folder(Path("/backups")), []),
    ],
)
def test_a_store_that_shares_the_fate_of_its_environment_is_named(store, shared):
    assert [text.rpartition(".")[2] for text in shared_fate(store, {"account": "1", "region": "eu-central-1"})] == shared

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for migrations, against a model that knows all that has happened to the data. test_migrations.py asks a cluster."""

from __future__ import annotations

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import COMPLETED, KEEP, Known
from support.migrations import Data, job

ENDS = ("completes", "completes", "completes", "fails", "killed before", "killed and completes", "killed and fails")


class Namespace:
    """Holds the evidence, and changes it in the order of a release."""

    def __init__(self, data):
        self.data, self.jobs, self.stored, self.time = data, [], {}, 0

    def release(self, number, files, end="completes", forced=False):
        """Return whether the migration ran."""
        wanted, again = job(number, files), frozenset(["shop"] if forced else [])
        if forced:
            self.stored, self.jobs = Known(self.jobs, self.stored).records, []
        known = Known(self.jobs, self.stored, again)
        name, proof = wanted["metadata"]["name"], known.proof(wanted)
        there = [each for each in self.jobs if each["metadata"]["name"] == name and each["status"]["conditions"][0]["type"] == "Complete"]
        applies = not (proof or known.leaves_out(wanted))
        runs = applies and not there
        assert (wanted not in known.baseline([wanted], [wanted])) == runs, "the plan and the point foretell it"
        self.stored = known.starting([wanted] if applies or proof else [])
        if proof:
            self.data.prove(number)
        if not runs:
            self.jobs = [proof] if proof else there
            return False
        self.data.start(number, forced)
        if end != "killed before":
            self._run(wanted, number, end)
        return True

    def _run(self, wanted, key, end):
        self.time += 1
        status = {"conditions": [{"type": "Complete" if end.endswith("completes") else "Failed", "status": "True"}]}
        live = wanted | {"metadata": wanted["metadata"] | {"creationTimestamp": f"{self.time:06}"}, "status": status}
        self.jobs = [*(each for each in self.jobs if each["metadata"]["name"] != wanted["metadata"]["name"]), live]
        if end.endswith("completes"):
            self.data.complete(key)
        if not end.startswith("killed"):
            self.roll_back()
            self.jobs = [live] if end == "completes" else []

    def roll_back(self):
        self.stored, self.jobs = Known(self.jobs, self.stored).records, []


@pytest.mark.parametrize("named", [False, True], ids=["each image", "files"])
def test_it_is_left_out_only_if_it_has_completed_and_never_runs_after_a_later_one(named):
    left_out = 0
    for seed in range(150):
        dice, data = random.Random(seed), Data(lambda number: number // 2 if named else number)
        place = Namespace(data)
        for step in range(30):
            event, number = dice.choices(["release", "force", "rollback", "replace"], [12, 1, 3, 1])[0], dice.randrange(6)
            files = f"files{number // 2}" if named else ""
            has, outrun = data.has_alike(number), data.outrun(number)
            if event == "rollback":
                place.roll_back()
            elif event == "replace":
                data.replace()
                place.jobs, place.stored = [], {}
            elif place.release(number, files, dice.choice(ENDS), event == "force"):
                assert event == "force" or not outrun, (seed, step)
            else:
                assert (event, has) == ("release", True), (seed, step)
                left_out += outrun
    assert left_out > 300


def test_the_jobs_of_an_environment_without_a_record_count():
    place = Namespace(Data())
    place.release(1, "")
    place.stored = {}
    assert [place.release(number, "") for number in (1, 2, 1, 3)] == [False, True, False, True]


def test_a_forced_migration_that_fails_is_left_out_again_and_the_later_ones_run():
    place = Namespace(Data())
    assert [place.release(1, ""), place.release(2, ""), place.release(3, ""), place.release(1, "", "fails", forced=True)] == [True] * 4
    assert [place.release(number, "") for number in (1, 2, 3)] == [False, True, True]


def test_a_record_stays_small():
    known = Known(stored={"shop": tuple((f"old{number}", COMPLETED) for number in range(KEEP))})
    assert [key for key, _ in known.starting([job(1)])["shop"]] == [*(f"old{number}" for number in range(1, KEEP)), "shop-migrate-00000001"]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import diff
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.record import Recorder
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Outcome
from support.sample_runs import DIFF, run


def test_stages_hold_the_steps_of_roles_in_their_order() -> None:
    stages = run().stages
    assert [stage.name for stage in stages] == ["build", "provision", "deploy"]
    assert [step.role for step in stages[1].steps] == ["kind", "ingress", "postgres", "observability"]
    assert [step.changes for step in stages[1].steps] == [0, 0, 1, 0]
    assert stages[0].started == 0
    assert stages[1].started == pytest.approx(stages[0].seconds + 0.1)


@pytest.mark.parametrize(
    ("ended", "outcomes"),
    [({"a": 1}, [Outcome.HANDLED, Outcome.FAILED]), ({"a": 2}, [Outcome.FAILED, Outcome.FAILED]), ({}, [Outcome.HANDLED, Outcome.HANDLED])],
)
def test_only_the_last_failures_of_a_host_ended_the_run(ended: dict[str, int], outcomes: list[Outcome]) -> None:
    recorder = Recorder(lambda: 0.0)
    for task in ("rescued", "fatal"):
        recorder.task(task, task, "", "")
        recorder.result(task, Ended("a", Outcome.FAILED))
    assert [task.outcome for stage in recorder.stages(ended) for task in stage.tasks] == outcomes


def test_the_worst_host_decides_and_a_skipped_task_is_left_out() -> None:
    recorder = Recorder(lambda: 0.0)
    recorder.task("skipped", "skipped", "", "")
    recorder.task("one", "one", "", "")
    for host, outcome in (("a", Outcome.OK), ("b", Outcome.CHANGED)):
        recorder.result("one", Ended(host, outcome))
    [stage] = recorder.stages({})
    assert [(task.name, task.outcome) for task in stage.tasks] == [("one", Outcome.CHANGED)]


def test_a_diff_has_its_object_as_title_and_no_colours() -> None:
    found = diff.read(DIFF.replace("-  greeting: Hello", "\x1b[31m-  greeting: Hello\x1b[0m"))
    assert found
    assert (found.title, found.added, found.removed, found.left_out) == ("ConfigMap shop/hello", 1, 1, 0)
    assert [kind for kind, _ in found.parts] == ["place", "same", "removed", "added", "same"]
    assert "\x1b" not in str(found.parts)
    assert diff.read("\n") is None


def test_long_diffs_are_cut_and_counted() -> None:
    long = "--- before\n+++ after\n" + "+line\n" * 1000
    found = diff.read(long)
    assert found
    assert (found.lines, found.left_out, found.added) == (diff.LINES_OF_OBJECT, 800, 1000)
    recorder = Recorder(lambda: 0.0)
    recorder.task("1", "many objects", "", "")
    recorder.diff("1", [long] * 100)
    recorder.result("1", Ended("a", Outcome.CHANGED))
    [task] = recorder.stages({})[0].tasks
    assert len(task.differences) == 100
    assert sum(one.lines for one in task.differences) == diff.LINES_OF_RUN


def test_a_step_of_the_playbook_is_named_by_its_longest_task() -> None:
    [step, *_] = run().stages[0].steps
    assert step.name == "Check inventory and machine, and lock the environment"
    assert replace(step, role="image").name == "image"

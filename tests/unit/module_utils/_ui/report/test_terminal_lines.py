# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines of a terminal: changes, the plan, progress and the summary."""

from __future__ import annotations

import random
import re
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import changes, lines
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.cause import cause, log
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.changes import Action, Change
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Ended, Outcome
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.screen import Screen
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.told import Telling

JOB = {"kind": "Job", "name": "a-0123abcd"}


@pytest.mark.parametrize(
    ("task", "result", "expected"),
    [
        ("Apply", {"objects": [{"kind": "Job", "name": n, "action": n} for n in ("updated", "kept", "unchanged")]}, "changed updated (Job)"),
        ("Apply", {"objects": [JOB | {"action": "deleted"}, JOB | {"name": "a-ffffffff", "action": "created"}]}, "changed a (Job)"),
        ("Apply", {"objects": [JOB | {"action": "deleted"}]}, "deleted a-0123abcd (Job)"),
        ("Build", {"built": ["shop"]}, "added shop (image)"),
        ("Ensure", {"statements": ["create database shop_db", "disable a"]}, "added shop_db (database) · changed database roles and rights"),
        ("Ensure", {"deliveries": [], "before": {"shop/db": "1"}, "after": {}}, "deleted db (Secret)"),
        ("Ensure", {"actions": [], "before": {"a": {}, "b": {"x": 1}}, "after": {"a": {"x": 1}, "b": {}}}, "deleted b · added a"),
        ("Write", {"files": ["a.yml"], "removed": ["b.yml"]}, "deleted b.yml · changed a.yml"),
        ("Ensure the kind cluster is present", {"actions": [], "before": {"nodes": 1}, "after": {"nodes": 3}}, "changed kind cluster"),
        ("Loop", {"results": [{"changed": True, "built": ["a"]}, {"changed": False, "built": ["b"]}]}, "added a (image)"),
        (
            "A foreign module",
            {"objects": 3, "removed": True, "actions": "x", "before": "text", "after": ["list"], "results": "text"},
            "",
        ),
        ("Attach the verdicts to the images", {}, "attached the verdicts to the images"),
    ],
)
def test_changes_are_named(task: str, result: dict[str, Any], expected: str) -> None:
    assert changes.line(changes.of_task(task, {"changed": True, **result})) == expected


@pytest.mark.parametrize(
    ("task", "expected"),
    [("Remove the registry", "deleted registry"), ("Drop it", 'deleted in the task "Drop it"')],
)
def test_a_task_deletes_whatever_its_name_is(task: str, expected: str) -> None:
    assert changes.line(changes.of_task(task, {"changed": True}, deletes=True)) == expected


def test_a_check_leaves_out_no_change() -> None:
    assert changes.line(changes.of_task("A foreign module", {"changed": True}), check_mode=True) == 'changed in the task "A foreign module"'


def test_a_plan_has_ten_lines_and_accounts_for_every_name() -> None:
    chance = random.Random(1)
    for _ in range(200):
        sizes = {action: chance.choice([0, 1, 3, 20, 150]) for action in Action}
        made = [Change(action, f"n{at}-{'x' * chance.randrange(60)}", "Service") for action, size in sizes.items() for at in range(size)]
        shown = changes.plan([*made, Change(Action.DELETED, "precious", "PersistentVolumeClaim")], complete=True)
        text = "\n".join(shown)
        assert len(shown) <= 10
        assert max(map(len, shown)) <= 160
        assert shown[0].startswith(f"Plan: {sizes[Action.ADDED]} to add, {sizes[Action.CHANGED]} to change, {sizes[Action.DELETED] + 1} to DELETE")
        assert shown[1].startswith("  DELETE  precious")
        assert text.count("(Service)") + sum(map(int, re.findall(r"and (\d+) more", text))) == len(made)


def silent_run(seconds: int, columns: int) -> list[str]:
    written: list[str] = []
    now = [0.0]
    screen = Screen(written.append, lambda: columns, lambda: now[0])
    screen.doing("compiling 漢字 " * 9)
    for now[0] in range(seconds):
        screen.tick()
    return written


def test_a_log_gets_few_lines_but_is_never_silent_for_long() -> None:
    times = [line.strip().partition("  ")[0] for line in silent_run(400, columns=0)]
    assert times == ["10 s", "30 s", "1 min 10 s", "2 min 30 s", "4 min 30 s", "6 min 30 s"]


def test_the_line_of_a_terminal_never_wraps() -> None:
    assert silent_run(2, columns=22) == ["\r\x1b[K    0 s  compiling …", "\r\x1b[K    1 s  compiling …"]


@pytest.mark.parametrize("number", [1, 3, 4, 200])
def test_the_summary_lists_the_changed_service_among_any_number(number: int) -> None:
    services = [{"name": f"s{at}", "url": f"https://s{at}/", "image": "r/s@sha256:" + "a" * 64} for at in range(number)]
    summary = {"environment": "local", "url": "https://s0/", "services": services, "stages": [], "notes": [], "next_steps": list("abcdef"), "namespace": "shop"}
    shown = lines.of_summary(summary, [Change(Action.CHANGED, f"s{number - 1}")], check_mode=False)
    assert len(shown) <= 8
    assert lines.of_summary(summary, [Change(Action.ADDED, "shop", "Namespace")], check_mode=False)[-1] == "  try: f"
    assert f"https://s{number - 1}/" in shown[2]


def test_a_message_loses_nothing() -> None:
    shown = lines.of_message("Show", {"msg": {"a": [{"b": 1, "c": "x\ny"}], "d": [], "e": {"f": None}}})
    assert [line[4:] for line in shown[1:]] == ["a:", "  - b: 1", "    c:", "      x", "      y", "d: []", "e:", "  f: null"]


def test_a_log_is_told_from_the_words_around_it() -> None:
    result = {"msg": "shop crashes\n  last log lines:\n    a = b[1]\n\n        ^^^^\n  next:  read it", "log": ["a = b[1]", "", "    ^^^^"]}
    ended = Ended("localhost", Outcome.FAILED, message=cause(result), log=log(result))
    assert ended.passages == ((False, "shop crashes\n  last log lines:"), (True, "a = b[1]\n\n    ^^^^"), (False, "next:  read it"))


def test_each_end_of_a_rollout_is_a_verdict() -> None:
    telling = Telling()
    ended, waiting = {"service": "a", "verdict": "good", "reason": "passed"}, {"service": "b", "weight": 25, "reason": "too few requests"}
    telling.record("slipway.platform.rollout", {"verdicts": [ended], "services": [waiting]})
    assert [(one.subject, one.verdict) for one in telling.told().judged] == [("b", "not yet"), ("a", "good")]
    telling.record_failure("slipway.platform.rollout", {"rejected": {"c": "r/c@sha256:1"}})
    assert [(one.subject, one.verdict) for one in telling.told().judged] == [("c", "bad")]

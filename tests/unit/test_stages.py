# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every play imports one of the preflights, and saves what it has changed."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest
from support.roles import trusted
from support.runs import PlaybookRun
from support.steps import brought_in
from support.tree import CHECKOUT, load_yaml

Task = dict[str, Any]

PLAYBOOKS = CHECKOUT / "playbooks"
FULL, END, RESULTS = "preflight/full.yml", "finalize/save_state.yml", "finalize/save_results.yml"
READ = "state/read_results.yml"
LOCKING = (FULL, *(f"preflight/{name}.yml" for name in ("promote", "rebuild", "rollback", "rollout", "stage")))
WITHOUT_LEASE = tuple(f"preflight/{name}.yml" for name in ("quick", "report", "settings", "teardown", "without_lease"))
PREFLIGHTS = (*LOCKING, *WITHOUT_LEASE)
SAVE_NO_STATE = {
    "build": "it may have no cluster yet, and the next stage saves the CA and the images",
    "rebuild": "the last step of backup_rebuild saves",
    **dict.fromkeys(("drain", "drill", "render", "verify"), "it changes no secret and no release"),
}
"""Stages that take the Lease, but do not end with saving the state."""
FILES = [path for path in sorted(PLAYBOOKS.glob("*.yml")) if path.name != "vars.yml"]
PLAYS = [(path, play) for path in FILES for play in load_yaml(path) if "hosts" in play]
STAGES = [stage for _, play in PLAYS if (stage := play.get("vars", {}).get("slipway_stage"))]
WITHOUT_ENVIRONMENT = {
    "Sign an attestation for the audit",
    "Write a new project",
    "Upgrade the generated files and the pins",
    "Build the ordered images",
    "Add dev, stage, prod and the pipelines",
    "Finish the failover",
    "Read the certificates of servers",
}
KEEP_NO_RESULT = {"render", "rollout", "teardown"}
"""Their roles leave no result that a later run could use."""
BEFORE_ANY_CHANGE = {
    "Stop if there is nothing to do",
    "Stop if there is nothing to change",
    "Stop in check mode",
    "Go straight to the release if nothing else has changed",  # only in a whole run, whose next stage saves
    "Stop if the environment sleeps, since it then has no rollout",
}
"""Tasks that may end a play without saving."""
OWN_STEPS = {READ, "checks/requirements.yml", "preflight/existing.yml", "preflight/inventory_only.yml"}
OWN_MODULES = {"preflight", "results", "results_info", "backup_state"}
READERS = re.compile(r"\w+_info|\w+_status|summary|aws_estimate|preflight|external_dns_records|promotion_(waiting|verdict)")


def module(task: Task) -> str:
    """Return the name of the task's module or role; empty for Ansible's own, such as debug."""
    if role := task.get("ansible.builtin.import_role") or task.get("ansible.builtin.include_role"):
        return f"role {role['name']}"
    return next((key.rpartition(".")[2] for key in task if key.startswith(("slipway.", "kubernetes.", "amazon."))), "")


def flat(tasks: list[Task]) -> Iterator[Task]:
    for task in tasks:
        if "block" in task:
            yield from flat([*task["block"], *task.get("rescue", ()), *task.get("always", ())])
        else:
            yield task


def own_tasks(play: Task) -> list[Task]:
    return list(flat([task for part in ("pre_tasks", "tasks", "post_tasks") for task in play.get(part, ())]))


def short(file: Path) -> str:
    return str(file.relative_to(PLAYBOOKS / "tasks"))


def steps(path: Path, tasks: list[Task], closed: tuple[str, ...] = ()) -> Iterator[tuple[str, Task]]:
    """Yield the files and the modules that the tasks may reach, in order. Stay out of the ``closed`` files."""
    for task in flat(tasks):
        files = brought_in(path, task)
        if not files:
            yield "end_play" if task.get("ansible.builtin.meta") == "end_play" else module(task), task
        for file in files:
            yield short(file), task
            if short(file) not in closed:
                yield from steps(file, load_yaml(file), closed)


def reached(stage: str) -> set[str]:
    [(path, play)] = [(path, play) for path, play in PLAYS if play.get("vars", {}).get("slipway_stage") == stage]
    return {name for name, _ in steps(path, own_tasks(play)) if name}


def faults(path: Path, play: Task) -> Iterator[str]:
    stage = play.get("vars", {}).get("slipway_stage")
    if not stage:
        yield "set slipway_stage in the play's vars"
        return
    found = [(name, task) for name, task in steps(path, own_tasks(play), (*PREFLIGHTS, END)) if name]
    names = [name for name, _ in found]
    preflight = next((name for name in names if name not in ("end_play", "preflight/one_host.yml")), "")
    if preflight not in PREFLIGHTS:
        yield f"import a preflight, such as tasks/{FULL}, before any module"
    elif preflight not in LOCKING:
        if END in names and stage != "teardown":  # it takes the Lease itself, and saves before it removes anything
            yield f"import tasks/{FULL}: without the Lease, a play may save what another run has half done"
    elif stage not in SAVE_NO_STATE:
        yield from _unsaved(found[names.index(preflight) :])
    in_files = [load_yaml(PLAYBOOKS / file) for file in play.get("vars_files", ())]
    if preflight in LOCKING and not any("__if_asleep" in variables for variables in (play["vars"], *in_files)):
        yield "set __if_asleep in the play's vars: wakes, stops or goes on"
    yield from _own_ways(path, play)
    yield from _forgotten_results(path, play, stage)


def _unsaved(found: list[tuple[str, Task]]) -> Iterator[str]:
    last = max((index for index, (name, _) in enumerate(found) if name == END), default=None)
    if last is None:
        yield f"import tasks/{END} after the last change, or add the stage to SAVE_NO_STATE"
        return
    for name, task in found[last:]:
        harmless = name.endswith(".yml") or name == "end_play" or READERS.fullmatch(name)
        if not harmless and task.get("changed_when") is not False:  # such a task writes only a report
            yield f"move «{task['name']}» before tasks/{END}, which must save its change"
    for (before, _), (name, task) in itertools.pairwise(found[:last]):
        if name == "end_play" and before != END and task["name"] not in BEFORE_ANY_CHANGE:
            yield f"import tasks/{END} before «{task['name']}», or add it to BEFORE_ANY_CHANGE"


def _own_ways(path: Path, play: Task) -> Iterator[str]:
    for task in own_tasks(play):
        if OWN_STEPS.intersection(map(short, brought_in(path, task))) or module(task) in OWN_MODULES:
            yield f"remove «{task['name']}», and import the file of tasks/preflight or tasks/finalize that has it"


def _forgotten_results(path: Path, play: Task, stage: str) -> Iterator[str]:
    names = [name for name, _ in steps(path, own_tasks(play))]
    roles = [index for index, name in enumerate(names) if name.startswith("role ")]
    if not roles or stage in KEEP_NO_RESULT:
        return
    if "slipway_results" not in play["vars"] or RESULTS not in names[roles[-1] :]:
        yield f"list the results of its roles in slipway_results, and import tasks/{RESULTS} after them"


def test_every_play_has_a_preflight_and_saves_its_changes() -> None:
    plays = [(path, play) for path, play in PLAYS if play["name"] not in WITHOUT_ENVIRONMENT]
    found = [f"playbooks/{path.name}: {fault}" for path, play in plays for fault in faults(path, play)]
    assert not found, "\n".join(found)
    assert len(set(STAGES)) == len(plays), "each play has a name of its own"


@pytest.mark.parametrize(
    ("at", "task", "fix"),
    [
        (0, None, "import a preflight"),
        (-1, None, f"import tasks/{END}"),
        (0, {"slipway.platform.lease": {}}, "import a preflight"),
        (0, {"ansible.builtin.import_tasks": "tasks/preflight/quick.yml"}, f"import tasks/{FULL}"),
        (99, {"slipway.platform.k8s_apply": {}}, f"move «New» before tasks/{END}"),
        (-1, {"ansible.builtin.meta": "end_play"}, f"import tasks/{END} before «New»"),
        (1, {"ansible.builtin.import_tasks": f"tasks/{READ}"}, "remove «New»"),
        (1, {"slipway.platform.backup_state": {}}, "remove «New»"),
        (1, {"ansible.builtin.import_tasks": "tasks/postgres.yml"}, "list the results of its roles"),
    ],
)
def test_a_play_that_goes_its_own_way_is_told_the_fix(at: int, task: Task | None, fix: str) -> None:
    path = PLAYBOOKS / "rotate.yml"
    [play] = deepcopy(load_yaml(path))
    tasks = own_tasks(play)
    if task:
        tasks.insert(at, {"name": "New", **task})
    else:
        del tasks[at]
    [fault] = faults(path, {"vars": play["vars"], "tasks": tasks})
    assert fault.startswith(fix)


def test_every_play_learns_of_the_sleep() -> None:
    """The results say that the environment sleeps, and lease.yml wakes it. A failover goes on with a rebuild."""
    outside = {stage for stage in STAGES if READ not in reached(stage)}
    assert outside <= {"access", "failover"}, "import a preflight that reads the results"


def test_a_verb_that_only_reads_takes_no_lease_and_saves_nothing() -> None:
    for stage in ("status", "costs", "waiting"):
        modules = [name for name in reached(stage) if not name.endswith(".yml")]
        assert [name for name in modules if not READERS.fullmatch(name)] == [], stage


@pytest.mark.parametrize(
    ("playbook", "applies", "pulls"),
    [("backup", True, True), ("deploy", True, False), ("teardown", True, False)]
    + [(playbook, False, False) for playbook in ("promote", "rollback", "rollout", "guests")],
)
def test_a_store_that_is_away_fails_only_some_runs(playbook: str, applies: bool, pulls: bool) -> None:
    [task] = load_yaml(PLAYBOOKS / "tasks" / END)
    required = trusted(task["slipway.platform.backup_state"]["required"])
    runs = [PlaybookRun(playbook, slipway_tree=tree) for tree in ({}, {"path": "config"})]
    assert [run.in_first_play().evaluated(required) for run in runs] == [applies, pulls]


@pytest.mark.parametrize(
    ("playbook", "warns"),
    [("build", True), ("promote", True), ("secret", False), ("backup", False)],
)
def test_only_a_run_that_applies_score_yaml_repeats_its_warnings(playbook: str, warns: bool) -> None:
    assert PlaybookRun(playbook).option("score_info", "warn") is warns


def test_the_environment_is_the_same_in_every_playbook() -> None:
    playbooks = ("site", "build", "promote", "rollback", "rebuild", "render", "status", "teardown")
    first, *others = (PlaybookRun(playbook, "prod").in_first_play().of("slipway") for playbook in playbooks)
    assert others == [first] * len(others)

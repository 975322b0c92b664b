# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runner of the tests: it finds the changes, resumes, measures, keeps its time limit, and loses no failure."""

from __future__ import annotations

import os
import random
import re
import runpy
import subprocess
import sys
import time
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from support import go, slow
from support.playbooks import ansible_playbook
from tiers import changes, costs, process, results, schedule, suites
from tiers.selection import Selection

ROLES = ["db", "db_aws", "web", "cache", "queue"]
FILES = [f"roles/{role}/{name}" for role in ROLES for name in ("tasks/main.yml", "vars/main.yml")] + ["core/a.py", "README.md"]
SEEDS = range(200)


def document(chance):
    rows = {}
    for number in range(chance.randint(1, 12)):
        kind = {"scenario": f"s{number}", "env": chance.choice([{}, {}, {"IMAGE": "build"}])} if chance.random() < 0.6 else {"command": f"run {number}"}
        rows[f"s{number}"] = kind | {
            "runs": [f"roles/{role}" for role in chance.sample(ROLES, 2)],
            "cost": chance.choice([30, 80, 80, 400, 2000]),
            "fresh": chance.choice([0, 0, 1200]),
        }
    quick = {"first": {"command": "run first", "cost": 1100, "fresh": 800}}
    return {"cluster": 130, "quick": quick, "shared": ["core"], "suites": rows}


def names(found):
    return [suite.name for suite in found]


def selection(given, texts=None):
    return Selection(suites.parse(given), texts or dict.fromkeys(FILES, ""), {})


# --- selection; test_tiers_selection.py follows the code


def test_a_change_selects_the_rows_that_name_it_cheapest_first():
    for chance in map(random.Random, SEEDS):
        given, changed = document(chance), chance.sample(FILES, chance.randint(0, 3))
        rows, roles = given["suites"], {"/".join(path.split("/")[:2]) for path in changed}
        selected = selection(given).selected(changed)
        assert set(names(selected)) == {name for name, row in rows.items() if roles & {*row["runs"], "core/a.py"}}
        totals = [rows[name]["cost"] + rows[name]["fresh"] + 130 * ("scenario" in rows[name]) for name in names(selected)]
        assert totals == sorted(totals)
        assert selection(given | {"suites": dict(reversed(rows.items()))}).selected(changed[::-1]) == selected


@pytest.mark.parametrize(
    "row",
    [
        {"command": "a", "cost": 1, "path": []},
        {"command": "a", "scenario": "a", "cost": 1},
        {"cost": 1},
        {"command": "a"},
        {"command": "make a", "cleanup": "b", "cost": 1, "steps": {"one": 1}, "always": "two"},
        {"command": "make a", "cost": 1, "steps": {"one": 1}, "always": "one"},
    ],
)
def test_a_mistyped_row_is_refused(row):
    with pytest.raises(ValueError, match=r"tests/suites\.yml, odd: "):
        suites.parse(document(random.Random(0)) | {"suites": {"odd": row}})


def test_a_name_selects_its_row_or_else_all_its_parts():
    table = suites.load()
    assert names(table.named(["unit", "postgres", "unit"])) == ["unit", "postgres"]
    rehearsals = ["rehearsal-audit", "rehearsal-company", "rehearsal-prod"]
    assert sorted(names(table.named(["rehearsal", "rehearsal-audit"]))) == rehearsals
    assert sorted(names(table.named(["rollouts"]))) == ["rollouts-aws", "rollouts-commands", "rollouts-faults"]
    with pytest.raises(ValueError, match="there is no suite roll; there are: amqp"):
        table.named(["unit", "roll"])


def git(folder, *arguments, hour=0):
    who = {f"GIT_{role}_{key}": value for role in ("AUTHOR", "COMMITTER") for key, value in (("NAME", "test"), ("EMAIL", "test@example.org"))}
    environ = os.environ | who | {"GIT_COMMITTER_DATE": f"{1_700_000_000 + hour * 3600} +0000", "GIT_CONFIG_GLOBAL": os.devnull}
    subprocess.run(["git", *arguments], cwd=folder, env=environ, capture_output=True, check=True)


def commit(folder, name, hour):
    (folder / name).write_text(str(hour))
    git(folder, "add", ".")
    git(folder, "commit", "--message", name, hour=hour)


@pytest.fixture
def origin(tmp_path):
    git(tmp_path, "init", "origin")
    for name, hour in (("first", 0), ("old", 10), ("recent ü", 20), ("last", 22)):
        commit(tmp_path / "origin", name, hour)
    return tmp_path / "origin"


def test_changes_are_the_own_work_or_else_the_recent_commits(origin, tmp_path):
    git(tmp_path, "clone", origin, "clone")
    clone = tmp_path / "clone"
    assert changes.changed(origin).paths == changes.changed(clone).paths == ["last", "recent ü"]
    assert changes.changed(clone, "HEAD~3").paths == ["last", "recent ü", "old"]
    (clone / "first").write_text("edited")
    (clone / "new").touch()
    assert changes.changed(clone).paths == ["first", "new"]
    git(clone, "mv", "old", "moved")
    commit(clone, "mine", 23)
    assert set(changes.changed(clone).paths) == {"first", "new", "old", "moved", "mine"}
    with pytest.raises(ValueError, match="no commit nowhere"):
        changes.changed(clone, "nowhere")


def test_reading_the_changes_leaves_gits_index_alone(origin):
    os.utime(origin / "first", (1, 1))
    index = (origin / ".git/index").read_bytes()
    assert "first" not in changes.changed(origin).paths
    assert (origin / ".git/index").read_bytes() == index


def test_without_history_every_file_counts_as_changed(origin, tmp_path, monkeypatch):
    git(tmp_path, "clone", "--depth=1", origin.as_uri(), "shallow")
    (origin / "unpacked").mkdir()
    (origin / "unpacked/only").touch()
    found = changes.changed(tmp_path / "shallow")
    assert (found.paths, "too little git history" in found.basis) == (["first", "last", "old", "recent ü"], True)
    assert changes.changed(origin / "unpacked").paths == ["only"]
    monkeypatch.setenv("PATH", "")
    assert changes.changed(tmp_path / "shallow") == found


@pytest.mark.parametrize(("start", "expected"), [(lambda: git(), False), (lambda: [ansible_playbook() for _ in ()], True), (lambda: go.program(), True)])
def test_slow_follows_the_names_in_a_test(start, expected):
    assert slow.reaches_a_starter(start) == expected


# --- resuming


def test_a_pass_counts_until_a_file_of_the_suite_changes(tmp_path):
    for seed in SEEDS[:40]:
        chance = random.Random(seed)
        given = document(chance)
        table, texts = suites.parse(given), dict.fromkeys(FILES, "before")
        record = schedule.Record(tmp_path / str(seed), selection(given, texts).fingerprints(table.suites))
        ends = {suite.name: chance.choice([{"passed": 1}, {"passed": 1}, {"failed": ["a"]}, {"left_out": "stopped"}]) for suite in table.suites}
        for suite in table.suites:
            if "failed" in ends[suite.name]:
                record.keep(schedule.Outcome(suite, passed=1))  # in an earlier run
            record.keep(schedule.Outcome(suite, **ends[suite.name]))
        path = chance.choice(FILES)
        after = chance.choice([texts | {path: "after"}, texts | {f"{path}.new": "before"}, {name: "before" for name in FILES if name != path}])
        record = schedule.Record(record.folder, selection(given, after).fingerprints(table.suites))
        for suite in table.suites:
            touched = path.startswith(("core/", *(f"{role}/" for role in given["suites"][suite.name]["runs"])))
            assert record.has_passed(suite) == ("passed" in ends[suite.name] and not touched), seed


# --- costs

TABLE = """# The head.
cluster: 130
quick:
  first:
    command: run first
    cost: 1 # starts a server
suites:
  a: {scenario: a, cost: 2, fresh: 400} # compiles
  b: {scenario: b, cost: 3}
  broken: {command: fail, cost: 4}

  old:
    cost: 5 # measured
    command: fail
  walk:
    command: make walk
    cleanup: leave
    cost: 6
    always: one
    steps:
      one: 7
      two: 8
"""
MEASURED = """# The head.
cluster: 130
quick:
  first:
    command: run first
    cost: 1000 # measured; starts a server
suites:
  a: {scenario: a, cost: 70, fresh: 400} # measured; compiles
  b: {scenario: b, cost: 170} # measured
  broken: {command: fail, cost: 4}

  old:
    cost: 5 # measured
    command: fail
  walk:
    command: make walk
    cleanup: leave
    cost: 40 # measured
    always: one
    steps:
      one: 11 # measured
      two: 22 # measured
"""


def test_the_costs_of_passes_go_into_the_table_without_those_of_the_cluster(tmp_path):
    takes, spent = {"first": 1000, "a": 70, "b": 300, "walk-one": 11, "walk-two": 22}, []

    def run(suite, command, seconds):
        spent.append(40 if command == suite.cleanup else takes.get(suite.name, 9))
        return int(command == "fail"), ""

    table = suites.parse(yaml.safe_load(TABLE))
    record = schedule.Record(tmp_path, {suite.name: "files" for suite in (*table.quick, *table.suites)})
    (walk,) = (suite for suite in table.suites if suite.steps)
    for outcome in schedule.run([*table.quick, *table.by_priority(table.suites)], schedule.Machine(run, float, lambda: sum(spent))):
        assert record.has_passed(walk) == (outcome.suite.name not in names([*table.quick, *walk.steps])), "a row passes with its last step"
        record.keep(outcome)
    record.keep(schedule.Outcome(walk.steps[0], failed=["later"]))
    text, told = costs.written(TABLE, record.costs() | {"gone": 1})
    assert (text, told[-1].rpartition(": ")[2], record.has_passed(walk)) == (MEASURED, "broken", False)
    assert costs.written(text, record.costs())[0] == text


# --- the time limit


class Machine:
    """Suites take between a third and three times their estimate, and some fail."""

    def __init__(self, chance):
        self.chance, self.now, self.cluster, self.created, self.statuses = chance, 0.0, None, 0, {}

    def run(self, suite, command, seconds):
        if command == suite.cleanup:
            self.now, self.cluster = self.now + 60, None
            return 0, ""
        assert self.cluster is None or (suite.cluster and self.cluster == suite.env), "a cluster of another suite stands"
        estimate = (suite.cost + suite.fresh + (suite.cluster if self.cluster is None else 0)) / schedule.BUSY_CORES
        assert suite.quick or estimate <= seconds + 1e-6, "it can't end in time"
        if suite.cluster and self.cluster is None:
            self.cluster, self.created = suite.env, self.created + 1
        takes = estimate * self.chance.uniform(0.3, 3)
        self.now += min(takes, seconds + process.GRACE)
        self.statuses[suite.name] = None if takes > seconds else self.chance.choice([0, 0, 0, 1])
        return self.statuses[suite.name], ""

    def outcomes(self, planned, *seconds):
        return list(schedule.run(planned, schedule.Machine(self.run, lambda: self.now, lambda: 2 * self.now), *seconds))


def test_a_run_keeps_its_limit_and_reports_every_suite_truly():
    seen = set()
    for chance in map(random.Random, SEEDS):
        table, machine = suites.parse(document(chance)), Machine(chance)
        planned = schedule.plan([*table.quick, *table.suites], 2700)
        outcomes = machine.outcomes(planned, 2700)
        assert (machine.now <= 2700, machine.cluster) == (True, None)
        assert [outcome.suite for outcome in outcomes] == planned
        assert list(machine.statuses) == [name for name in names([*table.quick, *table.suites]) if name in machine.statuses]
        for number, suite in enumerate(planned):
            ends = sum(each.seconds for each in outcomes[:number]) + schedule.duration(suite, None)
            assert suite.name in machine.statuses or ends > 2700 - schedule.RESERVE
        for outcome in outcomes:
            status = machine.statuses.get(outcome.suite.name, "not started")
            expected = "passed" if status == 0 else "failed" if status == 1 or outcome.suite.quick else "left_out"
            assert [name for name in ("passed", "failed", "left_out") if getattr(outcome, name)] == [expected]
            assert outcome.busy == pytest.approx(2 * outcome.seconds)
            seen.add((status, expected))
    assert seen == {(0, "passed"), (1, "failed"), (None, "failed"), (None, "left_out"), ("not started", "left_out")}


def test_the_plan_ends_with_the_last_suite_that_fits():
    first, scenario = suites.Suite("first", "a", 1500, 900, quick=True), suites.Suite("s", "b", 300, 150, cluster=150)
    each = schedule.duration(scenario, None)
    two = schedule.RESERVE + schedule.duration(first, None) + each
    assert [len(schedule.plan([first, *[scenario] * 9], seconds)) for seconds in (10, two - 1, two, two + each, 9999)] == [1, 1, 2, 3, 10]


def test_steps_run_in_order_on_one_cluster_and_the_other_suites_get_the_rest():
    seen = set()
    for chance in map(random.Random, SEEDS):
        given, machine, seconds = document(chance), Machine(chance), chance.choice([2000, 4800, 9000])
        parts = {name: chance.choice([100, 400, 1500]) for name in "abcde"}
        given["suites"]["walk"] = {"command": "make walk", "cleanup": "leave", "env": {"OF": "walk"}, "cost": 90, "steps": parts, "always": "b"}
        table = suites.parse(given)
        planned = schedule.plan([*table.quick, *table.by_priority(selection(given).selected(chance.sample(FILES, 3)))], seconds)
        steps = [name for name in names(planned) if name.startswith("walk")]
        assert names(planned)[1 : len(steps) + 1] == [f"walk-{name}" for name in parts]
        outcomes = {outcome.suite.name: outcome for outcome in machine.outcomes(planned, seconds)}
        assert (list(outcomes), machine.cluster) == (names(planned), None)
        for before, name in pairwise(steps):
            if name in machine.statuses:
                assert machine.statuses[before] == 0
            else:
                failed = any(machine.statuses.get(each, 0) != 0 for each in steps)
                assert outcomes[name].left_out == (schedule.NO_BASIS if failed else schedule.NO_TIME)
                assert failed or name != "walk-b"
                seen.add((outcomes[name].left_out, "s0" in machine.statuses))
    assert seen >= {(schedule.NO_BASIS, True), (schedule.NO_TIME, True)}


def test_the_selected_suites_come_before_the_others():
    for chance in map(random.Random, SEEDS):
        given = document(chance)
        given["suites"]["node"] = {"command": "run node", "only": ["image"], "cost": 1}
        table = suites.parse(given)
        selected, rows = chance.sample(table.suites, 2), given["suites"].keys() - {"node"}
        ordered = table.by_priority(selected)
        assert sorted(names(ordered)) == sorted(rows | set(names(selected)))
        assert ordered[:2] == selected
        fitting = [each for each in ordered if schedule.duration(each, None) <= 500]
        first = schedule.plan(ordered, schedule.RESERVE + 500)[:1]
        assert first == fitting[:1], "a suite that is too long has kept the next ones out"


def test_repeated_calls_of_test_changed_go_on_and_name_what_they_do_not_run(tmp_path, monkeypatch, capsys):
    script = runpy.run_path(str(suites.CHECKOUT / "scripts/test.py"))
    costs = {"a": 900, "b": 1000, "c": 1100, "long": 2200}
    rows = {name: {"command": "run", "reads": ["core"], "cost": cost} for name, cost in costs.items()}
    monkeypatch.setattr(suites, "load", lambda: suites.parse({"quick": {}, "suites": rows}))
    monkeypatch.setattr(changes, "contents", lambda _: ({"core/a.py": ""}, {}))
    monkeypatch.setattr(changes, "changed", lambda *_: changes.Changes(["core/a.py"], "a change"))
    monkeypatch.setattr(process, "run", lambda *_: (0, ""))
    monkeypatch.setitem(script["main"].__globals__, "STATE", tmp_path)
    monkeypatch.setitem(script["main"].__globals__, "CHECKOUT", tmp_path)

    def call(*words):
        assert script["main"](script["options"]().parse_args(["--tier=changed", *words])) == 0
        said = capsys.readouterr().out
        return re.findall(r"^(\w+) +about", said, re.MULTILINE), re.findall(r"(\w+) +left out: not run", said)

    assert call("--list", "--all") == (list(costs), [])
    assert [call() for _ in range(3)] == [(["a", "b"], ["c", "long"]), (["c"], ["long"]), ([], ["long"])]


@pytest.mark.parametrize(
    ("words", "ran", "status", "verdict"),
    [
        ([], ["unit"], 0, "1 passed, 0 failed, 2 skipped for lack of a cluster"),
        (["--no-skip"], ["unit"], 1, "1 passed, 2 failed"),
        (["role"], [], 1, "0 passed, 0 failed, 1 skipped for lack of a cluster"),
    ],
)
def test_a_machine_without_a_cluster_hears_so_first(tmp_path, monkeypatch, capsys, words, ran, status, verdict):
    script, commands = runpy.run_path(str(suites.CHECKOUT / "scripts/test.py")), []
    rows = {"unit": {"command": "unit"}, "role": {"scenario": "role"}, "own": {"command": "own", "cleanup": "remove"}}
    table = {"cluster": 1, "quick": {name: row | {"cost": 1} for name, row in rows.items()}, "suites": {}}
    monkeypatch.setattr(suites, "load", lambda: suites.parse(table))
    monkeypatch.setattr(changes, "contents", lambda _: ({}, {}))
    monkeypatch.setattr(process, "run", lambda command, *_: commands.append(command) or (0, ""))
    monkeypatch.setattr(script["machine"], "obstacles_to_clusters", lambda: ["this user is not root"])
    monkeypatch.setitem(script["main"].__globals__, "STATE", tmp_path)
    monkeypatch.setitem(script["main"].__globals__, "CHECKOUT", tmp_path)
    assert (script["main"](script["options"]().parse_args(words)), commands) == (status, ran)
    first, cause, *summary, last = capsys.readouterr().out.splitlines()
    assert (first, cause, last) == ("No cluster can start on this machine:", "- this user is not root", verdict)
    assert any("no cluster can start: this user is not root" in line for line in summary)


def test_each_kind_of_cluster_is_created_once():
    for chance in map(random.Random, SEEDS):
        given, commands = document(chance), []
        given["suites"] |= {name: {"command": "run", "cleanup": "leave", "cluster": 200, "cost": chance.randint(1, 3000)} for name in "abc"}
        rows = suites.parse(given).suites
        machine = schedule.Machine(lambda suite, command, seconds, commands=commands: (commands.append(command == suite.cleanup) or 0, ""), float, float)
        assert sorted(each.suite.name for each in schedule.run(schedule.together(rows), machine)) == sorted(names(rows))
        assert sum(commands) == len({(row.cleanup, *row.env) for row in rows if row.cluster})


def test_a_suite_that_no_longer_fits_leaves_its_time_to_the_next():
    machine = schedule.Machine(lambda suite, command, seconds: (0, ""), float, float)
    outcomes = schedule.run([suites.Suite("long", "a", 9000), suites.Suite("short", "b", 10)], machine, 1000)
    assert [(each.passed, each.left_out) for each in outcomes] == [(0, schedule.NO_TIME), (1, "")]


def test_the_steps_in_the_table_are_those_of_the_path():
    shop, row = (suite for suite in suites.load().suites if suite.steps)
    tests = re.findall(r"^def (test_\w+)", (suites.CHECKOUT / "tests/path/test_path.py").read_text(), re.MULTILINE)
    assert re.findall(r'-k (\w+)"', " ".join([*(step.command for step in row.steps), row.cleanup])) == tests
    assert [step.name for step in row.steps if step.quick] == ["path-creation", "path-approvals"]
    source = (suites.CHECKOUT / "tests/sample_apps/test_shop.py").read_text()
    tests = re.findall(r"^def (test_\w+)", source, re.MULTILINE)
    assert [re.findall(r'-k (\w+)"', step.command) for step in shop.steps if step.quick] == [tests[:1], tests[1:2]]


def test_scenarios_share_a_cluster_until_one_fails():
    for chance in map(random.Random, SEEDS[:20]):
        machine = Machine(chance)
        outcomes = machine.outcomes([suites.Suite(f"s{number}", "test", 50, cleanup="destroy", cluster=130) for number in range(6)])
        assert machine.created == 1 + sum(bool(outcome.failed) for outcome in outcomes[:-1])


def test_a_scenario_that_runs_alone_neither_finds_nor_leaves_a_cluster():
    for chance in map(random.Random, SEEDS[:20]):
        rows = {f"s{number}": {"scenario": f"s{number}", "cost": chance.randint(1, 3000), "alone": number < 2} for number in range(6)}
        commands = []
        machine = schedule.Machine(lambda suite, command, seconds, commands=commands: (commands.append(command.split()[-1]) or 0, ""), float, float)
        list(schedule.run(schedule.together(suites.parse({"cluster": 130, "quick": {}, "suites": rows}).suites), machine))
        clusters = sorted(sorted(each.split()) for each in " ".join(commands).split("destroy"))
        assert clusters == [[], ["s0"], ["s1"], ["s2", "s3", "s4", "s5"]]


def test_leftovers_fail_a_scenario():
    machine = schedule.Machine(lambda suite, command, seconds: (int(command == "destroy"), ""), float, float)
    (outcome,) = schedule.run([suites.Suite("s", "test", 50, cleanup="destroy", cluster=130)], machine)
    assert outcome.failed == ["the cleanup failed; repeat it: destroy"]


def has_ended(pid):
    try:
        return ") Z " in Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return True


def test_a_stop_ends_processes_that_hide_or_refuse(tmp_path, monkeypatch):
    log = tmp_path / "log"
    # The time is over as soon as all processes have said their numbers.
    monkeypatch.setattr(process.time, "monotonic", lambda: 100 * (log.exists() and len(log.read_text().split()) == 3))
    command = "trap '' INT; setsid sleep 600 & echo $!; (sleep 600 & echo $!); echo $$; sleep 600"
    status, output = process.run(command, tmp_path, {}, log, seconds=1, grace=0.05)
    monkeypatch.undo()
    deadline = time.monotonic() + 30
    while not all(map(has_ended, output.split())):
        assert time.monotonic() < deadline
        time.sleep(0.01)
    assert (status, len(output.split())) == (None, 3)


def test_a_command_gets_its_variables_but_not_those_of_make(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("ARGS", "--again")
    assert process.run('echo "$ARGS$OWN" >&2; exit 3', tmp_path, {"OWN": "a"}, tmp_path / "log", 60) == (3, "a\n")
    assert capsys.readouterr().out == "a\n"


# --- results

PYTEST = """...
FAILED tests/a.py::test_a[two words] - assert 1 == 2
FAILED tests/b.py::test_b
ERROR tests/c.py - ImportError
2 failed, 10 passed, 1 error in 0.10s
"""


@pytest.mark.parametrize(
    ("output", "status", "expected"),
    [
        ("...\n12 passed, 1 skipped in 0.10s\n", 0, (12, [])),
        ("=== 3 passed in 61.00s (0:01:01) ===\nPLAY RECAP\n=== 4 passed in 1.00s ===\nPLAY RECAP\n", 0, (7, [])),
        (PYTEST, 1, (10, ["tests/a.py::test_a[two words]", "tests/b.py::test_b", "tests/c.py"])),
        ("3 passed in 0.10s\nfatal: teardown\n", 2, (3, ["ended with status 2"])),
        ("INTERNALERROR\n", 3, (0, ["ended with status 3"])),
        ("lint: 8 checks passed\n", 0, (8, [])),
        ("...\nlint: failed: ruff mypy\n", 1, (0, ["ruff", "mypy"])),
        ("FAILED - RETRYING: [localhost]: Wait\n", 0, (1, [])),
        ("FAILED - RETRYING: [localhost]: Wait\nERROR    kind: verify failed\n", 1, (0, ["ended with status 1"])),
    ],
)
def test_results_are_counted_and_no_failure_is_lost(output, status, expected):
    assert results.count(output, status) == expected


@pytest.mark.parametrize("passing", [0, 1])
def test_skipped_tests_are_named_and_are_no_pass(tmp_path, passing):
    bodies = ["pytest.skip('no: image')"] * 2 + ["pass"] * passing
    (tmp_path / "test_a.py").write_text("import pytest\n" + "".join(f"def test_{number}(): {body}\n" for number, body in enumerate(bodies)))
    suite, record = suites.Suite("a", f"{sys.executable} -m pytest -q -ra", 1), schedule.Record(tmp_path, {"a": "files"})
    machine = schedule.Machine(lambda suite, command, seconds: process.run(command, tmp_path, {}, tmp_path / "log", 60), float, float)
    (outcome,) = schedule.run([suite], machine)
    record.keep(outcome)
    assert (outcome.passed, record.has_passed(suite), len(record.costs())) == (passing,) * 3
    assert (outcome.reasons if passing else [outcome.left_out]) == ["2 skipped: no: image"]


FAILED_TASK = """
TASK [Call every service] ******
ok: [localhost]

TASK [Wait for the last request] ******
[ERROR]: Task failed: Module failed: non-zero return code
fatal: [localhost]: FAILED! =>
    changed: false
    msg: non-zero return code
    stderr: {stderr}
    stdout: |-
        {long}
        90 requests, 3 failed
    stdout_lines: <omitted>

PLAY RECAP ******
"""


@pytest.mark.parametrize(
    ("stderr", "printed"),
    [("''", ["x" * 300, "90 requests, 3 failed"]), ("|-\n        a\n        b\n        c\n        d\n        refused", ["b", "c", "d", "refused"])],
)
def test_the_summary_gives_the_last_reasons_of_a_failure(stderr: str, printed: list[str]) -> None:
    found = results.reasons("E   assert 1 == 2\n" * 20 + FAILED_TASK.format(stderr=stderr, long="x" * 400))
    assert found[-len(printed) - 1 :] == ["Wait for the last request:", *printed]
    assert len(found) == 12

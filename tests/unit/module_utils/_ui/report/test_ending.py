# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of a verb, the width of its lines, and its JSON document."""

import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import document, ending, fit, lines
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.ending import Ended
from support import output
from support.schema import check_published
from support.tree import CHECKOUT

PROD = Started(CHECKOUT, CHECKOUT, ["inventories/prod"])
COMMANDS = (
    "./slipway local-prod promote v1.0.0 --candidate v1.0.0-rc.1 --service hello",
    "./slipway prod reject registry.example.com/shop:v1 --reason 'loses orders, and money; at night'",
    "ansible-playbook playbooks/approve.yml -i prod -e version=v1.4.0 -e signer=ada",
    "/home/ada/shop/.slipway/local/bin/kubectl --kubeconfig=/home/ada/kubeconfig get secret front",
    "curl --cacert /home/ada/shop/.slipway/local/tls/ca.crt https://hello.localhost:8443/",
    "https://observe.localhost:8443/select/vmui/?query=a-b-c-d-e-f-g-h-i-j-k-l-m-n-o-p",
)


def words(chance, most):
    return " ".join("x" * chance.randint(1, 9) for _ in range(chance.randint(1, most)))


@pytest.mark.parametrize("width", [40, 60, 80, 132])
def test_sentences_fit_and_commands_stay_whole(width):
    chance = random.Random(width)
    for command in COMMANDS * 10:
        line = f"{' ' * chance.choice([0, 2, 4])}{words(chance, 30)}: {command}" + chance.choice(["", f"; {words(chance, 20)}"])
        shown = fit.lines([line], width)
        assert " ".join(shown).split() == line.split()
        assert [each for each in shown if command in each]
        assert all(len(each) <= width or command in each for each in shown), shown
        assert fit.lines([line], 0) == [line]


@pytest.mark.parametrize("before", ["19 s", "`make it`", "2027-01-02 01:21 UTC"])
def test_no_line_begins_with_the_punctuation_of_the_line_before(before):
    for filler in range(1, 40):
        shown = fit.lines([f"{'x' * filler} {before}; and some further words that fill the line"], 40)
        assert [line for line in shown if line.strip().startswith(";")] == []


@pytest.mark.parametrize("width", [60, 80, 100])
def test_tables_fit_and_keep_every_cell(width):
    chance = random.Random(width)
    for _ in range(40):
        sizes = [chance.randint(4, 20) for _ in range(chance.randint(1, 8))]
        rows = [[f"{row}c{at}".ljust(size, "_") for at, size in enumerate(sizes)] + [words(chance, 25)] for row in "abc"]
        given = [f"  {line}" for line in table.lines((), rows)]
        shown = fit.lines(["A heading:", *given, "The end."], width)
        assert max(map(len, shown)) <= width, shown
        assert {cell for row in rows for cell in row[:-1]} <= set(" ".join(shown).split())
        assert "".join(shown).count("x") == "".join(given).count("x")
        assert (shown[0], shown[-1]) == ("A heading:", "The end.")


def test_each_part_of_a_wide_table_names_its_rows():
    head = ("environment", "service", "version", "digest", "since", "by", "as intended", "pods", "healthy")
    rows = [("prod", name, "v1.1.0", "sha256:c99dbbf0e12e", "2027-01-02T01:18:00Z", "ada", "yes", "2 yes", "no") for name in "ab"]
    shown = [re.split(" {2,}", line) for line in fit.lines(table.lines(head, rows), 80)]
    assert [cells[:2] for cells in shown if cells != [""]] == [
        ["environment", "service"],
        ["prod", "a"],
        ["prod", "b"],
    ] * 2
    assert (shown[4][-1], shown[-1][-1]) == ("healthy", "no")


def test_two_tables_in_a_row_keep_their_own_columns():
    given = [
        "  in all     21 objects",
        "  soak          not yet  has run in stage for 34 s of 2 min; done at 2027-01-02 01:21 UTC",
    ]
    assert fit.lines(given, 80)[2] == " " * 25 + "2027-01-02 01:21 UTC"


def test_settings_to_paste_are_not_wrapped():
    line = "  resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}"
    assert fit.lines([line], 40) == [line]


def last(run):
    return [*ending.result(run), *ending.following(run, PROD.cli_prefix(), PROD.command)]


APPROVED = {"promotion_statement": {"follows": {"playbook": "approve", "variables": {"version": "v1", "signer": "bob"}}}}
ASLEEP = {"environment_status": {"versions": {"as_intended": "yes", "healthy": "asleep"}}}


@pytest.mark.parametrize(
    ("run", "said"),
    [
        (Ended("rollback", {}, 3, True), "Done, with 3 changes.|Next: ./slipway prod status"),
        (Ended("sleep", {}), "Done; nothing was changed.|Next: ./slipway prod wake"),
        (Ended("site", {"summary": {}}, noted=True), "Done; only records were changed."),
        (Ended("approve", APPROVED, 1), "Done, with 1 change.|Next: ./slipway prod approve v1 --signer bob"),
        (Ended("promote", {"promotion_plan": {"outcome": "deny"}}, waits=True), ""),
        (Ended("promote", {"promotion_plan": {"outcome": "allow"}}, 2, waits=True), "Paused, with 2 changes."),
        (Ended("site", {}, 2, failed=True), "Stopped, with 2 changes before the failure."),
        (Ended("wake", {}, check_mode=True), ""),
        (
            Ended("wake", {}, check_mode=True, foretold="./slipway prod wake"),
            "This was a check; nothing was changed.|Next: ./slipway prod wake",
        ),
        (
            Ended("promote", {"promotion_plan": {"stands": True}}, check_mode=True, foretold="./slipway prod promote"),
            "Next: ./slipway prod status",
        ),
        (
            Ended("status", ASLEEP),
            "All services run as intended. Some are asleep.|Done; nothing was changed.|Next: ./slipway prod wake",
        ),
    ],
)
def test_a_run_ends_with_its_result_and_the_next_command(run, said):
    assert "|".join(last(run)) == said


def test_each_next_command_is_a_verb():
    named = [line for verb in VERBS.values() for play in verb.plays for line in last(Ended(play.playbook, {}))[1:]]
    assert {"status"} < {line.split()[3] for line in named} <= set(VERBS)


def test_progress_names_the_stage():
    assert lines.stage("rolling out", "promote", "release", check_mode=True) == "planning"
    assert lines.stage("copying", "promote", "", check_mode=False) == "copying"
    assert lines.stage("", "provision", "postgres", check_mode=False) == "provisioning (postgres)"
    assert lines.progress("rolling out", "  shop-migrate-0a1b running").startswith("migrating: shop")
    assert lines.progress("rolling out", "  shop 1/2").startswith("rolling out: shop")


def test_the_published_schema_is_that_of_the_results():
    assert set(document.SOURCES) == {name for name, verb in VERBS.items() if "json" in verb.options}
    check_published(output.schema(), output.FILE)


@pytest.mark.parametrize("verb", document.SOURCES)
def test_a_run_without_an_answer_has_a_document(verb):
    found = output.read(document.text(verb, "prod", 4, {}))
    assert (found["result"], found["exit_status"], bool(found["error"])) == (None, 4, True)


def test_a_failure_without_provisioning_names_the_full_run():
    (line,) = ending.after_failure({"provisioned": {"left_out": True}}, "{}.yml".format)
    assert line.endswith("repair it with: site.yml")
    assert ending.after_failure({"provisioned": {"left_out": False}}, "{}.yml".format) == []

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/verify.yml: which readiness is tried, and how, and which verdicts end the run with an error."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import verification
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.actions import run
from support.tree import CHECKOUT, load_yaml

(PLAY,) = load_yaml(CHECKOUT / "playbooks/verify.yml")
TASKS = {task["name"]: task for task in PLAY["tasks"]}
SCORE = "apiVersion: score.dev/v1b1\nmetadata: {name: NAME, slipway: {drainSeconds: 1}}\ncontainers: {web: {image: .}}\n"


def environment(results: dict[str, Any] | None = None) -> Environment:
    variables = {"slipway_environment": "dev", "slipway_state_dir": "/dev"}
    return Environment(Settings.read(variables.get), Results(results or {}))


def evaluate(expression: Any, **variables: Any) -> Any:
    known = {name: trust_as_template(value) if isinstance(value, str) else value for name, value in variables.items()}
    return Templar(DataLoader(), variables=known).template(trust_as_template(expression))


def commands(name: str, *folders: Path) -> list[list[str]]:
    """The commands for the pods of a service, from the score.yaml of every service to the options of the task."""
    score = run("score_info", services=[{"source": str(folder)} for folder in folders], project_dir="/", namespace="x")
    (options,) = verification.options(replace(environment(), score=score), {name: asked()})["services"]
    assert "readiness" in options["checks"]
    return [options[option] for option in ("break_command", "restore_command")]


def asked(**given: str) -> list[str]:
    variables = TASKS["Collect the evidence"]["vars"]
    return evaluate(variables["__asked"], __usual=variables["__usual"], **given)


def test_a_service_says_how_its_readiness_is_tried() -> None:
    samples = [CHECKOUT / "examples" / name for name in ("hello", "herald")]
    assert [command[-1] for command in commands("hello", *samples)] == ["break-readiness", "restore-readiness"]
    assert [command[:2] for command in commands("herald", *samples)] == [["/usr/bin/python3.11", "-c"]] * 2


@pytest.mark.parametrize("name", ["hello", "shop"])
def test_a_name_gives_a_service_no_commands(tmp_path: Path, name: str) -> None:
    (tmp_path / "score.yaml").write_text(SCORE.replace("NAME", name))
    assert commands(name, tmp_path) == [[], []]


@pytest.mark.parametrize(
    ("verdict", "asked", "strict", "ends_well"),
    [
        ("PASS", ["a question"], True, True),
        ("FAIL", ["a question"], False, False),
        ("UNKNOWN", ["a question"], False, True),
        ("UNKNOWN", ["a question"], True, False),
        ("UNKNOWN", [], True, True),
    ],
)
def test_an_unknown_ends_a_strict_run_only_if_the_check_was_tried(verdict: str, asked: list[str], strict: bool, ends_well: bool) -> None:
    task = TASKS["Check that nothing failed"]
    evidence = {"checks": [{"verdict": "PASS", "asked": ["another"]}, {"verdict": verdict, "asked": asked}]}
    conditions = task["ansible.builtin.assert"]["that"]
    held = [evaluate("{{ " + each + " }}", __evidence=evidence, strict=strict, __verdicts=task["vars"]["__verdicts"]) for each in conditions]
    assert all(held) is ends_well


@pytest.mark.parametrize(("given", "checks"), [({}, ["rollout"]), ({"rollout": "false"}, []), ({"rollout": "true"}, ["rollout"])])
def test_pods_are_replaced_unless_the_user_says_no(given: dict[str, str], checks: list[str]) -> None:
    assert [each for each in asked(**given) if each == "rollout"] == checks


def signed_for(*verdicts: tuple[str, str]) -> list[tuple[list[str], bool]]:
    covered = {"coverage": {"examined": ["answer"], "unexamined": []}, "requests": [], "ca": ""}
    results = [{"image": image, "verdict": verdict, **covered} for image, verdict in verdicts]
    statements = verification.attestations(environment(results={"registry": {"host": "here"}}), results)
    return [(statement["images"], statement["fields"]["passed"]) for statement in statements]


def test_the_verdict_is_about_the_image_that_runs_if_the_registry_has_it() -> None:
    assert signed_for(("here/hello@1", "good"), ("", "unknown"), ("there/a@1", "good")) == [(["here/hello@1"], True)]


def test_an_unknown_verdict_is_not_signed() -> None:
    assert signed_for(("here/a@1", "unknown"), ("here/b@1", "bad")) == [(["here/b@1"], False)]


@pytest.mark.parametrize(("states", "signed"), [(["deployed"], True), (["deployed", "failed"], True), (["deployed", "pending"], False)])
def test_no_verdict_is_signed_while_two_versions_run(states: list[str], signed: bool) -> None:
    known = {"__running": {"revisions": [{"status": each} for each in states]}, "__unfinished": PLAY["vars"]["__unfinished"], "slipway": {"gitops": {}}}
    known["__synced"] = []
    assert evaluate("{{ " + TASKS["Sign the verdicts"]["when"] + " }}", promotion_signer={}, ansible_check_mode=False, **known) is signed


@pytest.mark.parametrize(("before", "after"), [([], []), (["shop"], []), ([], ["shop"])])
def test_no_verdict_is_signed_if_a_pod_was_synced_at_either_end(before, after):
    known = {"__running": {"synced": before}, "__afterwards": {"synced": after}, "__unfinished": False}
    known |= {"__synced": PLAY["vars"]["__synced"], "promotion_signer": {}, "ansible_check_mode": False}
    tasks = TASKS["Sign the verdicts"], TASKS["Show why no verdict is attached"]
    assert [evaluate("{{ " + each["when"] + " }}", **known) for each in tasks] == [before == after, before != after]

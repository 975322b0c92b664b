# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example in each role's README is a play that a user can copy and run."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from jinja2 import Environment, meta
from support.documents import role_example
from support.rules import for_all
from support.tree import CHECKOUT, load_yaml, parse_yaml, role_names, tasks_of

RUN_BY_SCENARIOS = ("registry", "image", "eks", "postgres", "secrets", "ingress", "observability")
OF_ANSIBLE = {"playbook_dir"}
roles = for_all(role_names())


@dataclass(frozen=True)
class Call:
    """A play's use of a role. ``inputs`` includes the play's own variables."""

    role: str
    entry: str
    inputs: dict[str, Any]


def play_of(role: str) -> dict[str, Any]:
    plays: list[dict[str, Any]] = parse_yaml(role_example(role))
    assert [play.get("hosts") for play in plays] == ["localhost"], "write one whole play, with hosts: localhost"
    return plays[0]


def calls_of(play: dict[str, Any]) -> Iterator[Call]:
    """Yield them in the order in which Ansible runs them."""
    shared = play.get("vars", {})
    for item in play.get("roles", ()):
        yield Call(item["role"].removeprefix("slipway.platform."), "main", shared | item.get("vars", {}))
    for task in play.get("tasks", ()):
        if imported := task.get("ansible.builtin.import_role"):
            role = imported["name"].removeprefix("slipway.platform.")
            yield Call(role, imported.get("tasks_from", "main"), shared | task.get("vars", {}))


def variables_in(value: object) -> set[str]:
    if isinstance(value, dict):
        return variables_in(list(value.values()))
    if isinstance(value, list):
        return set().union(*map(variables_in, value))
    return meta.find_undeclared_variables(Environment(autoescape=True).parse(str(value)))


@roles
def test_the_example_is_a_whole_play_that_calls_its_role(role: str) -> None:
    assert (role, "main") in [(call.role, call.entry) for call in calls_of(play_of(role))]


@roles
def test_the_example_passes_the_argument_spec(role: str) -> None:
    for call in calls_of(play_of(role)):
        specs = load_yaml(CHECKOUT / "roles" / call.role / "meta/argument_specs.yml")["argument_specs"]
        options = specs[call.entry]["options"]
        # Only a run gives a template its value and type.
        templates = {name for name, value in call.inputs.items() if isinstance(value, str) and variables_in(value)}
        assert templates <= set(options)
        literal_options = {name: option for name, option in options.items() if name not in templates}
        literal_inputs = {name: value for name, value in call.inputs.items() if name not in templates}
        mistakes = ArgumentSpecValidator(literal_options).validate(literal_inputs).error_messages
        assert not mistakes, "; ".join(mistakes)


@roles
def test_the_example_uses_no_undefined_variable(role: str) -> None:
    play = play_of(role)
    defined = OF_ANSIBLE | set(play.get("vars", ()))
    for call in calls_of(play):
        undefined = variables_in(call.inputs) - defined
        assert not undefined, f"write literal values for {', '.join(sorted(undefined))}"
        defined.add(f"{call.role}_result")
    before_the_roles = {key: value for key, value in play.items() if key not in ("roles", "tasks")}
    assert variables_in(before_the_roles) <= OF_ANSIBLE | set(play.get("vars", ()))
    assert variables_in(play) <= defined


@roles
def test_the_readme_says_whether_the_example_needs_root(role: str) -> None:
    introduction = (CHECKOUT / "roles" / role / "README.md").read_text().partition("```")[0]
    said = re.findall(r"(?:needs|(does not need)) root", introduction)
    tasks = "".join(path.read_text() for path in (CHECKOUT / "roles" / role / "tasks").rglob("*.yml"))
    runs_containers = re.search(r"slipway\.platform\.(kind_cluster|registry_container):", tasks)
    assert said, "say before the example that it needs root, or does not need root"
    assert not (runs_containers and any(said)), "the role starts containers, which need root"


@for_all(RUN_BY_SCENARIOS)
def test_the_scenario_runs_the_example_as_a_deep_check(role: str) -> None:
    tasks = tasks_of(CHECKOUT / "molecule" / role / "verify.yml")
    runs = [task for task in tasks if task.get("ansible.builtin.include_tasks") == "../shared/example.yml"]
    assert [(task["vars"]["example"]["role"], task["tags"]) for task in runs] == [(role, "deep")]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing in an inventory is dropped in silence: each key of the schema is changed, misspelt, written twice, and moved a level up and down."""

from __future__ import annotations

import copy
import json
import random
import re
from collections.abc import Callable, Iterator
from functools import cache, reduce
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import providers, schema
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import OF_REMOVAL, SETTINGS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import first_check
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.view import view
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.inventories import CATALOGUE, of_text
from support.tree import CHECKOUT, load_yaml

TEXTS = {r"cidr|subnet\Z|source_ranges": "10.0.0.0/16", "interval|retention": "1h", "dns": "10.0.0.10", "cpu": "100m", r"memory|storage\Z": "128Mi"}
TEXTS |= {r"log_folders": "/data/logs", r"\Apromotion_policy\Z": str(CHECKOUT / "inventories/prod/policy.yml")}
SHARES = [pytest.param(0, id="a fifth"), *(pytest.param(number, marks=pytest.mark.slow) for number in range(1, 5))]
Change = Callable[[dict[str, Any], KeyPath], KeyPath | None]
"""Edits the variables at a key, and returns the key that a message must name; None if the change is impossible there."""


def sample(wanted: dict[str, Any], key: str) -> Any:
    """Return a valid value with all keys."""
    kind = wanted.get("type", "string")
    if "enum" in wanted:
        return wanted["enum"][-1]
    if kind == "array":
        return [sample(wanted["items"], key)]
    if kind in ("object", ["object", "boolean"]):
        return {name: sample(each, name) for name, each in wanted.get("properties", {}).items()}
    if kind in ("integer", "number"):
        return max(wanted.get("minimum", 1), 1)
    return True if kind == "boolean" else next((text for pattern, text in TEXTS.items() if re.search(pattern, key)), "word")


def inventory(name: str) -> dict[str, Any]:
    """Return a variable after the providers that give it an effect."""
    return json.loads(_inventory_as_json(name))


@cache
def _inventory_as_json(name: str) -> str:
    chosen = {key: values[0] for choices in providers.needs(name) for key, values in list(choices.items())[:1]}
    chosen |= {f"{CATALOGUE.roles[name]}_state": "absent"} if name in OF_REMOVAL else {}
    if name == "promotion_policy":  # somebody must hear of that environment's outages
        chosen |= inventory("observability_receivers")
        chosen["observability_receivers"][0]["heartbeat"] = False
    return json.dumps({**chosen, name: sample(schema.variable(CATALOGUE, name), name)})


def paths(value: Any, path: KeyPath) -> Iterator[KeyPath]:
    yield from [path] if isinstance(path[-1], str) else []
    for step, inner in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from paths(inner, (*path, step))


@cache
def every_key() -> list[KeyPath]:
    return [path for name in CATALOGUE.names for path in paths(inventory(name)[name], (name,))]


def at(value: Any, path: KeyPath) -> Any:
    return reduce(lambda inner, step: inner[step], path, value)


def dump(variables: dict[str, Any]) -> str:
    return yaml.dump(variables, Dumper=getattr(yaml, "CSafeDumper", yaml.SafeDumper), sort_keys=False)


def line_of(text: str, path: KeyPath) -> int:
    node, line = yaml.compose(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)), 0
    for step in path:
        key, node = (node.value[step],) * 2 if isinstance(step, int) else next(pair for pair in node.value if pair[0].value == step)
        line = key.start_mark.line + 1
    return line


def misspell(variables: dict[str, Any], path: KeyPath) -> KeyPath | None:
    key, parent, chance = str(path[-1]), at(variables, path[:-1]), random.Random(str(path))
    index = chance.randrange(len(key) - 1)
    head, first, second, tail = key[:index], key[index], key[index + 1], key[index + 2 :]
    wrong = head + chance.choice([second, second + first, first * 2 + second, "q" + second]) + tail
    if wrong == key or wrong in parent or wrong in CATALOGUE.options:
        wrong = f"{key}x"
    parent[wrong] = parent.pop(key)
    return (*path[:-1], wrong)


def mistype(variables: dict[str, Any], path: KeyPath) -> KeyPath | None:
    parent = at(variables, path[:-1])
    if path[-1] == "autoscaling" or str(path[0]).endswith(("_provider", "_profile")):  # other checks know these
        return None
    parent[path[-1]] = True if isinstance(parent[path[-1]], dict) else {"a": "b"}
    return path


def move_up(variables: dict[str, Any], path: KeyPath) -> KeyPath | None:
    above = path[:-3] if path[1:] and isinstance(path[-2], int) else path[:-2]
    if not path[1:] or path[-1] in at(variables, above):  # the other level has a key of the same name
        return None
    if not above and path[-1] == "aws_region":  # it is a valid variable there
        return None
    at(variables, above)[path[-1]] = at(variables, path[:-1]).pop(path[-1])
    return (*above, path[-1])


def move_down(variables: dict[str, Any], path: KeyPath) -> KeyPath | None:
    """Indent a key below one that has keys, whether Slipway or the user chooses them."""
    parent, chance = at(variables, path[:-1]), random.Random(str(path))
    if not path[1:]:
        parent |= copy.deepcopy({"aws_tags": {"team": "a"}, "release_settings": {"replicas": 1}, "own": {"a": 1}}) | parent
    homes = [key for key, value in parent.items() if isinstance(value, dict) and key not in (path[-1], "values", "configuration") and path[-1] not in value]
    if not homes:
        return None
    home = chance.choice(homes)
    parent[home][path[-1]] = parent.pop(path[-1])
    return (*path[:-1], home, path[-1])


def test_the_samples_are_valid(tmp_path: Path) -> None:
    said = {name: of_text(tmp_path, dump(inventory(name))) for name in CATALOGUE.names}
    assert not {name: found for name, found in said.items() if found.mistakes or found.warnings}
    assert len(every_key()) > 400


@pytest.mark.parametrize("share", SHARES)
@pytest.mark.parametrize("change", [misspell, mistype, move_up, move_down])
def test_a_message_names_the_file_the_line_and_the_key(tmp_path: Path, change: Change, share: int) -> None:
    silent = []
    for path in every_key()[share::5]:
        variables = inventory(str(path[0]))
        if (named := change(variables, path)) is None:
            continue
        found = of_text(tmp_path, text := dump(variables))
        line = line_of(text, named)
        start = re.compile(rf"all\.yml:({line}|{line + 1}):\d+: {re.escape(path_text(named))}: ")  # a mapping begins in the next line
        said = [each for each in (*found.mistakes, *found.warnings) if start.match(each)]
        if not said or (change is misspell and not path[1:] and f"`{path[0]}`" not in said[0]):
            silent.append((path_text(path), path_text(named), found))
    assert not silent


def test_a_key_that_is_written_twice_is_named(tmp_path: Path) -> None:
    for path in random.Random(1).sample(every_key(), 60):
        text = dump(variables := inventory(str(path[0])))
        lines, line = text.splitlines(keepends=True), line_of(text, path)
        if not isinstance(at(variables, path), dict | list):
            lines.insert(line, lines[line - 1].replace("- ", "  ", 1))
            found = of_text(tmp_path, "".join(lines))
            [said] = [*found.mistakes, *found.warnings]
            assert re.match(rf"all\.yml:{line + 1}:\d+: {re.escape(path_text(path))}: is written twice, first on line {line}", said)


def test_each_setting_that_another_provider_ignores_is_a_warning(tmp_path: Path) -> None:
    others = {"cluster_provider": ["kind", "eks", "existing"], "observability_profile": ["off"], "ingress_issuer": ["local_ca"], "eks_nodes": ["auto"]}
    others |= {"registry_provider": ["local", "ecr", "existing"], "postgres_provider": ["local", "rds"]}
    others |= {"secrets_provider": ["local"]}
    others |= {"ingress_provider": ["local", "openshift"], "observability_provider": ["local", "aws", "existing"]}
    others |= {"slipway_mesh": ["none"], "eks_cluster": ["existing"]}
    for name in CATALOGUE.names:
        for choices in providers.needs(name):
            variables = inventory(name) | {key: next(each for each in others[key] if each not in values) for key, values in choices.items()}
            variables[name] = variables[name] or {"team": "a"}
            found = of_text(tmp_path, dump({"slipway_strict": True} | variables))
            assert not found.mistakes
            assert any(f" {name}: has no effect" in line for line in found.warnings), name


def test_no_value_of_another_type_ends_the_run_before_the_check() -> None:
    """The arguments of the check's own task come from the environment's view."""
    usual, crashes = load_yaml(CHECKOUT / "inventories/prod/group_vars/all.yml"), set()
    for path in (path for path in every_key() if path[0] in SETTINGS):
        for wrong in (None, 1, "a", [1], [[1]], [{"a": 1}], {1: [1]}):
            variables = usual | inventory(str(path[0]))
            variables.get("slipway_login", {})["issuer_url"] = "https://login.example"
            variables.get("slipway_login", {})["ca_file"] = ""
            at(variables, path[:-1])[path[-1]] = wrong
            try:
                environment = Environment(Settings.read(variables.get), Results({}))
                view(environment, CommandLine(), {}, str)
                first_check.options(environment, Run(list(TAKES)), variables.get, {})
            except (AttributeError, TypeError, KeyError, ValueError) as error:
                crashes.add(f"{path_text(path)}: {wrong}: {error}")
    assert not crashes, "\n".join(sorted(crashes))

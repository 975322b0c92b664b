# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema knows what the roles and playbooks read, and nothing else. No inventory of the project has a finding."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import names, providers
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import OWN, STRICT
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import declaration as login
from support.inventories import CATALOGUE, Verdict, of_folder, of_text
from support.tree import CHECKOUT, CORE, load_yaml, relative

# That of the conformance tests only runs a role.
FOLDERS = sorted(
    path.parent
    for pattern in ("inventories/*", "examples/*", "molecule/inventory", "molecule/*/inventories/*", "tests/*")
    for path in CHECKOUT.glob(f"{pattern}/hosts.yml")
    if path.parent.name != "conformance"
)


def text_of(*patterns: str) -> str:
    return "\n".join(path.read_text() for pattern in patterns for path in CHECKOUT.glob(pattern) if path.is_file())


@pytest.mark.parametrize("folder", FOLDERS, ids=relative)
def test_the_inventories_of_the_project_have_no_finding(folder: Path) -> None:
    to_fill_in = "this environment has a policy, but its alerts reach nobody: add a receiver to observability_receivers"
    assert of_folder(folder) == Verdict([], [to_fill_in] if relative(folder) in ("inventories/prod", "inventories/stage") else [])


def test_the_shipped_inventories_are_strict_and_fit_the_schema_for_editors() -> None:
    published = json.loads((CHECKOUT / "docs/inventory.schema.json").read_text())
    for file in CHECKOUT.glob("inventories/*/group_vars/*.yml"):
        assert not list(deviations(load_yaml(file), published)), file
        assert STRICT not in load_yaml(file), "the default is strict, and spares a rollback"
    assert not list(deviations({"registry_port": "{{ port }}", "own": 1}, published))
    assert len(list(deviations({"registry_port": "x", "eks_nat": "two", "slipway_services": [{"source": "a", "replica": 1}]}, published))) == 3


def test_the_examples_in_the_documentation_have_no_mistake(tmp_path: Path) -> None:
    blocks = re.findall(r"^( *)```yaml\n(.*?)^\1```", text_of("*.md", "docs/*/*.md", "roles/*/README.md"), re.MULTILINE | re.DOTALL)

    ours = [text for _, text in blocks if next(iter(re.findall(r"^ *(\w+):", text, re.MULTILINE)), "") in CATALOGUE.names and "# ..." not in text]
    assert len(ours) > 8
    for text in ours:
        found = of_text(tmp_path, text)
        assert not [line for line in (*found.mistakes, *found.warnings) if not re.search("has no effect with|which is not set", line)], text


def test_every_variable_is_described_and_read() -> None:
    read = set(re.findall(r"\w+", text_of("playbooks/**/*", "roles/*/tasks/**/*", "roles/*/templates/*", "roles/*/vars/*")))
    read |= set(re.findall(r"\w+", "".join(path.read_text() for path in (CORE / "_environment/model").glob("*.py") if path.name != "settings.py")))
    for path in CORE.rglob("declaration.py"):  # the code above its tables
        read |= set(re.findall(r"\w+", re.split(r"(?m)^(?:_VARIABLES|_INPUTS|FEATURE)", path.read_text())[0]))
    read |= set(secrets.FEATURE.reads)  # its view computes their names
    assert not set(CATALOGUE.names) - read - {STRICT, OWN, "slipway_waivers"}, "nothing reads these"
    assert not [name for name in CATALOGUE.names if not CATALOGUE.option(name).get("description")], "describe them in the feature's declaration.py"


def test_every_variable_that_playbooks_read_is_known() -> None:
    text = re.sub(r"(?m)^\s*#.*", "", text_of("playbooks/**/*"))
    read = set(re.findall(r"(?<![.\w'])((?:slipway|promotion|certificates)_\w+)\b(?!:)", text))
    assert not {name for name in read if name not in CATALOGUE.options and not names.is_foreign(name)}, "declare them in the feature's declaration.py"


def test_the_login_has_the_keys_that_the_environment_takes() -> None:
    assert set(CATALOGUE.option("slipway_login")["options"]) == set(login._FIELDS)


def test_an_input_for_one_provider_is_known_as_such() -> None:
    for name in CATALOGUE.names:
        said = re.search(r"(?:, for|Required for) V\((\w+)\)\.", str(CATALOGUE.option(name)["description"]))
        if said and name not in ("registry_state", "postgres_state", "ingress_state", "secrets_state"):
            assert list(providers.needs(name)), f"{name} is for {said[1]}: add it to _environment/inventory/providers.py"


def test_the_switches_of_the_playbooks_are_no_near_misses(tmp_path: Path) -> None:
    switches = set(re.findall(r'-e "?(\w+)=', text_of("playbooks/*.yml", "docs/*/*.md", "README.md", "Makefile"))) - set(CATALOGUE.options)
    assert len(switches) > 30
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"localhost": {}}, "vars": {"slipway_tree": {}, "slipway_services": []}}}))
    assert of_folder(tmp_path, dict.fromkeys(switches, "x")) == Verdict([], [])

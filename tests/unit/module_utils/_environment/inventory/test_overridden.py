# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A variable that the reference offers has an effect, or a warning: also each input of a role that a playbook sets."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import SETTINGS
from support.environments import PLAYBOOKS, Environment
from support.inventories import CATALOGUE, of_text
from support.roles import trusted
from support.steps import SITE, brought_in, called
from support.tree import load_yaml

ON_AWS = {"cluster_provider": "eks", "registry_provider": "ecr", "postgres_provider": "rds"}
ON_AWS |= {"secrets_provider": "aws", "ingress_provider": "aws"}
OWN_CLUSTER = {"cluster_provider": "existing", "cluster_kubeconfig": "kubeconfig"}
SET_FACT = "ansible.builtin.set_fact"
PASSED_ON = {
    "eks_oidc": ({"issuer_url": "https://a.example", "client_id": "a"}, {}, "eks"),
    "ingress_cidrs": (["10.1.0.0/16"], OWN_CLUSTER, "ingress"),
    "ingress_embedded": (True, OWN_CLUSTER | {"ingress_provider": "local"}, "ingress"),
    "ingress_tags_allowed": (True, OWN_CLUSTER, "ingress"),
    "observability_storage_class": ("fast", {}, "provision/observability_facts"),
}
"""Inputs that site.yml sets from the inventory's value: a value, its other settings, and the file that notes it."""


def tasks(content: Any) -> Iterator[dict[str, Any]]:
    """Yield all plays, blocks and tasks."""
    for task in content if isinstance(content, list) else ():
        yield task
        for part in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from tasks(task.get(part))


@cache
def overridden(file: Path) -> set[str]:
    keywords = ("vars", SET_FACT)
    names = {name for task in tasks(load_yaml(file)) for keyword in keywords for name in task.get(keyword, ())}
    return names.intersection(CATALOGUE.roles).difference(SETTINGS)


def reached(file: Path) -> set[Path]:
    inner = {path for task in tasks(load_yaml(file)) for path in brought_in(file, task)}
    return {file}.union(*map(reached, inner))


def warned(folder: Path, names: set[str], **others: Any) -> set[str]:
    given = dict.fromkeys(names, "value")
    warnings = of_text(folder, yaml.safe_dump(ON_AWS | given | others)).warnings
    return {name for name in names if any(f" {name}: has no effect" in line for line in warnings)}


def test_an_input_that_site_yml_sets_is_passed_on_or_not_offered(tmp_path: Path) -> None:
    files = reached(SITE)
    names = set().union(*map(overridden, files)) - PASSED_ON.keys()
    assert {"release_dns", "release_tree_objects", "release_signer"} <= names
    assert names.intersection(CATALOGUE.names) == set()
    assert warned(tmp_path, names) == names


def test_an_input_that_only_other_playbooks_set_counts_in_site_yml_or_has_a_warning(tmp_path: Path) -> None:
    names = set().union(*map(overridden, PLAYBOOKS.rglob("*.yml"))) - PASSED_ON.keys()
    in_site = {f"{role}_state" for role in ("eks", "ingress", "postgres", "registry", "secrets")}
    in_site |= {"release_definitions", "release_only", "release_stand_ins"}
    assert names - warned(tmp_path, names - in_site) == in_site
    assert warned(tmp_path, {"postgres_keep_data"}, postgres_state="absent") == set()


@pytest.mark.parametrize("name", PASSED_ON)
def test_the_role_gets_the_value_of_the_inventory(name: str) -> None:
    value, others, file = PASSED_ON[name]
    role, given = CATALOGUE.roles[name], {name: value, "slipway_stage": "provision", **others}
    prod = Environment("prod", **given)
    assert role != "ingress" or called("provision", "ingress", prod) == ["set_fact", "ingress"]
    [noted] = [trusted(task[SET_FACT]) for task in load_yaml(PLAYBOOKS / f"tasks/{file}.yml") if SET_FACT in task]
    [passed] = [task["vars"][name] for task in load_yaml(PLAYBOOKS / f"tasks/{role}.yml") if name in task.get("vars", ())]
    assert Environment("prod", **given, **noted, __passed=trusted(passed)).of("__passed") == value


def test_a_value_that_slipway_knows_better_has_a_warning(tmp_path: Path) -> None:
    names = {"ingress_cidrs", "ingress_tags_allowed"}
    values = {name: PASSED_ON[name][0] for name in names}
    assert warned(tmp_path, names, **values) == names
    assert warned(tmp_path, names, **values, **OWN_CLUSTER) == set()
    oidc = PASSED_ON["eks_oidc"][0]
    assert warned(tmp_path, {"eks_oidc"}, eks_oidc=oidc, slipway_login=oidc) == {"eks_oidc"}
    assert warned(tmp_path, {"eks_oidc"}, eks_oidc=oidc) == set()


@pytest.mark.parametrize("name", ["local", "prod"])
def test_other_gateways_need_no_task_for_the_network(name: str) -> None:
    assert called("provision", "ingress", Environment(name, slipway_stage="provision")) == ["ingress"]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks leave out Ansible's validation of most roles, so preflight must refuse all that it would refuse."""

from __future__ import annotations

import random

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from support.inventories import CATALOGUE, of_folder, of_text
from support.runs import PlaybookRun
from support.tree import CHECKOUT, load_yaml, role_names, tasks_of

ALLOWED = {"__course": {"provisions": True}, "__plan": {"recorded": False}}
UNVALIDATED = sorted(
    role
    for role in role_names()
    for task in tasks_of(CHECKOUT / f"playbooks/tasks/{role}.yml")
    if task.get("ansible.builtin.import_role", {}).get("rolespec_validate") is False
)
INPUTS = [name for name, role in CATALOGUE.roles.items() if role in UNVALIDATED and name not in CATALOGUE.derived]
ODD = (None, "", "word", 1.5, True, [[1]], ["word"], {"a": 1})


def ansible_refuses(name, value):
    options = load_yaml(CHECKOUT / f"roles/{CATALOGUE.roles[name]}/meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    try:
        return bool(ArgumentSpecValidator({name: options[name]}).validate({name: value}).error_messages)
    except (AttributeError, TypeError):
        return True


@pytest.mark.parametrize("seed", range(4))
def test_preflight_refuses_what_the_validation_of_a_role_refuses(tmp_path, seed):
    dice = random.Random(seed)
    given = {name: dice.choice(ODD) for name in dice.sample(INPUTS, 40)}
    refused = [name for name, value in given.items() if ansible_refuses(name, value)]
    before, found = (of_text(tmp_path, yaml.safe_dump(given), roles=roles).mistakes for roles in ((), UNVALIDATED))
    assert len(refused) > 10
    assert [name for name in refused if not any(name in mistake for mistake in found)] == []
    assert [mistake for mistake in found if mistake not in before and not any(name in mistake for name in refused)] == []


def test_a_site_validates_each_of_these_roles():
    assert sorted(PlaybookRun("site").option("preflight", "roles")) == UNVALIDATED


@pytest.mark.parametrize(
    ("playbook", "given", "call", "wanted"),
    [
        ("site", {"ansible_run_tags": ["ingress", "eks"]}, 0, ["ingress"]),
        (
            "provision",
            {"cluster_provider": "existing", "observability_profile": "off", "slipway_backups": {"keep": "7d"}},
            0,
            ["ingress", "postgres", "secrets", "backup"],
        ),
        ("promote", {}, 0, ["release"]),
        (
            "promote",
            {"slipway_guest_of": "host", "provision": True} | ALLOWED,
            1,
            ["ingress", "postgres", "secrets", "observability", "backup", "release"],
        ),
        ("rollback", {}, 0, []),
    ],
)
def test_the_input_of_a_role_that_does_not_run_stops_nothing(playbook, given, call, wanted):
    assert PlaybookRun(playbook, **given).option("preflight", "roles", call) == wanted


def test_an_input_that_the_playbooks_derive_counts_only_on_the_command_line(tmp_path):
    assert of_text(tmp_path, "postgres_tls: word\n", roles=["postgres"]).mistakes == []
    [mistake] = of_folder(CHECKOUT / "inventories/local", {"postgres_tls": "word"}, roles=["postgres"]).mistakes
    assert "postgres_tls: the role postgres refuses this value" in mistake


def test_a_value_from_a_lookup_is_validated_and_not_shown(tmp_path, monkeypatch):
    monkeypatch.setenv("SLIPWAY_TEST_REPLICAS", "s3cret")
    [mistake] = of_text(tmp_path, "ingress_replicas: \"{{ lookup('env', 'SLIPWAY_TEST_REPLICAS') }}\"\n", roles=["ingress"]).mistakes
    assert (mistake.startswith("all.yml:1"), "type int" in mistake, "s3cret" in mistake) == (True, True, False)

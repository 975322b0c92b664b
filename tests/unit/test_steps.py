# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run includes the steps that it needs, and no others."""

from __future__ import annotations

import random
import re

import pytest
from ansible.errors import AnsibleError
from support.environments import Environment
from support.steps import POSSIBLE, brought_in
from support.tree import CHECKOUT, load_yaml, tasks_of

REDIS = {"resources": {"redis": [{"service": "hello", "resource": "cache"}]}}
FLUX = {"path": "config", "controller": "flux", "install": True, "repository": "https://git.example/config"}
CASES = [
    ({}, "cluster", "kind"),
    ({"slipway_guest_of": "host"}, "cluster", ""),
    ({"cluster_provider": "eks"}, "cluster", "eks"),
    ({"cluster_provider": "existing"}, "cluster", ""),
    ({}, "ingress", "ingress"),
    ({"ingress_dns": {"provider": "external-dns"}}, "ingress", "ingress dns_owner"),
    ({"ingress_result": {"mesh": True}}, "ingress", "mesh_needed ingress"),
    ({"ingress_result": {"mesh": True}, "ansible_skip_tags": ["ingress"]}, "ingress", ""),
    ({"postgres_provider": "rds"}, "postgres", "rds_name postgres"),
    ({"ansible_run_tags": ["ingress"]}, "postgres", ""),
    ({}, "servers", ""),
    ({"__slipway_score": REDIS}, "servers", "redis"),
    ({"mysql_result": {"bindings": [{"service": "gone"}]}}, "servers", "mysql"),
    ({}, "charts", ""),
    ({"slipway_charts": []}, "charts", "charts"),
    ({"charts_result": {"charts": [{"name": "gone"}]}}, "charts", "charts"),
    ({"slipway_mesh": "istio"}, "charts", "charts"),
    ({"ingress_dns": {"provider": "external-dns"}, "ingress_result": {"dns": {"found": True}}}, "charts", "charts"),
    ({"slipway_tree": FLUX}, "charts", "charts flux"),
    ({}, "velero", ""),
    ({"backup_result": {"velero": {"schedules": ["gone"]}}}, "velero", "velero"),
    ({}, "observability", "observability"),
    ({"__slipway_first": True}, "observability", "observability_facts"),
    ({"observability_profile": "off"}, "observability", "unread_rules"),
    ({"observability_profile": "off", "observability_result": {"profile": "full"}}, "observability", "observability unread_rules"),
    ({}, "backup", "backup"),
    ({"release_result": {"backups": [{"kind": "volume"}]}}, "backup", "backup_image backup_admitted backup"),
    ({"slipway_backups": {}}, "backup", ""),
    ({"slipway_backups": {}, "backup_result": {"scheduled": ["gone"]}}, "backup", "backup"),
    ({}, "keeping", ""),
    ({"postgres_result": {"kept": ["old"]}, "observability_result": {"mesh": True}}, "keeping", "postgres mesh_needed observability"),
]


@pytest.mark.parametrize(("given", "role", "wanted"), CASES)
def test_a_role_gets_the_steps_of_its_settings_and_of_what_earlier_runs_left(given, role, wanted):
    steps = Environment("local", slipway_stage="provision", **given).of(f"slipway.steps.{role}")
    assert steps == [f"{name}.yml" for name in wanted.split()]


@pytest.mark.parametrize("seed", range(10))
def test_any_mix_of_settings_names_only_known_steps(seed):
    given = {name: value for case, _, _ in random.Random(seed).sample(CASES, 6) for name, value in case.items()}
    steps = Environment("local", slipway_stage="provision", **given).of("slipway.steps")
    assert {role: [name for name in steps[role] if name.removesuffix(".yml") not in known] for role, known in POSSIBLE.items()} == {
        role: [] for role in POSSIBLE
    }


def test_every_step_is_a_file():
    missing = []
    for path in (CHECKOUT / "playbooks").rglob("*.yml"):
        if isinstance(load_yaml(path), list):
            missing += [f"{path.name}: {file.name}" for task in tasks_of(path) for file in brought_in(path, task) if not file.is_file()]
    for path in (CHECKOUT / "roles").glob("*/tasks/*.yml"):
        missing += [f"{path}: {name}" for name in re.findall(r"^ +- ([\w/]+\.yml)\b", path.read_text(), re.MULTILINE) if not (path.parent / name).is_file()]
    assert missing == []


def test_the_filter_keeps_the_order_and_takes_only_true_or_false():
    environment = Environment("local")
    assert environment.of("['a', {'b': false}, ['c', {'d': true}], [], 'a'] | slipway.platform.steps") == ["a", "c", "d", "a"]
    with pytest.raises(AnsibleError, match="the condition of b is neither true nor false"):
        environment.of("[{'b': 'false'}] | slipway.platform.steps")

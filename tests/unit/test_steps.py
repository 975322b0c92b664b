# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run includes the steps that it needs, and no others."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from support.environments import PLAYBOOKS, Environment
from support.roles import trusted
from support.steps import SITE, brought_in, called, holds, written
from support.tree import CHECKOUT, load_yaml, tasks_of

REDIS = {"resources": {"redis": [{"service": "hello", "resource": "cache"}]}}
FLUX = {"path": "config", "controller": "flux", "install": True, "repository": "https://git.example/config"}
EXTERNAL_DNS = {"ingress_dns": {"provider": "external-dns"}}
SAVED = {"__stored_results": {"changed": False}}
VOLUME = {"release_result": {"backups": [{"kind": "volume"}]}, "__lease": {"held": True}}
NEW = {"ansible_check_mode": False, "__slipway_score": {}, "kind_result": {}}
OFF = {"observability_profile": "off"}
PROVISIONED = [
    ({}, "kind", "kind"),
    ({"slipway_guest_of": "host"}, "kind", ""),
    ({"cluster_provider": "eks"}, "kind", ""),
    ({"cluster_provider": "existing"}, "kind", ""),
    ({}, "eks", ""),
    ({"cluster_provider": "eks"}, "eks", "set_fact eks"),
    ({"cluster_provider": "existing"}, "eks", ""),
    ({}, "ingress", "ingress"),
    (EXTERNAL_DNS | SAVED, "ingress", "ingress results"),
    ({"ingress_result": {"mesh": True}}, "ingress", "release_needs_info ingress"),
    ({"ingress_result": {"mesh": True}, "slipway_mesh": "istio"}, "ingress", "ingress"),
    ({}, "postgres", "postgres"),
    ({"postgres_provider": "rds"}, "postgres", "set_fact postgres"),
    *(({}, kind, "") for kind in SERVERS),
    ({"__slipway_score": REDIS}, "redis", "redis"),
    *(({f"{kind}_result": {"bindings": [{"service": "gone"}]}}, kind, kind) for kind in SERVERS),
    ({}, "secrets", "secrets"),
    ({}, "charts", ""),
    ({"slipway_charts": []}, "charts", "charts"),
    ({"charts_result": {"charts": [{"name": "gone"}]}}, "charts", "charts"),
    ({"charts_result": {"kept": ["gone"]}}, "charts", "charts"),
    ({"slipway_mesh": "istio"}, "charts", "charts charts"),
    ({"slipway_mesh": "istio", "ingress_result": {"mesh": True}}, "charts", "charts"),
    (EXTERNAL_DNS | {"ingress_result": {"dns": {"found": True}}}, "charts", "charts"),
    ({"slipway_tree": FLUX}, "charts", "charts flux_sync"),
    ({}, "backup", "backup/store"),
    ({"slipway_backups": False}, "backup", ""),
    ({"backup_result": {"velero": {"schedules": ["gone"]}}}, "backup", "backup/store backup/velero"),
    ({}, "observability", "set_fact observability"),
    ({"observability_result": {"mesh": True}}, "observability", "release_needs_info set_fact observability"),
    (OFF, "observability", "service_rules_info"),
    (OFF | {"observability_result": {"profile": "full"}}, "observability", "set_fact observability service_rules_info"),
]
BACKUPS = [
    ({}, "backup"),
    (VOLUME, "backup/image backup/image deployed_admit backup"),
    (VOLUME | {"backup_result": {"image": "restic"}}, "backup/image deployed_admit backup"),
    ({"slipway_backups": False}, ""),
    ({"slipway_backups": False, "backup_result": {"scheduled": ["gone"]}}, "backup"),
]


@pytest.mark.parametrize(("given", "role", "wanted"), PROVISIONED)
def test_a_role_gets_the_steps_of_its_settings_and_of_what_earlier_runs_left(given, role, wanted):
    environment = Environment("local", slipway_stage="provision", **NEW | given)
    assert called("provision", role, environment) == wanted.split()


@pytest.mark.parametrize(("given", "wanted"), BACKUPS)
def test_only_saved_files_need_the_image_with_restic(given, wanted):
    environment = Environment("local", slipway_stage="deploy", **NEW | given)
    assert called("deploy", "backup", environment) == wanted.split()


@pytest.mark.parametrize(
    ("given", "wanted"),
    [
        ({}, ""),
        ({"postgres_result": {"kept": ["old"]}, "observability_result": {"mesh": True}}, "postgres observability"),
        ({"postgres_result": {"kept": ["old"]}, "ansible_run_tags": ["release"]}, ""),
        ({f"{role}_result": {"kept": REDIS["resources"]["redis"]} for role in ("charts", "secrets", "ingress")}, "ingress secrets charts"),
    ],
)
def test_a_release_runs_only_the_roles_again_that_have_kept_something(given, wanted):
    path, environment = PLAYBOOKS / "tasks/deploy/remove_unneeded.yml", Environment("local", slipway_stage="deploy", **given)
    again = [task for task in load_yaml(path) if "when" in task and holds(task, environment)]
    assert [file.stem for task in again for file in brought_in(path, task)] == wanted.split()


def provisioning(path, tasks):
    """Return the file and the condition of each step from the cluster to the monitoring."""
    tasks = [task for task in tasks if written(task) and "rebuild/" not in written(task)]
    found = [(file.stem, task.get("when")) for task in tasks for file in brought_in(path, task)]
    names = [name for name, _ in found]
    steps = found[names.index("kind") : names.index("monitoring") + 1]
    return [("a server", None) if name in SERVERS else (name, when) for name, when in steps]  # two lists have a loop


def test_a_promotion_and_a_rebuild_provision_as_site_yml_does():
    of_site = provisioning(SITE, load_yaml(SITE)[1]["tasks"])
    promotion, rebuild = PLAYBOOKS / "tasks/promote/roles.yml", PLAYBOOKS / "rebuild.yml"
    assert provisioning(promotion, load_yaml(promotion)) == of_site
    # The saved result of the gateway says nothing about Istio in the new cluster.
    anew = [(name, when and when.partition(" and not ingress_result.mesh")[0]) for name, when in of_site]
    assert provisioning(rebuild, load_yaml(rebuild)[0]["tasks"]) == anew


def test_every_step_is_a_file_and_every_file_is_a_step():
    files = [path for path in PLAYBOOKS.rglob("*.yml") if isinstance(load_yaml(path), list)]
    used = {file for path in files for task in tasks_of(path) for file in brought_in(path, task)}
    assert used == set((PLAYBOOKS / "tasks").rglob("*.yml"))


def test_no_file_of_the_user_takes_the_place_of_a_step(tmp_path, monkeypatch):
    """Ansible tries a nested relative path from the current folder, before it has found the including file's."""
    project, environment = tmp_path / "shop", Environment("local", __server_type="redis")
    project.mkdir()
    monkeypatch.chdir(project)
    replaced = []
    for path in (PLAYBOOKS / "tasks").rglob("*.yml"):
        for task in filter(written, tasks_of(path)):
            name = environment.evaluated(trusted(written(task)))
            if not Path(name).is_absolute():
                (project / name).parent.mkdir(exist_ok=True)
                (project / name).touch()
            found = Path(DataLoader().path_dwim_relative(str(CHECKOUT / "molecule/shared"), "", name))
            if found.resolve() not in brought_in(path, task):
                replaced.append(f"{path.name}: {name}")
    assert replaced == [], "begin these paths with {{ __tasks }}/"


def test_yaml_owns_the_order():
    """The core names no file of tasks."""
    names = "|".join(path.stem for path in (PLAYBOOKS / "tasks").glob("*/*.yml") if "_" in path.stem)
    model = (CHECKOUT / "plugins/module_utils/_environment/model").glob("*.py")
    assert [path.name for path in model if re.search(rf"\b({names})\.yml", path.read_text())] == []

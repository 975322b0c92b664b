# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible selects the roles by their tags, and the first check expects the same roles."""

import json
import random
import re

import pytest
from ansible.errors import AnsibleError
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES
from support.environments import PLAYBOOKS, Environment
from support.playbooks import HERE, ansible_playbook
from support.steps import role_of
from support.tree import load_yaml

SPECIAL = ("all", "tagged", "untagged", "always", "never")
KEPT = ("name", "tags", "ansible.builtin.import_playbook", "ansible.builtin.import_tasks", "ansible.builtin.include_tasks")
NOTHING = {"ansible.builtin.meta": "end_host", "when": False}  # Ansible shows it, but starts no process for it
IN_NAMES = {"__server_type": "redis", "__rds_wanted": "started"}
IN_THE_COPY = {"__tasks": "{{ playbook_dir }}/tasks"}
NESTED = ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always")


def selection(seed):
    chance = random.Random(seed)
    tags = chance.sample(list(TAKES), chance.choice([0, 0, 1, 4])) + chance.sample(SPECIAL, chance.choice([0, 1, 2]))
    skipped = chance.sample(list(TAKES), chance.choice([0, 1, 4])) + chance.sample(SPECIAL, chance.choice([0, 0, 1]))
    return tags or ["all"], skipped


def test_the_core_selects_the_roles_that_ansible_selects():
    tasks = {role: Task(block=Block(play=Play())) for role in TAKES}
    for role, task in tasks.items():
        task.tags = [role]
    special = [([tag], skipped) for tag in SPECIAL for skipped in ([], *([other] for other in SPECIAL))]
    for tags, skipped in [*special, *map(selection, range(100))]:
        by_ansible = [role for role, task in tasks.items() if task.evaluate_tags(set(tags), set(skipped), {})]
        assert CommandLine(tags, skipped).roles == by_ansible, (tags, skipped)


def test_no_role_runs_without_the_checks_and_the_lease():
    environment = Environment("local", slipway_stage="provision", ansible_skip_tags=["always"])
    with pytest.raises(AnsibleError, match="leave it out of --skip-tags"):
        environment.of("slipway.kubeconfig")


def outlined(task):
    """Keep the order, the includes and the tags of a play or task. Take every condition as true, and do nothing."""
    outline = {key: task[key] for key in KEPT if key in task}
    outline |= {part: [outlined(inner) for inner in task[part]] for part in NESTED if part in task}
    if "hosts" in task:
        return outline | {"hosts": "all", "gather_facts": False, "vars": IN_NAMES | IN_THE_COPY}
    if "keeping" in str(task.get("when")):  # that condition has the tags of the roles in it
        return outline | {"when": False}
    if str(task.get("when")).startswith("__provisioning.left_out"):  # that holds only in a run without tags
        return outline | {"when": False} | ({} if outline.keys() - {"name", "tags"} else NOTHING)
    if role := role_of(task):
        is_whole = "tasks_from" not in role or "main" in role["tasks_from"]
        line = f"role {role['name'].rpartition('.')[2]}" if is_whole else task["name"]
        return outline | NOTHING | {"name": line}
    return outline if outline.keys() - {"name", "tags"} else outline | NOTHING


@pytest.fixture(scope="module")
def printed(tmp_path_factory):
    """Return a function that runs the outline of site.yml, and returns the names of its tasks."""
    folder = tmp_path_factory.mktemp("playbooks")
    for path in PLAYBOOKS.rglob("*.yml"):
        if isinstance(load_yaml(path), list):
            copy = folder / path.relative_to(PLAYBOOKS)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(json.dumps([outlined(task) for task in load_yaml(path)]))

    def run(tags, skipped=(), playbook="site.yml"):
        options = [f"--tags={','.join(tags)}", *(f"--skip-tags={tag}" for tag in skipped)]
        output = {"ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true"}
        done = ansible_playbook(folder / playbook, *HERE, *options, environ=output)
        assert done.returncode == 0, done.stdout[-3000:]
        return re.findall(r"^TASK \[(.*)\]", done.stdout, re.MULTILINE)

    return run


@pytest.mark.parametrize("seed", range(8))
def test_the_stages_reach_the_selected_roles(printed, seed):
    tags, skipped = selection(seed)
    lines = printed(tags, skipped)
    reached = {line.removeprefix("role ") for line in lines if line.startswith("role ")}
    assert reached == set(CommandLine(tags, skipped).roles), (tags, skipped)


def test_every_task_has_a_tag_and_a_single_role_has_the_whole_preflight(printed):
    everything = printed(["all"])
    assert printed(["tagged"]) == everything
    assert printed(list(TAKES)) == everything
    preflight = everything[: everything.index("Note the start time of the stage") + 1]
    assert "Take the Lease of the environment" in preflight
    assert printed(["s3"])[: len(preflight)] == preflight


def test_ansible_finds_the_files_of_the_other_playbooks(printed):
    """It looks for a relative path by rules of its own."""
    for playbook in ("promote", "restore", "rotate_authority", "certificates", "rollout", "teardown", "audit", "sleep"):
        assert printed(["all"], playbook=f"{playbook}.yml")


def test_the_list_of_a_single_role_has_few_preflight_and_finalize_tasks():
    listed = ansible_playbook("-i", "local", "site.yml", "--tags", "postgres", "--list-tasks").stdout
    tasks = re.findall(r"^ {6}(\S.*)\tTAGS: \[(.*)\]", listed, re.MULTILINE)
    assert "slipway.platform.postgres : Ensure the server in the cluster" in dict(tasks)
    assert {name for name, tags in tasks if "postgres" not in tags} == {
        "Leave each environment to one host",
        "Check everything, and take the Lease",
        "Begin the stage",
        "Find out whether provisioning is needed",
        "Go straight to the release if nothing else has changed",
        "Check that the cluster is ready for the other roles",
        "Save the results of the roles",
        "Save the results and the applied settings",
    }

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment is made once, whatever other hosts its inventory has."""

from __future__ import annotations

import json
import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.hosts import Host, acting
from support.playbooks import ansible_playbook
from support.steps import FOLDER
from support.tree import CHECKOUT, load_yaml

ONE_HOST = CHECKOUT / "playbooks/tasks/preflight/one_host.yml"
SERVERS = "[web]\nweb1\nweb2\n"
EVERYWHERE = "[all:vars]\nslipway_environment=prod\n"


def test_each_environment_has_one_host_and_the_controller_comes_first():
    chance = random.Random(92)
    for _ in range(200):
        traits = [(chance.choice(["", "dev", "prod"]), chance.random() < 0.3) for _ in range(chance.randint(1, 6))]
        hosts = [Host(f"host{number}", *trait) for number, trait in enumerate(traits)]
        chosen = [host for host in hosts if host.name in acting(hosts)]
        named = {host.environment for host in hosts} - {""}
        assert sorted(host.environment for host in chosen) == (sorted(named) or [""])
        for host in chosen:
            assert host.is_controller == any(other.is_controller for other in hosts if other.environment == host.environment)


def chooses_first(folder, task):
    file = folder / task.get("ansible.builtin.import_tasks", "").replace(FOLDER, str(CHECKOUT / "playbooks/tasks"))
    return "when" not in task and file.is_file() and (file == ONE_HOST or chooses_first(file.parent, load_yaml(file)[0]))


def test_every_play_for_all_hosts_begins_with_the_choice():
    plays = [play for path in CHECKOUT.glob("playbooks/*.yml") if path.name != "vars.yml" for play in load_yaml(path)]
    acting_once = [play for play in plays if play.get("hosts") == "all" and play["name"] != "Read the certificates of servers"]
    first_tasks = [(play.get("pre_tasks") or play["tasks"])[0] for play in acting_once]
    assert [task["name"] for task in first_tasks if not chooses_first(CHECKOUT / "playbooks", task)] == []


def test_every_play_that_chooses_a_host_stays_on_the_controller():
    plays = [play for path in CHECKOUT.glob("playbooks/*.yml") if path.name != "vars.yml" for play in load_yaml(path)]
    for_all = [play for play in plays if play.get("hosts") == "all"]
    on_servers = [play["name"] for play in for_all if "vars.yml" not in play.get("vars_files", ())]
    assert on_servers == ["Read the certificates of servers"]


def run(folder, inventory, plays, *options):
    (folder / "hosts.ini").write_text(inventory)
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": own} for own in plays]))
    return ansible_playbook(str(folder / "play.yml"), "-i", str(folder / "hosts.ini"), *options)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("inventory", "options", "expected"),
    [
        (f"{SERVERS}[own]\ndesk ansible_connection=local\n{EVERYWHERE}", (), ["desk"]),
        (f"{SERVERS}{EVERYWHERE}", (), ["web1"]),
        (f"localhost\n{SERVERS}{EVERYWHERE}", ("--limit", "web2"), ["web2"]),
        (f"one slipway_environment=dev\ntwo slipway_environment=prod\n{SERVERS}", (), ["one", "two"]),
    ],
)
def test_no_other_host_acts_or_goes_on_after_a_failure(tmp_path, inventory, options, expected):
    tasks = [{"import_tasks": str(ONE_HOST)}, {"fail": {"msg": "acts:{{ inventory_hostname }}"}}]
    done = run(tmp_path, inventory, [tasks, tasks], *options)
    assert (done.returncode, sorted(set(re.findall(r"acts:(\w+)", done.stdout)))) == (2, expected), done.stdout


@pytest.mark.slow
def test_the_hosts_of_an_own_play_take_turns(tmp_path):
    authority = {"slipway.platform.local_ca": {"path": f"{tmp_path}/{{{{ inventory_hostname[3:] | int * './' }}}}tls"}}  # spelt in five ways
    done = run(tmp_path, "".join(f"web{number} ansible_connection=local\n" for number in range(5)), [[authority]])
    assert (done.returncode, done.stdout.count("changed=1")) == (0, 1), done.stdout

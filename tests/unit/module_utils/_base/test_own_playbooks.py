# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""./slipway and the pipelines run a project's own playbook if it imports Slipway's, and agree on that."""

import random
import re
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import own_playbooks
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from support.tree import CHECKOUT

PLAY = "- hosts: localhost\n  roles: [own]\n"
FORMS = (
    "- import_playbook: {}\n",
    "- name: Slipway\n  ansible.builtin.import_playbook: {} # ours\n",
    '- import_playbook: "{}"\r\n',
    "- {{import_playbook: '{}', tags: [a]}}\n",
    '- {{"import_playbook": "{}"}}\n',
)


def chosen_by_the_pipeline(project, name):
    script = (CHECKOUT / "examples/project/scripts/deliver").read_text()
    functions = re.findall(r"(?ms)^(?:imports_of|playbook_for)\(\) \{.*?^\}", script)
    lines = ["set -euo pipefail", "say() { :; }", *functions, f"playbook_for {name}"]
    return subprocess.check_output(["bash", "-c", "\n".join(lines)], cwd=project, text=True).strip()


def chosen_by_the_verb(project, name, told=None):
    session = EnvironmentSession(project, "ansible-playbook", project / "local", None, ([] if told is None else told).append)
    return session.playbook(name, {})[1]


@pytest.mark.parametrize("seed", range(25))
def test_a_playbook_counts_if_it_leads_to_slipways(tmp_path, seed):
    chance = random.Random(seed)
    name = chance.choice(["site", "promote"])
    file = name + chance.choice([".yml", ".yaml"])
    target = chance.choice([name, name, "deploy", "verify", f"{name}_more"])
    line = chance.choice(FORMS).format(f"slipway.platform.{target}")
    is_comment = chance.random() < 0.2
    text = PLAY + (re.sub("(?m)^(?=.)", "# ", line) if is_comment else line)
    if chance.random() < 0.5:
        (tmp_path / "plays").mkdir()
        (tmp_path / "plays/all.yml").write_text(text + FORMS[0].format(f"../{file}"))
        text = chance.choice(FORMS).format("plays/all.yml") + FORMS[0].format("absent.yml")
    (tmp_path / file).write_text(text)
    counts = not is_comment and (target == name or (name, target) == ("site", "deploy"))
    told = []
    assert chosen_by_the_verb(tmp_path, name, told) == (file if counts else f"slipway.platform.{name}")
    assert chosen_by_the_pipeline(tmp_path, name) == chosen_by_the_verb(tmp_path, name)
    assert bool(told) != counts


def test_without_a_file_slipways_playbook_runs_without_a_word(tmp_path):
    told = []
    assert chosen_by_the_verb(tmp_path, "site", told) == chosen_by_the_pipeline(tmp_path, "site") == "slipway.platform.site"
    assert not told


def test_a_clone_runs_its_own_playbooks_too():
    assert own_playbooks.find(CHECKOUT, "site") == own_playbooks.OwnPlaybook(CHECKOUT / "site.yml", (CHECKOUT / "site.yml",), False)


def test_own_plays_and_roles_belong_to_the_files_that_ship_wants_committed(tmp_path):
    own = {tmp_path / "promote.yml", tmp_path / "roles"}
    (tmp_path / "promote.yml").write_text(FORMS[0].format("slipway.platform.promote"))
    assert not own & inputs.of_settings(tmp_path, [])
    (tmp_path / "promote.yml").write_text(PLAY + FORMS[0].format("slipway.platform.promote"))
    assert own <= inputs.of_settings(tmp_path, [])

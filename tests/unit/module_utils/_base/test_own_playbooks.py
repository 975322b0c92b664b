# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""./slipway and the pipelines run a project's own playbook if it imports Slipway's, and agree on that."""

import random
import re
import shlex
import subprocess
import sys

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
    '- {{"ansible.builtin.import_playbook": "{}"}}\n',
    "- import_playbook: >-\r\n    {}\r\n",
    "- import_playbook :\n    {}\n",
    '- {{name: "Step #2", import_playbook: {}}}\n',
)


def chosen_by_the_pipeline(project, name):
    script = (CHECKOUT / "examples/project/scripts/deliver").read_text()
    functions = re.findall(r"(?ms)^(?:targets_of|imports_of|playbook_for)\(\) \{.*?^\}", script)
    lines = ["set -euo pipefail", f'python3() {{ {shlex.quote(sys.executable)} "$@"; }}']
    lines += ["say() { :; }", *functions, f"playbook_for {name}"]
    return subprocess.check_output(["bash", "-c", "\n".join(lines)], cwd=project, text=True).strip()


def chosen_by_the_verb(project, name, told=None):
    session = EnvironmentSession(project, "ansible-playbook", project / "local", None, ([] if told is None else told).append)
    return session.playbook(name, {})[1]


@pytest.mark.slow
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


@pytest.mark.slow
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(
    "target",
    ["slipway.platform.site.yml", "collections/ansible_collections/slipway/platform/playbooks/site.yml", "inner.yml"],
)
def test_each_spelling_of_an_import_counts(tmp_path, form, target):
    (tmp_path / "site.yml").write_text("\ufeff" + form.format(target))
    (tmp_path / "inner.yml").write_text('- import_playbook: "{{ playbook_dir }}/our plays.yml"\n')
    (tmp_path / "our plays.yml").write_text(form.format("slipway.platform.site"))
    assert chosen_by_the_verb(tmp_path, "site") == chosen_by_the_pipeline(tmp_path, "site") == "site.yml"


@pytest.mark.parametrize(
    ("text", "counts"),
    [
        ("- hosts: web\n  vars:\n    example: |\n      - import_playbook: slipway.platform.site\n", False),
        ("- hosts: web\n  vars: {import_playbook: slipway.platform.site}\n", False),
        ("- hosts: web\n  vars: {key: !vault text}\n- import_playbook: slipway.platform.site\n", True),
        ("- hosts: [web\n- import_playbook: slipway.platform.site\n", True),
        ("", False),
    ],
)
def test_only_a_real_import_counts_but_a_typo_does_not_hide_it(tmp_path, text, counts):
    (tmp_path / "site.yml").write_text(text)
    chosen = "site.yml" if counts else "slipway.platform.site"
    assert chosen_by_the_verb(tmp_path, "site") == chosen_by_the_pipeline(tmp_path, "site") == chosen


def test_a_playbook_for_servers_does_not_hide_the_one_with_the_other_suffix(tmp_path):
    (tmp_path / "site.yml").write_text(PLAY)
    (tmp_path / "site.yaml").write_text(FORMS[0].format("slipway.platform.site"))
    assert chosen_by_the_verb(tmp_path, "site") == chosen_by_the_pipeline(tmp_path, "site") == "site.yaml"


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

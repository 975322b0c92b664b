# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory with all neighbours passes the first check, and asks for each maker's chart."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._charts.makers import CHARTS
from support.playbooks import ansible_playbook
from support.tree import CHECKOUT

EXAMPLE, PAGE = CHECKOUT / "examples/neighbours", CHECKOUT / "docs/neighbours.md"


@pytest.mark.slow
def test_the_example_passes_the_first_check_and_has_every_chart(tmp_path):
    tasks = [{"ansible.builtin.import_tasks": str(CHECKOUT / f"playbooks/tasks/{name}.yml")} for name in ("preflight", "score")]
    tasks.append({"ansible.builtin.copy": {"content": "{{ slipway.charts | to_json }}", "dest": str(tmp_path / "charts.json")}})
    given = {"slipway_stage": "status", "slipway_needs": [], "slipway_offline": True}  # there is no account to ask
    play = {"hosts": "all", "gather_facts": False, "vars_files": [str(CHECKOUT / "playbooks/vars.yml")], "vars": given, "tasks": tasks}
    (tmp_path / "check.yml").write_text(json.dumps([play]))
    done = ansible_playbook(tmp_path / "check.yml", "-i", EXAMPLE, extra={"slipway_state_dir": str(tmp_path / "state")})
    assert done.returncode == 0, done.stdout
    assert "WARNING" not in done.stdout
    assert [each["name"] for each in json.loads((tmp_path / "charts.json").read_text())] == list(CHARTS)


def test_the_page_names_every_chart():
    assert set(re.findall("`([^`]+)`", next(line for line in PAGE.read_text().splitlines() if line.startswith("The names are")))) == set(CHARTS)

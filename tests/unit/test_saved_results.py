# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stand-ins in the results of a check are no change of the environment."""

import json

from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT, load_yaml


def test_only_a_real_run_counts_another_result_as_a_change(tmp_path):
    saving = load_yaml(CHECKOUT / "playbooks/tasks/finalize/save_results.yml")[0]
    given = {"slipway_state_dir": str(tmp_path), "slipway_results": ["kind_result"], "slipway": {"server_results": []}}
    play = {"hosts": "all", "gather_facts": False, "vars": given, "tasks": [saving]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))

    def shown(verdict, *options):
        result = {"kind_result": {"network_policy": verdict}}
        return ansible_playbook(*HERE, *options, tmp_path / "play.yml", extra=result).stdout

    assert "changed=1 " in shown("enforced")
    assert "ok=1    changed=0 " in shown("unknown", "--check")

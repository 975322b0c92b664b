# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A private step has no file in plugins/modules. Ansible must still run it, and give it the defaults of its group."""

from __future__ import annotations

import json
from pathlib import Path

from support.playbooks import HERE, ansible_playbook


def test_a_step_takes_the_defaults_of_its_group_and_checks_its_options(tmp_path: Path) -> None:
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "module_defaults": {"group/slipway.platform.target": {"architecture": "sparc"}},
        "tasks": [{"slipway.platform.go_program": {"programs": [{"name": "app", "pakage": "."}]}}],
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook(tmp_path / "play.yml", *HERE)
    assert done.returncode == 2
    assert "programs: unknown option 'pakage'; did you mean `package`?" in done.stdout
    assert "missing required arguments: source" in done.stdout
    assert "got: sparc" in done.stdout

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: tasks_folder
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Return the folder of the playbooks' files of tasks
description:
  - Files of tasks name each other by paths that begin with this folder.
# Without this key, Ansible parses this text again at each use.
options: {}
"""

EXAMPLES = r"""
- name: Take the Lease
  ansible.builtin.include_tasks: "{{ lookup('slipway.platform.tasks_folder') }}/state/lease.yml"
"""

RETURN = r"""
_value:
  description: The absolute path.
  type: str
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

# Ansible loads this plugin while it reads a playbook. The callback preload keeps no bytecode yet, so import no more.
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT


class LookupModule(LookupBase):
    def run(self, *_args: Any, **_options: Any) -> list[str]:
        return [str(ROOT / "playbooks/tasks")]

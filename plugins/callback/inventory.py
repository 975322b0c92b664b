# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the invisible character because of which Ansible is about to refuse a file of the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: inventory
type: aggregate
short_description: Name invisible characters that make a file of the inventory unreadable
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Ansible refuses a file in C(group_vars) or C(host_vars) before any task can check it, and its error does not mention a no-break space or an encoding.
    This plugin shows a warning with the line and the character.
requirements:
  - Enabled in C(ansible.cfg) with C(callbacks_enabled = slipway.platform.inventory).
"""

from pathlib import Path

from ansible.playbook import Playbook
from ansible.plugins.callback import CallbackBase
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import files
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "slipway.platform.inventory"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Playbook) -> None:  # noqa: ARG002 - Ansible passes it by name
        run = started()
        for path in (Path(each).resolve() for each in run.inventories if "," not in each):
            for problem in files.unreadable(path if path.is_dir() else path.parent, files.Files(run.folder)):
                self._display.warning(printable(str(problem)))

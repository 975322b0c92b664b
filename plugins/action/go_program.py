# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: compile Go programs into the machine's cache."""

from __future__ import annotations

import json
import os
import sys
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._images.go import background, task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import BackgroundAction, spec_of


class ActionModule(BackgroundAction):
    """With ``async``, Ansible can only start a module. A step is none, so a command does its work."""

    argument_spec = spec_of("go_program")
    work = staticmethod(task.go_program)

    def background_module(self) -> tuple[str, dict[str, Any]]:
        collections = str(ROOT.parents[2])
        search_path = os.pathsep.join(filter(None, (collections, os.environ.get("PYTHONPATH"))))
        command = ["env", f"PYTHONPATH={search_path}", sys.executable, "-P", "-m", background.__name__]
        options = json.dumps(self._validated().validated_parameters)
        return "ansible.builtin.command", {"argv": command, "stdin": options, "expand_argument_vars": False}

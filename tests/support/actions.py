# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running an action plugin as a task would, without a playbook."""

from __future__ import annotations

import importlib
from types import SimpleNamespace
from typing import Any

from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction


def run(name: str, /, check_mode: bool = False, **args: Any) -> dict[str, Any]:
    """Run the task ``slipway.platform.<name>`` with these arguments, and return its result."""
    plugin = importlib.import_module(f"ansible_collections.slipway.platform.plugins.action.{name}")
    return run_action(plugin.ActionModule, check_mode, **args)


def run_action(action: type[CoreAction], check_mode: bool = False, /, **args: Any) -> dict[str, Any]:
    """The result of a task with this action plugin and these arguments."""
    task: Any = SimpleNamespace(args=args, check_mode=check_mode, diff=True, async_val=0, action=action.__name__)
    nothing: Any = SimpleNamespace(_shell=SimpleNamespace(tmpdir=None))
    return action(task, nothing, nothing, nothing, nothing, nothing).run(task_vars={})

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: write the inventory's cache, with which the script slipway reaches an environment."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of

_SETTINGS: Any = constants  # Ansible adds its settings to this module when it starts
_OF_FILES = {"host_list", "script", "auto", "yaml", "ini", "toml", "host_group_vars", "memory"}
"""The plugins for inventories, variables and facts that add nothing which the inventory's files do not show."""


class ActionModule(CoreAction):
    """Only Ansible knows where the values come from."""

    argument_spec = spec_of("inventory_cache")

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self._variables = task_vars or {}
        return super().run(tmp, task_vars)

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Noted:
        folders = _SETTINGS.DEFAULT_VARS_PLUGIN_PATH
        plugins = (*_SETTINGS.INVENTORY_ENABLED, *_SETTINGS.VARIABLE_PLUGINS_ENABLED, _SETTINGS.CACHE_PLUGIN)
        usual = all(name.removeprefix("ansible.builtin.") in _OF_FILES for name in plugins)
        expands = "$" in str(self._task.args)  # in a path, Ansible replaces it by an environment variable
        # A wrapper of ansible-playbook may add to the one inventory and the one variable of ./slipway.
        added = any(len(context.CLIARGS.get(name) or ()) > 1 for name in ("extra_vars", "inventory"))
        known = usual and not expands and not added and not any(Path(each).is_dir() for each in folders)
        return task.inventory_cache(params, check_mode, progress, self._variables, folders if known else None)

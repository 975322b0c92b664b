# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gitops import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._shown import encrypted_texts
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """A relative path begins in the folder of this run, which only Ansible knows."""

    argument_spec = spec_of("manifest_tree", {"encrypted": {"no_log": True}})

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Only here do the values of charts still tell that the inventory encrypts them."""
        if found := list(encrypted_texts(self._task.args.get("charts"))):
            self._task.args["encrypted"] = [*(self._task.args.get("encrypted") or ()), *found]
        return super().run(tmp, task_vars)

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        return task.manifest_tree(params, check_mode, progress, started())

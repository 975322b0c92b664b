# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import task
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._encrypted import written_to_files
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """A relative path begins in the folder of this run, which only Ansible knows."""

    argument_spec = spec_of("manifest_tree", {"encrypted": {"no_log": True}})
    _traced: Sequence[str] = ()

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Only here do values still tell that they were encrypted."""
        self._traced = written_to_files(task_vars or {}, self._task.args, self._templar)
        return super().run(tmp, task_vars)

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        params = params | {"encrypted": [*params["encrypted"], *self._traced]}
        return task.manifest_tree(params, check_mode, progress, started())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check all requirements of an environment before anything is changed."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import task
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.preflight import Result
from ansible_collections.slipway.platform.plugins.plugin_utils import _inputs, _inventory
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """Its findings name the command and the inventory of this run, which only Ansible knows."""

    argument_spec = spec_of("preflight")

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self._judge = _inventory.judge(self._task.args, task_vars or {}, self._loader, self._templar)
        return super().run(tmp, task_vars)

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
        return task.preflight(params, check_mode, progress, started(), self._judge, _inputs.for_score_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._data.servers import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of


class ActionModule(CoreAction):
    """Differences of whole manifests are long: the result has them only if the task shows them (``--diff``)."""

    argument_spec = spec_of("resource_server")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        result = task.resource_server(params, check_mode, progress)
        return result if self._task.diff else replace(result, diff=[])

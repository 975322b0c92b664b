# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: write the inventories and keys of local-stage and local-prod."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.shared_cluster import task
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """The files come from the collection, whose place only Ansible knows."""

    argument_spec = spec_of("guests")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        return task.guests(params, check_mode, progress, started())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: write the files of a new project."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import task
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """The files come from the collection, and a relative path from the folder of this run. Only Ansible knows both."""

    argument_spec = spec_of("project")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Result:
        return task.project(params, check_mode, progress, started())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: show the results of a run and save them as JSON."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import BEGAN


class ActionModule(CoreAction):
    """Only Ansible's process knows when the run began."""

    argument_spec = spec_of("summary")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Summarized:
        return task.summary(params, check_mode, progress, BEGAN)

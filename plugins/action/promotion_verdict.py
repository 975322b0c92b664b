# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: fail while the last verification of a promoted image has failed."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import last_verdict, task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """The command for the way back depends on how this run was started, which only Ansible knows."""

    argument_spec = spec_of("promotion_verdict")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> last_verdict.Result:
        return task.promotion_verdict(params, check_mode, progress, started())

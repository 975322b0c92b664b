# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: admit a waiting plan's candidates to a copy of the data, and sign the result."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import task, trial_on_copy
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """The next commands depend on how this run was started, which only Ansible knows."""

    argument_spec = spec_of("promotion_trial")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> trial_on_copy.Result:
        return task.promotion_trial(params, check_mode, progress, started())

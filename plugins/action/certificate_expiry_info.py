# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.ansible import Result
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._hosts import VisitingAction


class ActionModule(VisitingAction):
    """The core also needs the task's connection, the vault's passwords and the results of other hosts."""

    argument_spec = spec_of("certificate_expiry_info")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
        return task.certificate_expiry_info(params, check_mode, progress, self.place())

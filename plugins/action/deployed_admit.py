# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: refuse a release with rejected images, or with services that were not promoted."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import task
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.admit import Admitted
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """A refusal names commands in the form in which this run was started, which only Ansible knows."""

    argument_spec = spec_of("deployed_admit")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> Admitted:
        return task.deployed_admit(params, check_mode, progress, started())

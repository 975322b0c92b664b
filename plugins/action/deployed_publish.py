# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: make the registry tell which images an environment runs."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import task
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.publish import Published
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """A warning names a command in the form in which this run was started, which only Ansible knows."""

    argument_spec = spec_of("deployed_publish")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> Published:
        return task.deployed_publish(params, check_mode, progress, started())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: compare the committed services of a GitOps repository with those that run."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import task
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, spec_of
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class ActionModule(CoreAction):
    """A relative path begins in the folder of this run, which only Ansible knows."""

    argument_spec = spec_of("gitops_info")

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> task.Arrived:
        return task.gitops_info(params, check_mode, progress, started())

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check that a cluster can take the programs for metrics and logs."""

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.observability_cluster_info)

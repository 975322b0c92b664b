# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check that the cluster enforces the network policies that guard a login."""

from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.network_policy_info)

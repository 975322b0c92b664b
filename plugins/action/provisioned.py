# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: tell whether a release may leave out provisioning."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.state import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.provisioned)

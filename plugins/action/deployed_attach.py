# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: attach to running images the service specs that they run with."""

from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.deployed_attach)

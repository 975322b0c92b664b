# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: carry out a step of a failover, or refuse a run in the region that it has left."""

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.backup_region)

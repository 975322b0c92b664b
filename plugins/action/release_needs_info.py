# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the host names and charts that releases still need."""

from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.release_needs_info)

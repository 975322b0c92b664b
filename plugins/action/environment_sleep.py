# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: stop the services, scheduled jobs and databases of an environment, and start them again."""

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.environment_sleep)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: read the results of roles from an earlier run."""

from ansible_collections.slipway.platform.plugins.module_utils._environment.run import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.results_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: confirm and record a change of data in an environment with a policy."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.state import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.consent)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: keep secrets on a team's server and deliver copies of them."""

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.secret_mirror)

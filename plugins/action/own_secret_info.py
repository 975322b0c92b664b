# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the secrets that still need a value from a person."""

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.own_secret_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: decide which major version of PostgreSQL a server or a client gets."""

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.postgres_version_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: make a running PostgreSQL server use a new certificate without closing connections."""

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.postgres_certificate)

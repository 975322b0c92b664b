# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the external-dns that publishes the routes of an environment."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.external_dns_info)

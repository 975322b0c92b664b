# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: keep, list and remove the waiting promotions of an environment."""

from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.promotion_waiting, {"required_by": {"done": "policy"}})

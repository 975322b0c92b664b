# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the image that each service of an environment should run, from its records."""

from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.promotion_images)

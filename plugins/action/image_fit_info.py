# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check that the nodes can run the ready images of services."""

from ansible_collections.slipway.platform.plugins.module_utils._images.copy import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.image_fit_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the digest of the image that an operator runs."""

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.operator_image_info)

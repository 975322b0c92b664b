# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: download a pinned program into the machine's cache."""

from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.pinned_program)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: run a command in a new pod of a service's release."""

from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.one_off)

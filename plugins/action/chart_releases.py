# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: find the Helm releases of the role charts, and unlock interrupted ones."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.chart_releases)

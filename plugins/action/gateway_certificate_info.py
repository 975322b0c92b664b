# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check that a team's own certificate fits the host names of a gateway."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.given import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.gateway_certificate_info)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: check that a cluster fits into an existing VPC, and manage its security groups there."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.existing_vpc)

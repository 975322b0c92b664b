# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private step: refuse the AWS resources of others that have a name which the run needs."""

from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

ActionModule = action(task.aws_ownership)

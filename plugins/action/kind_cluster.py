# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

_CONSTRAINTS = {"required_if": [("state", "present", ("image", "kind", "kubectl", "nodes", "audit_policy"))]}
ActionModule = action(task.kind_cluster, _CONSTRAINTS, background=True)

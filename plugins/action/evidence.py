# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

_ONE_OF = [("service", "services")]
ActionModule = action(task.evidence, {"mutually_exclusive": _ONE_OF, "required_one_of": _ONE_OF})

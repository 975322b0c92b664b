# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

_CONSTRAINTS = {
    "mutually_exclusive": [("revision", "definitions"), ("revision", "src")],
    "required_one_of": [("revision", "definitions", "src")],
}
ActionModule = action(task.release, _CONSTRAINTS, diff_if_shown=True)

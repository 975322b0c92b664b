# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import task
from ansible_collections.slipway.platform.plugins.plugin_utils._action import action

_FILE = {"mutually_exclusive": [["content", "src"]], "required_one_of": [["content", "src"]]}
ActionModule = action(task.debian_image, rules={"images.files": _FILE}, background=True)

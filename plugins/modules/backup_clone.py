# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/clone/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_clone
short_description: (internal) Copy the data of another environment beside the live data
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Streams the live data of each part from the source, and runs its mask. No service can read the copy until M(slipway.platform.backup_copy) swaps it in.
  - No password or other secret is copied, and the source is only read.
options:
  source:
    description: Name of the environment that has the data. Its inventory is in C(inventories/) of the project.
    type: str
    default: ""
  project_dir:
    description: Folder of the project.
    type: path
    required: true
  settings:
    description: The variable C(slipway_clone) of the environment that gets the data.
    type: dict
    default: {}
    suboptions:
      from:
        description: Environments whose data may replace that of this one.
        type: list
        elements: str
        default: []
      masks:
        description: By the name of a part, the file with the script that masks it.
        type: dict
        default: {}
      leave:
        description: Names of the parts that are never copied.
        type: list
        elements: str
        default: []
      unmasked:
        description: Names of the parts that are copied as they are. Each other part needs a mask, or an entry in O(settings.leave).
        type: list
        elements: str
        default: []
        version_added: 0.2.0
extends_documentation_fragment: [slipway.platform.site, slipway.platform.site.parts, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Checks the settings, the masks and the source, and copies nothing.
    support: full
  diff_mode:
    description: Data is never shown.
    support: none
"""

EXAMPLES = r"""
- name: Copy the data of another environment beside the live data
  slipway.platform.backup_clone:
    site: "{{ lookup('slipway.platform.site') }}"
    source: prod
    project_dir: "{{ slipway_project_dir }}"
    settings: {from: [prod], masks: {hello-db: masks/hello.sql}}
"""

RETURN = r"""
change:
  description: The swap in words, for M(slipway.platform.consent).
  returned: success
  type: str
name:
  description: Name of the swap, for M(slipway.platform.backup_copy).
  returned: success
  type: str
"""

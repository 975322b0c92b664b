# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_state
short_description: (internal) Save the secrets, records, CA and released images of an environment
version_added: 0.1.0
description:
  - Saves them with restic, unless the backup storage has exactly these already. No file on the controller gets a
    secret.
  - Copies the released images to the second registry, if the settings name one.
  - Saves no state of an environment that has lost its secrets or its history of releases, or whose rebuild has not ended.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.site, slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  point:
    description: Save in any case, under this name, to which a rebuild can return.
    type: str
    default: ""
  before:
    description: With V(teardown), also save the data of all parts.
    type: str
    choices: ["", teardown]
    default: ""
  required:
    description: Whether a failure fails the task. Otherwise it is a warning.
    type: bool
    default: true
attributes:
  check_mode:
    description: Tells what is new, and writes nothing.
    support: full
  diff_mode:
    description: The state contains secrets.
    support: none
"""

EXAMPLES = r"""
- name: Save the state
  slipway.platform.backup_state:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
"""

RETURN = r"""
saved:
  description: A phrase for each thing that was new.
  returned: success
  type: list
  elements: str
"""

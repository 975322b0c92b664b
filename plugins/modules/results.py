# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_environment/run/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: results
short_description: (internal) Store the results of roles for later runs
version_added: 0.1.0
description:
  - Writes each value to its own JSON file, to be read by M(slipway.platform.results_info). With these files, a single role can run on an existing
    environment.
  - A file is only written if its value has changed. The files are readable by this user only.
  - With O(home), the results, the records of images, the local CA and the local registry's credentials are stored in the cluster, too.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  state:
    description: With V(absent), the results and plans are removed from the cluster of O(home), and no file is touched. The ledger stays.
    type: str
    choices: [present, absent]
    default: present
  directory:
    description: Folder for the files. It is created if it does not exist.
    type: path
    required: true
  values:
    description: Values by variable name. They must not contain secrets.
    type: dict
    required: true
attributes:
  check_mode:
    description: Reports which values have changed.
    support: full
  diff_mode:
    description: Shows which values have changed, but not the changes themselves.
    support: partial
"""

EXAMPLES = r"""
- name: Store the result of the role
  slipway.platform.results:
    directory: .slipway/local/results
    values:
      kind_result: "{{ kind_result }}"
"""

RETURN = r"""
names:
  description: Names of the values that have changed.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_environment/run/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: results_info
short_description: (internal) Read the results of roles from an earlier run
version_added: 0.1.0
description:
  - Reads the files that M(slipway.platform.results) wrote.
  - The values are treated as data. Unlike with C(include_vars), text that looks like a template is never evaluated.
  - A damaged file is ignored with a warning, because the next run of its role writes it again.
  - With O(home), the state folder is first brought up to date from the cluster. It is a cache, so check mode does that, too.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  directory:
    description: Folder with the files. If it does not exist, the result is empty.
    type: path
    required: true
  wake:
    description: The command that wakes the environment. If it is given and the environment sleeps, the task fails and names it.
    type: str
    default: ""
    version_added: 0.1.0
  admin_only:
    description: Whether to fail for a caller who may read only the published copy of the state.
    type: bool
    default: false
    version_added: 0.1.0
  required:
    description: Whether to fail if there are no results, and RV(unknown) says why.
    type: bool
    default: false
    version_added: 0.1.0
  nodes:
    description: Whether to read RV(architectures).
    type: bool
    default: false
    version_added: 0.1.0
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Read the results of the roles
  slipway.platform.results_info:
    directory: .slipway/local/results
  register: returned

- name: Show the address of the registry
  ansible.builtin.debug:
    msg: "{{ returned.results.registry_result.host }}"
"""

RETURN = r"""
results:
  description: Values by variable name.
  returned: success
  type: dict
  sample: {registry_result: {host: "localhost:5001"}}
unknown:
  description: The reason why results may be missing although the environment exists, such as a cluster that does not answer; otherwise empty.
  returned: success
  type: str
asleep:
  description: Since when the environment sleeps, for people; empty if it is awake.
  returned: success
  type: str
limited:
  description: Why the caller may not read the state, if the results are its published copy; otherwise empty.
  returned: success
  type: str
  version_added: 0.1.0
settings:
  description: Variables for an inventory that does not set them. An environment with guests gets the keys with which it signs as their dev.
  returned: success
  type: dict
  version_added: 0.1.0
architectures:
  description: Architectures of the cluster's nodes, with O(nodes); empty if it has none, or they can't be listed.
  returned: success
  type: list
  elements: str
  version_added: 0.1.0
elsewhere:
  description: The folder with the embedded cluster's data, if another checkout on this machine has it; otherwise empty.
  returned: success
  type: str
"""

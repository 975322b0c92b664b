# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_start
short_description: (internal) Keep an environment from starting empty in silence
version_added: 0.1.0
description:
  - Looks for data that the environment lacks, and that the backup storage or a final snapshot of RDS has. Names it, and
    the command that brings it back.
  - On AWS and on an existing cluster, the task then fails unless O(start) or O(snapshot) is given. On the embedded cluster it succeeds.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.site, slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  start:
    description: With V(empty), go on without the data.
    type: str
    choices: ["", empty]
    default: ""
  snapshot:
    description: The snapshot from which the run creates the RDS instance.
    type: str
    default: ""
  whole:
    description: Whether the run has all roles. Only such a run can move a cluster to a new history.
    type: bool
    default: true
  begins:
    description: Whether the roles with data come next. Then a cluster that has lost data begins a new history.
    type: bool
    default: false
attributes:
  check_mode:
    description: Begins no history.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Check that no saved data is absent
  slipway.platform.backup_start:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
"""

RETURN = r"""
again:
  description: Whether the task must run again, with O(begins), once the cluster answers.
  returned: success
  type: bool
notes:
  description: A sentence for each place with data that the environment starts without.
  returned: success
  type: list
  elements: str
"""

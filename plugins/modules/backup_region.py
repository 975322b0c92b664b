# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_region
short_description: (internal) Carry out a step of a failover, or refuse a run in the region that it has left
version_added: 0.1.0
description:
  - C(playbooks/failover.yml) runs these steps around a rebuild. Each can be repeated, and none calls the lost region.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.site, slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  step:
    description: The step. For those after V(choose), O(site) and O(home) must name the standby region.
    type: str
    default: check
    choices:
      check: Fail if the backup storage says that the environment has moved to another region.
      choose: Check that the settings allow a failover, and return the variables for the standby region.
      plan: Show what comes back. This only reads.
      leave: Put aside the kubeconfig and the results of the lost region.
      move: Note in the backup storage that the environment runs in this region.
  provisions:
    description: For V(check), whether the run may change IAM roles and DNS records. It then fails if the backup storage does not answer.
    type: bool
    default: false
    version_added: 0.2.0
  zones:
    description: The value of C(eks_zones).
    type: list
    elements: str
    default: []
  registry_provider:
    description: For V(choose), the value of the variable of that name.
    type: str
    default: ""
  to:
    description: For V(plan), a moment or the name of a restore point. Empty means the last backup.
    type: str
    default: ""
attributes:
  check_mode:
    description: The steps V(leave) and V(move) do nothing, and always report a change.
    support: partial
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Check that the environment has not left this region
  slipway.platform.backup_region:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
"""

RETURN = r"""
variables:
  description: From V(choose), C(aws_region) and C(eks_zones) for the standby region.
  returned: success
  type: dict
change:
  description: From V(plan), the failover as a phrase, for the question; empty if it has ended before.
  returned: success
  type: str
notes:
  description: From V(leave), a sentence with the folder that has the files now.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_rebuild
short_description: (internal) Carry out a step of the rebuild of an environment
version_added: 0.1.0
description:
  - C(playbooks/rebuild.yml) runs the roles between these steps. Each step can be repeated, and none deletes data or a backup.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.site, slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  step:
    description: The step, in this order.
    type: str
    required: true
    choices:
      plan: Choose the history and the data, and show them. This only reads.
      files: >-
        Make and check the copies of the data that exists. Bring back the CA, the ledger, the signers' keys and the
        images of the embedded registry.
      records: Bring back the secrets, the documents and the history of releases, and stop the services whose data is replaced.
      data: Swap the copies in, and restore the other parts that did not return with their server.
      images: Copy the images that the registry lacks from the second one.
      finish: Save the rebuilt environment.
  to:
    description: For V(plan), a moment or the name of a restore point. Empty means the last backup.
    type: str
    default: ""
  plan:
    description: For the other steps, RV(plan) of the first.
    type: dict
    default: {}
  scope:
    description: The option of that name of M(slipway.platform.serving_info).
    type: dict
    default: {}
  services:
    description: The items of C(slipway_services).
    type: list
    elements: dict
    default: []
  registry_dir:
    description: For V(files), the folder with the data of the embedded registry.
    type: path
    default: ""
  start:
    description: With V(empty), go on without the parts that have no backup.
    type: str
    choices: ["", empty]
    default: ""
  damaged:
    description: Accept a restored copy with damage.
    type: bool
    default: false
attributes:
  check_mode:
    description: Only the step V(plan) does anything.
    support: partial
  diff_mode:
    description: The state contains secrets.
    support: none
"""

EXAMPLES = r"""
- name: Show what a rebuild would bring back
  slipway.platform.backup_rebuild:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    step: plan
"""

RETURN = r"""
plan:
  description: The history, the state and the parts to bring back; empty if there is nothing to do.
  returned: success
  type: dict
change:
  description: The plan as a phrase, for the question.
  returned: success
  type: str
serving:
  description: From V(files) and V(images), the saved release, as M(slipway.platform.serving_info) describes one.
  returned: success
  type: dict
results_of_roles:
  description: From V(files) and V(images), the saved results of the roles C(image) and C(release).
  returned: success
  type: dict
"""

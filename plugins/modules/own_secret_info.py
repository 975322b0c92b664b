# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/manual/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: own_secret_info
short_description: (internal) Find the secrets that still need a value from a person
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Looks at the items with C(own) or C(file). One has a value if the secret store has it, or if its file exists.
  - If the secret store can't be asked, the task warns, and counts no secret as missing.
extends_documentation_fragment: [slipway.platform.own_secrets, slipway.platform.controller, slipway.platform.step]
options:
  secrets:
    description: The environment's secrets, in the format of C(secrets_wanted).
    type: list
    elements: dict
    required: true
  planned:
    description: The secrets of versions that are not promoted yet, in the same format.
    type: list
    elements: dict
    default: []
  alias:
    description: Name of an own secret that is about to be set, as in C(score.yaml). The task fails unless it finds exactly one.
    type: str
  service:
    description: The service with that secret. Only needed if several have one of this name.
    type: str
    default: ""
  purpose:
    description:
      - With V(unset), O(alias) may also name a secret that has left C(score.yaml), and RV(chosen) is empty if there is none. The task fails if pods use it.
      - With V(list), only RV(lines) is filled. Both fail if the secret store can't be asked.
    type: str
    choices: [set, unset, list]
    default: set
  services:
    description: Names of all services, to find a secret that one of them had.
    type: list
    elements: str
    default: []
  namespace:
    description: Namespace of the services, to find the pods that use a secret.
    type: str
    default: ""
  unknown:
    description: The reason why the environment's cluster can't be asked, if so.
    type: str
    default: ""
  door:
    description: Beginning of a daily command, such as V(./slipway local), for RV(report). If it is empty, the report names O(playbook).
    type: str
    default: ""
  playbook:
    description: Command that starts the playbook C(secret).
    type: str
    default: ansible-playbook slipway.platform.secret
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Look for secrets without a value
  slipway.platform.own_secret_info:
    store: {kubeconfig: .slipway/local/kubeconfig, waiting_dir: .slipway/local/secrets}
    secrets: [{name: mail, own: true}]
  register: found
"""

RETURN = r"""
missing:
  description: Names of the secrets without a value, apart from the chosen one.
  returned: success
  type: list
  elements: str
report:
  description: A message with the next step for each of them; empty if there is none.
  returned: success
  type: str
chosen:
  description: The secret that O(alias) means, with its C(name) in the secret store and a C(title) for people; empty
    without that option.
  returned: success
  type: dict
deliverable:
  description: The items of O(secrets) and the own ones of O(planned), without those that are missing.
  returned: success
  type: list
  elements: dict
lines:
  description: With O(purpose=list), a table of the own secrets that says which have a value.
  returned: success
  type: list
  elements: str
warnings:
  description: The reason why the secret store could not be asked. Ansible shows it too.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/status/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: environment_status
short_description: (internal) Show all that playbooks/status.yml shows, in a single task
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Shows the versions with M(slipway.platform.promotion_status), after it has read the ledger, the waiting promotions,
    and the rollout or the committed GitOps repository.
  - Then it shows the age of backups, the run that is changing the environment, and the data that no service uses.
  - A rollout or a ledger that can't be read makes the versions unknown. A bad or unknown verdict does not make the module fail.
options:
  directory:
    description: The environment's folder on this machine.
    type: path
    required: true
  ledger:
    description: This machine's copy of the ledger.
    type: path
    required: true
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  environments:
    description: Other environments to show, as M(slipway.platform.promotion_status) takes them.
    type: list
    elements: dict
    default: []
  services:
    description: The services of the inventory. Their repositories have copies of the ledger.
    type: list
    elements: dict
    default: []
  source:
    description: The registry from which promotions take images, with its folder.
    type: str
    default: ""
  destination:
    description: The environment's own registry, with its folder.
    type: str
    default: ""
  ca_file:
    description: CA certificates (PEM) of both registries.
    type: path
  auth_file:
    description: Credentials of both registries, in the format of docker or podman.
    type: path
  tree:
    description: The GitOps repository that the cluster pulls, as M(slipway.platform.tree_info) takes it. Empty if
      playbooks release the services.
    type: dict
    default: {}
  server_namespaces:
    description: Namespaces of the servers whose volumes may be unused.
    type: list
    elements: str
    default: []
  asleep:
    description: Whether the environment sleeps. Then unused data is not looked for.
    type: bool
    default: false
  limited:
    description: Why the caller may not read the state. Then only versions and waiting promotions are shown.
    type: str
    default: ""
extends_documentation_fragment: [slipway.platform.site, slipway.platform.home, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads, and updates this machine's copies of the ledger and the plans.
    support: full
  diff_mode:
    description: Changes nothing.
    support: none
"""

EXAMPLES = r"""
- name: Show the status
  slipway.platform.environment_status:
    site: "{{ lookup('slipway.platform.site') }}"
    directory: .slipway/prod
    ledger: .slipway/prod/ledger.jsonl
    policy: inventories/prod/policy.yml
"""

RETURN = r"""
versions:
  description: The result of M(slipway.platform.promotion_status).
  returned: success
  type: dict
faults:
  description: For C(services), C(committed) and C(backups), why C(status.yml) fails with C(-e strict=true). Each text is empty if it does not.
  returned: success
  type: dict
backups:
  description: The C(checks) of M(slipway.platform.backup_status).
  returned: success
  type: list
  elements: dict
unused:
  description: The databases and volumes that no service uses.
  returned: success
  type: list
  elements: dict
advice:
  description: The command that fixes an embedded cluster after a restart; otherwise empty.
  returned: success
  type: str
unused_unknown:
  description: Why unused databases and volumes could not be looked for; empty otherwise.
  returned: success
  type: str
"""

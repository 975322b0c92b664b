# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/manual/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: own_secret
short_description: (internal) Set, replace or remove the values of secrets
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Stores the value as the entry C(value) of a secret. The role C(secrets) delivers it. The value is never returned, shown in a diff or logged.
  - If the secret store belongs into a cluster that does not exist yet, the value waits in a private file, which that
    role moves into the secret store.
extends_documentation_fragment: [slipway.platform.own_secrets, slipway.platform.controller, slipway.platform.step]
options:
  name:
    description: Name of the secret in the secret store. Give this or O(secrets).
    type: str
  file:
    description:
      - File with the value in UTF-8 or UTF-16, or C(/dev/fd/N) for an inherited descriptor.
      - A single line loses its line end. Other blank space around the value stays, and gives a warning.
      - Required unless O(state=absent).
    type: path
  state:
    description: With V(absent), remove the value of O(name). Secrets Manager deletes it at once; Vault keeps its earlier versions.
    type: str
    choices: [present, absent]
    default: present
  secrets:
    description:
      - The environment's secrets, in the format of C(secrets_wanted). O(file) then has lines such as C(NAME=value), in the syntax of compose's C(env_file).
      - Each line that names an own secret sets it, and a warning lists the other names. After a mistake in the file, nothing is set.
    type: list
    elements: dict
  service:
    description: With O(secrets), set only those of this service.
    type: str
    default: ""
attributes:
  check_mode:
    description: Reads the value, and compares it with the stored one.
    support: full
  diff_mode:
    description: Shows the name of a secret that gets a new value.
    support: full
"""

EXAMPLES = r"""
- name: Set the key of the payment provider
  slipway.platform.own_secret:
    store: {kubeconfig: .slipway/local/kubeconfig, waiting_dir: .slipway/local/secrets}
    name: shop-stripe-key.own
    file: ~/secrets/stripe
"""

RETURN = r"""
waits:
  description: Whether the value waits in O(store.waiting_dir).
  returned: success
  type: bool
secrets:
  description: Each secret with its C(name) in the secret store, a C(title) for people, and whether it C(changed).
  returned: success
  type: list
  elements: dict
warnings:
  description: >-
    Warnings if other users may read O(file), if it has other variables, or if a line may give another value than was
    meant. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""

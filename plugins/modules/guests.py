# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_environment/scaffold/guests/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: guests
short_description: (internal) Write the inventories and keys of local-stage and local-prod
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - These two environments are guests on the embedded cluster of C(local). Their inventories link to its settings.
  - Creates the key pairs that their policies name, in C(~/.slipway/keys/local). The keys have no password.
  - Never changes or replaces a file that exists.
  - This is an action plugin. It runs on the controller.
options:
  project_dir:
    description: Folder of the project.
    type: path
    required: true
  environment:
    description: The environment that takes the guests in. Only V(local) can.
    type: str
    required: true
  namespace:
    description: Namespace of its services. Those of the guests begin with it.
    type: str
    required: true
  domain:
    description: Its domain. Those of the guests lie below it.
    type: str
    required: true
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Reports which files and keys would be written.
  diff_mode:
    support: full
    description: Shows the inventories that were written.
"""

EXAMPLES = r"""
- name: Write the inventories and keys of the guests
  slipway.platform.guests:
    project_dir: ~/src/shop
    environment: local
    namespace: shop
    domain: localhost
"""

RETURN = r"""
guests:
  description: The C(environments), each with C(name) and C(domain), and the folder of the C(keys). Playbooks keep it as C(guests_result).
  returned: success
  type: dict
files:
  description: Files and links that were written, relative to O(project_dir).
  returned: success
  type: list
  elements: str
signers:
  description: Names of the signers whose keys were written.
  returned: success
  type: list
  elements: str
"""

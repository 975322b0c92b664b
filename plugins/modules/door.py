# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_ui/cli/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: door
short_description: (internal) Note the way to an environment for the script slipway
version_added: 0.1.0
description:
  - Writes the settings that C(./slipway) needs into a file, and whether they come from files alone.
    If they do, C(./slipway) keeps them until such a file changes.
  - The file has no secret. The task never reports a change.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  path:
    description: The file.
    type: path
    required: true
  inventory:
    description: Has no effect.
    type: path
  files:
    description: The files from which names in O(services) were read.
    type: list
    elements: path
    default: []
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  services:
    description: Names of the services.
    type: list
    elements: str
    default: []
  sources:
    description: The folder or the score.yaml of each service.
    type: list
    elements: str
    default: []
  project_dir:
    description: The folder from which O(sources) count.
    type: path
  promotion:
    description: The registries C(from) and C(to) of promotions, with C(ca_file), C(auth_file) and C(aws_profile).
    type: dict
    default: {}
  tools_namespace:
    description: See M(slipway.platform.one_off).
    type: str
    default: postgres
attributes:
  check_mode:
    description: Writes nothing.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Note the way to the environment
  slipway.platform.door:
    home: "{{ slipway.home }}"
    path: "{{ door }}"
    policy: "{{ inventory_dir }}/policy.yml"
    services: [hello]
"""

RETURN = r"""
changed:
  description: Always V(false).
  returned: success
  type: bool
"""

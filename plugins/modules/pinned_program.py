# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_clients/downloads/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: pinned_program
short_description: (internal) Download a pinned program into the machine's cache
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Downloads the version that this collection pins from conda-forge, and checks its SHA-256 before it unpacks it. The machine needs no conda.
  - Caches the program below C($XDG_CACHE_HOME/slipway). E(SLIPWAY_CONDA_CHANNEL) sets the URL of a mirror of conda-forge.
  - If Ansible's Python environment contains a program C(traefik), returns that one instead.
requirements:
  - py-rattler
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step, slipway.platform.target]
attributes:
  check_mode:
    support: full
    description: Reports whether the program would be downloaded, and returns the path that it will have.
  diff_mode:
    support: none
    description: There is nothing to compare.
options:
  name:
    description: Name of the program.
    type: str
    required: true
    choices: [age, helm, restic, traefik]
"""

EXAMPLES = r"""
- name: Download Helm
  slipway.platform.pinned_program:
    name: helm
  register: helm

- name: Show the program's path
  ansible.builtin.debug:
    var: helm.path
"""

RETURN = r"""
path:
  description: Absolute path of the program. It may not exist yet in check mode. Empty if no package is pinned for this machine's system and architecture.
  returned: success
  type: str
  sample: /var/cache/slipway/packages/helm/9a8a3c1f0f5f3e52/helm
version:
  description: Version of the pinned package. Empty if the program does not come from it.
  returned: success
  type: str
  sample: 3.19.0
"""

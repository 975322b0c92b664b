# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/verify/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: network_policy_info
short_description: (internal) Check that the cluster enforces the network policies that guard a login
version_added: 0.2.0
author: Slipway maintainers (@slipway)
description:
  - Starts two pods in a temporary namespace, and connects them without and with a policy that forbids it.
  - The pods run on the nodes that O(patches) choose for PostgreSQL.
  - Fails if the policy has no effect, unless C(slipway_waivers) names each service.
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step, slipway.platform.patches]
attributes:
  check_mode:
    support: partial
    description: Starts no pod, and says that a real run would test the cluster.
  diff_mode:
    support: none
    description: There is nothing to compare.
options:
  kubeconfig:
    description: Kubeconfig of the cluster.
    type: path
    required: true
  services:
    description: Names of the services behind a login.
    type: list
    elements: str
    required: true
  image:
    description: Image with BusyBox.
    type: str
    required: true
  pull_secret_file:
    description: Docker configuration file with the credentials for the image, if the nodes need any.
    type: path
    default: ""
"""

EXAMPLES = r"""
- name: Check that no pod can forge a login
  slipway.platform.network_policy_info:
    kubeconfig: ~/.kube/prod
    services: [admin]
    image: "{{ postgres_result.image }}"
"""

RETURN = r"""
enforced:
  description: Whether the policy had an effect. Null if nothing was tested.
  returned: success
  type: bool
"""

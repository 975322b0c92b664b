# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/manual/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: own_secret_restart
short_description: (internal) Replace the pods that began with an earlier value of a secret
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Starts a rolling update of each Deployment whose pods have another version of the secret than the delivered one, and waits until all its users are ready.
  - Nothing else about the pods changes. Scheduled jobs read the secret at each run.
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
options:
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  name:
    description: Name of the secret in the secret store.
    type: str
    required: true
  others:
    description: Names of further secrets. A pod is replaced once for all of them.
    type: list
    elements: str
    default: []
  timeout:
    description: Time limit in seconds.
    type: int
    default: 300
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: The result names the Deployments.
    support: none
"""

EXAMPLES = r"""
- name: Give the running pods the new key
  slipway.platform.own_secret_restart:
    kubeconfig: .slipway/local/kubeconfig
    namespace: shop
    name: shop-stripe-key.own
"""

RETURN = r"""
users:
  description: Deployments that use the secret.
  returned: success
  type: list
  elements: str
restarted:
  description: Those among them whose pods were replaced.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_rotate
short_description: Rotate the database passwords of services without a failed request
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Every binding has two login roles. The unused one gets a new password, the binding is changed to name it, and the copies of the binding are updated. When
    every pod that mounts a copy is connected with the new login role and none with the old one, the old role can no longer log in.
  - Pods are expected to read the mounted files again by themselves. Those that do not within O(reread) seconds are restarted one after another.
  - The state of a rotation is derived from the secret store, the server and the namespaces. If a rotation was
    interrupted, the next call completes it and does not
    start another one.
  - Bindings are found in the secret store, so you only need to name the services.
options:
  services:
    description: Names of the services whose passwords are rotated. If empty, all are.
    type: list
    elements: str
    default: []
  reread:
    description: Seconds to wait for pods to switch by themselves. Choose more than the maximum lifetime of a pooled connection.
    type: float
    default: 90.0
  restart:
    description: Seconds to wait for the rolling restart of pods that did not switch.
    type: float
    default: 180.0
requirements:
  - boto3 >= 1.40, for RDS
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.postgres_server
  - slipway.platform.postgres_server.login
  - slipway.platform.aws.keys
  - slipway.platform.controller
attributes:
  check_mode:
    description: Returns the first step of each rotation and changes nothing.
    support: full
  diff_mode:
    description: Shows the steps.
    support: full
"""

EXAMPLES = r"""
- name: Rotate the database passwords of the service hello
  slipway.platform.postgres_rotate:
    kubeconfig: .slipway/local/kubeconfig
    services: [hello]
"""

RETURN = r"""
rotated:
  description:
    - Rotations, one for each binding, with C(service), C(resource), C(secret), C(login) (the one now in use), C(version) of the binding, C(steps) that were
      carried out (switch, enable, deliver, restart, retire) and C(seconds).
  returned: success
  type: list
  elements: dict
"""

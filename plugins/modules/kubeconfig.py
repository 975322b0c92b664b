# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeconfig
short_description: (internal) Write a kubeconfig for an environment's services
version_added: 0.1.0
description:
  - Writes a kubeconfig with only the environment's cluster, and with the namespace of its services. The environment is not changed.
  - It has the credentials with which this machine reaches the cluster, and only this user can read it.
    For EKS it has none, and a program beside it makes tokens.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  path:
    description: The file. If it exists and has anything else, the task fails.
    type: path
    required: true
attributes:
  check_mode:
    description: Reports whether the file would change.
    support: full
  diff_mode:
    description: Shows nothing, because the file may have credentials.
    support: none
"""

EXAMPLES = r"""
- name: Write a kubeconfig
  slipway.platform.kubeconfig:
    home: "{{ slipway.home }}"
    path: ~/.kube/prod
"""

RETURN = r"""
path:
  description: Absolute path of the file.
  returned: success
  type: str
context:
  description: Name of its only context.
  returned: success
  type: str
  sample: slipway/prod
namespace:
  description: Namespace of that context.
  returned: success
  type: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_kubeconfig
short_description: Write a kubeconfig without secrets for an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Writes a kubeconfig (mode 0600) and, next to it, a small Python program that uses botocore. Kubernetes clients run this program whenever they need a
    token. It uses the AWS credentials of the current user. It does not need the AWS CLI, and no token is ever written to disk.
  - The program runs with the same Python interpreter as Ansible.
options:
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  path:
    description: Path to the kubeconfig. The program is C(<path>.token.py). Existing files are replaced.
    type: path
    required: true
  role_arn:
    description: ARN of a role to assume for the token. If empty, the current credentials are used directly.
    type: str
    default: ""
  context:
    description: Name of the only context in the kubeconfig. If empty, the name of the cluster.
    type: str
    default: ""
  endpoint:
    description: >-
      URL of the cluster, as returned by M(slipway.platform.eks_cluster). If this and O(certificate_authority) are set, the module does not contact EKS.
    type: str
    default: ""
  certificate_authority:
    description: CA certificate of the cluster, as returned by M(slipway.platform.eks_cluster).
    type: str
    default: ""
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Writes nothing. The URL of a cluster that does not exist yet is V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the kubeconfig before and after. An existing file that may contain a key or token is never shown.
    support: full
"""

EXAMPLES = r"""
- name: Write the kubeconfig
  slipway.platform.eks_kubeconfig:
    region: eu-central-1
    cluster: prod
    path: "{{ slipway_state_dir }}/kubeconfig"
"""

RETURN = r"""
path:
  description: Path to the kubeconfig.
  returned: success
  type: str
context:
  description: Name of the context in the kubeconfig.
  returned: success
  type: str
endpoint:
  description: URL of the Kubernetes API.
  returned: success
  type: str
before:
  description: Compared properties before the change, by file path.
  returned: success
  type: dict
after:
  description: Compared properties after the change, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Short descriptions of the changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""

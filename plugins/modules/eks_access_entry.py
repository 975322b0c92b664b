# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_access_entry
short_description: Manage who can access an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages the access entries of a cluster, with their Kubernetes groups and their access policies for the whole cluster or for namespaces.
  - Adds new policies and scopes before it removes old ones, so that nobody loses access in between.
options:
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  state:
    description: With V(absent), these entries are deleted.
    type: str
    choices: [present, absent]
    default: present
  entries:
    description: Access entries to manage.
    type: list
    elements: dict
    required: true
    suboptions:
      principal_arn:
        description: ARN of the IAM role or user. For a role, use the ARN of the role itself, not that of a session.
        type: str
        required: true
      type:
        description: V(STANDARD) is for people and pipelines; the other types are for nodes. The type of an entry cannot be changed.
        type: str
        choices: [STANDARD, EC2, EC2_LINUX, EC2_WINDOWS, FARGATE_LINUX, HYBRID_LINUX, HYPERPOD_LINUX]
        default: STANDARD
      username:
        description: User name in Kubernetes. If omitted, EKS creates a name with the role and session, which is more useful for audits.
        type: str
      groups:
        description: Kubernetes groups, for use in your own role bindings. If omitted, existing groups are left unchanged. If empty, they are removed.
        type: list
        elements: str
      policies:
        description: EKS access policies. If omitted, existing policies are left unchanged. If empty, they are removed.
        type: list
        elements: dict
        suboptions:
          policy:
            description: Name of the policy, such as V(AmazonEKSViewPolicy), or its ARN.
            type: str
            required: true
          namespaces:
            description: Namespaces that the policy applies to, with V(*) for any characters. If empty, the whole cluster.
            type: list
            elements: str
            default: []
  purge:
    description: >-
      Whether to delete entries that are not in O(entries). Entries that EKS created (for its own roles and for nodes) and the caller's own entry are never
      deleted.
    type: bool
    default: false
  purge_only:
    description: With O(purge), only delete entries that have all of these tags. Environments that share a cluster then keep each other's entries.
    type: dict
    default: {}
  kubeconfig:
    description: >-
      Kubeconfig of an administrator of the cluster, such as one from M(slipway.platform.eks_kubeconfig). After a change, the module waits until the cluster
      accepts this user, since changed entries take effect after some seconds. If empty, or with O(state=absent), the module does not wait.
    type: path
    default: ""
  timeout:
    description: Seconds to wait at most.
    type: int
    default: 120
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows each entry before and after.
    support: full
"""

EXAMPLES = r"""
- name: Grant access to administrators and developers only
  slipway.platform.eks_access_entry:
    region: eu-central-1
    cluster: prod
    entries:
      - principal_arn: arn:aws:iam::123456789012:role/admin
        policies:
          - policy: AmazonEKSClusterAdminPolicy
      - principal_arn: arn:aws:iam::123456789012:role/developer
        groups: [slipway-developers]
        policies:
          - policy: AmazonEKSViewPolicy
            namespaces: [shop, shop-*]
    purge: true
"""

RETURN = r"""
kept:
  description: Entries that are not in O(entries) but were not purged, with C(principal_arn) and C(reason).
  returned: success
  type: list
  elements: dict
before:
  description: Compared properties before the change, by principal.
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

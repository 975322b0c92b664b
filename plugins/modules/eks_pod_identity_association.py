# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_pod_identity_association
short_description: Manage the IAM roles of pods in an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages EKS Pod Identity associations, which link a service account to an IAM role. Running pods get a new role only after a restart.
  - Does not change associations that belong to an add-on. Use M(slipway.platform.eks_addon) for those.
options:
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  state:
    description: With V(absent), these associations are deleted.
    type: str
    choices: [present, absent]
    default: present
  associations:
    description: Associations to manage.
    type: list
    elements: dict
    required: true
    suboptions:
      namespace:
        description: Namespace of the service account.
        type: str
        required: true
      service_account:
        description: Name of the service account.
        type: str
        required: true
      role_arn:
        description: ARN of the role. Its trust policy must allow pods.eks.amazonaws.com to assume it. Required unless O(state=absent).
        type: str
      target_role_arn:
        description: >-
          ARN of a second role, possibly in another account, that is assumed from the first. If omitted, the existing setting is left unchanged. If empty, it
          is removed.
        type: str
      session_tags:
        description:
          - Whether sessions get the names of the cluster, namespace and service account as tags.
          - If omitted, the existing setting is left unchanged. A new association adds the tags by default.
        type: bool
  purge:
    description: Whether to delete associations that are not in O(associations). Those that belong to an add-on are never deleted.
    type: bool
    default: false
  purge_only:
    description: With O(purge), only delete associations that have all of these tags. Environments that share a cluster then keep each other's associations.
    type: dict
    default: {}
  purge_namespace:
    description: With O(purge), only delete associations of this namespace.
    type: str
    version_added: 0.1.0
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows each association before and after.
    support: full
"""

EXAMPLES = r"""
- name: Allow the shop to read its secrets
  slipway.platform.eks_pod_identity_association:
    region: eu-central-1
    cluster: prod
    associations:
      - namespace: shop
        service_account: web
        role_arn: arn:aws:iam::123456789012:role/prod-shop-web
    tags:
      slipway:environment: prod
    purge: true
    purge_only:
      slipway:environment: prod
"""

RETURN = r"""
kept:
  description: Associations that are not in O(associations) but were not purged, with C(association) and C(reason).
  returned: success
  type: list
  elements: dict
before:
  description: Compared properties before the change, by C(namespace/service account).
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

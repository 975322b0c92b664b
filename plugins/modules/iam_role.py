# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/iam/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: iam_role
short_description: Manage a set of IAM roles and their policies
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, changes or deletes roles with their trust policy, permission policies, permissions boundary, tags and instance profiles.
  - Reads all roles with a few calls. The caller needs the permission C(iam:GetAccountAuthorizationDetails), and C(iam:ListRoles) if a role has
    O(roles[].description) or O(roles[].max_session).
  - Compares policy documents by meaning. The order of keys does not matter. A single value equals a list with that value, and an account number equals the
    ARN of the account's root.
  - Adds new permissions before it removes old ones. If a policy refers to a principal that was only just created, even by the same task, the module waits
    until IAM recognises it.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  permissions_boundary:
    description: Boundary of each role that has no O(roles[].permissions_boundary).
    type: str
    version_added: 0.1.0
  roles:
    description: Roles to manage. Omitted properties are not compared and not changed.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the role.
        type: str
        required: true
      path:
        description: Path of the role. AWS cannot change it.
        type: str
        default: /
      description:
        description: Description of the role.
        type: str
      trust:
        description: Trust policy that defines who can assume the role, as a dict or JSON text. Required for a new role.
        type: raw
      managed_policies:
        description: Complete list of managed policies of the role, by ARN. For AWS managed policies, the name is enough.
        type: list
        elements: str
      inline_policies:
        description: Complete set of inline policies of the role, by name. Each is a policy document as a dict or JSON text.
        type: dict
      permissions_boundary:
        description:
          - ARN of the policy that is the permissions boundary, or the name of an AWS managed policy. If empty, the
            boundary is removed.
          - If omitted, and the caller is a role with the boundary C(slipway-boundary), the role gets that boundary.
        type: str
      max_session:
        description: Maximum session duration in seconds, from 3600 to 43200.
        type: int
      instance_profile:
        description: Whether the role has an instance profile of the same name. EC2 instances use it to assume the role.
        type: bool
      tags:
        description: Tags of this role, in addition to O(tags).
        type: dict
        default: {}
  state:
    description: >-
      Whether the roles should exist. V(absent) only needs their names. Before it deletes a role, the module removes its policies and takes it out of all
      instance profiles.
    type: str
    choices: [present, absent]
    default: present
attributes:
  check_mode:
    description: Only reads. ARNs that AWS would create are V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the compared properties of each role, with policy documents in normalised form.
    support: full
"""

EXAMPLES = r"""
- name: Create the roles of a cluster and of a service
  slipway.platform.iam_role:
    region: eu-central-1
    roles:
      - name: orders-prod-cluster
        trust:
          Version: "2012-10-17"
          Statement:
            - {Effect: Allow, Principal: {Service: eks.amazonaws.com}, Action: ["sts:AssumeRole", "sts:TagSession"]}
        managed_policies: [AmazonEKSClusterPolicy, AmazonEKSComputePolicy]
      - name: orders-prod-hello
        trust:
          Version: "2012-10-17"
          Statement:
            - {Effect: Allow, Principal: {Service: pods.eks.amazonaws.com}, Action: ["sts:AssumeRole", "sts:TagSession"]}
        inline_policies:
          read-orders:
            Version: "2012-10-17"
            Statement: {Effect: Allow, Action: "s3:GetObject", Resource: "arn:aws:s3:::orders/*"}
    tags: {"slipway:environment": prod}
  register: iam
"""

RETURN = r"""
roles:
  description: Roles by name, each with C(arn) and C(instance_profile_arn). The latter is empty if the role has no instance profile. Empty with O(state=absent).
  returned: success
  type: dict
before:
  description: Compared properties before the change, by role; {} if the role did not exist.
  returned: success
  type: dict
after:
  description: Compared properties after the change, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""

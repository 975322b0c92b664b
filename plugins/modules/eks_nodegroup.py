# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_nodegroup
short_description: Manage managed node groups of an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages the size, labels, taints and update settings of a set of managed node groups, several at a time. Also upgrades them to another Kubernetes version
    or image, as O(nodegroups[].max_unavailable) allows.
  - EKS cannot change the role, subnets, machine type or disk of a node group. If you request such a change, the task fails before it changes anything.
  - A node group whose creation failed (CREATE_FAILED) is created again.
options:
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  cluster_version:
    description: Kubernetes version of the cluster, or the version that it will have after this run. If omitted, the module reads it from EKS when needed.
    type: str
    default: ""
  state:
    description: With V(absent), these node groups are deleted, and the module waits for that.
    type: str
    choices: [present, absent]
    default: present
  nodegroups:
    description: Node groups to manage. Others are left unchanged.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the node group.
        type: str
        required: true
      role_arn:
        description: ARN of the node role. Required to create a node group. It cannot be changed later.
        type: str
      subnets:
        description: Subnets of the nodes. Required to create a node group. They cannot be changed later.
        type: list
        elements: str
      instance_types:
        description: Instance types of the nodes. With V(ON_DEMAND), they are used in order of preference. They cannot be changed later.
        type: list
        elements: str
      ami_type:
        description: Type of machine image, such as V(BOTTLEROCKET_x86_64) or V(AL2023_ARM_64_STANDARD). It cannot be changed later.
        type: str
      capacity_type:
        description: Purchase option for the nodes. It cannot be changed later.
        type: str
        choices: [ON_DEMAND, SPOT]
      launch_template:
        description: >-
          Name of an existing launch template, such as one that tags instances and volumes. A new group gets its
          default version. It can't be changed, and it replaces O(nodegroups[].disk_size).
        type: str
        version_added: 0.1.0
      disk_size:
        description: Disk size of each node, in GiB. It cannot be changed later.
        type: int
      version:
        description: >-
          V(cluster) for the Kubernetes version of the cluster, or an exact version such as V('1.35'). If omitted, the version is left unchanged. Downgrades
          are refused.
        type: str
      release_version:
        description: >-
          Exact image release, such as V(1.35.5-20261106). If omitted, an upgrade installs the newest image of the new version; otherwise the image is left
          unchanged.
        type: str
      force:
        description: Whether to replace nodes even if a PodDisruptionBudget blocks the eviction of their pods.
        type: bool
        default: false
      scaling:
        description: Number of nodes. Omitted values are left unchanged.
        type: dict
        suboptions:
          min:
            description: Minimum number of nodes.
            type: int
          max:
            description: Maximum number of nodes.
            type: int
          desired:
            description: Current number of nodes. Omit it if an autoscaler sets the number. A new node group then starts with the minimum.
            type: int
      labels:
        description: Kubernetes labels of the nodes. If omitted, existing labels are left unchanged. If empty, they are removed.
        type: dict
      taints:
        description: Kubernetes taints of the nodes. If omitted, existing taints are left unchanged. If empty, they are removed.
        type: list
        elements: dict
        suboptions:
          key:
            description: Key of the taint.
            type: str
            required: true
          value:
            description: Value of the taint.
            type: str
            default: ""
          effect:
            description: Effect on pods that do not tolerate the taint.
            type: str
            choices: [NO_SCHEDULE, NO_EXECUTE, PREFER_NO_SCHEDULE]
            required: true
      max_unavailable:
        description: Maximum number of nodes to replace at the same time, as a number such as V('1') or a percentage such as V(33%).
        type: str
      repair:
        description: Whether EKS replaces unhealthy nodes.
        type: bool
  timeout:
    description: Maximum time to wait for each EKS operation, in seconds.
    type: int
    default: 3600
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
    description: Shows each node group before and after.
    support: full
"""

EXAMPLES = r"""
- name: Create a node group
  slipway.platform.eks_nodegroup:
    region: eu-central-1
    cluster: prod
    nodegroups:
      - name: workers
        role_arn: arn:aws:iam::123456789012:role/prod-node
        subnets: [subnet-0a, subnet-0b, subnet-0c]
        instance_types: [m7g.large]
        ami_type: BOTTLEROCKET_ARM_64
        version: cluster
        scaling: {min: 3, max: 9}
        max_unavailable: 33%
        repair: true
"""

RETURN = r"""
nodegroups:
  description: Node groups, each with C(name), C(version), C(release_version), C(status) and C(issues) (a single text, empty if there are none).
  returned: success
  type: list
  elements: dict
  sample: [{name: workers, version: "1.35", release_version: 1.35.5-20261106, status: ACTIVE, issues: ""}]
warnings:
  description: Warnings for the user. Ansible shows them too.
  returned: success
  type: list
  elements: str
before:
  description: Compared properties before the change, by node group name.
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

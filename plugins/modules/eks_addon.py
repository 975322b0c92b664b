# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_addon
short_description: Manage add-ons of an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages the versions, configuration and IAM roles of a set of EKS add-ons, several at a time, and waits until they are ready.
  - Validates each configuration against the schema of the exact add-on version before it changes anything.
  - If an add-on is DEGRADED for a reason that resolves itself (no nodes yet), the module waits. For other reasons it fails at once and shows the message from
    EKS.
  - An add-on whose creation failed (CREATE_FAILED) is created again.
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
    description: With V(absent), these add-ons are deleted, and the module waits for that.
    type: str
    choices: [present, absent]
    default: present
  upgrades:
    description: With V(false), an installed add-on keeps a compatible version, unless its item names an exact one.
    type: bool
    default: true
    version_added: 0.1.0
  addons:
    description: Add-ons to manage. Others are left unchanged.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the add-on in the EKS catalogue, such as V(coredns).
        type: str
        required: true
      version:
        description:
          - V(default) for the EKS default for the cluster version, V(newest) for the newest compatible version, or an exact version. V(default) and V(newest)
            never downgrade an add-on.
          - If omitted, a new add-on gets the EKS default, and an existing one keeps its version.
        type: str
      configuration:
        description: Configuration of the add-on, without secrets. If omitted, the existing configuration is left unchanged. If empty, it is removed.
        type: dict
      conflicts:
        description: "Action for fields that somebody else changed: V(none) fails, V(overwrite) overwrites them, and V(preserve) keeps them."
        type: str
        choices: [none, overwrite, preserve]
        default: none
      pod_identity:
        description: IAM roles for the service accounts of the add-on. If omitted, existing roles are left unchanged. If empty, they are removed.
        type: list
        elements: dict
        suboptions:
          service_account:
            description: Name of the service account.
            type: str
            required: true
          role_arn:
            description: ARN of the role. Its trust policy must allow pods.eks.amazonaws.com to assume it.
            type: str
            required: true
      namespace:
        description: Namespace of the add-on. If omitted, EKS chooses it. It cannot be changed later.
        type: str
      preserve:
        description: With O(state=absent), whether to keep the add-on's resources in the cluster.
        type: bool
        default: false
  wait:
    description: Whether to wait until the add-ons are ready.
    type: bool
    default: true
  timeout:
    description: Maximum time to wait for each add-on, in seconds.
    type: int
    default: 1200
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads. Versions that depend on a cluster that does not exist yet are V((known after apply\)).
    support: full
  diff_mode:
    description: Shows each add-on before and after.
    support: full
"""

EXAMPLES = r"""
- name: Install the add-ons
  slipway.platform.eks_addon:
    region: eu-central-1
    cluster: prod
    addons:
      - name: metrics-server
        version: default
        configuration:
          replicas: 2
      - name: external-dns
        version: default
        pod_identity:
          - service_account: external-dns
            role_arn: arn:aws:iam::123456789012:role/prod-external-dns
"""

RETURN = r"""
addons:
  description: Add-ons, each with C(name), C(version), C(status) and C(issues) (a single text, empty if there are none).
  returned: success
  type: list
  elements: dict
  sample: [{name: metrics-server, version: v0.8.0-eksbuild.2, status: ACTIVE, issues: ""}]
warnings:
  description: Warnings for the user. Ansible shows them too.
  returned: success
  type: list
  elements: str
before:
  description: Compared properties before the change, by add-on name.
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

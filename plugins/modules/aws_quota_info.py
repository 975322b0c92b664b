# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/quotas/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_quota_info
short_description: Compare the quotas of an AWS account with the needs of a new EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads two quotas of EC2 and their present use, and compares them with what a cluster will add. They are Elastic IPs (C(L-0263D0A3)) and vCPUs of running
    On-Demand Standard instances (C(L-1216C47A)). A new account has 5 of each.
  - A quota that is too small is not an error. RV(too_small) and RV(warnings) say which value to request, with the command.
  - A quota that can't be read, for example without the permission C(servicequotas:GetServiceQuota), is a warning.
options:
  cluster:
    description: Name of the new cluster. Elastic IPs whose tag C(slipway:cluster) has this value exist already and are not counted as needed.
    type: str
    required: true
  elastic_ips:
    description: Number of Elastic IPs that the cluster needs, one for each NAT gateway.
    type: int
    default: 0
  auto_mode_vcpus:
    description: Number of vCPUs of the nodes that EKS Auto Mode is expected to start. V(0) for a cluster without Auto Mode.
    type: int
    default: 0
  nodegroups:
    description: >-
      Node groups as M(slipway.platform.eks_nodegroup) takes them. Spot instances and instance types outside of the families A, C, D, H, I, M, R, T and Z have
      other quotas and are left out.
    type: list
    elements: dict
    default: []
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: The module changes nothing, so there is no diff.
    support: none
"""

EXAMPLES = r"""
- name: Compare the quotas with the needs of a new cluster
  slipway.platform.aws_quota_info:
    region: eu-central-1
    cluster: slipway-prod
    elastic_ips: 3
    auto_mode_vcpus: 6
  register: quotas

- name: Stop if the cluster can't be created
  ansible.builtin.assert:
    that: quotas.too_small | length == 0
    fail_msg: "{{ quotas.too_small | join('; ') }}"
"""

RETURN = r"""
quotas:
  description: Quotas that were compared.
  returned: success
  type: list
  elements: dict
  contains:
    service:
      description: Service code.
      type: str
      returned: always
    code:
      description: Quota code.
      type: str
      returned: always
    name:
      description: Meaning of the quota.
      type: str
      returned: always
    needed:
      description: Amount that the cluster will add. V(null) if it could not be determined.
      type: int
      returned: always
    value:
      description: Value of the quota in this account and region. V(null) if it could not be read.
      type: int
      returned: always
    used:
      description: Amount in use. V(null) if it could not be read.
      type: int
      returned: always
  sample: [{service: ec2, code: L-0263D0A3, name: Elastic IPs, needed: 3, value: 5, used: 0}]
too_small:
  description: Quotas without which the cluster certainly can't be created, each with the command that requests more.
  returned: success
  type: list
  elements: str
warnings:
  description: Quotas that may turn out too small, with the same command, and those that could not be read.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_cluster_info
short_description: Get details of an Amazon EKS cluster, its upgrade insights, and the versions that EKS offers
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Returns all details that EKS has about a cluster, with the same names as the options of M(slipway.platform.eks_cluster), and its node groups, add-ons and
    insights.
  - The task does not fail because of what it finds. A cluster that does not exist is V(absent). If details could not be read, the status is V(unknown) and
    RV(problems) contains the reason.
options:
  name:
    description: Name of the cluster. If empty, only the names of all clusters and the available versions are returned.
    type: str
    default: ""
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
- name: Get details of the cluster
  slipway.platform.eks_cluster_info:
    region: eu-central-1
    name: prod
  register: found

- name: Show the remaining days of standard support
  ansible.builtin.debug:
    msg: "{{ found.support.standard_days_left }} days"
"""

RETURN = r"""
clusters:
  description: Names of all clusters in the region.
  returned: success
  type: list
  elements: str
name:
  description: Name of the cluster.
  returned: success
  type: str
arn:
  description: ARN of the cluster.
  returned: success
  type: str
status:
  description: Status in EKS, such as V(ACTIVE); V(absent) if the cluster does not exist, V(unknown) if it could not be read.
  returned: success
  type: str
version:
  description: Version of Kubernetes.
  returned: success
  type: str
dns_address:
  description: Address of the cluster's DNS server.
  returned: success
  type: str
platform_version:
  description: EKS platform version of the control plane.
  returned: success
  type: str
endpoint:
  description: URL of the Kubernetes API.
  returned: success
  type: str
certificate_authority:
  description: CA certificate for RV(endpoint), as base64-encoded PEM.
  returned: success
  type: str
security_group:
  description: Security group that EKS creates for the control plane and nodes.
  returned: success
  type: str
vpc_id:
  description: VPC of the cluster's subnets.
  returned: success
  type: str
oidc_issuer:
  description: URL of the OIDC issuer for service account tokens.
  returned: success
  type: str
settings:
  description: Settings of the cluster, with the same names as the options of M(slipway.platform.eks_cluster).
  returned: success
  type: dict
tags:
  description: Tags of the cluster.
  returned: success
  type: dict
issues:
  description: Health issues that EKS reports; empty if there are none.
  returned: success
  type: str
support:
  description: Support status of the cluster's version.
  returned: success
  type: dict
  contains:
    version:
      description: Kubernetes version.
      type: str
      returned: always
    status:
      description: V(STANDARD_SUPPORT), V(EXTENDED_SUPPORT) or V(UNSUPPORTED); empty if EKS does not provide it.
      type: str
      returned: always
    default:
      description: Whether new clusters get this version by default.
      type: bool
      returned: always
    standard_days_left:
      description: Days until standard support ends; negative after that, null if not known.
      type: int
      returned: always
    end_of_standard_support:
      description: Date on which standard support ends, such as V(2026-12-02).
      type: str
      returned: always
    end_of_extended_support:
      description: Date on which extended support ends.
      type: str
      returned: always
insights:
  description: EKS insights about the cluster, mostly about its readiness for the next version.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Name of the insight.
      type: str
      returned: always
    category:
      description: Category, such as V(UPGRADE_READINESS).
      type: str
      returned: always
    version:
      description: Kubernetes version that the insight refers to.
      type: str
      returned: always
    status:
      description: V(PASSING), V(WARNING), V(ERROR) or V(UNKNOWN).
      type: str
      returned: always
    reason:
      description: Reason for the status.
      type: str
      returned: always
    refreshed:
      description: Time at which EKS last refreshed the insight, ISO 8601.
      type: str
      returned: always
nodegroups:
  description: Node groups of the cluster.
  returned: success
  type: list
  elements: dict
  sample: [{name: workers, version: "1.35", status: ACTIVE, issues: ""}]
addons:
  description: Add-ons of the cluster.
  returned: success
  type: list
  elements: dict
  sample: [{name: coredns, version: v1.12.4-eksbuild.1, status: ACTIVE, issues: ""}]
versions:
  description: Kubernetes versions that EKS offers, newest first, in the format of RV(support).
  returned: success
  type: list
  elements: dict
problems:
  description: Details that could not be read, with the reasons.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_cluster
short_description: Manage an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, changes, upgrades and deletes a cluster. EKS needs a separate request for each kind of change. The module sends them in a safe order, and waits
    for each while it shows the current status. If a change fails, the error contains the message from EKS.
  - A new cluster uses access entries instead of the aws-auth ConfigMap. Its creator does not become an administrator automatically. It does not move to
    extended support, which costs six times as much.
  - EKS cannot change the role, the service address range, or the key of an encrypted cluster, and cannot return to an older version. If you request such a
    change, the task fails before it changes anything.
  - An upgrade raises the version by a single minor version. Before it, EKS refreshes its upgrade insights to find problems. All node groups must already have
    the cluster's version. To upgrade by several minor versions, run the module several times, because node groups and add-ons must follow after each step.
  - If an earlier run was interrupted while it created the cluster, the module waits until the cluster is ready. If the cluster is FAILED, the module reports
    the cause.
options:
  name:
    description: Name of the cluster, unique in the account and region.
    type: str
    required: true
  state:
    description: With V(absent), the cluster is deleted, and the module waits for that. Delete its node groups, Fargate profiles and capabilities first.
    type: str
    choices: [present, absent]
    default: present
  role_arn:
    description: ARN of the control plane role. Required to create a cluster. It cannot be changed later.
    type: str
  subnets:
    description: Subnets for the network interfaces of the control plane, in at least two availability zones. Required to create a cluster.
    type: list
    elements: str
  version:
    description: >-
      Kubernetes version, such as V('1.36'). If omitted, a new cluster gets the newest that EKS offers, and an existing
      one keeps its version.
    type: str
  ignore_insights:
    description: Whether to upgrade even if upgrade insights report problems or are unknown, or if node groups do not have the cluster's version.
    type: bool
    default: false
  upgrade_policy:
    description:
      - With V(STANDARD), EKS upgrades the cluster automatically when standard support ends. With V(EXTENDED), the cluster keeps its version at six times the
        price.
      - Defaults to V(STANDARD) for a new cluster. You can only switch to V(STANDARD) before standard support ends.
    type: str
    choices: [STANDARD, EXTENDED]
  access_mode:
    description:
      - "Source of access rights: access entries (V(API)), the ConfigMap aws-auth (V(CONFIG_MAP)), or both."
      - Defaults to V(API) for a new cluster. An existing cluster can only move towards V(API).
    type: str
    choices: [API, API_AND_CONFIG_MAP, CONFIG_MAP]
  security_groups:
    description: Additional security groups for the network interfaces of the control plane. At most five.
    type: list
    elements: str
  endpoint:
    description: >-
      Access to the Kubernetes API endpoint. Omitted values are left unchanged. By default, the endpoint of a new cluster is open to the whole internet.
    type: dict
    suboptions:
      public:
        description: Whether the endpoint is reachable from the internet.
        type: bool
      private:
        description: Whether nodes and other clients in the VPC can reach the endpoint without leaving the VPC.
        type: bool
      public_cidrs:
        description: Address ranges that can connect from the internet.
        type: list
        elements: str
  logs:
    description: Control plane logs to send to CloudWatch, which charges for them. If empty, none.
    type: list
    elements: str
    choices: [api, audit, authenticator, controllerManager, scheduler]
  kms_key:
    description: ARN or alias of a KMS key that encrypts secrets in addition to EKS's own encryption. Once set, it cannot be removed or replaced.
    type: str
  auto_mode:
    description:
      - EKS Auto Mode, in which EKS manages nodes, block storage and load balancers.
      - The module enables or disables all three together, because EKS refuses anything else.
    type: dict
    suboptions:
      enabled:
        description: Whether Auto Mode is enabled. Disabling it terminates all of its nodes and load balancers.
        type: bool
        required: true
      node_pools:
        description: Built-in node pools of EKS. They require O(auto_mode.node_role_arn). If you omit both, provide your own node pools.
        type: list
        elements: str
        choices: [general-purpose, system]
      node_role_arn:
        description: ARN of the role for nodes in these pools. It cannot be changed later.
        type: str
      gateway_api:
        description: Whether EKS manages the Gateway API CRDs in the cluster.
        type: bool
  default_addons:
    description: >-
      Whether a new cluster gets self-managed vpc-cni, coredns and kube-proxy add-ons. Defaults to true, except with Auto Mode, which does not need them.
    type: bool
  zonal_shift:
    description: Whether traffic can be moved away from an impaired availability zone.
    type: bool
  deletion_protection:
    description: Whether EKS refuses to delete the cluster.
    type: bool
  ip_family:
    description: IP address family of pods and services. It cannot be changed later.
    type: str
    choices: [ipv4, ipv6]
  service_cidr:
    description: Address range of services with V(ipv4). It must not overlap the VPC, and cannot be changed later.
    type: str
  unprotect:
    description: With O(state=absent), whether to delete the cluster even if it has deletion protection.
    type: bool
    default: false
  timeout:
    description: Maximum time to wait for each EKS operation, in seconds.
    type: int
    default: 3600
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads. Values that EKS would create are V((known after apply\)). Upgrade insights are not refreshed.
    support: full
  diff_mode:
    description: Shows the requested settings and tags before and after.
    support: full
"""

EXAMPLES = r"""
- name: Create the cluster
  slipway.platform.eks_cluster:
    region: eu-central-1
    name: prod
    role_arn: arn:aws:iam::123456789012:role/prod-cluster
    subnets: [subnet-0a, subnet-0b, subnet-0c]
    version: "1.35"
    endpoint:
      private: true
      public: true
      public_cidrs: [203.0.113.0/24]
    logs: [api, audit, authenticator]
    auto_mode:
      enabled: true
      node_pools: [general-purpose, system]
      node_role_arn: arn:aws:iam::123456789012:role/prod-node
    zonal_shift: true
    deletion_protection: true
    tags:
      slipway:environment: prod

- name: Upgrade the cluster
  slipway.platform.eks_cluster:
    region: eu-central-1
    name: prod
    version: "1.36"

- name: Delete the cluster
  slipway.platform.eks_cluster:
    region: eu-central-1
    name: prod
    state: absent
    unprotect: true
"""

RETURN = r"""
name:
  description: Name of the cluster.
  returned: success
  type: str
arn:
  description: ARN of the cluster.
  returned: success
  type: str
status:
  description: Status in EKS, such as V(ACTIVE); V(absent) if the cluster does not exist.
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
version:
  description: Kubernetes version of the cluster.
  returned: success
  type: str
dns_address:
  description: Address of the cluster DNS service, the tenth address of RV(service_cidr).
  returned: success
  type: str
service_cidr:
  description: Address range of services.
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
warnings:
  description: Warnings for the user. Ansible shows them too.
  returned: success
  type: list
  elements: str
before:
  description: Compared properties before the change, by cluster name.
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

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/oidc/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_access
short_description: Give groups of people access to a Kubernetes cluster
version_added: 0.1.0
description:
  - Binds groups to Kubernetes roles. Groups that are no longer in O(access) lose their permissions.
  - Each namespace with developers gets a second one, C(slipway-published-<namespace>). There they read the published
    state of its environment, and hand in records of their changes.
  - Writes a kubeconfig for people beside that of the administrator, which opens the login page of the company. It contains no secret.
  - The API server must accept tokens of the provider. The modules M(slipway.platform.kind_cluster) and M(slipway.platform.eks_identity_provider) do this.
options:
  prefix:
    description: Prefix for the groups in O(access).
    type: str
    default: "sso:"
  access:
    description: Groups with their roles.
    type: list
    elements: dict
    default: []
    suboptions:
      group:
        description: Name of the group, as in the token.
        type: str
        required: true
      role:
        description:
          - V(admin) may do everything. V(reader) may read everything except Secrets.
          - V(approver) may read ConfigMaps, which hold the waiting plans, and workloads, but no logs.
          - V(developer) may read and change objects in O(access[].namespaces), and in no other namespace.
        type: str
        required: true
        choices: [admin, approver, developer, reader]
      namespaces:
        description: Namespaces in which a V(developer) may change objects, and read Secrets. Missing ones are created.
        type: list
        elements: str
        default: []
  namespaces:
    description: More namespaces with developers. The group C(slipway:developers:<namespace>) gets the role in each, for example for access entries of EKS.
    type: list
    elements: str
    default: []
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.company_login
  - slipway.platform.controller
attributes:
  check_mode:
    description: Reports the changes.
    support: full
  diff_mode:
    description: Shows each changed object before and after.
    support: full
author:
  - Slipway maintainers (@slipway)
"""

EXAMPLES = r"""
- name: Let the operators do everything, and the team of the shop change the shop
  slipway.platform.cluster_access:
    kubeconfig: .slipway/prod/kubeconfig
    login:
      issuer_url: https://login.example.com/realms/company
      client_id: kubernetes
    access:
      - {group: operators, role: admin}
      - {group: shop, role: developer, namespaces: [shop]}
"""

RETURN = r"""
login_kubeconfig:
  description: Path of the kubeconfig for people; empty without O(login).
  type: str
  returned: success
written:
  description: Whether the kubeconfig for people was written or removed.
  type: bool
  returned: success
objects:
  description: Roles and bindings, as in RV(slipway.platform.k8s_apply#module:objects).
  type: list
  elements: dict
  returned: success
"""

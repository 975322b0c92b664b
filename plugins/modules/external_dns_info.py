# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/external_dns/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: external_dns_info
short_description: (internal) Find the external-dns that publishes the routes of an environment
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the options of each external-dns in the cluster from its Deployment, and returns the first that publishes these routes.
  - If there is none, or the environment has its own already, the module returns the owner for the environment's own instance.
options:
  kubeconfig:
    description: Path of the kubeconfig. If empty, the cluster is not asked, and the owner is O(owner).
    type: path
    default: ""
  environment:
    description: Name of the environment.
    type: str
    required: true
  owner:
    description: Owner of the records of the environment's own instance. Defaults to a name that contains the environment and an id of the cluster.
    type: str
    default: ""
  search:
    description: Whether to look for an instance of the team.
    type: bool
    default: true
  hostnames:
    description: Host names of the routes.
    type: list
    elements: str
    default: []
  namespaces:
    description: Namespaces of the routes.
    type: list
    elements: str
    default: []
  gateway_name:
    description: Name of the routes' Gateway.
    type: str
    default: ""
  gateway_namespace:
    description: Namespace of the routes' Gateway.
    type: str
    default: ""
  hosted_by:
    description: Provider of external-dns that must get the records, such as V(aws). If empty, any provider fits.
    type: str
    default: ""
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Find the external-dns for the shop
  slipway.platform.external_dns_info:
    kubeconfig: "{{ eks_result.kubeconfig }}"
    environment: prod
    hostnames: [shop.example.com]
    namespaces: [shop]
    gateway_name: gateway
    gateway_namespace: ingress
  register: dns
"""

RETURN = r"""
found:
  description: Namespace and name of the team's Deployment. Empty if the environment needs its own instance.
  returned: success
  type: str
  sample: kube-system/external-dns
registry:
  description: C(owner), C(prefix) and C(suffix) of the TXT records with which the instance marks its records.
  returned: success
  type: dict
unfit:
  description: Instances of the team that do not publish the routes, each with the reason.
  returned: success
  type: dict
"""

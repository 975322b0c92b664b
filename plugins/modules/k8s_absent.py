# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/release/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: k8s_absent
short_description: Remove an environment from a cluster without leaving cloud resources behind
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Deletes Gateways, Ingresses and load balancer Services first and waits until they are gone, because the controller that removes their load balancers must
    still be running. Then deletes the cluster-scoped objects of the sets that M(slipway.platform.k8s_apply) applied in these namespaces, except definitions
    and volumes. Finally deletes the namespaces in the given order, with everything in them, and the volumes of their claims.
  - While it waits, a progress line names the objects that are left and what blocks their deletion, such as finalizers.
  - If the API does not answer or denies access, the module does not fail. RV(reached) is then false, and the content of the cluster is unknown.
options:
  namespaces:
    description:
      - Namespaces to delete, in this order. Missing namespaces are ignored. Namespaces that every cluster has, such as C(kube-system), are never deleted.
    type: list
    elements: str
    default: []
  everything:
    description:
      - Set this if the cluster itself will be deleted next. The module then also deletes every other namespace that contains a set of
        M(slipway.platform.k8s_apply), and the Gateways, Ingresses and load balancer Services of all namespaces.
    type: bool
    default: false
  cluster_sets:
    description: Names of sets that belong to the cluster itself. A namespace that contains no other set is not listed in RV(others).
    type: list
    elements: str
    default: []
  timeout:
    description: Time limit for the whole removal, in seconds.
    type: int
    default: 900
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller]
attributes:
  check_mode:
    description: Lists the objects that would be deleted.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Remove the environment from the cluster
  slipway.platform.k8s_absent:
    kubeconfig: "{{ eks_result.kubeconfig }}"
    namespaces: [hello, ingress, postgres, redis]
"""

RETURN = r"""
reached:
  description: Whether the API answered.
  returned: success
  type: bool
reason:
  description: Reason why the API was not reached; empty if it was.
  returned: success
  type: str
removed:
  description: Objects that were deleted, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [Gateway ingress/gateway, Namespace hello, PersistentVolume pvc-1]
addresses:
  description: Host names of the load balancers that belonged to the deleted objects.
  returned: success
  type: list
  elements: str
others:
  description: Other namespaces that contain a set of M(slipway.platform.k8s_apply). They are kept.
  returned: success
  type: list
  elements: str
kept:
  description: Volumes that are kept because their reclaim policy does not delete them.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_waiting
short_description: (internal) Keep, list and remove the waiting promotions of an environment
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - An environment keeps the plan of each waiting promotion in its cluster, so that any machine can approve it or go on with it.
  - Without O(keep), O(done), O(withdraw) and O(rejected), the module changes nothing in the environment.
options:
  namespace:
    description: Namespace (and name) of the release. A promotion whose release has failed or was undone is not listed.
    type: str
    required: true
  directory:
    description: The environment's folder on this machine. Copies of the plans go to C(plans) below it, also in check mode.
    type: path
    required: true
  keep:
    description: Plan that M(slipway.platform.promotion_plan) has saved. It is kept if it can still pass, and otherwise removed.
    type: path
  done:
    description: Plan that was carried out. It is removed, together with the plans of older versions. Needs O(policy).
    type: path
  policy:
    description: Policy file of the environment, which defines the spelling and the order of versions.
    type: path
  withdraw:
    description: Version whose plans are removed.
    type: str
    default: ""
  rejected:
    description: Digests whose plans are removed.
    type: list
    elements: str
    default: []
  version:
    description: Return only the file of this version's plan, and fail unless there is exactly one.
    type: str
    default: ""
  service:
    description: Limit O(version) and O(withdraw) to the plans with this service.
    type: str
    default: ""
  store_optional:
    description: Whether to go on if the cluster of O(store) can't be asked, with the files of this machine.
    type: bool
    default: false
extends_documentation_fragment: [slipway.platform.store, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Reports what it would keep or remove.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: List the waiting promotions
  slipway.platform.promotion_waiting:
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
    namespace: hello
    directory: .slipway/prod
  register: waiting
"""

RETURN = r"""
promotions:
  description: The waiting promotions, oldest first and without rollbacks, each with C(version), C(candidate), C(services), C(requester) and C(commit).
  returned: success
  type: list
  elements: dict
plans:
  description: Files with the plans.
  returned: success
  type: list
  elements: str
removed:
  description: Services and version of each plan that O(done), O(withdraw) or O(rejected) removed.
  returned: success
  type: list
  elements: str
unknown:
  description: With O(store_optional), the reason why the cluster could not be asked; otherwise empty.
  returned: success
  type: str
"""

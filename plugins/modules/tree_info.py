# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/gitops/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: tree_info
short_description: (internal) Compare the committed services of a GitOps repository with those that run
version_added: 0.1.0
description:
  - Shows the committed and the running version of each service, and where a release stands that is not committed, pushed, fetched, applied or ready.
  - Reads the clone without fetching. With Flux, it also notices commits that change no image, and failed migrations.
  - Does not fail if a service has not arrived, or the cluster gives no answer.
  - This is an action plugin. It runs on the controller.
author: Slipway maintainers (@slipway)
options:
  tree:
    description: Place of the files, and the controller that pulls them, as in O(slipway.platform.manifest_tree#module:tree).
    type: dict
    required: true
  environment:
    description: Name of the environment, which is that of its folder, too.
    type: str
    required: true
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  services:
    description: Names of the services to compare.
    type: list
    elements: str
    required: true
  recorded:
    description: Services of the last run, each with its C(image), as in C(release_result.services). These images must run, unless their commit was reverted.
    type: dict
    default: {}
  wait:
    description: Seconds to wait for all services. A failed migration ends the wait.
    type: int
    default: 0
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Wait until the cluster runs the commit
  slipway.platform.tree_info:
    kubeconfig: .slipway/stage/kubeconfig
    tree: {path: ../cluster-config, controller: flux}
    environment: stage
    namespace: hello-stage
    services: [hello]
    wait: 600
  register: pulled
  failed_when: not pulled.arrived
"""

RETURN = r"""
arrived:
  description: Whether all of O(services) run what is committed.
  returned: success
  type: bool
services:
  description: Each service, and the charts together, with a verdict (good, not yet, bad or unknown) and its reason.
  returned: success
  type: list
  elements: dict
  sample: [{service: hello, committed: v1.4.0, running: v1.3.0, verdict: not yet, reason: "it is committed, but not pushed", hopeless: false}]
committed:
  description: Committed release of each service, for M(slipway.platform.promotion_status).
  returned: success
  type: dict
findings:
  description: The verdicts that are not good, each with C(subject), C(check), C(verdict), C(reason) and C(time).
  returned: success
  type: list
  elements: dict
"""

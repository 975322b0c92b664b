# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/observability/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: autoscaler_info
short_description: (internal) Warn of autoscalers that get no metrics
version_added: 0.1.0
description:
  - Finds the HorizontalPodAutoscalers that scale by processor time or memory in a cluster that does not serve these metrics. A warning names them and the
    remedy.
  - If the cluster can't be asked, the module warns of that and does not fail.
author: Slipway maintainers (@slipway)
options:
  namespace:
    description: Namespace of the services. The module looks only there if it may not list the autoscalers of all namespaces.
    type: str
    required: true
  services:
    description: Services as M(slipway.platform.score_info) returns them. Their autoscalers count even if the cluster does not have them yet.
    type: dict
    default: {}
  cluster_provider:
    description: Provider of the cluster, for the remedy.
    type: str
    choices: [kind, eks, existing]
    default: existing
  profile:
    description: Profile of the role observability, for the remedy.
    type: str
    choices: ["off", minimal, full]
    default: "off"
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Check that autoscalers get metrics
  slipway.platform.autoscaler_info:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    namespace: hello
"""

RETURN = r"""
blind:
  description: Autoscalers without metrics, each with its namespace. Null if the cluster could not be asked.
  returned: success
  type: list
  elements: str
  sample: [hello/hello]
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/release/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: release_needs_info
short_description: (internal) Find the host names and charts that releases still need
version_added: 0.1.0
description:
  - Reads the running, the pending and the previous revision of each release in some namespaces, and returns what a role must keep for them although its
    settings no longer name it.
  - If the cluster does not exist yet, the result is empty and the module does not fail.
author: Slipway maintainers (@slipway)
options:
  namespaces:
    description: Namespaces of the releases.
    type: list
    elements: str
    required: true
  gateway_namespace:
    description: Namespace of the gateway. If empty, no host names are returned.
    type: str
    default: ""
  hostnames:
    description: Host names that the gateway is going to serve anyway.
    type: list
    elements: str
    default: []
  charts:
    description: Releases of Helm that are about to be removed, each as C(namespace/name).
    type: list
    elements: str
    default: []
  mesh:
    description: Whether the gateway or the reader of metrics is about to leave the mesh.
    type: bool
    default: false
    version_added: 0.1.0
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
- name: Find the host names that must stay in the certificate
  slipway.platform.release_needs_info:
    kubeconfig: .slipway/local/kubeconfig
    namespaces: [hello]
    gateway_namespace: ingress
    hostnames: [shop.localhost]
  register: needed
"""

RETURN = r"""
hostnames:
  description: Further names in the gateway's certificate that a revision has a route for.
  returned: success
  type: list
  elements: str
  sample: [hello.localhost]
charts:
  description: Those of O(charts) with a Service that a revision names as C(<service>.<namespace>).
  returned: success
  type: list
  elements: str
  sample: [charts/cache]
mesh:
  description: With O(mesh), whether the running release still refuses callers outside the mesh.
  returned: success
  type: bool
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/release/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: release_info
short_description: Show the active release and the images that run
version_added: 0.1.0
description:
  - Returns the revisions of a release and, for each of its services, the requested image and the images that its pods run.
  - If the cluster does not exist yet, the result is empty and the module does not fail.
author: Slipway maintainers (@slipway)
options:
  name:
    description: Name of the release, as given to M(slipway.platform.release).
    type: str
    required: true
  namespace:
    description: Namespace of the release.
    type: str
    required: true
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Read the active release
  slipway.platform.release_info:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: hello
    namespace: hello
  register: running

- name: Check that every pod runs the released image
  ansible.builtin.assert:
    that: running.services.values() | rejectattr('as_wanted') | length == 0
"""

RETURN = r"""
revision:
  description: Number of the active revision; 0 before the first release.
  returned: success
  type: int
revisions:
  description: Revisions in the stored history, oldest first.
  returned: success
  type: list
  elements: dict
  sample: [{revision: 1, status: superseded, created: "2026-11-21T12:00:00Z", restores: 0, author: ada}]
services:
  description: Requested and running images by service. A service with further processes has the same for each of them under C(processes).
  returned: success
  type: dict
  sample:
    hello:
      image: localhost:5001/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
      digest: sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
      replicas: 1
      ready_replicas: 1
      pods:
        - {name: hello-7d9f-abcde, digest: "sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213", ready: true}
      as_wanted: true
synced:
  description: Services with a pod that runs files which C(./slipway watch) has synced, and so is not released.
  returned: success
  type: list
  elements: str
images:
  description:
    - Images that were passed to the release, in the format of the role C(release). Pass them again to leave these services unchanged when you release others.
  returned: success
  type: dict
  sample:
    hello:
      reference: localhost:5001/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
      tag: v1.4.0
"""

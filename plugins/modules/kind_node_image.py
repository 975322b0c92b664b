#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/kind/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: kind_node_image
short_description: Ensure that the node image of the embedded cluster is on this machine
version_added: 0.1.0
description:
  - Builds the node image of a Kubernetes cluster from Go modules or from packages, or pulls an existing image by digest.
  - Builds each part once for the same inputs and caches it below C($XDG_CACHE_HOME/slipway), so a second checkout builds nothing.
  - If several runs start at the same time, the first builds the image and the others wait. To start the build early in the background, use C(async) and
    C(poll=0).
options:
  files:
    description: Folder with the sources, which is C(files) of the role C(kind), with its Go modules and C(node).
    type: path
    required: true
  kubernetes_version:
    description:
      - Kubernetes version, as in the C(go.mod) of C(hyperkube), which is the only one that can be compiled.
      - An existing cluster of another version is upgraded (RV(upgrade)), unless this option names the version that it has.
    type: str
    required: true
  suite:
    description: Debian release of the nodes.
    type: str
    default: bookworm
  image:
    description:
      - Existing node image to use instead, by digest (C(docker.io/kindest/node@sha256:...)).
      - C(build) compiles Kubernetes. If empty, it is compiled unless O(upstream) can be had.
      - C(packages) takes an older Kubernetes from conda-forge. Its cluster can't be upgraded.
      - C(quickest) takes the first that can be had, of a compiled Kubernetes in the cache, O(upstream), C(packages) and C(build).
    type: str
    default: ""
  upstream:
    description:
      - Image to pull instead of building one, with tag and digest, if its registry answers within 5 seconds.
      - It must have the minor version of O(kubernetes_version). A machine that does not let containers raise their limits can't run it.
      - It is passed over if the cluster in O(directory) did not come up with it.
    type: str
    default: ""
  directory:
    description: Folder of the cluster, as for M(slipway.platform.kind_cluster). An existing cluster keeps the kind of image that its nodes have.
    type: path
  snapshots:
    description: Whether to compile the controllers of snapshots (RV(snapshots)). For a compiled Kubernetes, they are always compiled.
    type: bool
    default: false
requirements:
  - Root, and podman.
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  async:
    support: full
    description: Builds in the background if there is something to build, and the connection is V(local).
  check_mode:
    description: Reports what would be built.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
author:
  - Slipway maintainers (@slipway)
"""

EXAMPLES = r"""
- name: Start the node image build in the background
  slipway.platform.kind_node_image:
    files: "{{ role_path }}/files"
    kubernetes_version: v1.36.8
  async: 3600
  poll: 0
"""

RETURN = r"""
image:
  description: Name of the image in podman.
  type: str
  returned: success
  sample: localhost/slipway-node:v1.36.8-698556a4521b18b6
origin:
  description: Origin of the image's Kubernetes, which is C(build), C(packages) or C(pulled).
  type: str
  returned: success
kubernetes_version:
  description: Version of Kubernetes in an image that is built on this machine. Empty for a pulled image.
  type: str
  returned: success
note:
  description: A sentence about the limits of this image, or empty.
  type: str
  returned: success
has_fallback:
  description: Whether the image is pulled although O(image) does not name it, so that another can replace it.
  type: bool
  returned: success
kind:
  description: Path of the program kind.
  type: str
  returned: success
kubectl:
  description: Path of the program kubectl.
  type: str
  returned: success
network_policy:
  description: Always C(enforced), which a new cluster is set up for. RV(slipway.platform.kind_cluster#module:network_policy) says whether it does.
  type: str
  returned: success
pod_network:
  description: The agent of the pod network, for the option O(slipway.platform.kind_cluster#module:pod_network). Null for a pulled image, which has its own.
  type: dict
  returned: success
upgrade:
  description: Newer version of Kubernetes for the existing cluster, for the option O(slipway.platform.kind_cluster#module:upgrade). Otherwise null.
  type: dict
  returned: success
volumes:
  description: >-
    The volume provisioner for a cluster whose nodes lack it, for the option O(slipway.platform.kind_cluster#module:volumes). Otherwise null.
  type: dict
  returned: success
snapshots:
  description: The controllers of snapshots, for the option O(slipway.platform.kind_cluster#module:snapshots). Null if they are not wanted.
  type: dict
  returned: success
steps:
  description: Steps of the build, with their durations.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: Name of the step, such as kind, kubernetes, containerd, packages, image, import or pull.
      type: str
    built:
      description: Whether the step was carried out in this run.
      type: bool
    seconds:
      description: Duration in seconds.
      type: float
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._base import ansible, documented
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import task


def main() -> None:
    module = AnsibleModule(documented.own_options(DOCUMENTATION), supports_check_mode=True)
    ansible.run(module, lambda: task.kind_node_image(module.params, module.check_mode, lambda _line: None))


if __name__ == "__main__":
    main()

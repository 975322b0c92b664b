# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/gitops/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: flux_sync
short_description: (internal) Point the Flux of a cluster at the GitOps repository of an environment
version_added: 0.1.0
description:
  - Applies the objects of the C(flux.yaml) that M(slipway.platform.manifest_tree) writes, and the Secret with the login for the repository.
  - Makes Flux the manager of the fields that M(slipway.platform.release) has applied. Otherwise a field that leaves the
    GitOps repository would stay in the cluster.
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
  state:
    description:
      - With V(absent), the Kustomizations, source, account and HelmReleases of the GitOps repository are deleted, so
        Flux uninstalls its charts.
      - The services keep running, and their fields return to M(slipway.platform.release).
    type: str
    choices: [present, absent]
    default: present
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Reports which objects would change.
  diff_mode:
    support: full
    description: Shows the changes of Flux's objects, without the login.
"""

EXAMPLES = r"""
- name: Point Flux at the GitOps repository
  slipway.platform.flux_sync:
    kubeconfig: .slipway/stage/kubeconfig
    tree: {path: ../cluster-config, controller: flux, install: true, repository: "https://git.example.com/cluster-config"}
    environment: stage
    namespace: hello-stage
"""

RETURN = r"""
objects:
  description: Objects of Flux that were applied or deleted.
  returned: success
  type: list
  elements: str
  sample: [Kustomization flux-system/slipway-stage]
handed_over:
  description: Objects of the services whose fields got another manager.
  returned: success
  type: list
  elements: str
"""

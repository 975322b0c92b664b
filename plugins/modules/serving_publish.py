# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/admission/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: serving_publish
short_description: (internal) Make the registry tell which images an environment runs
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Attaches to each image the begin and the end of its time in the environment, which the gate C(soak) of the next one reads. Only a begin needs O(signer).
  - Points the moving tags at the images that serve, once the environment has received a promotion. No tag moves to a rejected image.
  - Completes what an earlier run could not write, from the history in the cluster.
  - If the registry, the cluster or the key can't be used, the module warns. It fails only before a promotion, or before a release with O(signer), and never
    before a rollback.
options:
  step:
    description:
      - V(before) marks the images that a release will replace, so that an interrupted run prolongs no soak.
      - With O(scope.pins), V(before) also tags the builds of the release and of all stored revisions.
      - V(after) follows a release, whether it has succeeded, failed or waits. V(teardown) ends the time of all images.
    type: str
    choices: [before, after, teardown]
    default: after
  definitions:
    description: For V(before), the manifests of the release.
    type: list
    elements: dict
    default: []
  revision:
    description: For V(before), instead of O(definitions), the revision of a rollback, or V(previous).
    type: str
  released:
    description: The last release (C(release_result.services)). It names the images with GitOps, or if the cluster has lost its history.
    type: dict
    default: {}
  moving_tags:
    description: Tags that name the image that serves.
    type: list
    elements: str
    default: []
  moving_tags_in:
    description: Place of the repositories with O(moving_tags), as C(registry) or C(registry/folder).
    type: str
    default: ""
extends_documentation_fragment:
  - slipway.platform.serving
  - slipway.platform.signer.optional
  - slipway.platform.store
  - slipway.platform.controller
  - slipway.platform.step
attributes:
  check_mode:
    support: partial
    description: Does nothing, because its work depends on the outcome of a release.
  diff_mode:
    support: none
    description: RV(published) and RV(pinned) list the changes.
"""

EXAMPLES = r"""
- name: Ensure that the registry tells what runs in stage
  slipway.platform.serving_publish:
    store: {kubeconfig: .slipway/stage/kubeconfig, environment: stage}
    scope:
      namespace: hello
      state_dir: .slipway/stage
      ledger: .slipway/stage/ledger.jsonl
      rejections: {environment: stage, policy: inventories/stage/policy.yml, registries: [registry.example.com]}
    signer: {name: stage, key_file: /etc/slipway/stage.key}
    moving_tags: [stable]
    moving_tags_in: registry.example.com/stage
"""

RETURN = r"""
published:
  description: A line for each notice, attestation and moving tag that was written.
  returned: success
  type: list
  elements: str
pinned:
  description: A line for each build that got a tag, so that the registry's cleanup spares it.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/admission/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: serving_admit
short_description: (internal) Refuse a release with rejected images, or with services that were not promoted
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Fails if a rejected image would gain users, and warns about one that runs already.
  - In an environment that has received a promotion, or whose policy asks for promotions, fails if a service differs
    from the one that runs, unless the run promotes it or has a signed bypass.
  - Stores the C(score.yaml) of each admitted service, with the files that it names and its folder C(observability), for M(slipway.platform.serving_info).
  - With O(admission), lists the images of the release in the ValidatingAdmissionPolicy of the namespace, and waits until the cluster admits them.
options:
  definitions:
    description: Manifests of the release, rendered from O(services).
    type: list
    elements: dict
    default: []
  imported:
    description: Images that services name by tag, each with its reference by digest.
    type: dict
    default: {}
  images:
    description: Without O(definitions), only ask for the bypass of these images of a build (C(image_result.images)).
    type: dict
    default: {}
  revision:
    description: Instead of O(definitions), check this earlier revision, or V(previous).
    type: str
  admission:
    description:
      - Keeps the policy by which the namespace admits only the images of running and kept releases. Without this option, a policy stays as it is.
      - If the environment's C(policy.yml) names keys, a built image is listed only with a signature.
    type: dict
    version_added: 0.1.0
    suboptions:
      enabled:
        description: If V(false), the policy is removed.
        type: bool
        default: true
      images:
        description: More images to admit, such as helpers. An image without a digest is admitted only in this spelling.
        type: list
        elements: str
        default: []
  settle:
    description: Check no release. Only list the images of O(admission), and remove those that no running or kept release has any more.
    type: bool
    default: false
    version_added: 0.1.0
extends_documentation_fragment: [slipway.platform.serving, slipway.platform.store, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Gives the same answer, but verifies no signatures for O(admission), and stores nothing.
  diff_mode:
    support: none
    description: The release shows the differences.
"""

EXAMPLES = r"""
- name: Check that the previous release has no rejected image
  slipway.platform.serving_admit:
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
    scope:
      namespace: hello
      state_dir: .slipway/prod
      ledger: .slipway/prod/ledger.jsonl
      rejections: {environment: prod, policy: inventories/prod/policy.yml, registries: [registry.example.com]}
    revision: previous
"""

RETURN = r"""
warnings:
  description: Rejected images that run, and what is unknown.
  returned: success
  type: list
  elements: str
"""

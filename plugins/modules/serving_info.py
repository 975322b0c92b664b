# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/admission/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: serving_info
short_description: (internal) Find the images and service specs that a run must keep
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - In an environment that has received a promotion, returns the image of each service that runs, and the C(score.yaml) that was released with it.
  - For a promotion, it returns the service specs that the previous environment verified. For a rollback, it returns the services of the ledger's record.
  - If the cluster gives no answer, it warns and uses the records on this machine.
extends_documentation_fragment: [slipway.platform.serving, slipway.platform.store, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Only reads, and fills the cache.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Find what prod keeps
  slipway.platform.serving_info:
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
    scope:
      namespace: hello
      state_dir: .slipway/prod
      ledger: .slipway/prod/ledger.jsonl
      rejections: {environment: prod, policy: inventories/prod/policy.yml, registries: [registry.example.com]}
    services: [{name: hello, source: examples/hello}]
  register: serving
"""

RETURN = r"""
sources:
  description: The source of each item of O(services); an empty one leaves the service out. The list is empty if all come from the checkout.
  returned: success
  type: list
  elements: str
unlisted:
  description: The items of kept services that O(services) lacks.
  returned: success
  type: list
  elements: dict
images:
  description: The image of each kept service, with C(reference) and C(tag), as the role C(release) takes them.
  returned: success
  type: dict
imported:
  description: The images that kept services name by tag, each with its reference by digest.
  returned: success
  type: dict
keeps_all:
  description: Whether the run releases nothing of the checkout.
  returned: success
  type: bool
definitions:
  description: With the purpose V(render), the manifests of the release that runs, if the cluster has one.
  returned: success
  type: list
  elements: dict
requested:
  description:
    - For each promoted service, its C(digest) and the signed hash of its service spec (C(description)).
    - The hash is empty for the checkout's spec. A rollback adds C(version).
  returned: success
  type: dict
pinned:
  description: The digest of each image that those service specs name by tag.
  returned: success
  type: dict
way_back:
  description: For a rollback, the C(version) and C(service) that it asks for, and the services that it C(removes).
  returned: success
  type: dict
candidates:
  description: For a promotion that names no candidate, the tag of each service that lacks the tag of the version.
  returned: success
  type: dict
notes:
  description: What is kept and left out, for people.
  returned: success
  type: list
  elements: str
"""

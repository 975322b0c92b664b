# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/admission/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: serving_attach
short_description: (internal) Attach to running images the service specs that they run with
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - A service spec is C(score.yaml), the files that it names, the folder C(observability), and the digests of the images that it names by tag.
  - It comes from the environment, which keeps it with each release, and not from the checkout. It is an OCI referrer, so a promotion copies it.
  - It counts only with a signed hash. For that, give RV(releases) to M(slipway.platform.promotion_statement) and M(slipway.platform.promotion_record).
extends_documentation_fragment: [slipway.platform.serving, slipway.platform.store, slipway.platform.controller, slipway.platform.step]
options:
  images:
    description: The images, by digest, that get their service spec. Those that do not run are skipped.
    type: list
    elements: str
    required: true
attributes:
  check_mode:
    support: full
    description: Attaches nothing.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Attach the service spec of hello
  slipway.platform.serving_attach:
    store: {kubeconfig: .slipway/stage/kubeconfig, environment: stage}
    scope:
      namespace: hello
      state_dir: .slipway/stage
      ledger: .slipway/stage/ledger.jsonl
      rejections: {environment: stage, registries: [registry.example.com]}
    images: ["{{ running.services.hello.image }}"]
  register: described
"""

RETURN = r"""
releases:
  description:
    - For every service that runs, its C(image), the tags as which it was released (C(versions)), and the hash of its service spec (C(description)).
    - The hash is empty for other images than O(images), and if the environment has kept no service spec.
  returned: success
  type: dict
"""

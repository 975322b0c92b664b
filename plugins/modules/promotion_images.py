# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_images
short_description: (internal) Find the image that each service of an environment should run, from its records
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the newest promotion of each service from the ledger. For a service without one, the image of the last build counts. Does not contact a cluster.
  - Fails if a line of the ledger is wrong, because the current release is unknown then.
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  ledger:
    description: Ledger of the environment. A file that does not exist has no promotions.
    type: path
    required: true
  services:
    description: Services that must have an image. The module fails if one of them was never released.
    type: list
    elements: str
    default: []
  built:
    description: Images of the last build, by service (C(image_result.images)).
    type: dict
    default: {}
  released:
    description: Services of the last release that a run applied itself (C(release_result.services)). It shows whether a build came after the last promotion.
    type: dict
    default: {}
extends_documentation_fragment: [slipway.platform.trusted_keys, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Find the current images
  slipway.platform.promotion_images:
    environment: stage
    ledger: .slipway/stage/ledger.jsonl
    policy: inventories/stage/policy.yml
    services: [hello]
  register: current
"""

RETURN = r"""
images:
  description: Image of each service, with C(reference) by digest and C(tag), as the role C(release) takes them.
  returned: success
  type: dict
  sample: {hello: {reference: 'registry.example.com/hello@sha256:0f3d...', tag: v1.4.0}}
"""

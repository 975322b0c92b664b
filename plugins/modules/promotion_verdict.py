# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_verdict
short_description: (internal) Fail while the last verification of a promoted image has failed
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the signed verifications of the images that an environment has received last.
  - If the newest one of an image has failed, the task fails, and names the version to return to.
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  policy:
    description: Policy file of the environment, which names the trusted keys.
    type: path
    required: true
  ledger:
    description: Ledger of the environment.
    type: path
    required: true
  images:
    description: By service, its image in the environment's registry, with digest.
    type: dict
    required: true
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Check that the last verification has not failed
  slipway.platform.promotion_verdict:
    environment: prod
    policy: inventories/prod/policy.yml
    ledger: .slipway/prod/ledger.jsonl
    images: "{{ plan.references }}"
"""

RETURN = r"""
unverified:
  description: The services whose image has no signed verification in the environment.
  returned: success
  type: list
  elements: str
"""

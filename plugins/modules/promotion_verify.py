# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_verify
short_description: Verify the hash chain and all signatures of an environment's ledger
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Checks offline that each line of the ledger follows the previous one, that its content matches its hash, and that it is signed with a trusted key under
    the name it claims. If a line is wrong, the module fails with the number of the first such line and the reason.
  - With O(registry), also checks that every record is attached to its digest, and that digests and tags in the same repositories have no attached records
    that are missing from the ledger. This detects lines that were removed from the end of the ledger.
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  ledger:
    description: Ledger of the environment. A file that does not exist counts as an empty, valid ledger.
    type: path
    required: true
  registry:
    description: Whether to compare the ledger with the registries that its records name.
    type: bool
    default: false
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.trusted_keys, slipway.platform.registry_access, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Verify the ledger
  slipway.platform.promotion_verify:
    environment: prod
    ledger: .slipway/prod/ledger.jsonl
    policy: inventories/prod/policy.yml
"""

RETURN = r"""
environment:
  description: Name of the environment.
  returned: success
  type: str
head:
  description: Hash of the last line; empty if there are no lines. Store it elsewhere if you want to detect later changes to the ledger.
  returned: success
  type: str
lines:
  description: Lines of the ledger, oldest first, each with C(sequence), C(time), C(service), C(version), C(digest), C(signer) and C(plan).
  returned: success
  type: list
  elements: dict
registry:
  description: Whether the ledger was compared with the registries.
  returned: success
  type: bool
problems:
  description: All problems that were found.
  returned: failure
  type: list
  elements: str
line:
  description: Number of the first wrong line, counted from 1.
  returned: failure of the chain or a signature
  type: int
"""

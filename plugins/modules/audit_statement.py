# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/audit/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: audit_statement
short_description: Sign an attestation about an item of the audit that only people can answer
version_added: 0.1.0
description:
  - Writes C(<item>.json), an in-toto statement in a DSSE envelope. M(slipway.platform.audit) takes it for an item that is otherwise unknown, until it expires.
  - The attestation counts only for its item and for the environment that C(answers.yml) names. No cluster is needed.
author: Slipway maintainers (@slipway)
options:
  answers:
    description: Folder with C(answers.yml), whose C(keys) must have the signer's public key.
    type: path
    required: true
  name:
    description: Name of the environment. If set, C(answers.yml) must have the same.
    type: str
    default: ""
  item:
    description: Name of the item, such as V(on-call).
    type: str
    required: true
  text:
    description: The facts that the signer vouches for, and where an auditor finds them.
    type: str
    required: true
  days:
    description: Days until the attestation expires, from 1 to 366.
    type: int
    default: 90
attributes:
  check_mode:
    support: full
    description: Checks the key and the attestation, and writes nothing.
  diff_mode:
    support: none
    description: The attestation is printed.
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.signer, slipway.platform.controller]
"""

EXAMPLES = r"""
- name: State that somebody is on call
  slipway.platform.audit_statement:
    answers: audit/prod
    item: on-call
    text: Ada and Bob take weekly turns; the plan is in the team's calendar
    signer: {name: ada, key_file: ~/keys/ada.key}
"""

RETURN = r"""
path:
  description: File of the attestation.
  returned: success
  type: str
expires:
  description: Day on which it expires.
  returned: success
  type: str
  sample: "2027-03-24"
"""

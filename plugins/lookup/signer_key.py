# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: signer_key
short_description: Find the private key of a signer on this machine
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Returns the path of C(<name>.key) beside the public key that the policy has for this name, or else in C(~/.slipway/keys). Fails if neither exists.
options:
  _terms:
    description: Names of signers, such as V(alice).
    type: list
    elements: str
    required: true
  policy:
    description: The environment's C(policy.yml). The file need not exist.
    type: str
  unjudged:
    description: Whether to take the key in C(~/.slipway/keys) if the policy can't be read.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Show where the key of alice is
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.signer_key', 'alice', policy='inventories/prod/policy.yml') }}"
"""

RETURN = r"""
_raw:
  description: Paths, one for each name.
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import pairs


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        policy, unjudged = Path(kwargs.get("policy") or ""), bool(kwargs.get("unjudged"))
        try:
            return [str(pairs.find(str(name), policy, unjudged)) for name in terms]
        except SlipwayError as error:
            raise AnsibleLookupError(error.message) from None

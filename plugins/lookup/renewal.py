# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: renewal
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: List certificates that the environment renews itself, and those whose renewed version is not in use yet
description: Compares the certificates in use with those in the environment's folder, where new certificates are written.
options:
  _terms:
    description: RV(slipway.platform.certificate_expiry_info#module:certificates) from a check of all certificates of the environment.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the certificates that have not been replaced yet
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.renewal', *found.certificates).stale }}"
"""

RETURN = r"""
_value:
  description: Dictionary with the certificates C(ours), C(stale) and C(due), and C(renewers), a line on the next issuer of each component.
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.certificates import Renewal
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[Mapping[str, Any]], variables: Mapping[str, Any], **_: Any) -> list[dict[str, Any]]:
        renewal = Renewal(self.environment(variables), terms)
        return [{"ours": renewal.ours, "stale": renewal.stale, "due": renewal.due, "renewers": renewal.renewers}]

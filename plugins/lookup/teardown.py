# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: teardown
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Plan which parts of an environment on AWS are removed and which are kept
description:
  - Combines the settings of the environment with its existing resources. Returns the options for the modules that remove it, and the list to show to the user
    first.
options:
  purge:
    description: Whether to delete data as well.
    type: bool
    default: false
  cluster_status:
    description: Status of the cluster, as returned by M(slipway.platform.eks_cluster_info).
    type: str
    default: absent
  inside:
    description: Result of M(slipway.platform.k8s_absent) in check mode; empty if the cluster was not queried.
    type: dict
    default: {}
  looks:
    description: Results of M(slipway.platform.aws_sweep).
    type: list
    elements: dict
    default: []
  last_snapshot:
    description: Name of the final snapshot that the removal of the database creates.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show which parts are removed and which are kept
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.teardown', cluster_status='absent', looks=[found]).listing }}"
"""

RETURN = r"""
_value:
  description: Dictionary with the options, and the text lines C(listing) and C(ending). For the embedded cluster, they are C(local_ending).
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import local_teardown
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.teardown import Seen, Teardown
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], purge: bool = False, **seen: Any) -> list[dict[str, Any]]:
        environment, check_mode = self.environment(variables), bool(variables.get("ansible_check_mode"))
        local_ending = local_teardown.ending(environment, purge, check_mode)
        return [Teardown(environment, Seen(**seen), purge).as_dict() | {"local_ending": local_ending}]

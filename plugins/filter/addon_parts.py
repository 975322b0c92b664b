# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the role eks the IAM roles and the options of its add-ons."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.addon_parts import parts

DOCUMENTATION = r"""
name: addon_parts
short_description: Return the IAM roles and the module's options for the add-ons of a cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description: Only for the role C(eks). It may change in any release.
positional: cluster, roles
options:
  _input: {description: Items of C(eks_addons)., type: list, elements: dict, required: true}
  cluster: {description: Name of the cluster., type: str, required: true}
  roles: {description: The roles that exist. Without them no add-on gets an identity., type: dict}
"""

EXAMPLES = r"""
- name: Show the roles that the add-ons need
  ansible.builtin.debug:
    msg: "{{ (eks_addons | slipway.platform.addon_parts('prod')).roles }}"
"""

RETURN = r"""
_value: {description: The lists C(roles) and C(addons)., type: dict}
"""


class FilterModule:
    def filters(self) -> Mapping[str, Callable[..., Any]]:
        return {"addon_parts": parts}

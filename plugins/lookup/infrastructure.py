# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: infrastructure
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Return the settings that provisioning applies, without secrets and paths
description:
  - Reads the inventory's inputs for the roles that provision, and the resources that the services ask for.
  - The result is the same on every machine. An encrypted value appears as a digest of its encrypted text, and a template with a lookup as its source.
  - With the term V(digest), it returns a digest of all inputs of provisioning, secrets and files among them.
options:
  roles:
    description: The roles that have run. Only the parts that they have applied are returned.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Show the settings of the role postgres
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.infrastructure').postgres }}"
"""

RETURN = r"""
_value:
  description: For each role, and for C(environment), the settings as texts by name.
  type: dict
"""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import infrastructure, provisioning_inputs
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup
from ansible_collections.slipway.platform.plugins.plugin_utils._shown import Shown


class LookupModule(EnvironmentLookup):
    def run(
        self,
        terms: Sequence[str],
        variables: Mapping[str, Any],
        roles: Sequence[str] | None = None,
        **_: Any,
    ) -> list[Any]:
        # An unknown setting must never equal the recorded one, or a plan would hide its change.
        unknown = "(unknown)" if roles is None else "(hidden)"
        shown = Shown(variables, lambda template: self.value({"template": template}, "template"), unknown)
        environment = self.environment(variables)
        parts = infrastructure.settings(environment, shown, ROOT / "roles")
        if list(terms) == ["digest"]:
            view, value = self.value(variables, "slipway"), partial(self.if_known, variables)
            return [provisioning_inputs.digest(environment, view, parts, value, ROOT)]
        if roles is None:
            return [parts]
        is_whole = set(roles) >= set(infrastructure.ROLES) - {"registry"}
        applied = {*roles, *([infrastructure.COMMON] if is_whole else [])}
        return [{part: values for part, values in parts.items() if part in applied}]

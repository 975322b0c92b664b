# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the environment from the variables of a task, for the lookups about it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results


class EnvironmentLookup(LookupBase):
    def environment(self, variables: Mapping[str, Any]) -> Environment:
        # A role's own variables may use the environment, which would evaluate them again without end.
        results = Results.among({name: self.value(variables, name) for name in variables if name.endswith("_result") and not name.startswith("_")})
        score, serving = (self.value(variables, name) or {} for name in ("__slipway_score", "__slipway_serving"))
        return Environment(Settings.read(lambda name: self.value(variables, name)), results, score, serving)

    def value(self, variables: Mapping[str, Any], name: str) -> Any:
        return evaluated(self._templar, variables, name) if self._templar else None


def evaluated(templar: Templar, variables: Mapping[str, Any], name: str) -> Any:
    """Return the value of a variable; None if it is undefined, or uses an undefined one."""
    if name not in variables:
        return None
    if _is_plain(variables[name]):  # Ansible would copy it, which is slow for the results of all roles
        return variables[name]
    try:
        return templar.template(variables[name])
    except AnsibleUndefinedVariable:
        if name == "slipway_environment":
            raise  # the error lists the environments to choose from
        return None


def _is_plain(value: object) -> bool:
    """Tell whether a value has neither templates nor encrypted texts."""
    if isinstance(value, str):
        return not (any(start in value for start in ("{{", "{%", "{#")) or value.startswith("#jinja2:"))
    if isinstance(value, dict):
        return all(map(_is_plain, value.values()))
    if isinstance(value, list):
        return all(map(_is_plain, value))
    return value is None or isinstance(value, int | float)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the environment from the variables of a task, for the lookups about it."""

from __future__ import annotations

import multiprocessing
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, TypeVar

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase
from ansible.template import Templar
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import own_kubeconfig
from ansible_collections.slipway.platform.plugins.plugin_utils._shown import is_typed_template

Derived = TypeVar("Derived")
_FROM_GIT = ("version", "candidate", "requester", "commit")
_LATEST: dict[str, tuple[dict[str, Any], Any]] = {}


def once(name: str, variables: Mapping[str, Any], derive: Callable[[], Derived]) -> Derived:
    """Keep a value while the variables stay. A task uses the environment often, and each reading takes 0.02 s."""
    if multiprocessing.parent_process() is None:  # not the worker of one task: files that variables read may change
        return derive()
    if name not in _LATEST or not _identical(_LATEST[name][0], variables):
        _LATEST[name] = (dict(variables), derive())
    found: Derived = _LATEST[name][1]
    return found


def _identical(before: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
    """Compare by identity, since comparing the values would evaluate them."""
    return before.keys() == now.keys() and all(before[name] is value for name, value in now.items())


class EnvironmentLookup(LookupBase):
    def environment(self, variables: Mapping[str, Any]) -> Environment:
        return once("environment", variables, partial(self._environment, variables))

    def _environment(self, variables: Mapping[str, Any]) -> Environment:
        # A role's own variables may use the environment, which would evaluate them again without end.
        results = Results.among({name: self.value(variables, name) for name in variables if name.endswith("_result") and not name.startswith("_")})
        score, serving = (self.value(variables, name) or {} for name in ("__slipway_score", "__slipway_deployed"))
        own = own_kubeconfig() if variables.get("__any_role") else None
        settings = Settings.read(lambda name: self.value(variables, name))
        seen = tuple((variables.get("__slipway_returned") or {}).get("architectures") or ())
        return Environment(settings, results, score, serving, own_kubeconfig=str(own or ""), seen_architectures=seen)

    def value(self, variables: Mapping[str, Any], name: str) -> Any:
        if name in _FROM_GIT and is_typed_template(variables.get(name)):
            cause = "which is not evaluated because it may come from git"
            raise AnsibleError(f"-e {name} contains a template, {cause}: write the value itself")
        return evaluated(self._templar, variables, name) if self._templar else None

    def if_known(self, variables: Mapping[str, Any], name: str) -> Any:
        """A template that fails must stop only the runs that use it, and their task shows the error."""
        try:
            return self.value(variables, name)
        except AnsibleError:
            return None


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

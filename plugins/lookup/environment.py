# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: environment
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Return the environment of the inventory as a single value
description:
  - Reads the settings of the inventory and the results of the roles that have run, and returns the values that the playbooks derive from them.
  - The value is computed at each use, so it always includes the results of the roles that ran before.
  - With the term V(prerequisites), it returns that option of the step C(preflight) instead.
  - With the term V(claims), it returns the option C(wanted) of the step C(aws_ownership).
  - With the term V(playbooks), it returns the folder of the collection's playbooks.
# Without this key, Ansible parses this text again at each use.
options: {}
"""

EXAMPLES = r"""
- name: Show the namespace and cluster of the secret store
  ansible.builtin.debug:
    msg: "{{ slipway.namespaces.store }} on {{ slipway.cluster.name }}"
  vars:
    slipway: "{{ lookup('slipway.platform.environment') }}"
"""

RETURN = r"""
_value:
  description: Dictionary with the environment's cluster, namespaces, registry, network, tags and certificates.
  type: dict
"""

import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from functools import partial
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import claims, prerequisites
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.stages import STAGES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.view import view
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup, once
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started

# No task can refuse this, since a selection of tags could skip that task, too. Every role reads the environment.
_NEEDS_ALWAYS = "the tag always has the checks and the Lease, which every role needs: leave it out of --skip-tags"


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **_: Any) -> list[Any]:
        if list(terms) == ["playbooks"]:
            return [str(ROOT / "playbooks")]

        if list(terms) == ["prerequisites"]:
            value = partial(self._if_known, variables)
            listed = prerequisites.of(self.environment(variables), self.this_run(variables), value)
            return [[asdict(prerequisite) for prerequisite in listed]]

        if list(terms) == ["claims"]:
            value = partial(self._if_known, variables)
            return [claims.of(self.environment(variables), self.this_run(variables), value)]

        def derived() -> dict[str, Any]:
            run = self.this_run(variables)
            if "always" in run.skipped and run.stage in STAGES:
                raise AnsibleError(_NEEDS_ALWAYS)
            return view(self.environment(variables), run, os.environ, started().command, started().door())

        return [once("view", variables, derived)]

    def _if_known(self, variables: Mapping[str, Any], name: str) -> Any:
        """A template that fails must stop only the runs that use it, and their task shows the error."""
        try:
            return self.value(variables, name)
        except AnsibleError:
            return None

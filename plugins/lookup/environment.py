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

import multiprocessing
import os
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.view import view
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup
from ansible_collections.slipway.platform.plugins.plugin_utils._shown import is_typed_template
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started


class LookupModule(EnvironmentLookup):
    # The latest value in this process, and its variables. A task uses the environment several times, and each computation takes 0.02 s.
    latest: ClassVar[tuple[dict[str, Any], dict[str, Any]] | None] = None

    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **_: Any) -> list[dict[str, Any]]:
        if multiprocessing.parent_process() is None:  # not the worker process of one task: files that variables read may change
            return [self._view(variables)]
        if LookupModule.latest is None or not _identical(LookupModule.latest[0], variables):
            LookupModule.latest = (dict(variables), self._view(variables))
        return [LookupModule.latest[1]]

    def _view(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        stage = str(self.value(variables, "slipway_stage"))
        promoted = ("version", "candidate") if stage == "promote" else ()
        for name in (*promoted, "requester", "commit") if promoted else ():
            if is_typed_template(variables.get(name)):
                raise AnsibleError(f"-e {name} contains a template, which is not evaluated because it may come from git: write the value itself")
        versions = {name: found for name in (*VERSIONS, *promoted) if (found := self.value(variables, name))}
        tags, skipped, needs = (self.value(variables, name) for name in ("ansible_run_tags", "ansible_skip_tags", "slipway_needs"))
        key = "" if "signer" in variables or stage == "promote" else str(self.value(variables, "key") or "")  # with a signer, it is the key that signs
        modes = (str(self.value(variables, name)).lower() in ("true", "yes") for name in ("slipway_reads", "ansible_check_mode", "resume"))
        run = Run(tags or ("all",), skipped or (), needs, versions, stage, bool(self.value(variables, "__slipway_first")), key, *modes)
        return view(self.environment(variables), run, os.environ, started().command, started().door())


def _identical(before: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
    """Compare by identity, since comparing the values would evaluate them."""
    return before.keys() == now.keys() and all(before[name] is value for name, value in now.items())

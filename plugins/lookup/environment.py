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
  - It is the same in every playbook.
  - With the term V(claims) and a list of C(roles), it returns the AWS resources that these would create.
    C(with_hosts=false) leaves out the DNS records. The term V(cluster_claim) returns only the cluster.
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
from functools import partial
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import claims
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.view import view
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup, once
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started

# No task can refuse this, since a selection of tags could skip that task, too. Every role reads the environment.
_NEEDS_ALWAYS = "the tag always has the checks and the Lease, which every role needs: leave it out of --skip-tags"


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **given: Any) -> list[Any]:
        if list(terms) == ["claims"]:
            return [claims.of(self.environment(variables), value=partial(self.if_known, variables), **given)]

        if list(terms) == ["cluster_claim"]:
            return [claims.of_cluster(self.environment(variables))]

        def derived() -> dict[str, Any]:
            command_line = CommandLine.read(partial(self.value, variables))
            if "always" in command_line.skipped and "__tasks" in variables:
                raise AnsibleError(_NEEDS_ALWAYS)
            run = started()
            return view(self.environment(variables), command_line, os.environ, run.command, run.cli_prefix())

        return [once("view", variables, derived)]

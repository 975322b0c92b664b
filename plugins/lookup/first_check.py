# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: first_check
author: Slipway maintainers (@slipway)
version_added: 0.2.0
short_description: Return the options of the first check for the work of a playbook
description:
  - Only for Slipway's playbooks. It may change in any release.
options:
  roles:
    description: The roles of C(site.yml) that run.
    type: list
    elements: str
  later_roles:
    description: Roles that run only after the gates of a promotion. Their settings are looked up in the AWS account.
    type: list
    elements: str
  further_roles:
    description: Roles that run on an existing environment. Only their inputs are validated.
    type: list
    elements: str
  needs:
    description: Results of earlier runs, besides those that O(roles) need. V(cluster_result) is that of any provider.
    type: list
    elements: str
  prerequisites:
    description: The groups of settings to look up that name something which Slipway does not create.
    type: list
    elements: str
  versions:
    description: Further variables that hold a version, which YAML must not have read as a number.
    type: list
    elements: str
  names_unused:
    description: Whether to warn of O(prerequisites) that only a later run uses.
    type: bool
  refuses_questions:
    description: Whether open questions in a C(score.yaml) stop the run in an environment with a policy.
    type: bool
  on_nodes:
    description: Whether the run works on the containers of an embedded cluster, also without the role kind.
    type: bool
  mounts_backups:
    description: Whether the role backup mounts its storage into the nodes of an embedded cluster.
    type: bool
  may_take_over:
    description: Whether the run may take the Lease from another.
    type: bool
  offline:
    description: Whether the run must do without the AWS account.
    type: bool
"""

EXAMPLES = r"""
- name: Show the results that the role postgres lacks
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.first_check', roles=['postgres']).absent }}"
"""

RETURN = r"""
_value:
  description: The options of the step C(preflight).
  type: dict
"""

import os
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import first_check
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **work: Any) -> list[dict[str, Any]]:
        value = partial(self.if_known, variables)
        builds_elsewhere = bool(value("image_order_dir") or value("image_built_dir"))
        run = Run(**work, checks=is_on(value("ansible_check_mode")), builds_elsewhere=builds_elsewhere)
        return [first_check.options(self.environment(variables), run, value, os.environ)]

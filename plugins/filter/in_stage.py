# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the file of an import while Ansible reads the playbook, so that the steps of other stages cost no task."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.stages import stage

DOCUMENTATION = r"""
name: in_stage
short_description: Return the file of a step if a stage begins or ends with it, and else a file without tasks
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description: Only for the opening and the ending of Slipway's own playbooks. It may change in any release.
positional: stage
options:
  _input: {description: A file in C(playbooks/tasks)., type: str, required: true}
  stage: {description: The play's C(slipway_stage)., type: str, required: true}
"""

EXAMPLES = r"""
- name: Check the inventory
  ansible.builtin.import_tasks: "{{ 'inventory.yml' | slipway.platform.in_stage(slipway_stage) }}"
"""

RETURN = r"""
_value: {description: The file or V(nothing.yml)., type: str}
"""


def in_stage(file: str, name: str) -> str:
    row = stage(name)
    return file if file.removesuffix(".yml") in (*row.opening, *row.ending) else "nothing.yml"


class FilterModule:
    def filters(self) -> Mapping[str, Callable[[str, str], str]]:
        return {"in_stage": in_stage}

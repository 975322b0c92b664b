# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Import a file only for --list-tasks and --list-tags, which show nothing of the files that a run includes."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ansible import context

DOCUMENTATION = r"""
name: when_listed
short_description: Return a file while Ansible only lists tasks or tags, and else a file without tasks
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description: Only for Slipway's own playbooks. It may change in any release.
options:
  _input: {description: A file of tasks that name the roles of a play., type: str, required: true}
"""

EXAMPLES = r"""
- name: Name the roles
  ansible.builtin.import_tasks: "{{ 'tasks/listed/build.yml' | slipway.platform.when_listed }}"
"""

RETURN = r"""
_value: {description: The file or V(tasks/nothing.yml)., type: str}
"""


def when_listed(file: str) -> str:
    only_lists = context.CLIARGS.get("listtasks") or context.CLIARGS.get("listtags")
    return file if only_lists else "tasks/nothing.yml"


class FilterModule:
    def filters(self) -> Mapping[str, Callable[[str], str]]:
        return {"when_listed": when_listed}

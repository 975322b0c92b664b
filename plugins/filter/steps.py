# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the files for one include, so that a step that is not needed costs no task."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

DOCUMENTATION = r"""
name: steps
short_description: Return the names in a list of steps whose conditions hold
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Ansible starts a process for each task, also for one that it skips. A single M(ansible.builtin.include_tasks) that loops over this filter's result
    starts none for the steps that are not needed.
  - All conditions are evaluated before the first step runs, so none can use the result of another step in the list.
positional: _input
options:
  _input:
    description: Steps. Each is a name, a name with its condition, or another list of steps. A condition must be true or false.
    type: list
    elements: raw
    required: true
"""

EXAMPLES = r"""
- name: Ensure the gateway
  ansible.builtin.include_tasks: "{{ item }}"
  loop: "{{ steps | slipway.platform.steps }}"
  vars:
    steps:
      - gateway.yml
      - acme.yml: "{{ issuer == 'acme' }}"
"""

RETURN = r"""
_value:
  description: The names, in their order.
  type: list
  elements: str
"""


def _needed(steps: Iterable[Any]) -> Iterator[str]:
    for step in steps:
        if isinstance(step, str):
            yield step
        elif isinstance(step, Mapping):
            for name, condition in step.items():
                if not isinstance(condition, bool):  # the text "false" would count as true
                    raise TypeError(f"the condition of {name} is neither true nor false: compare it with something, or add the filter bool")
                yield from [name] if condition else ()
        else:
            yield from _needed(step)


class FilterModule:
    def filters(self) -> Mapping[str, Callable[[Any], Any]]:
        return {"steps": lambda steps: list(_needed(steps))}

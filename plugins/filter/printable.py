# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text of others for ``fail_msg`` and ``label``, which Ansible writes to the terminal as they are."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable_all

DOCUMENTATION = r"""
name: printable
short_description: Replace control characters with visible escapes
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Names and messages from external sources can contain invisible characters or characters that move the cursor. This filter replaces them with escapes such
    as C(\x1b).
  - Line feeds and tabs are kept.
positional: _input
options:
  _input:
    description: Text, or lists and dictionaries that contain text.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Fail with the server's response
  ansible.builtin.fail:
    msg: "{{ answer.content | slipway.platform.printable }}"
"""

RETURN = r"""
_value:
  description: The same value with escapes.
  type: raw
"""


class FilterModule:
    def filters(self) -> Mapping[str, Callable[[Any], Any]]:
        return {"printable": printable_all}

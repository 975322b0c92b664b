# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The mark of a module that only our playbooks need. The reference and scripts/surface.py read it."""

    DOCUMENTATION = r"""
options: {}
notes:
  - This module is a step of Slipway's own playbooks. Use the playbook or the role instead.
  - Its options and results can change in any release.
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/restore/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_info
short_description: (internal) List the restore points in the backup storage
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Shows for each part the moments and restore points to which it can return, and the old data that restores have kept.
extends_documentation_fragment: [slipway.platform.site, slipway.platform.site.parts, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Data is never shown.
    support: none
"""

EXAMPLES = r"""
- name: List the restore points in the backup storage
  slipway.platform.backup_info:
    site: "{{ lookup('slipway.platform.site') }}"
    service: hello
"""

RETURN = r"""
parts:
  description:
    - Each part with its C(name), its C(points), and as C(span) the first and last moment of its archived WAL, if it has
      one.
    - C(ranges) has the pairs of moments that the WAL really covers, and C(lost) a sentence for each loss.
  returned: success
  type: list
  elements: dict
lines:
  description: The same as tables.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/status/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_status
short_description: (internal) Show the age of the last backups and of the last drill
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Asks the backup storage for the newest state of each part, and the cluster for the last drill. What can't be read,
    or not within a minute, is C(unknown).
  - A part is C(bad) if its WAL is older than the RPO and than 10 minutes. Without a log, the limit is twice the RPO of
    files, and 30 minutes more.
  - A failed drill is C(bad), and an overdue one C(unknown). In a new history, a part or a drill that has not had its first run is C(not yet).
extends_documentation_fragment: [slipway.platform.site, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Changes nothing.
    support: none
"""

EXAMPLES = r"""
- name: Show the age of backups and drills
  slipway.platform.backup_status:
    site: "{{ lookup('slipway.platform.site') }}"
"""

RETURN = r"""
checks:
  description: C(subject), C(check), C(verdict) and C(reason) of each part and of the drill. Empty if the environment has no backups.
  returned: success
  type: list
  elements: dict
findings:
  description: Those that are not good, each with its C(time), too.
  returned: success
  type: list
  elements: dict
"""

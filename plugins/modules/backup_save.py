# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/restore/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_save
short_description: (internal) Save data now, as a restore point with a name
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Saves each part, and ends when the restore point is in the backup storage. If a kind of part fails, the others are
    still saved.
options:
  point:
    description: Name of the restore point; small letters, digits and hyphens. By default, it is made from the time.
    type: str
    default: ""
  quick:
    description: For PostgreSQL, only archive the WAL up to now, instead of making a new backup or snapshot.
    type: bool
    default: false
    version_added: 0.1.0
  release:
    description:
      - The manifests of a release that is about to begin. The module then saves only the parts that a pending migration
        can reach, and names the restore point itself.
      - Without a pending migration, it does nothing.
    type: list
    elements: dict
  tree:
    description:
      - With O(release) and GitOps, the environment's folder in the repository.
      - A migration is then pending if these files lack it.
    type: path
    version_added: 0.2.0
  migrate_again:
    description: With O(release), the services whose migration runs, also if it has completed before.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
extends_documentation_fragment: [slipway.platform.site, slipway.platform.site.parts, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Chooses the parts, and saves nothing.
    support: full
  diff_mode:
    description: Data is never shown.
    support: none
"""

EXAMPLES = r"""
- name: Save data now, as a restore point with a name
  slipway.platform.backup_save:
    site: "{{ lookup('slipway.platform.site') }}"
    point: before-import
"""

RETURN = r"""
points:
  description: The restore point of each part, with C(part), C(at), C(name) and C(size).
  returned: success
  type: list
  elements: dict
way_back:
  description: With O(release), the commands that return to the restore point.
  returned: success
  type: str
"""

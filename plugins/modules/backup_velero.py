# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/velero/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_velero
short_description: (internal) Ensure a location and schedules for Velero
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Applies a BackupStorageLocation, its Secret, and a Schedule for each namespace, from C(slipway_backups.velero). Waits until Velero has reached the bucket.
  - Finds the namespace in which Velero runs, and changes nothing else there.
  - Removes these objects if O(backups) is empty or lacks C(velero). The backups stay in the bucket.
options:
  home:
    description: The value of C(slipway.home) in a playbook. Its C(namespace) holds the list of the objects.
    type: dict
    required: true
  namespaces:
    description: Namespaces to save, besides those in the settings.
    type: list
    elements: str
    default: []
  required:
    description: Fail if Velero is missing or can't use its location. Otherwise, only warn.
    type: bool
    default: true
extends_documentation_fragment: [slipway.platform.backups, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Writes nothing, and does not wait for Velero.
    support: full
  diff_mode:
    description: Shows the changed objects, without the credentials.
    support: full
"""

EXAMPLES = r"""
- name: Ensure the location and the schedules of Velero
  slipway.platform.backup_velero:
    home: "{{ slipway.home }}"
    backups: "{{ slipway.backups }}"
    namespaces: [charts]
"""

RETURN = r"""
velero:
  description: Velero's C(namespace), the name of the C(location), its C(place), and C(schedules) by the namespace that each saves. Empty after a removal.
  returned: success
  type: dict
warnings:
  description: Warnings about namespaces that do not exist. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""

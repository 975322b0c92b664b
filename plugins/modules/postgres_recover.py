# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/postgres/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_recover
short_description: (internal) Restore the whole PostgreSQL server onto its empty volume
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Restores a backup of pgBackRest, replays the WAL, and fails unless it reaches O(to). The data gets its name only
    when it is whole.
  - Leaves a server that serves as it is, and never writes to a volume that has data.
  - Removes the StatefulSet of a server that does not serve. Apply it again afterwards.
options:
  server:
    description: Manifest of the server's StatefulSet, with an image that has pgBackRest.
    type: dict
    required: true
  history:
    description: History of the backup storage to read. Empty means the one in which the cluster saves.
    type: str
    default: ""
  to:
    description: A moment with its time zone, the name of a restore point, or V(latest).
    type: str
    default: latest
  pull_secret_file:
    description: File with the login for the image's registry. Empty if the nodes pull with their own permissions.
    type: str
    default: ""
  namespaces:
    description: Namespaces whose migrations must run again, besides those that the server's network policies admit.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
extends_documentation_fragment:
  - slipway.platform.controller
  - slipway.platform.backups
  - slipway.platform.patches
  - slipway.platform.step
attributes:
  check_mode:
    description: Reports a change unless the server serves.
    support: partial
  diff_mode:
    description: Shows no difference.
    support: none
"""

EXAMPLES = r"""
- name: Restore the server
  slipway.platform.postgres_recover:
    backups: "{{ slipway.backups }}"
    server: "{{ lookup('ansible.builtin.file', 'postgres.yml') | from_yaml }}"
    to: "2026-12-01T10:00:00Z"
"""

RETURN = r"""
at:
  description: The moment that the restored data shows. Empty if nothing was restored.
  returned: success
  type: str
again:
  description: Whether the backup needs another major version. That is now recorded; choose the version, build its image, and call this module again.
  returned: success
  type: bool
"""

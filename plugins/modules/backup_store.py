# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/backup/store/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_store
short_description: (internal) Create the backup storage for an environment's backups, and wrap its password for named people
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Generates the password of a new store, keeps it in the environment's secret store, and writes it beside the backups, encrypted for each recipient.
  - Begins a history if the cluster has none in this backup storage. Mounts a folder in the nodes of the embedded
    cluster.
  - Fails before it writes if the key is wrong, or the backup storage is full, unreachable, gone or another
    environment's.
extends_documentation_fragment: [slipway.platform.backups, slipway.platform.controller, slipway.platform.step]
options:
  state:
    description:
      - V(checked) only looks for those errors, and needs no cluster.
      - V(left) removes the environment's IAM roles, and the password in Secrets Manager. Nothing removes the backup
        storage.
    type: str
    choices: [present, checked, left]
    default: present
  history:
    description: History that the cluster writes to from now on, or V(new). If empty, the cluster keeps its own.
    type: str
    default: ""
  new_store:
    description: Go on although the backup storage to which the cluster has saved is gone from its place.
    type: bool
    default: false
attributes:
  check_mode:
    description: Reads the backup storage, and lists the changes.
    support: full
  diff_mode:
    description: Shows a line for each change.
    support: full
"""

EXAMPLES = r"""
- name: Ensure the backup storage
  slipway.platform.backup_store:
    backups: "{{ slipway.backups }}"
"""

RETURN = r"""
bucket:
  description: Settings for M(amazon.aws.s3_bucket). Empty unless the backup storage is a bucket of AWS that this run
    can and should manage.
  returned: if O(state=checked)
  type: dict
location:
  description: Folder or address of the backup storage.
  returned: if O(state=present)
  type: str
history:
  description: History that the cluster writes to.
  returned: if O(state=present)
  type: str
  sample: 20261226-123605-9f3a
recipients:
  description: People whose keys open the backup storage.
  returned: if O(state=present)
  type: list
  elements: str
keep_seconds:
  description: Time for which backups are kept.
  returned: if O(state=present)
  type: int
objectives:
  description: C(rpo), C(files_rpo) and C(rto) in seconds.
  returned: if O(state=present)
  type: dict
changes:
  description: A line for each change.
  returned: if O(state=present)
  type: list
  elements: str
warnings:
  description: Warnings about recipients and the bucket's lock. Ansible shows them too.
  returned: if O(state=present)
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/backup/store/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_access
short_description: Give the pods of a namespace one repository of the backup storage
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Ensures the namespace and a Secret with the repository's own password. A folder also gets a claim, and a bucket of AWS an identity on EKS.
  - That identity reaches only this repository. Named credentials of a bucket reach all that their server allows.
  - Returns the parts that a pod needs. They contain no secret, and work with any user.
requirements:
  - cryptography >= 46
  - kubernetes >= 35.0.0
  - boto3 >= 1.43.119, for a bucket
extends_documentation_fragment: [slipway.platform.backups, slipway.platform.controller]
options:
  namespace:
    description: Namespace of the pods.
    type: str
    required: true
  repository:
    description: Name of the repository. A missing one is created, unless O(read_only) is set.
    type: str
    required: true
  program:
    description: Program for which the variables are meant.
    type: str
    choices: [restic, pgbackrest]
    default: restic
  read_only:
    description: Whether the pods only read. Named credentials of a bucket can't be limited so.
    type: bool
    default: false
  history:
    description: History of the repository. If empty, it is the cluster's own.
    type: str
    default: ""
attributes:
  check_mode:
    description: Returns the parts, with stand-in names if the backup storage does not exist yet.
    support: full
  diff_mode:
    description: Shows nothing, because the only content is a password.
    support: none
"""

EXAMPLES = r"""
- name: Ensure PostgreSQL reaches its repository
  slipway.platform.backup_access:
    backups: "{{ slipway.backups }}"
    namespace: postgres
    repository: postgres
    program: pgbackrest
  register: access
"""

RETURN = r"""
env:
  description: Variables of a container.
  returned: success
  type: list
  elements: dict
volumes:
  description: Volumes of the pod.
  returned: success
  type: list
  elements: dict
volume_mounts:
  description: Mounts of a container.
  returned: success
  type: list
  elements: dict
supplemental_groups:
  description: Groups for the pod's security context.
  returned: success
  type: list
  elements: int
service_account:
  description: Service account of the pod; empty if it keeps its own.
  returned: success
  type: str
egress:
  description: Rules for the pod's NetworkPolicy.
  returned: success
  type: list
  elements: dict
history:
  description: History of the repository.
  returned: success
  type: str
location:
  description: Place of the backup storage. A pod must restart when it changes.
  returned: success
  type: str
"""

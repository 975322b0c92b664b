# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/efs/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: efs_file_system
short_description: Manage a file system of Amazon EFS for volumes that several nodes share
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, changes or removes an encrypted file system with elastic throughput and automatic backups, and its mount targets.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  name:
    description: Name of the file system. Its creation token is the same, so there is only one in an account and region.
    type: str
    required: true
  subnets:
    description: Subnets from which it can be mounted, one of each zone. Required unless O(state=absent).
    type: list
    elements: str
    default: []
  security_groups:
    description: Security groups of its mount targets. They decide who reaches port 2049. Required unless O(state=absent).
    type: list
    elements: str
    default: []
  state:
    description: Whether the file system should exist.
    type: str
    choices: [present, absent]
    default: present
  keep_data:
    description: With O(state=absent), only remove the mount targets, so that the network can be deleted. A later run with O(state=present) opens the same data.
    type: bool
    default: true
  timeout:
    description: Seconds to wait for the file system, and for its mount targets.
    type: int
    default: 600
attributes:
  check_mode:
    description: Only reads. The id of a file system that would be created is V((known after apply\)).
    support: full
  diff_mode:
    description: Shows subnets with their security groups, and tags.
    support: full
"""

EXAMPLES = r"""
- name: Create the file system of a cluster
  slipway.platform.efs_file_system:
    region: eu-central-1
    name: orders-prod
    subnets: [subnet-0123456789abcdef0, subnet-0fedcba9876543210]
    security_groups: [sg-0123456789abcdef0]
    tags: {"slipway:environment": prod}
  register: shared
"""

RETURN = r"""
file_system_id:
  description: Id of the file system, for a StorageClass; empty if it does not exist.
  returned: success
  type: str
  sample: fs-0123456789abcdef0
before:
  description: Compared settings before the run, by name; {} if it did not exist.
  returned: success
  type: dict
after:
  description: The same settings after the run, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Actions that were carried out, or would be in check mode.
  returned: success
  type: list
  elements: str
"""

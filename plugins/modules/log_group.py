# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/logs/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: log_group
short_description: Manage a set of CloudWatch Logs log groups
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or removes log groups with their retention, encryption and tags. A single call lists the groups by the common prefix of their names, and
    another call per group reads its tags.
  - Create a group before the service that writes to it, so that its retention applies from the start. Groups that AWS creates by itself keep logs forever.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  groups:
    description: Log groups to manage. Settings that are left out are neither compared nor changed.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the group, such as V(/aws/eks/orders/cluster).
        type: str
        required: true
      retention:
        description: Days to keep logs; 0 means forever. AWS accepts 1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731 and some larger values.
        type: int
      kms_key:
        description: ARN of the KMS key that encrypts the group; empty for the AWS default. The policy of the key must allow CloudWatch Logs to use it.
        type: str
      class:
        description: Log class of the group. AWS cannot change it later.
        type: str
        choices: [STANDARD, INFREQUENT_ACCESS, DELIVERY]
      tags:
        description: Tags of this group, in addition to O(tags).
        type: dict
        default: {}
  state:
    description: Whether the groups should exist. V(absent) deletes them with all their logs.
    type: str
    choices: [present, absent]
    default: present
attributes:
  check_mode:
    description: Only reads. The ARN of a group that would be created is V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the compared settings of each group.
    support: full
"""

EXAMPLES = r"""
- name: Create the log groups of a cluster
  slipway.platform.log_group:
    region: eu-central-1
    groups:
      - {name: /aws/eks/orders-prod/cluster, retention: 90}
      - {name: /orders-prod/flows, retention: 30, class: INFREQUENT_ACCESS}
    tags: {"slipway:environment": prod}
"""

RETURN = r"""
groups:
  description: ARNs by group name, in the form that policies use. Empty after a removal.
  returned: success
  type: dict
before:
  description: Compared settings before the run, by group; {} for a group that did not exist.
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

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/groups/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: security_group
short_description: Manage security groups in a VPC that is managed elsewhere
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or removes security groups for resources that use a network without being part of it, such as a database. M(slipway.platform.vpc) does
    not touch these groups. Use that module for the groups of the network itself.
  - Reads all groups with one call. They are identified by their names, which are unique in a VPC.
  - New rules are added before old ones are removed, so a connection that both allow is never refused.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  vpc_id:
    description:
      - Id of the VPC. Required with O(state=present). Without it, groups to delete are identified by their names and the tags in O(tags) that begin with
        C(slipway:).
    type: str
    default: ""
  security_groups:
    description: Security groups to manage. Others are left alone.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the group.
        type: str
        required: true
      description:
        description: Purpose of the group. AWS cannot change it later. Defaults to the name.
        type: str
      ingress:
        description: Rules for incoming traffic. If omitted, existing rules are kept; otherwise they are replaced by these.
        type: list
        elements: dict
        suboptions: &rule
          protocol:
            description: Protocol of the rule. V(all) and V(icmp) have no ports.
            type: str
            choices: [tcp, udp, icmp, all]
            default: tcp
          ports:
            description: Ports or port ranges, such as V(443) or V(8000-8100).
            type: list
            elements: str
            default: []
          sources:
            description:
              - Sources of incoming or destinations of outgoing traffic. Each is an address range, the name of a group in this task, the id of another group
                (C(sg-...)) or a prefix list (C(pl-...)).
            type: list
            elements: str
            required: true
          description:
            description: Reason for the rule.
            type: str
            default: ""
      egress:
        description: Rules for outgoing traffic. If omitted, existing rules are kept; AWS gives a new group a rule that allows all traffic.
        type: list
        elements: dict
        suboptions: *rule
      tags:
        description: Tags of this group, in addition to O(tags).
        type: dict
        default: {}
  state:
    description: Whether the groups should exist. V(absent) first removes their rules, then waits for resources that still use the groups and are being deleted.
    type: str
    choices: [present, absent]
    default: present
  timeout:
    description: Seconds to wait until resources that use a group are deleted.
    type: int
    default: 600
attributes:
  check_mode:
    description: Only reads. Ids that AWS would assign are V((known after apply\)); O(vpc_id) and sources may have this value too.
    support: full
  diff_mode:
    description: Shows the compared settings of each group.
    support: full
"""

EXAMPLES = r"""
- name: Allow only the nodes to reach the database
  slipway.platform.security_group:
    region: eu-central-1
    vpc_id: "{{ eks_result.vpc.id }}"
    security_groups:
      - name: orders-prod-database
        ingress:
          - {ports: ["5432"], sources: ["{{ eks_result.security_group }}"], description: nodes}
        egress: []
    tags: {"slipway:environment": prod}
"""

RETURN = r"""
security_groups:
  description: Ids of the groups by name. Empty after a removal.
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

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/sweep/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_sweep
short_description: Delete the remaining AWS resources of an environment and verify that none are left
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Lists resources that have the given tags, and resources that the controllers of the given clusters created (load balancers, target groups, network
    interfaces, security groups, volumes, instances). Also lists log groups by name, and DNS records that external-dns marked as its own.
  - Reads each kind of resource from its own service and not only from the tagging API, which lists new resources late and deleted ones for some time.
  - "Deletes the resources in stages: alias records; load balancers, instances and external-dns records; target groups, volumes, gateways, log groups and
    dashboards; network interfaces; security groups and addresses; subnets; route tables; the VPC. Each stage starts only when nothing of the previous one is
    left. At the end, the module lists all resources again."
  - Only reports clusters, roles, and resources that hold data or secrets (databases, snapshots, buckets, repositories, keys, secrets). Use their own modules
    to delete them. If any of these are left and O(keep) does not match them, the task fails and lists them.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
options:
  tags:
    description: Tags that a resource must have. All of them must match.
    type: dict
    default: {}
  clusters:
    description: >-
      Names of EKS clusters. Resources that their controllers created are found by the tags that these controllers set. Resources that a cluster shares with
      others are kept.
    type: list
    elements: str
    default: []
  log_groups:
    description: Name prefixes of log groups, such as V(/aws/eks/orders-prod/).
    type: list
    elements: str
    default: []
  records:
    description: Hosted zones with records that external-dns created.
    type: list
    elements: dict
    default: []
    suboptions:
      zone_id:
        description: ID of the hosted zone.
        type: str
        required: true
      owner:
        description: C(--txt-owner-id) of external-dns.
        type: str
        required: true
      prefix:
        description: C(--txt-prefix) of external-dns.
        type: str
        default: ""
  aliases:
    description:
      - Host names whose alias records point to load balancers that this sweep finds, or to those in O(aliases[].targets). These records are deleted before
        the load balancers.
      - A record that points elsewhere is reported as V(record elsewhere) and never deleted.
    type: list
    elements: dict
    default: []
    suboptions:
      zone:
        description: Name of the public hosted zone. Either this or O(aliases[].zone_id) is required.
        type: str
        default: ""
      zone_id:
        description: ID of the hosted zone.
        type: str
        default: ""
      names:
        description: Host names of the alias records.
        type: list
        elements: str
        required: true
      targets:
        description: DNS names of more load balancers, in addition to those that the sweep finds.
        type: list
        elements: str
        default: []
  keep:
    description: Patterns for resources to keep. They match the kind, ID or name, such as V(database), V(bucket) or V(arn:aws:kms:*).
    type: list
    elements: str
    default: []
  only_own:
    description:
      - Whether to keep what only seems to belong to the environment. Slipway's roles and playbooks always set it.
      - O(clusters) then count only if they are or were Slipway's, and never for a VPC or its subnets and gateways.
      - A group of O(log_groups) that is not Slipway's is in RV(kept).
    type: bool
    default: false
    version_added: 0.1.0
  timeout:
    description: Timeout of each stage, in seconds.
    type: int
    default: 900
attributes:
  check_mode:
    description: Only lists the resources.
    support: full
  diff_mode:
    description: Shows the kind, name and state of each resource, and the reason why it was listed.
    support: full
"""

EXAMPLES = r"""
- name: Delete everything in the environment except databases and buckets
  slipway.platform.aws_sweep:
    region: eu-central-1
    tags: {"slipway:environment": dev}
    clusters: [orders-dev]
    log_groups: [/aws/eks/orders-dev/]
    records:
      - {zone_id: Z0123456789, owner: orders-dev}
    keep: [database, database snapshot, bucket]
"""

RETURN = r"""
found:
  description: Resources that were found, each with C(kind), C(id), C(name), C(state) and C(because), the reason why it was listed.
  returned: success
  type: list
  elements: dict
kept:
  description: Resources in RV(found) that are kept because O(keep) matches them.
  returned: success
  type: list
  elements: dict
left:
  description: Resources that remain to be deleted in check mode; otherwise empty. If the task fails, it lists the resources that could not be deleted.
  returned: always
  type: list
  elements: dict
ending:
  description: >-
    Resources that AWS deletes by itself on a set date (a key in its waiting period, a secret in its recovery window), in the format of RV(found), with the
    date in C(ends).
  returned: success
  type: list
  elements: dict
addresses:
  description: DNS names of the load balancers in RV(found).
  returned: success
  type: list
  elements: str
before:
  description: Resources in RV(found), by kind and ID.
  returned: success
  type: dict
after:
  description: Resources after the sweep; {} for each one that was deleted, or would be in check mode.
  returned: success
  type: dict
actions:
  description: Changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""

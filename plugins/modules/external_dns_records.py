# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/route53/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: external_dns_records
short_description: Hand records in Amazon Route 53 over to external-dns, or take them back
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - external-dns only changes a record if a TXT record marks it as its own. This module writes and deletes these marks, so a name changes hands without
    ceasing to resolve.
  - Records with a routing policy are never changed.
options:
  zone:
    description: Name of the zone. Either this or O(zone_id) is required.
    type: str
    default: ""
  zone_id:
    description: Id of the zone, if several zones have the same name.
    type: str
    default: ""
  private:
    description: Whether O(zone) is a private zone.
    type: bool
    default: false
  state:
    description:
      - V(present) marks the records of O(names) that lead to O(alias). It fails for a name that leads elsewhere.
      - V(published) changes nothing, and waits until all O(names) lead to O(alias).
      - V(released) deletes the marks of the records that lead to O(alias).
      - V(absent) deletes the records of O(names) that lead to O(targets), and their marks.
    type: str
    choices: [present, published, released, absent]
    default: present
  registry:
    description: The marks of the instance, as the step C(external_dns_info) returns them.
    type: dict
    required: true
    suboptions:
      owner:
        description: Value of C(--txt-owner-id).
        type: str
        required: true
      prefix:
        description: Value of C(--txt-prefix).
        type: str
        default: ""
      suffix:
        description: Value of C(--txt-suffix).
        type: str
        default: ""
  exclusive:
    description: Whether the instance serves only this environment. V(released) and V(absent) then apply to all its records, not only to O(names).
    type: bool
    default: false
  names:
    description: Host names of the environment.
    type: list
    elements: str
    default: []
  domain:
    description: Domain in which RV(policy) allows every name.
    type: str
    default: ""
  alias:
    description: Load balancer of the names. Without it, V(present) changes nothing, and only returns the zone and the policy.
    type: dict
    suboptions:
      dns_name:
        description: Host name of the load balancer.
        type: str
        required: true
      zone_id:
        description: Id of the hosted zone that AWS uses for this host name.
        type: str
        required: true
      evaluate_target_health:
        description: Whether a record is only returned while the load balancer is healthy.
        type: bool
        default: false
  targets:
    description: Host names of further load balancers of the environment.
    type: list
    elements: str
    default: []
  dual_stack:
    description: Whether the load balancer has IPv6 addresses. Otherwise V(released) deletes the AAAA records, which external-dns always creates.
    type: bool
    default: false
  overwrite:
    description: Whether V(present) points names that lead elsewhere to O(alias).
    type: bool
    default: false
  timeout:
    description: Time limit for waiting, in seconds.
    type: int
    default: 300
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads, and does not wait.
    support: full
  diff_mode:
    description: Shows each record that changes.
    support: full
"""

EXAMPLES = r"""
- name: Hand the shop's host name over to external-dns
  slipway.platform.external_dns_records:
    region: eu-central-1
    zone: example.com
    registry: {owner: shop-prod}
    names: [shop.example.com]
    alias: {dns_name: shop-1234.eu-central-1.elb.amazonaws.com, zone_id: Z215JYRZR1TBD5}
"""

RETURN = r"""
zone:
  description: Name of the zone.
  returned: success
  type: str
zone_id:
  description: Id of the zone.
  returned: success
  type: str
policy:
  description: IAM policy that lets external-dns read the zone, and change the names in O(domain), O(names) and those that it owns.
  returned: success
  type: dict
before:
  description: Content of the records that change, before the run.
  returned: success
  type: dict
after:
  description: Content after the run, or as it would be in check mode.
  returned: success
  type: dict
actions:
  description: Actions that were carried out, or would be in check mode.
  returned: success
  type: list
  elements: str
"""

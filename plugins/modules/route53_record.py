# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/route53/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: route53_record
short_description: Manage DNS records in an Amazon Route 53 zone
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or deletes a set of records in one zone with a single atomic change, and waits until all name servers have it.
  - Fails if a record already exists with different content. The error shows this content and, if external-dns recorded it, the owner. Set O(overwrite) to
    replace such records. Records with a routing policy (weighted, by region, ...) are never changed.
  - The zone must already exist. The module does not create it, since a zone has no effect until the owner of the domain has delegated it.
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
  records:
    description: Records to manage. Other records of the zone are left alone.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Full name of the record, such as V(www.example.com).
        type: str
        required: true
      type:
        description: Type of the record.
        type: str
        choices: [A, AAAA, CAA, CNAME, MX, NS, SRV, TXT]
        required: true
      values:
        description:
          - All values of the record. Values of V(TXT) records need no quotes. May be empty with O(state=absent), to delete the record whatever its content.
        type: list
        elements: str
        default: []
      ttl:
        description: Time in seconds for which resolvers may cache the record.
        type: int
        default: 300
      alias:
        description: AWS resource that the record points to, instead of values, for V(A) and V(AAAA).
        type: dict
        suboptions:
          dns_name:
            description: Host name of the resource, such as that of a load balancer.
            type: str
            required: true
          zone_id:
            description: Id of the hosted zone that AWS uses for this host name. The resource reports it; it is not the id of your own zone.
            type: str
            required: true
          evaluate_target_health:
            description: Whether the record is only returned while the resource is healthy.
            type: bool
            default: false
  state:
    description: Whether the records should exist. V(absent) deletes them, but refuses to delete a record whose content differs from O(records[].values).
    type: str
    choices: [present, absent]
    default: present
  overwrite:
    description: Whether to update or delete existing records with different content.
    type: bool
    default: false
  wait:
    description: Whether to wait until all Route 53 name servers have the change.
    type: bool
    default: true
  timeout:
    description: Time limit for waiting, in seconds.
    type: int
    default: 300
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows values, alias and TTL of each record.
    support: full
"""

EXAMPLES = r"""
- name: Point the shop's host name to its load balancer
  slipway.platform.route53_record:
    region: eu-central-1
    zone: example.com
    records:
      - name: shop.example.com
        type: A
        alias: {dns_name: shop-1234.eu-central-1.elb.amazonaws.com, zone_id: Z215JYRZR1TBD5}
      - name: example.com
        type: CAA
        values: ['0 issue "amazon.com"']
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
records:
  description: C(name) and C(type) of each record. Empty with O(state=absent).
  returned: success
  type: list
  elements: dict
before:
  description: Content of the records before the run, by record.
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

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/vpc/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: vpc
short_description: Manage a VPC with its subnets, gateways, routes, endpoints and security groups
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or removes a whole network as one set. The current state is read with one call per kind of resource, so a second run needs about ten
    calls, regardless of the number of zones. Independent resources are created in parallel.
  - Resources are identified by their tags C(slipway:environment) and C(slipway:name), never by ids from an earlier run. The next run continues an interrupted
    one; a NAT gateway or an endpoint that AWS failed to create is replaced.
  - Resources of the set that are no longer requested are removed. Resources that others added to the VPC are kept. If they block a removal, as the network
    interface of a load balancer or a security group can, this is reported before anything is changed.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.controller
options:
  name:
    description: Name of the VPC, and prefix of the names of its parts.
    type: str
    required: true
  environment:
    description: Environment that the VPC belongs to, stored in the tag C(slipway:environment).
    type: str
    required: true
  state:
    description: Whether the VPC should exist. V(absent) removes all of it and waits until it is gone.
    type: str
    choices: [present, absent]
    default: present
  cidr:
    description: Address range of the VPC, from /16 to /28, such as V(10.20.0.0/16). AWS cannot change it later.
    type: str
  apart_from:
    description:
      - Address ranges that must not overlap with the VPC, by a descriptive name, such as the Service range of a cluster in it, or the range of an office.
    type: dict
    default: {}
  zones:
    description: Availability zones, such as V(eu-central-1a). Each gets a public and a private subnet. Add new zones at the end.
    type: list
    elements: str
  public:
    description: Subnets with the internet gateway as default route.
    type: dict
    default: {}
    suboptions: &tier
      cidrs:
        description:
          - Address ranges, one for each zone, in the order of O(zones). Calculated if omitted.
          - For the calculation, the range of the VPC is divided into eight parts. The n-th part is the private subnet of the n-th zone. The seventh part is
            again divided into eight, for the public subnets. The last part is reserved for O(isolated). For example, V(10.20.0.0/16) has the private subnets
            V(10.20.0.0/19), V(10.20.32.0/19) and so on, and the public subnets V(10.20.192.0/22), V(10.20.196.0/22) and so on.
        type: list
        elements: str
        default: []
      tags:
        description:
          - Tags of these subnets, in addition to O(tags), such as C(kubernetes.io/role/elb) on public and C(kubernetes.io/role/internal-elb) on private
            subnets.
        type: dict
        default: {}
  private:
    description: Subnets with a NAT gateway as default route, if there is one.
    type: dict
    default: {}
    suboptions: *tier
  isolated:
    description:
      - Sets of subnets without a default route, for example for databases. They are reachable from the VPC, but cannot reach anything outside of it.
      - Without C(cidrs), the last eighth of the VPC's range is divided into quarters, and the n-th set gets the n-th quarter, which is divided into eight
        parts for the zones. Add new sets at the end.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the set.
        type: str
        required: true
      <<: *tier
  nat:
    description:
      - Number of NAT gateways. V(one_per_zone) creates one in each zone. V(single) creates one in the first zone; if that zone fails, no zone has outgoing
        access. V(none) creates none. Each gateway is charged by the hour and by traffic.
    type: str
    choices: [none, single, one_per_zone]
  dns_support:
    description: Whether the VPC has a DNS resolver.
    type: bool
    default: true
  dns_hostnames:
    description: Whether instances have DNS names. Required for EKS and interface endpoints.
    type: bool
    default: true
  gateway_endpoints:
    description: Services to reach through the route tables, V(s3) and V(dynamodb). These endpoints are free of charge.
    type: list
    elements: str
    default: [s3]
  interface_endpoints:
    description:
      - Services to reach through an address in each private subnet, such as V(ecr.api), V(ecr.dkr), V(sts) or V(logs). Each endpoint is charged by the hour
        and zone. A security group named C(endpoints) allows access from the VPC.
      - If omitted, existing endpoints are kept.
    type: list
    elements: str
  security_groups:
    description: Security groups of the set. If omitted, existing groups are kept; if empty, they are removed.
    type: list
    elements: dict
    suboptions:
      name:
        description: Name of the group in the set. In AWS, it is prefixed with the name of the VPC.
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
              - Sources of incoming or destinations of outgoing traffic. Each is an address range, the name of a group in this set, the id of another group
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
  empty_default_security_group:
    description:
      - Whether to remove the rules of the default security group that AWS creates in each VPC, so that resources without an explicit group are not reachable
        by accident.
    type: bool
    default: true
  flow_log:
    description: Records connections in CloudWatch Logs. If omitted, an existing flow log is kept.
    type: dict
    suboptions:
      log_group:
        description: Name of the log group.
        type: str
        required: true
      role_arn:
        description: ARN of the role that may write to the log group.
        type: str
        required: true
      traffic:
        description: Connections to record.
        type: str
        choices: [ALL, ACCEPT, REJECT]
        default: ALL
  peers:
    description: VPCs of this account and region that this one will be peered with, by id or by their tag Name. Overlapping address ranges are refused.
    type: list
    elements: str
    default: []
  timeout:
    description: Time limit for a NAT gateway or an endpoint, in seconds.
    type: int
    default: 600
attributes:
  check_mode:
    description: Only reads. Ids that AWS would assign are V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the compared settings of each resource, by name, without ids.
    support: full
"""

EXAMPLES = r"""
- name: Create a network with private subnets in three zones
  slipway.platform.vpc:
    region: eu-central-1
    name: orders
    environment: prod
    cidr: 10.20.0.0/16
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    nat: one_per_zone
    public:
      tags: {kubernetes.io/role/elb: "1"}
    private:
      tags: {kubernetes.io/role/internal-elb: "1"}
    security_groups:
      - name: database
        ingress:
          - {ports: ["5432"], sources: [10.20.0.0/16], description: services}
        egress: []
    tags: {team: platform}
  register: network

- name: Remove the network with everything in it
  slipway.platform.vpc:
    region: eu-central-1
    name: orders
    environment: prod
    state: absent
"""

RETURN = r"""
vpc_id:
  description: Id of the VPC. After a removal, this and all following values are empty.
  returned: success
  type: str
cidr:
  description: Address range of the VPC.
  returned: success
  type: str
zones:
  description: Availability zones of the VPC.
  returned: success
  type: list
  elements: str
public_subnets:
  description: Ids of the public subnets by zone.
  returned: success
  type: dict
private_subnets:
  description: Ids of the private subnets by zone.
  returned: success
  type: dict
isolated_subnets:
  description: Isolated subnets by name of the set, each with C(ids) by zone and the list of C(cidrs).
  returned: success
  type: dict
security_groups:
  description: Ids of the security groups by name.
  returned: success
  type: dict
route_tables:
  description: Ids of the route tables by name, V(public) and one V(private-<zone>) for each zone.
  returned: success
  type: dict
nat_gateways:
  description: Ids of the NAT gateways by zone.
  returned: success
  type: dict
nat_addresses:
  description: Public addresses of the NAT gateways by zone. Other parties see these addresses and can add them to their allow lists.
  returned: success
  type: dict
endpoints:
  description: Ids of the endpoints by service.
  returned: success
  type: dict
internet_gateway:
  description: Id of the internet gateway.
  returned: success
  type: str
before:
  description: Compared settings before the run, by kind and name.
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

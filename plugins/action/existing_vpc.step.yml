---
# The options of the private step in existing_vpc.py.
description:
  - Reads the VPC, its subnets and its route tables with the modules of amazon.aws. It never changes or tags them.
  - Refuses only what surely fails, and warns of the rest, such as public subnets behind a firewall.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.aws]
options:
  name:
    description: Name of the cluster, and prefix of the names of the security groups.
    type: str
    required: true
  vpc:
    description: The value of C(eks_vpc).
    type: dict
    required: true
  zones:
    description: Zones that the private subnets must be in.
    type: list
    elements: str
    default: []
  apart_from:
    description: Address ranges that the VPC must not overlap, by the names of their settings.
    type: dict
    default: {}
  security_groups:
    description: >-
      Groups by name, each with C(description), C(port) and C(sources). The latter is a list of networks, or V(vpc)
      for all ranges of the VPC.
    type: dict
    default: {}
  state:
    description: With V(absent), the security groups are deleted.
    type: str
    choices: [present, absent]
    default: present
  tags:
    description: Tags of the security groups.
    type: dict
    default: {}
  timeout:
    description: Seconds to wait until nothing uses a group that is to be deleted.
    type: int
    default: 600

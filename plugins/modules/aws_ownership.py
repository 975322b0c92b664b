# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/ownership/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_ownership
short_description: (internal) Refuse the AWS resources of others that have a name which the run needs
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Looks the names up, and fails with all resources that a module with C(only_own) would refuse later.
  - A lookup that is denied or gets no answer is a warning.
options:
  wanted:
    description: Names that the run is about to use.
    type: dict
    required: true
    suboptions:
      region: {description: Region of the environment., type: str, required: true}
      profile: {description: Profile of the environment., type: str, default: ""}
      claims:
        description: Names of resources that can have tags.
        type: list
        elements: dict
        default: []
        suboptions:
          kind: {description: "Kind of the resources, such as V(IAM role).", type: str, required: true}
          names: {description: Names or patterns., type: list, elements: str, required: true}
          tags: {description: Tags that the run would set., type: dict, default: {}}
          within: {description: Cluster or VPC that contains the resources., type: str, default: ""}
          region: {description: Region of the resources if it is another., type: str, default: ""}
          profile: {description: Profile that reaches them if it is another., type: str}
      hosts:
        description: Host names that must have no record while the cluster does not exist.
        type: dict
        suboptions:
          names: {description: Host names., type: list, elements: str, required: true}
          cluster: {description: Name of the EKS cluster., type: str, required: true}
          zone: {description: Name of the public hosted zone., type: str, default: ""}
          zone_id: {description: ID of the hosted zone., type: str, default: ""}
extends_documentation_fragment:
  - slipway.platform.controller
  - slipway.platform.step
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: The module changes nothing, so there is no diff.
    support: none
"""

EXAMPLES = r"""
- name: Check that nobody else has a repository with the service's name
  slipway.platform.aws_ownership:
    wanted:
      region: eu-central-1
      claims:
        - {kind: ECR repository, names: [shop], tags: {"slipway:environment": prod}}
"""

RETURN = r"""
findings:
  description: Foreign resources, each with the way to adopt it.
  returned: failure
  type: list
  elements: str
"""

---
# The options of the private step in aws_ownership.py.
description:
  - Looks the names up, and fails with all resources that a module with C(only_own) would refuse later.
  - A lookup that is denied or gets no answer is a warning.
check_mode: Only reads.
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

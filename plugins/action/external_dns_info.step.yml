---
# The options of the private step in external_dns_info.py.
description:
  - Reads the options of each external-dns in the cluster from its Deployment, and returns the first that publishes
    these routes.
  - If there is none, or the environment has its own already, the step returns the owner for the environment's own
    instance.
check_mode: Only reads.
options:
  kubeconfig:
    description: Path of the kubeconfig. If empty, the cluster is not asked, and the owner is O(owner).
    type: path
    default: ""
  environment:
    description: Name of the environment.
    type: str
    required: true
  owner:
    description: >-
      Owner of the records of the environment's own instance. Defaults to a name that contains the environment and an id
      of the cluster.
    type: str
    default: ""
  search:
    description: Whether to look for an instance of the team.
    type: bool
    default: true
  hostnames:
    description: Host names of the routes.
    type: list
    elements: str
    default: []
  namespaces:
    description: Namespaces of the routes.
    type: list
    elements: str
    default: []
  gateway_name:
    description: Name of the routes' Gateway.
    type: str
    default: ""
  gateway_namespace:
    description: Namespace of the routes' Gateway.
    type: str
    default: ""
  hosted_by:
    description: Provider of external-dns that must get the records, such as V(aws). If empty, any provider fits.
    type: str
    default: ""

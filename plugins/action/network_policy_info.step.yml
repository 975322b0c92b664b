---
# The options of the private step in network_policy_info.py.
description:
  - Starts two pods in a temporary namespace, and connects them without and with a policy that forbids it.
  - The pods run on the nodes that O(patches) choose for PostgreSQL.
  - Fails if the policy has no effect, unless C(slipway_waivers) names each service.
check_mode: Starts no pod, and says that a real run would test the cluster.
extends_documentation_fragment: [slipway.platform.patches]
options:
  kubeconfig:
    description: Kubeconfig of the cluster.
    type: path
    required: true
  services:
    description: Names of the services behind a login.
    type: list
    elements: str
    required: true
  image:
    description: Image with BusyBox.
    type: str
    required: true
  pull_secret_file:
    description: Docker configuration file with the credentials for the image, if the nodes need any.
    type: path
    default: ""

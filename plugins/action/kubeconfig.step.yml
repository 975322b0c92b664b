---
# The options of the private step in kubeconfig.py.
description:
  - Writes a kubeconfig with only the environment's cluster, and with the namespace of its services. The environment is
    not changed.
  - It has the credentials with which this machine reaches the cluster, and only this user can read it.
    For EKS it has none, and a program beside it makes tokens.
check_mode: Reports whether the file would change.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  path:
    description: The file. If it exists and has anything else, the task fails.
    type: path
    required: true

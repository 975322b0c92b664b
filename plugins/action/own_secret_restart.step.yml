---
# The options of the private step in own_secret_restart.py.
description:
  - Starts a rolling update of each Deployment whose pods have another version of the secret than the delivered one, and
    waits until all its users are ready.
  - Nothing else about the pods changes. Scheduled jobs read the secret at each run.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  name:
    description: Name of the secret in the secret store.
    type: str
    required: true
  others:
    description: Names of further secrets. A pod is replaced once for all of them.
    type: list
    elements: str
    default: []
  timeout:
    description: Time limit in seconds.
    type: int
    default: 300

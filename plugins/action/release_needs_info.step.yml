---
# The options of the private step in release_needs_info.py.
description:
  - Reads the running, the pending and the previous revision of each release in some namespaces, and returns what a role
    must keep for them although its settings no longer name it.
  - If the cluster does not exist yet, the result is empty and the step does not fail.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespaces:
    description: Namespaces of the releases.
    type: list
    elements: str
    required: true
  gateway_namespace:
    description: Namespace of the gateway. If empty, no host names are returned.
    type: str
    default: ""
  hostnames:
    description: Host names that the gateway is going to serve anyway.
    type: list
    elements: str
    default: []
  charts:
    description: Releases of Helm that are about to be removed, each as C(namespace/name).
    type: list
    elements: str
    default: []
  mesh:
    description: Whether the gateway or the reader of metrics is about to leave the mesh.
    type: bool
    default: false

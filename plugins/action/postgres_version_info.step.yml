---
# The options of the private step in postgres_version_info.py.
description:
  - A new server in the cluster gets O(version). An existing one keeps the version of its data, with a warning, unless
    O(upgrades=major).
  - A client gets the oldest version that Debian has and that is not older than O(version).
check_mode: Only reads.
options:
  version:
    description: Wanted version, such as V(17) or V(17.6).
    type: str
    required: true
  upgrades:
    description: Largest version step that an existing server may take.
    type: str
    choices: [none, minor, major]
    default: minor
  kubeconfig:
    description: >-
      Path to the kubeconfig of the server's cluster. In check mode it may not exist yet. If omitted, the answer is for
      a client.
    type: path
  namespace:
    description: Namespace of the server.
    type: str
    default: postgres

---
# The options of the private step in postgres_recover.py.
description:
  - Restores a backup of pgBackRest, replays the WAL, and fails unless it reaches O(to). The data gets its name only
    when it is whole.
  - Leaves a server that serves as it is, and never writes to a volume that has data.
  - Removes the StatefulSet of a server that does not serve. Apply it again afterwards.
check_mode: Reports a change unless the server serves.
extends_documentation_fragment: [slipway.platform.backups, slipway.platform.patches]
options:
  server:
    description: Manifest of the server's StatefulSet, with an image that has pgBackRest.
    type: dict
    required: true
  history:
    description: History of the backup storage to read. Empty means the one in which the cluster saves.
    type: str
    default: ""
  to:
    description: A moment with its time zone, the name of a restore point, or V(latest).
    type: str
    default: latest
  pull_secret_file:
    description: File with the login for the image's registry. Empty if the nodes pull with their own permissions.
    type: str
    default: ""
  namespaces:
    description: Namespaces whose migrations must run again, besides those that the server's network policies admit.
    type: list
    elements: str
    default: []

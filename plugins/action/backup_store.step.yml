---
# The options of the private step in backup_store.py.
description:
  - Generates the password of a new store, keeps it in the environment's secret store, and writes it beside the backups,
    encrypted for each recipient.
  - Begins a history if the cluster has none in this backup storage. Mounts a folder in the nodes of the embedded
    cluster.
  - Fails before it writes if the key is wrong, or the backup storage is full, unreachable, gone or another
    environment's.
check_mode: Reads the backup storage, and lists the changes.
extends_documentation_fragment: [slipway.platform.backups]
options:
  state:
    description:
      - V(checked) only looks for those errors, and needs no cluster.
      - V(left) removes the environment's IAM roles, and the password in Secrets Manager. Nothing removes the backup
        storage.
    type: str
    choices: [present, checked, left]
    default: present
  history:
    description: History that the cluster writes to from now on, or V(new). If empty, the cluster keeps its own.
    type: str
    default: ""
  new_store:
    description: Go on although the backup storage to which the cluster has saved is gone from its place.
    type: bool
    default: false

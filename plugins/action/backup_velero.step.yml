---
# The options of the private step in backup_velero.py.
description:
  - Applies a BackupStorageLocation, its Secret, and a Schedule for each namespace, from C(slipway_backups.velero).
    Waits until Velero has reached the bucket.
  - Finds the namespace in which Velero runs, and changes nothing else there.
  - Removes these objects if O(backups) is empty or lacks C(velero). The backups stay in the bucket.
check_mode: Writes nothing, and does not wait for Velero.
extends_documentation_fragment: [slipway.platform.backups]
options:
  state_backend:
    description: The value of C(slipway.state_backend) in a playbook. Its C(namespace) holds the list of the objects.
    type: dict
    required: true
  namespaces:
    description: Namespaces to save, besides those in the settings.
    type: list
    elements: str
    default: []
  required:
    description: Fail if Velero is missing or can't use its location. Otherwise, only warn.
    type: bool
    default: true

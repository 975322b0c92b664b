---
# The options of the private step in backup_copy.py.
description:
  - Works on the copies that C(backup_restore) and C(backup_clone) make, and on the old data that a swap keeps.
  - Each step can be repeated after an interruption. The run must have the Lease of the environment, except to list.
check_mode: Checks the name, and changes nothing.
extends_documentation_fragment: [slipway.platform.backup_environment]
options:
  name:
    description: Name of the swap, which is also that of its old data.
    type: str
    default: ""
  database:
    description: Database whose old data a load has kept, for O(step=record).
    type: str
    default: ""
  revision:
    description: RV(ignore:revision) of C(backup_restore), for O(step=version).
    type: str
    default: ""
  author:
    description: The person to name in the history of releases, for O(step=version).
    type: str
    default: ""
  step:
    description:
      - V(list) names the old data that is kept, and the swaps that were interrupted.
      - V(version) releases the earlier version before a swap, and does not wait for its pods.
      - V(swap) makes the copies the live data, and keeps the old data. It stops the services meanwhile if a kind of
        part needs that.
      - V(drop) deletes the copies of a swap that has not begun. V(delete) deletes the old data for good.
      - V(record) notes the old data that M(slipway.platform.postgres_load) has kept.
    type: str
    default: list
    choices: [list, version, swap, drop, delete, record]

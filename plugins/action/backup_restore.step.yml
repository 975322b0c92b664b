---
# The options of the private step in backup_restore.py.
description:
  - Restores a copy of each part, checks it, and shows how it differs from the live data, which stays as it is.
    C(backup_copy) swaps them.
  - If a run with the same options was interrupted during its swap, the step returns that swap.
check_mode: Shows the state to which each part would return, and restores nothing.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.backup_environment.parts]
options:
  to:
    description: A moment with its time zone, an age such as V(15m), the name of a restore point or of a kept copy, or
      V(latest).
    type: str
    default: ""
  damaged:
    description: Accept a copy in which the check finds damage.
    type: bool
    default: false
  keep_version:
    description: Plan no return to the version that served with the restored data.
    type: bool
    default: false
  gitops:
    description: A controller releases the services, so their versions stay.
    type: bool
    default: false

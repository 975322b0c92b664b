---
# The options of the private step in backup_start.py.
description:
  - Looks for data that the environment lacks, and that the backup storage or a final snapshot of RDS has. Names it, and
    the command that brings it back.
  - On AWS and on an existing cluster, the task then fails unless O(start) or O(snapshot) is given. On the embedded
    cluster it succeeds.
check_mode: Begins no history.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  start:
    description: With V(empty), go on without the data.
    type: str
    choices: ["", empty]
    default: ""
  snapshot:
    description: The snapshot from which the run creates the RDS instance.
    type: str
    default: ""
  whole:
    description: Whether the run has all roles. Only such a run can move a cluster to a new history.
    type: bool
    default: true
  begins:
    description: Whether the roles with data come next. Then a cluster that has lost data begins a new history.
    type: bool
    default: false

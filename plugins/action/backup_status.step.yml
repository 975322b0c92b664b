---
# The options of the private step in backup_status.py.
description:
  - Asks the backup storage for the newest state of each part, and the cluster for the last drill. What can't be read,
    or not within a minute, is C(unknown).
  - A part is C(bad) if its WAL is older than the RPO and than 10 minutes. Without a log, the limit is twice the RPO of
    files, and 30 minutes more.
  - A failed drill is C(bad), and an overdue one C(unknown). In a new history, a part or a drill that has not had its
    first run is C(not yet).
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.backup_environment]

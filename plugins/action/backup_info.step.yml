---
# The options of the private step in backup_info.py.
description:
  - Shows for each part the moments and restore points to which it can return, and the old data that restores have kept.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.backup_environment.parts]

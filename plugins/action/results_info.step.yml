---
# The options of the private step in results_info.py.
description:
  - Reads the files that C(results) wrote.
  - The values are treated as data. Unlike with C(include_vars), text that looks like a template is never evaluated.
  - A damaged file is ignored with a warning, because the next run of its role writes it again.
  - With O(state_backend), the state folder is first brought up to date from the cluster. It is a cache, so check mode does that,
    too.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  directory:
    description: Folder with the files. If it does not exist, the result is empty.
    type: path
    required: true
  wake:
    description: >-
      The command that wakes the environment. If it is given and the environment sleeps, the task fails and names it.
    type: str
    default: ""
  admin_only:
    description: Whether to fail for a caller who may read only the published copy of the state.
    type: bool
    default: false
  required:
    description: Whether to fail if there are no results, and C(unknown) says why.
    type: bool
    default: false
  nodes:
    description: Whether to read C(architectures).
    type: bool
    default: false

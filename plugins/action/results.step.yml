---
# The options of the private step in results.py.
description:
  - Writes each value to its own JSON file, to be read by C(results_info). With these files, a single role can run on an
    existing environment.
  - A file is only written if its value has changed. The files are readable by this user only.
  - With O(state_backend), the results, the records of images, the local CA and the local registry's credentials are stored in
    the cluster, too.
check_mode: Reports which values have changed.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  state:
    description: >-
      With V(absent), the results and plans are removed from the cluster of O(state_backend), and no file is touched. The ledger
      stays.
    type: str
    choices: [present, absent]
    default: present
  directory:
    description: Folder for the files. It is created if it does not exist.
    type: path
    required: true
  values:
    description: Values by variable name. They must not contain secrets.
    type: dict
    required: true

---
# The options of the private step in backup_state.py.
description:
  - Saves them with restic, unless the backup storage has exactly these already. No file on the controller gets a
    secret.
  - Copies the released images to the second registry, if the settings name one.
  - Saves no state of an environment that has lost its secrets or its history of releases, or whose rebuild has not
    ended.
check_mode: Tells what is new, and writes nothing.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  point:
    description: Save in any case, under this name, to which a rebuild can return.
    type: str
    default: ""
  before:
    description: With V(teardown), also save the data of all parts.
    type: str
    choices: ["", teardown]
    default: ""
  required:
    description: Whether a failure fails the task. Otherwise it is a warning.
    type: bool
    default: true

---
# The options of the private step in backup_clone.py.
description:
  - Streams the live data of each part from the source, and runs its mask. No service can read the copy until
    C(backup_copy) swaps it in.
  - No password or other secret is copied, and the source is only read.
check_mode: Checks the settings, the masks and the source, and copies nothing.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.backup_environment.parts]
options:
  source:
    description: Name of the environment that has the data. Its inventory is in C(inventories/) of the project.
    type: str
    default: ""
  project_dir:
    description: Folder of the project.
    type: path
    required: true
  settings:
    description: The variable C(slipway_clone) of the environment that gets the data.
    type: dict
    default: {}
    suboptions:
      from:
        description: Environments whose data may replace that of this one.
        type: list
        elements: str
        default: []
      masks:
        description: By the name of a part, the file with the script that masks it.
        type: dict
        default: {}
      leave:
        description: Names of the parts that are never copied.
        type: list
        elements: str
        default: []
      unmasked:
        description: >-
          Names of the parts that are copied as they are. Each other part needs a mask, or an entry in
          C(leave).
        type: list
        elements: str
        default: []

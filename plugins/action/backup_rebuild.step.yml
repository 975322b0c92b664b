---
# The options of the private step in backup_rebuild.py.
description:
  - C(playbooks/rebuild.yml) runs the roles between these steps. Each step can be repeated, and none deletes data or a
    backup.
check_mode: Only the step V(plan) does anything.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  step:
    description: The step, in this order.
    type: str
    required: true
    choices:
      plan: Choose the history and the data, and show them. This only reads.
      files: >-
        Make and check the copies of the data that exists. Bring back the CA, the ledger, the signers' keys and the
        images of the embedded registry.
      records: Bring back the secrets, the documents and the history of releases, and stop the services whose data is
        replaced.
      data: Swap the copies in, and restore the other parts that did not return with their server.
      images: Copy the images that the registry lacks from the second one.
      finish: Save the rebuilt environment.
  to:
    description: For V(plan), a moment or the name of a restore point. Empty means the last backup.
    type: str
    default: ""
  plan:
    description: For the other steps, C(plan) of the first.
    type: dict
    default: {}
  scope:
    description: The option of that name of C(deployed_info).
    type: dict
    default: {}
  services:
    description: The items of C(slipway_services).
    type: list
    elements: dict
    default: []
  registry_dir:
    description: For V(files), the folder with the data of the embedded registry.
    type: path
    default: ""
  start:
    description: With V(empty), go on without the parts that have no backup.
    type: str
    choices: ["", empty]
    default: ""
  damaged:
    description: Accept a restored copy with damage.
    type: bool
    default: false

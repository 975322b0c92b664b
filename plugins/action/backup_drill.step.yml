---
# The options of the private step in backup_drill.py.
description:
  - Restores each part from the backup storage, compares its counts and hashes with those of its source, and starts the
    released services on the copies.
  - Checks that every claim is declared, and that the backup storage has the secrets of the services.
  - A failed check does not fail the task, so that a later task can record it. Read C(outcome).
  - The task fails if no drill began, for example with a wrong key, or while another drill runs.
  - It also fails if a check got no answer and none has failed. The outcome is then unknown, and there is nothing to
    record.
check_mode: Opens the backup storage, and checks claims and secrets. It restores nothing, and returns no outcome.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  candidates:
    description:
      - C(candidates) of the step C(promotion_trial). After the drill, their migrations run on the copies.
      - The candidates and then the running versions are asked there, and compared with the answers from before.
    type: dict
    default: {}
  namespace:
    description: >-
      The namespace for the copies. The step creates and deletes it, and refuses one that it did not create.
    type: str
    required: true
  own_namespaces:
    description:
      - Further namespaces of the environment, whose claims must be declared.
      - In a cluster that the environment has made, that holds for all namespaces except those of other environments.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds in which the services must start on the copies.
    type: int
    default: 600

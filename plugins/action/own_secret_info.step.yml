---
# The options of the private step in own_secret_info.py.
description:
  - Looks at the items with C(own) or C(file). One has a value if the secret store has it, or if its file exists.
  - If the secret store can't be asked, the task warns, and counts no secret as missing.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.own_secrets]
options:
  secrets:
    description: The environment's secrets, in the format of C(secrets_wanted).
    type: list
    elements: dict
    required: true
  planned:
    description: The secrets of versions that are not promoted yet, in the same format.
    type: list
    elements: dict
    default: []
  alias:
    description: >-
      Name of an own secret that is about to be set, as in C(score.yaml). The task fails unless it finds exactly one.
    type: str
  service:
    description: The service with that secret. Only needed if several have one of this name.
    type: str
    default: ""
  purpose:
    description:
      - With V(unset), O(alias) may also name a secret that has left C(score.yaml), and C(chosen) is empty if there is
        none. The task fails if pods use it.
      - With V(list), only C(lines) is filled. Both fail if the secret store can't be asked.
    type: str
    choices: [set, unset, list]
    default: set
  services:
    description: Names of all services, to find a secret that one of them had.
    type: list
    elements: str
    default: []
  namespace:
    description: Namespace of the services, to find the pods that use a secret.
    type: str
    default: ""
  unknown:
    description: The reason why the environment's cluster can't be asked, if so.
    type: str
    default: ""
  cli_prefix:
    description: >-
      Beginning of a daily command, such as V(./slipway local), for C(report). If it is empty, the report names
      O(playbook).
    type: str
    default: ""
  playbook:
    description: Command that starts the playbook C(secret).
    type: str
    default: ansible-playbook slipway.platform.secret

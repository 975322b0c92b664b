---
# The options of the private step in own_secret.py.
description:
  - Stores the value as the entry C(value) of a secret. The role C(secrets) delivers it. The value is never returned,
    shown in a diff or logged.
  - If the secret store belongs into a cluster that does not exist yet, the value waits in a private file, which that
    role moves into the secret store.
check_mode: Reads the value, and compares it with the stored one.
extends_documentation_fragment: [slipway.platform.own_secrets]
options:
  name:
    description: Name of the secret in the secret store. Give this or O(secrets).
    type: str
  file:
    description:
      - File with the value in UTF-8, or C(/dev/fd/N) for an inherited descriptor.
      - A single line loses its line end. Other blank space around the value stays, and gives a warning.
      - Required unless O(state=absent).
    type: path
  state:
    description: >-
      With V(absent), remove the value of O(name). Secrets Manager deletes it at once; Vault keeps its earlier versions.
    type: str
    choices: [present, absent]
    default: present
  secrets:
    description:
      - The environment's secrets, in the format of C(secrets_wanted). O(file) then has lines such as C(NAME=value), in
        the syntax of compose's C(env_file).
      - Each line that names an own secret sets it, and a warning lists the other names. After a mistake in the file,
        nothing is set.
    type: list
    elements: dict
  service:
    description: With O(secrets), set only those of this service.
    type: str
    default: ""

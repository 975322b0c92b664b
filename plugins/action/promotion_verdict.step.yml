---
# The options of the private step in promotion_verdict.py.
description:
  - Reads the signed verifications of the images that an environment has received last.
  - If the newest one of an image has failed, the task fails, and names the version to return to.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.registry_access]
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  policy:
    description: Policy file of the environment, which names the trusted keys.
    type: path
    required: true
  ledger:
    description: Ledger of the environment.
    type: path
    required: true
  images:
    description: By service, its image in the environment's registry, with digest.
    type: dict
    required: true

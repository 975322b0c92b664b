---
# The options of the private step in promotion_settings.py.
description:
  - Keeps the settings in the environment's cluster, with author, time and change of the last 50 runs that changed them.
  - M(slipway.platform.promotion_plan) compares the wanted settings with them.
check_mode: Returns the change, and records nothing.
extends_documentation_fragment: [slipway.platform.store]
options:
  settings:
    description: >-
      Settings by role, from the lookup C(slipway.platform.infrastructure). Those of other roles stay as they were
      recorded.
    type: dict
    required: true
  author:
    description: Person or pipeline that applied them.
    type: str
    required: true

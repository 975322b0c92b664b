---
# The options of the private step in service_rules_info.py.
description:
  - Gives the files C(observability/*.rules.yml) of the services to C(vmalert -dryRun), and fails with file and line of
    each rule that it refuses.
check_mode: Only reads. Says so if the program is not compiled yet.
options:
  services:
    description: >-
      The services, as M(slipway.platform.score_info) returns them in RV(slipway.platform.score_info#module:services).
    type: dict
    default: {}
  vmalert:
    description: >-
      Path of the program. Leave it out if the environment runs no vmalert; it then names the files that nothing
      evaluates.
    type: path

---
# The options of the private step in backup_region.py.
description:
  - C(playbooks/failover.yml) runs these steps around a rebuild. Each can be repeated, and none calls the lost region.
check_mode: The steps V(leave) and V(move) do nothing, and always report a change.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.state_backend]
options:
  step:
    description: The step. For those after V(choose), O(environment) and O(state_backend) must name the standby region.
    type: str
    default: check
    choices:
      check: Fail if the backup storage says that the environment has moved to another region.
      choose: Check that the settings allow a failover, and return the variables for the standby region.
      plan: Show what comes back. This only reads.
      leave: Put aside the kubeconfig and the results of the lost region.
      move: Note in the backup storage that the environment runs in this region.
  provisions:
    description: >-
      For V(check), whether the run may change IAM roles and DNS records. It then fails if the backup storage does not
      answer.
    type: bool
    default: false
  zones:
    description: The value of C(eks_zones).
    type: list
    elements: str
    default: []
  registry_provider:
    description: For V(choose), the value of the variable of that name.
    type: str
    default: ""
  to:
    description: For V(plan), a moment or the name of a restore point. Empty means the last backup.
    type: str
    default: ""

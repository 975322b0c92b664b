---
# The options of the private step in promotion_trial.py.
description:
  - Without O(outcome), it finds the waiting plan, and fails unless all its images are signed, verified and not
    rejected. It copies them to the environment's registry without a version's tag, and returns C(candidates).
  - With O(outcome), it keeps a statement of the type C(tried) in the environment's cluster, for the gate of that name.
    The waiting plan gets the new verdict, so that approvers read it.
check_mode: Copies and records nothing.
extends_documentation_fragment:
  - slipway.platform.store
  - slipway.platform.signer.optional
  - slipway.platform.registry_access
options:
  policy:
    description: Policy file of the environment. It needs the gate C(tried).
    type: path
    required: true
  namespace:
    description: Namespace of the release.
    type: str
    required: true
  version:
    description: Version whose promotion waits. It is needed without O(outcome).
    type: str
    default: ""
  service:
    description: Service whose own plan to take, if several wait under this version.
    type: str
    default: ""
  outcome:
    description: C(trial) of the step C(backup_drill).
    type: dict
  path:
    description: File for a copy of the envelope.
    type: path

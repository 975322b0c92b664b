---
# The options of the private step in provisioned.py.
description:
  - Keeps a digest of the inputs of the last complete provisioning in the environment's cluster.
check_mode: Does nothing, so a check always shows all that provisioning would change.
extends_documentation_fragment: [slipway.platform.store]
options:
  inputs:
    description: The digest, from the lookup C(slipway.platform.infrastructure). An empty one equals no other.
    type: str
    required: true
  state:
    description: V(begun) compares the inputs, and forgets other ones. V(complete) records them.
    type: str
    choices: [begun, complete]
    default: begun
  if_needed:
    description: Whether the run may leave out provisioning, if the inputs are the recorded ones.
    type: bool
    default: false

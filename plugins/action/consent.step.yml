---
# The options of the private step in consent.py.
description:
  - If the policy exists, the task fails unless O(answer) is the environment's name. It then records in the cluster who
    began the change, and when. It also fails if that record can't be written.
  - Without a policy, it does nothing, unless O(always) is set.
check_mode: Needs no answer, records nothing, and returns the question.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  change:
    description: The change, as a phrase that begins with a verb. It must not contain a secret.
    type: str
    required: true
  answer:
    description: The name that the person typed.
    type: str
    default: ""
  always:
    description: Ask for the name also without a policy. Nothing is recorded then.
    type: bool
    default: false
  record:
    description: With V(false), only check the answer, for an environment that has no cluster yet.
    type: bool
    default: true
  by:
    description: >-
      The person who asked for the change. Empty means this user. The machine or the pipeline's job is added, and the
      user that the cluster sees.
    type: str
    default: ""

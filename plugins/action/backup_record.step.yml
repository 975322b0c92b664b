---
# The options of the private step in backup_record.py.
description:
  - Keeps an in-toto statement of the type C(restored) in a DSSE envelope in the environment's cluster, which has those
    of the last 100 drills.
  - The gate C(restored) of M(slipway.platform.promotion_plan) reads them. It counts every failure, but only a pass with
    a trusted signature.
  - Without O(signer), the statement has no signature. If the key can't sign, the drill is recorded without a signature,
    too, and the task warns.
check_mode: Records nothing.
extends_documentation_fragment: [slipway.platform.store, slipway.platform.signer.optional]
options:
  outcome:
    description: >-
      The return value C(outcome) of a drill, with environment, time, parts and their hashes, problems, and the measured
      RPO and RTO.
    type: dict
    required: true
  path:
    description: File for a copy of the envelope.
    type: path

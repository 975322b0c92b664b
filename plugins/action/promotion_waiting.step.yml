---
# The options of the private step in promotion_waiting.py.
description:
  - An environment keeps the plan of each waiting promotion in its cluster, so that any machine can approve it or go on
    with it.
  - Without O(keep), O(done), O(withdraw) and O(rejected), the step changes nothing in the environment.
check_mode: Reports what it would keep or remove.
extends_documentation_fragment: [slipway.platform.store]
options:
  namespace:
    description: Namespace (and name) of the release. A promotion whose release has failed or was undone is not listed.
    type: str
    required: true
  directory:
    description: >-
      The environment's folder on this machine. Copies of the plans go to C(plans) below it, also in check mode.
    type: path
    required: true
  keep:
    description: >-
      Plan that M(slipway.platform.promotion_plan) has saved. It is kept if it can still pass, and otherwise removed.
    type: path
  done:
    description: Plan that was carried out. It is removed, together with the plans of older versions. Needs O(policy).
    type: path
  policy:
    description: Policy file of the environment, which defines the spelling and the order of versions.
    type: path
  withdraw:
    description: Version whose plans are removed.
    type: str
    default: ""
  rejected:
    description: Digests whose plans are removed.
    type: list
    elements: str
    default: []
  version:
    description: Return only the file of this version's plan, and fail unless there is exactly one.
    type: str
    default: ""
  service:
    description: Limit O(version) and O(withdraw) to the plans with this service.
    type: str
    default: ""
  store_optional:
    description: Whether to go on if the cluster of O(store) can't be asked, with the files of this machine.
    type: bool
    default: false

---
# The options of the private step in gitops_info.py.
description:
  - Shows the committed and the running version of each service, and where a release stands that is not committed,
    pushed, fetched, applied or ready.
  - Reads the clone without fetching. With Flux, it also notices commits that change no image, and failed migrations.
  - Does not fail if a service has not arrived, or the cluster gives no answer.
  - This is an action plugin. It runs on the controller.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  gitops:
    description: >-
      Place of the files, and the controller that pulls them, as in O(slipway.platform.manifest_tree#module:tree).
    type: dict
    required: true
  environment:
    description: Name of the environment, which is that of its folder, too.
    type: str
    required: true
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  services:
    description: Names of the services to compare.
    type: list
    elements: str
    required: true
  recorded:
    description: >-
      Services of the last run, each with its C(image), as in C(release_result.services). These images must run, unless
      their commit was reverted.
    type: dict
    default: {}
  wait:
    description: Seconds to wait for all services. A failed migration ends the wait.
    type: int
    default: 0

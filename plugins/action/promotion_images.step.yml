---
# The options of the private step in promotion_images.py.
description:
  - Reads the newest promotion of each service from the ledger. For a service without one, the image of the last build
    counts. Does not contact a cluster.
  - Fails if a line of the ledger is wrong, because the current release is unknown then.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.trusted_keys]
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  ledger:
    description: Ledger of the environment. A file that does not exist has no promotions.
    type: path
    required: true
  services:
    description: Services that must have an image. The step fails if one of them was never released.
    type: list
    elements: str
    default: []
  built:
    description: Images of the last build, by service (C(image_result.images)).
    type: dict
    default: {}
  released:
    description: >-
      Services of the last release that a run applied itself (C(release_result.services)). It shows whether a build came
      after the last promotion.
    type: dict
    default: {}

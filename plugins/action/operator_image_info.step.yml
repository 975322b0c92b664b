---
# The options of the private step in operator_image_info.py.
description:
  - Returns the digest to which a Deployment pins a tag, or else the digest that one of its pods has pulled for it.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespace:
    description: Namespace of the Deployment.
    type: str
    required: true
  name:
    description: Name of the Deployment.
    type: str
    required: true
  image:
    description: Image with its tag, and without a digest.
    type: str
    required: true

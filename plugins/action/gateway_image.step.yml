---
# The options of the private step in gateway_image.py.
description:
  - Copies upstream's image for the nodes' architecture into the environment's registry. Later runs use that copy by
    digest.
  - Reads the image from the mirrors in C(/etc/containers/registries.conf), like podman.
  - If no registry answers, returns a program to build an image from. Only the embedded cluster gets one with known
    security holes.
check_mode: Reads the registries, and copies and downloads nothing.
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.target]
options:
  registry:
    description: Host of the environment's registry. If empty, nothing is copied.
    type: str
    default: ""
  image:
    description: The user's own image, by digest.
    type: str
    default: ""
  program:
    description: The user's own program.
    type: path
    default: ""
  embedded:
    description: Whether the cluster is the embedded one, which listens on loopback only.
    type: bool
    default: false
  running:
    description: >-
      The role's last result. If no current Traefik is available, its C(image) is returned instead of an error.
    type: dict
    default: {}

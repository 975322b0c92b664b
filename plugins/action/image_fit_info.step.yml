---
# The options of the private step in image_fit_info.py.
description:
  - Fails if an image names its platforms, and has none for the nodes. An image that can't be read passes.
  - Reads an image that is named by tag where M(slipway.platform.image_import) would, and with the same digest.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.registry_access]
options:
  images:
    description: Images that services name.
    type: list
    elements: dict
    required: true
    suboptions:
      image:
        description: Name of the image, with its tag or digest.
        type: str
        required: true
      services:
        description: Services that run the image.
        type: list
        elements: str
        required: true
      repository:
        description: Repository of its copy. An image that is named by digest has none.
        type: str
        default: ""
      digest:
        description: Digest to read instead of that in O(lock).
        type: str
        default: ""
  architectures:
    description: Architectures of the nodes.
    type: list
    elements: str
    required: true
  embedded:
    description: Whether the nodes run on this machine. An image for which it has an emulator then gets only a warning.
    type: bool
    default: false
  lock:
    description: File with the digests of tags.
    type: path
    required: true
  refresh:
    description: Images and services whose tags this run reads again.
    type: list
    elements: str
    default: []
  registry:
    description: The environment's registry, if it has one yet.
    type: str
    default: ""
  copied_from:
    description: Registry with the copies of the environment before this one. It takes the place of their sources.
    type: str
    default: ""

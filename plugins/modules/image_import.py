# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/copy/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_import
short_description: Import images that services name by tag, and keep their digests
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the digest that each tag means, and copies the image with its signatures and other referrers into the environment's registry.
  - Keeps the digests in a lock file. Later runs use them, even if a tag has moved, until O(refresh) names the image. If you commit the file, all environments
    run the same images.
  - Does not contact the source of an image that the registry already has.
  - Reads images from the mirrors in C(/etc/containers/registries.conf), like podman and buildah. A registry that is C(insecure) there is used without TLS.
  - The module runs on the controller.
requirements:
  - Only ansible-core. A registry of ECR needs boto3 >= 1.40.
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller]
options:
  images:
    description: Images to import, in the format of RV(slipway.platform.score_info#module:images).
    type: list
    elements: dict
    required: true
    suboptions:
      image:
        description: Name of the image with its tag. A name without a registry is an image of Docker Hub, as for docker.
        type: str
        required: true
      repository:
        description: Repository for the copy.
        type: str
        required: true
      services:
        description: Services that run the image.
        type: list
        elements: str
        default: []
      digest:
        description: Digest to import instead of that in O(lock), which then stays as it is. A promotion gives the one that was verified.
        type: str
        default: ""
  registry:
    description: Destination as C(registry) or C(registry/folder).
    type: str
    required: true
  lock:
    description: File with the digests. The module creates it.
    type: path
    required: true
  refresh:
    description: Images whose tags are read again, by the name of the image or of a service that runs it. V(all) means every image.
    type: list
    elements: str
    default: []
  copied_from:
    description: >-
      Another destination (C(registry) or C(registry/folder)) that already has copies of the images, such as that of the environment before this one. They are
      read from there, and an image without a digest in the lock file is an error.
    type: str
    default: ""
attributes:
  check_mode:
    support: full
    description: Reads the tags and writes nothing.
  diff_mode:
    support: full
    description: Shows the changes to the lock file.
notes:
  - If O(auth_file) has no credentials for a registry, those of docker and podman for this user apply.
seealso:
  - module: slipway.platform.image_promote
"""

EXAMPLES = r"""
- name: Import the images that the services name by tag
  slipway.platform.image_import:
    images: "{{ score.images }}"
    registry: localhost:5001
    ca_file: /srv/shop/.slipway/local/tls/ca.crt
    auth_file: /srv/shop/.slipway/local/registry/push.json
    lock: /srv/shop/images.lock.yml
  register: imported
"""

RETURN = r"""
references:
  description: Reference of each copy by digest, by the image's name as in O(images[].image).
  returned: success
  type: dict
  sample:
    docker.io/library/nginx:1.27: localhost:5001/docker.io/library/nginx@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
copied:
  description: Images that were copied or, in check mode, would be.
  returned: success
  type: list
  elements: str
  sample: ["docker.io/library/nginx:1.27"]
"""

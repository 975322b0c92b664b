# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/copy/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_info
short_description: Get details of container images from their registry
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Returns the digest, platforms, size, labels, date, tags and referrers of images. Works with any registry that supports the OCI distribution API, and pulls
    no layers.
  - The task does not fail if an image is missing. The image is C(absent) if the registry says that it does not exist, and C(unknown) if the registry refuses
    or does not answer.
  - Some registries refuse requests for images that do not exist. The image then counts as C(absent) if the registry refuses every missing tag in the same way
    and its tag list does not contain this tag.
  - The module runs on the controller.
requirements:
  - Only ansible-core. A registry of ECR needs boto3 >= 1.40.
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller]
options:
  images:
    description: Images as C(registry/repository:tag) or C(registry/repository@digest). With O(tags), a repository alone is also valid.
    type: list
    elements: str
    required: true
  tags:
    description: Whether to list the tags of the repositories.
    type: bool
    default: false
  referrers:
    description: Whether to list the referrers of the images.
    type: bool
    default: true
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: The module changes nothing, so there is no diff.
"""

EXAMPLES = r"""
- name: Get details of a release
  slipway.platform.image_info:
    images: [registry.example.org/prod/hello:v1.4.0]
  register: hello

- name: Fail if the image does not exist
  ansible.builtin.assert:
    that: hello.images[0].state == 'found'
"""

RETURN = r"""
images:
  description: Results for each image, in the order given.
  type: list
  elements: dict
  returned: success
  contains:
    reference: {description: Image reference as given., type: str}
    state: {description: "found, absent or unknown.", type: str}
    reason: {description: Reason code if the image was not found. The codes are those of M(slipway.platform.image_promote)., type: str}
    msg: {description: "Reason as text, if the image was not found.", type: str}
    digest: {description: Digest of the manifest or index., type: str}
    media_type: {description: Media type of the manifest or index., type: str}
    size: {description: "Total size in bytes of all manifests and blobs as stored in the registry, each counted once.", type: int}
    annotations: {description: Annotations of the manifest or index., type: dict}
    platforms:
      description: Images for the individual platforms.
      type: list
      elements: dict
      contains:
        platform: {description: "Platform, such as linux/arm64; empty for entries that are not images.", type: str}
        digest: {description: Digest of the platform's manifest., type: str}
        size: {description: "Size of the configuration and layers, in bytes.", type: int}
        created: {description: Build date according to the image., type: str}
        labels: {description: Image labels., type: dict}
    missing:
      description: >-
        Digests that the image refers to but the registry does not have, such as platforms that a mirror omitted. The other platforms can still be pulled.
      type: list
      elements: str
    referrers:
      description: "Descriptors of the artifacts that refer to the image: mediaType, digest, size, artifactType, annotations."
      type: list
      elements: dict
    tags:
      description:
        - Tags of the repository, as far as the registry lists them. A pull-through cache only lists tags that were pulled through it.
        - Null if O(tags) is not set, or if the registry has the image but lists no tags.
      type: list
      elements: str
requests:
  description: Total number of requests.
  type: int
  returned: success
"""

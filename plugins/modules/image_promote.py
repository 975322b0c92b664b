# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/copy/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_promote
short_description: Promote container images by digest, with their signatures and referrers
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Points tags of a destination repository at the digest of a source image, in the same or another registry. List them
    in O(images). Existing tags are not moved unless you allow it. Nothing is deleted.
notes:
  - C(docs/deliver/image-promote.md) is the guide.
  - The module runs on the controller. It uses the OCI distribution API directly and needs no daemon or other program.
  - Copies multi-platform images completely and byte for byte. Within a registry, blobs are mounted. Between registries,
    they are streamed with constant memory use, and interrupted transfers are resumed.
  - Streams a blob at most once to a registry, and only if its repository lacks it. Further repositories mount it,
    unless the registry refuses that.
  - Copies OCI referrers (of the image, its platform images and other referrers) and cosign's tags (C(.sig), C(.att),
    C(.sbom)) first. The destination tag is set last and then read back, for up to 15 seconds if the registry shows
    writes late.
  - Promotes all images in parallel over a shared connection pool. If an image fails, the others continue, and the task
    fails at the end.
requirements:
  - Only ansible-core. A registry of ECR needs boto3 >= 1.40.
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller]
options:
  images:
    description: Images to promote. An empty list is an error, so that you notice a filter that matched nothing.
    type: list
    elements: dict
    required: true
    suboptions:
      source:
        description:
          - Source image as C(registry/repository:tag) or C(registry/repository@digest).
            If both tag and digest are given, the digest is used.
          - With O(images[].select), only C(registry/repository).
        type: str
        required: true
      destination:
        description: Destination as C(registry/repository). A tag here is added to O(images[].tags).
        type: str
        required: true
      tags:
        description: Tags to set.
        type: list
        elements: str
        default: []
      select:
        description:
          - Promotes each tag of the source repository that passes all of these options, under its own name. The tags
            of signatures are never selected, but go with their images.
          - If no tag passes, the entry fails with the reason C(not_found).
        type: dict
        version_added: 0.1.0
        suboptions:
          tags:
            description: Patterns with C(*), C(?) and C([0-9]), of which a tag must match one. V(*) selects all tags.
            type: list
            elements: str
          exclude_tags:
            description: Patterns of tags to leave out.
            type: list
            elements: str
          versions:
            description:
              - Range of versions, such as C(>=1.4, <2). All comparisons (C(>=), C(>), C(<=), C(<), C(=), C(!=)) must
                hold. C(=1.4) and C(<=1.4) include C(1.4.9).
              - A version has two or more numbers, with or without C(v). Beside C(1.4.9), the tag C(1.4) is no version.
            type: str
          newest:
            description: >-
              Takes only so many of the highest versions. Digits in a suffix count as numbers, so C(-rc11) is higher
              than C(-rc9). It does not look at the age of images.
            type: int
          prereleases:
            description:
              - Whether O(images[].select.versions) and O(images[].select.newest) take versions with a suffix, such as
                C(-rc.1) or C(-alpine). By default they do only if the range has a suffix.
            type: bool
  referrers:
    description:
      - V(carry) copies all referrers of the image. If that fails, the tag is not set. If the tag already points at the
        image, it copies the referrers that were added since, unless O(publish) limits the tags.
      - V(require) also fails (reason C(policy_refused)) if the image has neither referrers nor embedded attestations as created by docker buildx. If the
        image is already at the destination, referrers added since then are copied.
      - V(ignore) copies only the image.
    type: str
    choices: [carry, require, ignore]
    default: carry
  immutable:
    description: Whether the task fails if a tag already points at another digest. A tag that already points at the right digest is always accepted.
    type: bool
    default: true
  moving_tags:
    description: Tags that may be moved even if O(immutable) is set, such as C(latest) or C(1.2).
    type: list
    elements: str
    default: []
  publish:
    description:
      - Tags to set now. V(fixed) leaves out O(moving_tags). V(none) only copies, so that a release can be judged before anybody finds its version.
      - An image that is left without a tag needs a source by digest. It gets the tag C(sha256-<hex>.copy), which keeps it from the registry's cleanup.
    type: str
    choices: [all, fixed, none]
    default: all
    version_added: 0.1.0
attributes:
  check_mode:
    support: full
    description: Reads everything and writes nothing. RV(images[].operations) lists the planned operations. A missing destination repository gives a warning.
  diff_mode:
    support: full
    description: Shows the digest of each tag before and after.
"""

EXAMPLES = r"""
- name: Promote the tested image to its release version
  slipway.platform.image_promote:
    images:
      - source: registry.example.org/dev/hello:v1.4.0-rc.2
        destination: registry.example.org/prod/hello
        tags: [v1.4.0, "1.4"]
    moving_tags: ["1.4"]

- name: Copy an image with a signature, SBOM or attestation to another registry
  slipway.platform.image_promote:
    images:
      - source: registry.example.org/prod/hello@sha256:2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824
        destination: 123456789012.dkr.ecr.eu-central-1.amazonaws.com/hello:v1.4.0
    referrers: require

- name: Keep the five newest versions of 1.x in a mirror
  slipway.platform.image_promote:
    images:
      - source: registry.example.org/prod/hello
        destination: mirror.example.org/hello
        select: {versions: ">=1, <2", newest: 5}
"""

RETURN = r"""
images:
  description:
    Results for each image, in the order given. A selection has one for each tag. Also returned when the task fails.
  type: list
  elements: dict
  returned: when the arguments are right
  contains:
    source: {description: "Source as given, or with its selected tag.", type: str}
    destination: {description: Destination repository., type: str}
    digest: {description: Digest of the source; empty if it could not be read., type: str}
    state: {description: "changed, unchanged or failed.", type: str}
    reason:
      description: >-
        Reason code if the promotion failed: unauthorized, forbidden, not_found, tag_conflict, digest_mismatch, rate_limited, unreachable,
        unsupported_manifest, policy_refused, too_many_referrers, invalid or refused.
      type: str
    msg: {description: "Reason as text if the promotion failed, with the server's own words. In check mode also a warning.", type: str}
    before: {description: Digest of each tag before the promotion; empty if the tag did not exist., type: dict}
    after: {description: Digest of each tag after the promotion., type: dict}
    manifests: {description: Number of manifests stored., type: int}
    blobs_mounted: {description: Number of blobs mounted from another repository., type: int}
    blobs_copied: {description: Number of blobs streamed., type: int}
    bytes: {description: Number of bytes streamed., type: int}
    requests: {description: Number of requests for this image., type: int}
    referrers: {description: "Digests of the referrers, and cosign tags, that were copied.", type: list, elements: str}
    operations: {description: "Planned operations in check mode, in order.", type: list, elements: str}
requests:
  description: Total number of requests, including those for tokens.
  type: int
  returned: when the arguments are right
seconds:
  description: Duration of the task, in seconds.
  type: float
  returned: when the arguments are right
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/signing/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_verify
short_description: Verify image signatures
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - "Verifies the signatures of any number of images with public keys (ECDSA P-256), in both formats that cosign writes: bundles and C(.sig) tags. The module
    only contacts the registry. It needs no transparency log and no C(cosign)."
  - Distinguishes between images signed by somebody else, images with invalid signatures, and images without signatures.
  - Only image signatures count. A signed attestation about an image, such as "rejected", is not an image signature,
    although C(cosign verify) accepts it.
options:
  images:
    description: Images to verify, as C(registry/repository@digest) or with a tag, which is resolved once. Use the returned digest afterwards.
    type: list
    elements: str
    required: true
  keys:
    description: Paths of trusted public keys (PEM, as in C(cosign.pub)), by signer name.
    type: dict
    default: {}
  identity:
    description:
      - Trusted certificate identity for keyless signatures, an email address or the URI of a workflow. Requires O(issuer).
      - Requires the Python package C(sigstore). Only works with bundles, which are verified with the trust roots from that package.
    type: str
  issuer:
    description: OIDC issuer that authenticates O(identity), for example C(https://token.actions.githubusercontent.com).
    type: str
  signed_as:
    description:
      - Accepted repository names (C(registry/repository)) in the signature. The signature must contain one of them, so that a validly signed image of another
        service is rejected.
      - After a promotion, use the repository in which the image was signed. Bundles written by C(cosign sign) contain no name and are rejected.
    type: list
    elements: str
    default: []
  minimum:
    description: Minimum number of different trusted signers for each image. With V(0), the module only reports the results and does not fail because of them.
    type: int
    default: 1
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Runs in check mode and returns the same result.
  diff_mode:
    support: none
    description: The module changes nothing, so there is no diff.
seealso:
  - module: slipway.platform.image_sign
"""

EXAMPLES = r"""
- name: Verify that the release key has signed the image
  slipway.platform.image_verify:
    images: ["registry.example.com/shop/hello:v1.4.0"]
    keys:
      release: "{{ inventory_dir }}/keys/release.pub"
  register: verified

- name: Report signatures by a workflow or either of two keys
  slipway.platform.image_verify:
    images: ["registry.example.com/shop/hello:v1.4.0"]
    keys:
      release: "{{ inventory_dir }}/keys/release.pub"
      security: "{{ inventory_dir }}/keys/security.pub"
    identity: https://github.com/example/shop/.github/workflows/release.yml@refs/heads/main
    issuer: https://token.actions.githubusercontent.com
    minimum: 0
"""

RETURN = r"""
images:
  description: Images in the order given, without duplicates. Also returned if verification fails.
  type: list
  elements: dict
  returned: always
  contains:
    reference: {description: Image reference by digest., type: str}
    digest: {description: Digest of the image., type: str}
    verdict:
      description: >-
        verified; too_few (fewer trusted signers than O(minimum)); unsigned; other_signer (signed, but by no trusted signer); broken (a signature is invalid,
        belongs to another image, or cannot be read).
      type: str
    reason: {description: "Reason as text, if the image is not verified.", type: str}
    signers: {description: Trusted signers with valid signatures., type: list, elements: str}
    signatures:
      description: All signatures of the image.
      type: list
      elements: dict
      contains:
        signer: {description: Name of the signer; empty if the signature does not count., type: str}
        form: {description: "bundle or tag.", type: str}
        problem: {description: "Reason as text, if the signature does not count.", type: str}
        code: {description: "Reason code: other_signer, broken, other_image or unreadable.", type: str}
        reference: {description: Location of the signature., type: str}
"""

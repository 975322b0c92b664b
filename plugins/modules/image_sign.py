# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/signing/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_sign
short_description: Sign images for verification with cosign or image_verify
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Signs any number of images with an ECDSA P-256 key from a file or from AWS KMS. Neither signing nor verification with M(slipway.platform.image_verify)
    needs C(cosign).
  - Signs the digest, so the signature stays valid when the image is promoted to another repository or registry.
  - Skips images that this key has already signed in the requested forms. Existing signatures are verified, not just detected.
  - Does not upload anything to a transparency log, so C(cosign verify --key) needs the option C(--insecure-ignore-tlog=true).
options:
  images:
    description: Images to sign, as C(registry/repository@digest) or with a tag, which is resolved once.
    type: list
    elements: str
    required: true
  forms:
    description:
      - V(bundle) is a Sigstore bundle stored as an OCI referrer, the default format of cosign 3.
      - V(tag) is the tag C(sha256-<hex>.sig) of cosign 1 and 2. cosign 3 only reads it if the image has no bundles at
        all, not even for attestations. Use it in
        addition to V(bundle), for older clients.
    type: list
    elements: str
    choices: [bundle, tag]
    default: [bundle]
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.signer, slipway.platform.registry_access, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reads everything and reports which images would be signed, but writes nothing.
  diff_mode:
    support: full
    description: Shows the image, form and key of each new signature.
seealso:
  - module: slipway.platform.image_verify
"""

EXAMPLES = r"""
- name: Sign the new images
  slipway.platform.image_sign:
    images:
      - localhost:5001/hello@sha256:48558c1aba6b17b825cd7dfeb771daaa7dce703c9ea101399ea5c08dcdd002b8
      - localhost:5001/herald@sha256:a01cf31f6e6ac39de3b07773cbade013fe3fc1d4ed4dad56bd88579bbd877fb9
    signer:
      name: release
      key_file: /etc/slipway/release.key
      password_variable: COSIGN_PASSWORD

- name: Sign with a KMS key, including signatures for older clients
  slipway.platform.image_sign:
    images: ["registry.example.com/shop/hello:v1.4.0"]
    signer:
      name: release
      kms_key: alias/slipway-release
    forms: [bundle, tag]
"""

RETURN = r"""
images:
  description: Images in the order given, without duplicates.
  type: list
  elements: dict
  returned: success
  contains:
    reference: {description: Image reference by digest., type: str}
    digest: {description: Digest of the image., type: str}
    action: {description: "signed or unchanged.", type: str}
    forms: {description: Forms of the signatures that were added., type: list, elements: str}
signer:
  description: Name of the signing key.
  type: str
  returned: success
key_id:
  description: Key fingerprint, the base64-encoded SHA-256 digest of the public key (DER). cosign stores it in bundles.
  type: str
  returned: success
public_key:
  description: Public key (PEM) for verification.
  type: str
  returned: success
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/aws/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: operator_image_info
short_description: (internal) Find the digest of the image that an operator runs
version_added: 0.2.0
description:
  - Returns the digest to which a Deployment pins a tag, or else the digest that one of its pods has pulled for it.
author: Slipway maintainers (@slipway)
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
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Find the digest of the operator's image
  slipway.platform.operator_image_info:
    kubeconfig: "{{ eks_result.kubeconfig }}"
    namespace: external-secrets
    name: external-secrets
    image: ghcr.io/external-secrets/external-secrets:v1.3.2
"""

RETURN = r"""
digest:
  description: Digest of the image. Empty while no pod has pulled it.
  returned: success
  type: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """Options of the connection to AWS."""

    DOCUMENTATION = r"""
options:
  region:
    description: AWS region, such as V(eu-central-1).
    type: str
    required: true
  profile:
    description: >-
      AWS configuration profile. Credentials are never passed as options; boto3 finds them in the environment, this profile, SSO or the machine's own role.
    type: str
    default: ""
  endpoint_url:
    description: Endpoint URL for all AWS services, instead of the AWS default. O(endpoint_urls) takes precedence.
    type: str
    default: ""
  endpoint_urls:
    description: Endpoint URLs for single services, by boto3 service name, such as C({"eks":"https://vpce-0123.eks.eu-central-1.vpce.amazonaws.com"}).
    type: dict
    default: {}
  attempts:
    description: Maximum number of attempts for a call that AWS throttles or does not answer. The delay between attempts follows boto3's adaptive retry mode.
    type: int
    default: 8
requirements:
  - boto3 >= 1.40
"""

    TAGS = r"""
options:
  tags:
    description: Tags to set on the resource. Other tags are kept, except those whose key begins with C(slipway:), which are removed.
    type: dict
    default: {}
  purge_tags:
    description: Whether to remove tags that are not in O(tags). Tags that AWS itself sets are kept.
    type: bool
    default: false
"""

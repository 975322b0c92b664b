# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

_KEYS = r"""
options:
  access_key: {description: ID of an access key., type: str, aliases: [aws_access_key_id, aws_access_key]}
  secret_key: {description: Secret of O(access_key)., type: str, aliases: [aws_secret_access_key, aws_secret_key]}
  session_token: {description: Token of a temporary O(access_key)., type: str, aliases: [aws_session_token]}
  aws_ca_bundle: {description: File with the CAs of AWS's endpoints., type: path}
"""
_PLACE = r"""
  region:
    description: AWS region, such as V(eu-central-1). The default is C(AWS_REGION), C(AWS_DEFAULT_REGION), or that of the profile.
    type: str
    aliases: [aws_region]
  profile:
    description: >-
      AWS configuration profile. Without it or O(access_key), boto3 finds credentials in the environment, by SSO, or in the machine's own role.
    type: str
    default: ""
    aliases: [aws_profile]
  endpoint_url:
    description: Endpoint URL for all AWS services, instead of the AWS default. O(endpoint_urls) takes precedence.
    type: str
    default: ""
    aliases: [aws_endpoint_url]
  endpoint_urls:
    description: Endpoint URLs for single services, by boto3 service name, such as C({"eks":"https://vpce-0123.eks.eu-central-1.vpce.amazonaws.com"}).
    type: dict
    default: {}
  attempts:
    description: Maximum number of attempts for a call that AWS throttles or does not answer. The delay between attempts follows boto3's adaptive retry mode.
    type: int
    default: 8
requirements:
  - boto3 >= 1.43.119
"""


class ModuleDocFragment:
    """Options of the connection to AWS."""

    KEYS: str = _KEYS
    DOCUMENTATION: str = _KEYS + _PLACE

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

    OWN = r"""
options:
  only_own:
    description:
      - Whether to change and delete only Slipway's own resources. Slipway's roles always set it.
      - A resource is Slipway's if it has a tag that begins with C(slipway:), and its C(slipway:environment) is no other
        than that in O(tags). So are untagged ones that Slipway recognises as created by it, or by AWS on its behalf.
      - The task fails before it changes another resource, and shows how to adopt it. A deletion leaves it alone.
      - If O(tags) has no such tag, the resources get C(slipway:managed).
    type: bool
    default: false
    version_added: 0.1.0
"""

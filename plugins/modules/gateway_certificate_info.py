# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/certificates/given/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: gateway_certificate_info
short_description: (internal) Check that a team's own certificate fits the host names of a gateway
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Fails unless the key belongs to the certificate, and that is valid today for all host names.
options:
  files:
    description: The value of C(ingress_certificate_files).
    type: dict
    suboptions:
      certificate_file:
        description: The certificate and then its chain, in PEM.
        type: path
      key_file:
        description: Its key, in PEM and without a password.
        type: path
      ca_file:
        description: The CA that clients trust. The module does not read it.
        type: path
  acm:
    description: Certificates in ACM to check instead.
    type: dict
    suboptions:
      arns:
        description: The value of C(ingress_aws.certificates).
        type: list
        elements: str
        required: true
      region:
        description: Region of the load balancer.
        type: str
        required: true
      profile:
        description: Profile in the AWS configuration.
        type: str
        default: ""
  hostnames:
    description: Host names that the gateway serves.
    type: list
    elements: str
    required: true
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: The module changes nothing, so there is no diff.
    support: none
"""

EXAMPLES = r"""
- name: Check the company's certificate
  slipway.platform.gateway_certificate_info:
    files: {certificate_file: tls/shop.crt, key_file: tls/shop.key}
    hostnames: [shop.example.com]
"""

RETURN = r"""
warnings:
  description: A warning if an upper link of the chain is faulty. Ansible shows it too.
  returned: success
  type: list
  elements: str
certificates:
  description: For O(files), one item with C(certificate_file), C(dns), C(not_before), C(not_after), C(serial) and C(sha256).
  returned: success
  type: list
  elements: dict
"""

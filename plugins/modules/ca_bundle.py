# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/certificates/local_ca/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: ca_bundle
short_description: Download a published bundle of CA certificates
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Downloads a bundle of CA certificates, such as the one that verifies RDS, and stores it in a file. An existing file is not downloaded again; delete the
    file to get a newer bundle.
  - The task fails if the downloaded or existing file contains anything other than CA certificates.
options:
  url:
    description: HTTPS URL of the bundle.
    type: str
    required: true
  path:
    description: Path to the file on the controller.
    type: path
    required: true
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  check_mode:
    description: Downloads nothing.
    support: full
  diff_mode:
    description: Shows the SHA-256 digest of the file.
    support: full
"""

EXAMPLES = r"""
- name: Download the CA certificates of RDS
  slipway.platform.ca_bundle:
    url: https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem
    path: .slipway/prod/rds/ca.crt
"""

RETURN = r"""
path:
  description: Path to the file.
  returned: success
  type: str
certificates:
  description: Number of certificates in the file; 0 in check mode if the file does not exist yet.
  returned: success
  type: int
before:
  description: SHA-256 digest of the file before the task; empty if it did not exist.
  returned: success
  type: str
after:
  description: SHA-256 digest of the file after the task; empty in check mode if the file is not downloaded yet.
  returned: success
  type: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_certificate
short_description: (internal) Make a running PostgreSQL server use a new certificate without closing connections
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Waits until the certificate in the Secret has reached the server's pod, tells the server to reload its configuration, and verifies that it did.
  - Open connections stay open; new connections get the new certificate.
  - Update the Secret before you call this module, for example with M(slipway.platform.k8s_apply).
options:
  cert_file:
    description: The certificate file (PEM) that the server should use, identical to the one in the Secret.
    type: path
    required: true
  timeout:
    description: Time limit until the server must use the certificate, in seconds.
    type: float
    default: 150.0
extends_documentation_fragment:
  - slipway.platform.cluster.kubeconfig
  - slipway.platform.postgres_server
  - slipway.platform.controller
  - slipway.platform.step
attributes:
  check_mode:
    description: Reports whether the server would have to load a new certificate.
    support: full
  diff_mode:
    description: Shows the first digits of the SHA-256 hashes of the files.
    support: full
"""

EXAMPLES = r"""
- name: Make the server use the new certificate from its Secret
  slipway.platform.postgres_certificate:
    kubeconfig: .slipway/local/kubeconfig
    cert_file: .slipway/local/tls/postgres.crt
"""

RETURN = r"""
before:
  description: SHA-256 of the certificate file that the server used before; empty if the server had not loaded the file in its pod.
  returned: success
  type: str
after:
  description: SHA-256 of the certificate file that the server uses now.
  returned: success
  type: str
"""

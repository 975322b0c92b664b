# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """Options of the connection to PostgreSQL."""

    DOCUMENTATION = r"""
options:
  namespace:
    description: Namespace of the pod.
    type: str
    default: postgres
  pod:
    description:
      - Pod in which SQL commands run. Its container C(postgres) must have C(psql).
      - This is either the pod of the server, which lets the superuser log in by peer authentication, or a pod that can reach a server elsewhere.
    type: str
    default: postgres-0
"""

    DATABASE = r"""
options:
  bindings:
    description: The databases to choose from, as in C(postgres_result.bindings).
    type: list
    elements: dict
    required: true
  service:
    description: Name of the service. It may be empty if that leaves a single database.
    type: str
    default: ""
  resource:
    description: Name of the resource in the service's C(score.yaml). It may be empty if that leaves a single database.
    type: str
    default: ""
  file:
    description: Path of the dump on the controller, or C(/dev/fd/N) for a descriptor above 2 that C(ansible-playbook) inherited.
    type: path
    required: true
"""

    LOGIN = r"""
options:
  administrator:
    description: >-
      Login to a server outside the pod. If omitted, the superuser logs in to the server in the pod. The user name and password are read from Secrets Manager
      on each run, and reach the pod only through standard input.
    type: dict
    suboptions:
      host:
        description: Host name of the server. The server's certificate must be valid for this name.
        type: str
        required: true
      port:
        description: Port of the server.
        type: int
        default: 5432
      secret_arn:
        description: ARN of the secret with C(username) and C(password), in the format that RDS uses for the master user.
        type: str
        required: true
      ca_file:
        description: File in the pod with the CA certificates (PEM) that verify the server.
        type: str
        required: true
  store_namespace:
    description: Namespace of the secret store. Environments that share a cluster have separate stores.
    type: str
    default: slipway-secrets
  region:
    description: Not used, because the ARN of the secret contains its region. The option exists for C(module_defaults) of the group C(slipway.platform.aws).
    type: str
    default: ""
  profile:
    description: AWS configuration profile used to read the secret of O(administrator).
    type: str
    default: ""
  endpoint_url:
    description: Endpoint URL for all AWS services, instead of the AWS default. O(endpoint_urls) takes precedence.
    type: str
    default: ""
  endpoint_urls:
    description: Endpoint URLs for single AWS services, by boto3 service name.
    type: dict
    default: {}
  attempts:
    description: Maximum number of attempts for a call that AWS throttles or does not answer.
    type: int
    default: 8
"""

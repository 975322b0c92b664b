# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/mirror/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: vault_secrets
short_description: Keep secrets in Vault or OpenBao and deliver copies of them
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Works like M(slipway.platform.secret_store), but a KV engine of version 2 decides the values. The store in the cluster mirrors them.
  - Writes with check-and-set. If another run has generated a value first, this run takes that value.
  - A secret that Vault lacks gets the value that the environment has already, so that changing the provider keeps every value.
  - Vault also gets the bindings that are in the cluster's store, such as the logins of databases. For these, the cluster decides.
  - A sealed Vault, a refused token, a denied path and a deleted version are errors. Values are never returned, shown in a diff or logged.
requirements:
  - hvac
options:
  vault:
    description: Server and login, with the keys of C(secrets_vault) in an inventory. Credentials are never arguments, only their places.
    type: dict
    required: true
  default_path:
    description: Folder of the secrets if O(vault) has no C(path).
    type: str
    default: ""
  former:
    description:
      - Place in AWS Secrets Manager from which the values move, with C(prefix), C(region), C(profile), and the C(names) that must be there.
      - Secrets Manager is only read.
    type: dict
    default: {}
  state:
    description:
      - V(deleted) deletes the newest version of all secrets that Slipway has written to the folder; C(vault kv undelete) brings it back.
      - V(absent) deletes all their versions for good. Neither uses the cluster.
    type: str
    choices: [present, deleted, absent]
    default: present
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.secret_store]
attributes:
  check_mode:
    description: Logs in, and only reads.
    support: full
  diff_mode:
    description: Shows names, types, versions and keys.
    support: full
"""

EXAMPLES = r"""
- name: Create a session key in Vault and deliver it to the service
  slipway.platform.vault_secrets:
    kubeconfig: .slipway/prod/kubeconfig
    vault: {address: "https://vault.example.com:8200", path: slipway/prod}
    secrets:
      - name: hello-session
    deliveries:
      - {name: hello-session, service: hello, resource: session, namespace: hello, secret: hello-session}
    set: services
"""

RETURN = r"""
secrets:
  description: As RV(slipway.platform.secret_store#module:secrets).
  returned: if O(state=present)
  type: list
  elements: dict
deliveries:
  description: As RV(slipway.platform.secret_store#module:deliveries).
  returned: if O(state=present)
  type: list
  elements: dict
pruned:
  description: As RV(slipway.platform.secret_store#module:pruned).
  returned: if O(state=present)
  type: list
  elements: dict
kept:
  description: As RV(slipway.platform.secret_store#module:kept).
  returned: if O(state=present)
  type: list
  elements: dict
requests:
  description: As RV(slipway.platform.secret_store#module:requests).
  returned: if O(state=present)
  type: int
warnings:
  description: As RV(slipway.platform.secret_store#module:warnings).
  returned: if O(state=present)
  type: list
  elements: str
removed:
  description: Paths of the secrets that were deleted.
  returned: unless O(state=present)
  type: list
  elements: str
"""

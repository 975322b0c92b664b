# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/mirror/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_mirror
short_description: (internal) Keep secrets on a team's server and deliver copies of them
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Works like M(slipway.platform.vault_secrets), with the same results, for each store that the cluster mirrors.
options:
  provider: {description: Value of C(secrets_provider)., type: str, required: true}
  settings: {description: Value of C(secrets_<provider>)., type: dict, required: true}
  default_path: {description: Folder of the secrets if O(settings) has no C(path)., type: str, default: ""}
  former: {description: As O(slipway.platform.vault_secrets#module:former)., type: dict, default: {}}
  state:
    description: As O(slipway.platform.vault_secrets#module:state).
    type: str
    choices: [present, deleted, absent]
    default: present
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.controller
  - slipway.platform.secret_store
  - slipway.platform.step
attributes:
  check_mode: {description: Only reads., support: full}
  diff_mode: {description: "Shows names, types, versions and keys.", support: full}
"""

EXAMPLES = r"""
- name: Create a session key in Vault
  slipway.platform.secret_mirror:
    kubeconfig: .slipway/prod/kubeconfig
    provider: vault
    settings: {address: "https://vault.example.com:8200", path: slipway/prod}
    secrets: [{name: hello-session}]
"""

RETURN = ""

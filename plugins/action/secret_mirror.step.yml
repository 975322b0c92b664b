---
# The options of the private step in secret_mirror.py.
description:
  - Works like M(slipway.platform.vault_secrets), with the same results, for each store that the cluster mirrors.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.secret_store]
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

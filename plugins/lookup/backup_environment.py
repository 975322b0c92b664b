# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: backup_environment
short_description: Return the environment as the modules for backups need it
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Returns the option C(environment) of the step C(backup_save) and its relatives.
    The play needs Slipway's C(vars.yml), and the results of the roles.
  - The variable C(history) names an earlier history of the backup storage to read from.
"""

EXAMPLES = r"""
- name: List the restore points
  slipway.platform.backup_info:
    environment: "{{ lookup('slipway.platform.backup_environment') }}"
"""

RETURN = r"""
_raw:
  description: The settings of the backups, the way to the cluster, the results of the roles, and the commands for hints. It has no secret.
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.plugin_utils._environment import EnvironmentLookup
from ansible_collections.slipway.platform.plugins.plugin_utils._started import started

_ADVISED = ("restore", "clone", "delete", "promote", "rollback", "site", "backup", "teardown")


class LookupModule(EnvironmentLookup):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **_: Any) -> list[dict[str, Any]]:
        view, environment = self.value(variables, "slipway"), self.environment(variables)
        option = {
            "backups": view["backups"],
            "history": str(self.value(variables, "history") or ""),
            "state": view["store"],
            "aws": view["aws"],
            "services_namespace": environment.settings.slipway_namespace,
            "store_namespace": view["namespaces"]["store"],
            "rds_name": view["rds_name"] if environment.settings.postgres_provider == "rds" else "",
            "signers": {name: self.value(variables, name) or {} for name in ("promotion_signer", "promotion_builder")},
            "registry": {**view["registry_access"], "promoted": self.value(variables, "promotion_to") or ""},
            "patches": view["patches"]["roles"]["patches"],
            "results": {f"{role}_result": result for role, result in environment.results.by_role.items()},
            "commands": {name: started().ansible(name) for name in _ADVISED},
        }
        if "__failover" in variables:  # restore.yml would work in the lost region
            option["commands"]["restore"] = started().ansible("failover")
        else:
            option["commands"]["cli_prefix"] = started().cli_prefix()
        return [option]

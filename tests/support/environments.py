# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment as a run sees it: the inventory by Ansible's own loader, the playbooks' variables, and what playbooks/tasks hands to each role."""

from __future__ import annotations

import copy
from typing import Any

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.vars.manager import VariableManager
from support.roles import trusted, variable
from support.tree import CHECKOUT, load_yaml, tasks_of

PLAYBOOKS = CHECKOUT / "playbooks"


class Environment:
    """``given`` stand for what a run learns: registered results, and the results of roles. They go before everything, as with -e."""

    def __init__(self, name: str, **given: Any) -> None:
        self.name = name
        self._loader = DataLoader()
        self._loader.set_basedir(str(PLAYBOOKS))
        inventory = InventoryManager(loader=self._loader, sources=[str(CHECKOUT / "inventories" / name)])
        manager = VariableManager(loader=self._loader, inventory=inventory)
        self._variables = manager.get_vars(host=inventory.get_host("localhost"), include_hostvars=False)
        self._variables |= trusted(load_yaml(PLAYBOOKS / "vars.yml"))
        self._variables |= {"ansible_playbook_python": "/usr/bin/python3", "__oidc": {}} | given
        self._variables["vars"] = dict(self._variables)
        self._given = given

    def with_variables(self, variables: dict[str, Any]) -> Environment:
        """Return the environment as it is inside a play or a task with these variables."""
        inside = copy.copy(self)
        inside._variables = self._variables | trusted(variables) | self._given
        return inside

    def of(self, expression: str) -> Any:
        return self.evaluated(trust_as_template("{{ " + expression + " }}"))

    def inputs(self, role: str) -> dict[str, Any]:
        """All that the role gets: of the inventory what has its prefix, and what playbooks/tasks says over it."""
        [task] = [each for each in load_yaml(PLAYBOOKS / f"tasks/{role}.yml") if each.keys() & {"ansible.builtin.include_role", "ansible.builtin.import_role"}]
        own = {name: value for name, value in self._variables.items() if name.startswith(f"{role}_")}
        inside = copy.copy(self)
        inside._variables = self._variables | {"slipway": self.of("slipway")}  # or each input would compute it anew
        return {name: inside.evaluated(value) for name, value in (own | trusted(task["vars"])).items()}

    def role(self, role: str, name: str, **learned: Any) -> Any:
        """Evaluate a role's variable with all of the role's inputs."""
        return variable(role, name, **self.inputs(role), **learned)

    def task(self, role: str, module: str, **learned: Any) -> dict[str, Any]:
        """Return the options that the role gives to a module that it calls once."""
        files = (CHECKOUT / "roles" / role / "tasks").glob("*.yml")
        [said] = [each[f"slipway.platform.{module}"] for file in files for each in tasks_of(file) if f"slipway.platform.{module}" in each]
        return self.role(role, "__said", __said=trusted(said), **learned)

    def evaluated(self, value: Any) -> Any:
        return Templar(self._loader, variables=self._variables).template(value)

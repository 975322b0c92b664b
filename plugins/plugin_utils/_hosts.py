# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An action that runs on the controller, and may also visit the task's host with its module's ``main``."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.inventory.helpers import get_group_vars
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.loader import lookup_loader
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Denied, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import pasted
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from ansible_collections.slipway.platform.plugins.plugin_utils import _keywords, _normalisation
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, untagged

_MODULE = "slipway.platform.certificate_expiry_info"
_PYTHON = "ansible_python_interpreter"
_LONGEST_REASON = 400
_NO_REASON = "the module failed there; -vvv shows its output"
_FAREWELL_OF_SSH = re.compile(r"(?:Shared c|C)onnection to \S+ closed\.")


class VisitingAction(CoreAction):
    """With ``remote_src`` or ``from_host``, the keywords ``become`` and ``delegate_to`` hold as for any module."""

    _variables: dict[str, Any]
    _facts: dict[str, Any]

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self._variables, self._facts = task_vars or {}, {}
        result = super().run(tmp, task_vars)
        return result | {"ansible_facts": self._facts} if self._facts else result

    def _check_keywords(self, variables: dict[str, Any]) -> list[str]:
        choices = _choices_of_machine(self._task.args)
        if any(boolean(choice, strict=False) for choice in choices):
            return []
        warnings = super()._check_keywords(variables)
        return [] if choices and self._is_remote() else warnings

    def _carry_out(self, tmp: str | None, variables: dict[str, Any]) -> dict[str, Any]:
        pasted.refuse(self._task.args)  # first, because Ansible's validation quotes values
        return super()._carry_out(tmp, variables)

    def place(self) -> Place:
        host = str(self._variables.get("inventory_hostname", ""))
        running = untagged(self._variables.get("ansible_play_hosts_all", []))
        limited = sorted(set(self._hosts_without_limit()) - set(running))
        everywhere = untagged(self._variables.get("groups", {}).get("all", []))
        return Place(
            host="" if host in constants.LOCALHOST else host,
            target=self._target(),
            is_remote=self._is_remote(),
            folders=_normalisation.search_folders(self._variables.get("ansible_search_path", ())),
            play_hosts=[*running, *limited],
            limited_hosts=limited,
            inventory_hosts=frozenset(everywhere) - set(constants.LOCALHOST),
            once=str(self._task._uuid) if getattr(self._task, "run_once", False) else "",
            run_folder=Path(constants.DEFAULT_LOCAL_TMP) if host else None,  # type: ignore[attr-defined]
            visit=self._visit,
            decrypt=self._decrypt,
            registered=partial(_variable_of, self._variables),
        )

    def _hosts_without_limit(self) -> list[str]:
        """Return the hosts of the play's pattern, if the run has ``--limit``. No variable of Ansible lists them."""
        if not self._variables.get("ansible_limit"):
            return []
        pattern = self._templar.template(self._task.get_play().hosts)
        lookup = lookup_loader.get("ansible.builtin.inventory_hostnames", loader=self._loader, templar=self._templar)
        return list(map(str, lookup.run(pattern, self._variables)))

    def _target(self) -> str:
        return str(getattr(self._task, "delegate_to", None) or self._variables.get("inventory_hostname", ""))

    def _is_remote(self) -> bool:
        return bool(self._target()) and not _keywords._is_controller(self._target(), self._connection)

    def _visit(self, arguments: dict[str, Any]) -> str:
        """Run the module without the keyword ``environment``, which Ansible would put into the host's command line."""
        variables = self._variables
        # Slipway's inventories name the controller's Python for all hosts, but others do not have it.
        if self._is_remote() and _is_of_controller(variables.get(_PYTHON)):
            variables = variables | {_PYTHON: self._python_of_groups()}
        given, self._task.environment = self._task.environment, []
        try:
            # Newer versions of ansible-core declare its values as objects.
            result: Any = self._execute_module(module_name=_MODULE, module_args=arguments, task_vars=variables)
        except AnsibleConnectionFailure as error:
            self._forget_temporary_folder()
            raise Unreachable(_short(error.message or str(error))) from None
        except AnsibleError as error:  # such as a missing password for become
            raise CommandFailed(_short(error.message or str(error))) from None
        finally:
            self._task.environment = given
        self._facts |= result.get("ansible_facts", {})  # the Python that Ansible has discovered
        if "answer" not in result:
            # With a terminal, which become gets without pipelining, the cause is in the standard output.
            errors = _FAREWELL_OF_SSH.sub("", result.get("module_stderr") or "").strip()
            output = errors or result.get("module_stdout") or ""
            # Ansible's own message only says that the output is no JSON.
            raise CommandFailed(_short(output[-_LONGEST_REASON:].strip() or str(result.get("msg") or _NO_REASON)))
        return str(result["answer"])

    def _python_of_groups(self) -> Any:
        """Return the Python that the inventory's file gives the host's groups. Ansible ranks group_vars/all higher."""
        host = self._task.get_variable_manager()._inventory.get_host(self._target())
        python = get_group_vars(host.get_groups()).get(_PYTHON) if host else None
        return python if python and not _is_of_controller(python) else "auto_silent"

    def _forget_temporary_folder(self) -> None:
        """Try to remove it now. After the task, a lost connection would replace the result with an error."""
        with suppress(AnsibleError):
            self.cleanup()  # type: ignore[no-untyped-call]
        self._connection._shell.tmpdir = None

    def _decrypt(self, data: bytes) -> bytes:
        vault = self._loader._vault
        if not vault.secrets:
            raise Denied("this run has no vault password")
        try:
            return bytes(vault.decrypt(data))
        except (AnsibleError, ValueError):
            raise Denied("no vault password of this run opens it, or it is damaged") from None


def _is_of_controller(python: Any) -> bool:
    return "ansible_playbook_python" in str(python)


def _choices_of_machine(arguments: Mapping[str, Any]) -> list[Any]:
    """Return each value of ``remote_src`` and ``from_host`` in a task's arguments, which are not validated yet."""
    endpoints = arguments.get("endpoints")
    entries = [arguments, *(endpoints if isinstance(endpoints, list) else [endpoints])]
    of_endpoints = [entry.get("from_host") for entry in entries if isinstance(entry, Mapping)]
    return [choice for choice in (arguments.get("remote_src"), *of_endpoints) if choice is not None]


def _variable_of(variables: dict[str, Any], host: str, name: str) -> Any:
    hosts = variables.get("hostvars", {})
    return untagged(hosts[host].get(name)) if host in hosts else None


def _short(text: str) -> str:
    return " ".join(text.split())[:_LONGEST_REASON]

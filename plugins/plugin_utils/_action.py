# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The bridge between action plugins and the core, with progress on the terminal while the core works."""

from __future__ import annotations

import ctypes
import multiprocessing
import os
import signal
import sys
import threading
from collections.abc import Callable, Collection, Mapping, Sequence
from copy import deepcopy
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator, ValidationResult
from ansible.module_utils.errors import UnsupportedError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._base import documented, fence, modules, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base import variables as _variables
from ansible_collections.slipway.platform.plugins.module_utils._base.ansible import Result, failure, to_json
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Failing, Passing, Progress, printable
from ansible_collections.slipway.platform.plugins.plugin_utils import _keywords, _normalisation, _numbers, _turns

Work = Callable[[dict[str, Any], bool, Progress], Result]

_PR_SET_PDEATHSIG = 1  # linux/prctl.h

_KEYS, _PASSWORDS = ["key_file", "kms_key", "transit_key"], ["password_file", "password_variable"]
_SHARED_RULES: Mapping[str, Any] = {
    **{name: {"no_log": True} for name in ("credentials.password", "api_key", "secret_key", "session_token")},
    **{name: {"no_log": True} for name in ("kubernetes.api_key", "cluster.api_key")},
    "signer": {
        "mutually_exclusive": [_KEYS, _PASSWORDS, *([key, password] for key in _KEYS[1:] for password in _PASSWORDS)],
        "required_one_of": [_KEYS],
        "required_together": [["transit_key", "vault"]],
    },
}
"""The rules for every module that has one of these options."""


def spec_of(module: str, rules: Mapping[str, Any] | None = None) -> documented.Spec:
    """Return the argument spec of a module or step. ``rules``: what YAML can't say about an option, by its path."""
    return _with_rules(documented.options(module), {**_SHARED_RULES, **(rules or {})}, "")


def _with_rules(spec: documented.Spec, rules: Mapping[str, Any], above: str) -> documented.Spec:
    found = {}
    for name, option in spec.items():
        inner = {"options": _with_rules(option["options"], rules, f"{above}{name}.")} if "options" in option else {}
        found[name] = option | inner | rules.get(above + name, {})
    return found


def end_with_the_run() -> None:
    """Let the kernel end this worker together with ansible-playbook, which holds the environment's lock: nothing may continue without it.

    A worker has its own session, so neither a closed terminal nor a signal to the run's process group reaches it.
    """
    parent = multiprocessing.parent_process()
    if parent is None:  # not a worker
        return
    try:
        ctypes.CDLL(None, use_errno=True).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
    except (AttributeError, OSError):  # only Linux has it
        threading.Thread(target=_watch, args=(parent.pid,), daemon=True).start()
    if os.getppid() != parent.pid:  # ansible-playbook ended before the call
        os.kill(os.getpid(), signal.SIGKILL)


def _watch(parent: int) -> None:
    while os.getppid() == parent:
        threading.Event().wait(0.05)
    os.kill(os.getpid(), signal.SIGKILL)


def mistakes(spec: Mapping[str, Any], checked: ValidationResult) -> str:
    """Return the mistakes in a task's arguments as a single text. Unknown options come first, with their place and a suggestion."""
    unknown = [name if isinstance(name, tuple) else (name,) for name in checked.unsupported_parameters]
    told = [_unknown(spec, path) for path in sorted(unknown)]
    others = [error.msg for error in checked.errors.errors if not isinstance(error, UnsupportedError)]
    # Ansible reports some mistakes twice, once without the option's name.
    told += [text for text in others if not any(text != other and text in other for other in others)]
    return "; ".join(dict.fromkeys(told))


def inputs(task: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the inputs of the task's role if it is one of Slipway's, because some become part of a text before a module receives them."""
    role = getattr(task, "_role", None)
    if role is None or getattr(role, "_role_collection", "") != "slipway.platform" or not hasattr(role, "_role_name"):
        return {}
    return {name: value for name, value in variables.items() if name.startswith(f"{role._role_name}_")}


def untagged(value: Any) -> Any:
    """Return a value without Ansible's notes on where each part was written. They make every copy slow, and Ansible copies a task's arguments twice."""
    if isinstance(value, dict):
        return {untagged(key): untagged(item) for key, item in value.items()}
    if isinstance(value, list):
        return [untagged(item) for item in value]
    return str(value) if isinstance(value, str) else value


def _unknown(spec: Mapping[str, Any], path: Sequence[str]) -> str:
    *above, name = path
    for step in above:
        spec = spec[step]["options"]
    return f"{'.'.join(above) + ': ' if above else ''}unknown option {name!r}; {did_you_mean(name, spec)}"


def _show(line: str) -> None:
    """Print a line of progress. All progress of the core passes here, and escapes control characters, because much of it is foreign text."""
    text = f"    {printable(line.expandtabs())}"
    Display().display(type(line)(text) if isinstance(line, Passing | CheckModeMessage | Failing) else text)


def _hide(_line: str) -> None:
    """With no_log, neither progress nor tables are shown."""


class CoreAction(ActionBase):
    """An action that validates its arguments and passes them to the core, on the controller.

    ``action`` creates the subclass for a module. A module that needs more from Ansible than its arguments defines the subclass itself, with
    ``argument_spec`` (from ``spec_of``), ``work`` and, if needed, ``constraints`` (mutually_exclusive, ...).

    ``diff_if_shown``: return differences only if the task shows them (``--diff``), because those of whole manifests are long.
    """

    _requires_connection = False
    _supports_check_mode = True
    _supports_diff = True
    argument_spec: ClassVar[dict[str, Any]] = {}
    constraints: ClassVar[dict[str, Any]] = {}
    diff_if_shown: ClassVar[bool] = False

    def work(self, params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        end_with_the_run()
        variables = task_vars or {}
        try:
            warnings = self._check_keywords(variables)
            with _variables.applied(_keywords.environment(self._task, self._templar)):
                _variables.avoid_system_proxies()
                result = self._carry_out(tmp, variables)
        except SlipwayError as error:
            return {"failed": True} | failure(error)
        return result | {"warnings": [*map(printable, warnings), *result.get("warnings", ())]} if warnings else result

    def _check_keywords(self, variables: dict[str, Any]) -> list[str]:
        return _keywords.check(self._task, self._connection, variables.get("inventory_hostname", ""))

    def _carry_out(self, tmp: str | None, variables: dict[str, Any]) -> dict[str, Any]:
        super().run(tmp, variables)  # refuses async
        wrong = [*_numbers.misread(self.argument_spec, self._task.args), *_numbers.among(inputs(self._task, variables))]
        if wrong:
            return {"failed": True, "msg": printable("; ".join(wrong), lines=True)}
        is_shipped = hasattr(self._task, "get_path") and _normalisation.is_in_collection(self._task.get_path().rpartition(":")[0])
        arguments = _normalisation.with_group_defaults(
            self.argument_spec,
            self._task.args,
            self._group_defaults,
            is_shipped,
        )
        self._task.args = untagged(arguments)
        checked = self._validated()
        if checked.error_messages:
            return {"failed": True, "msg": printable(mistakes(self.argument_spec, checked), lines=True)}
        # Each run has a private folder of its own.
        fence.RUN.path = Path(constants.DEFAULT_LOCAL_TMP, "lease.json")  # type: ignore[attr-defined]
        fence.RUN.check(writes=False)
        modules.RUN.execute = lambda name, options: self._other_module(name, options, variables)
        search_path = variables.get("ansible_search_path", ())
        options = _normalisation.kubeconfig_content(self.argument_spec, self._task.args, checked.validated_parameters)
        normalised = _normalisation.applied(self.argument_spec, options, search_path, self._loader, is_shipped)
        progress = _hide if getattr(self._task, "no_log", False) else _show
        waived = self._templar.template(variables[waivers.VARIABLE]) if waivers.VARIABLE in variables else None
        with _turns.taken(self._task, variables), waivers.applied(waived), normalised as params:
            result = to_json(self.work(params, self._task.check_mode, progress))
        return result | {"diff": []} if self.diff_if_shown and not self._task.diff else result

    def _group_defaults(self, groups: Collection[str]) -> dict[str, Any]:
        """As in Ansible, an inner level replaces all that an outer one gives to the same group."""
        levels = getattr(self._task, "module_defaults", None) or ()
        by_key = {key: defaults for level in levels for key, defaults in level.items()}
        given = [by_key[f"group/{group}"] for group in groups if f"group/{group}" in by_key]
        return {name: value for defaults in given for name, value in self._templar.template(defaults).items()}

    def _validated(self) -> ValidationResult:
        """Ansible fills the default of an option with suboptions in place, so it gets a copy of the spec."""
        validator = ArgumentSpecValidator(deepcopy(self.argument_spec), **self.constraints)
        checked: ValidationResult = validator.validate(self._task.args)
        return checked

    def _other_module(self, name: str, options: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        if not _keywords.is_local(self._connection):
            return {"failed": True, "msg": "it must run on the controller; add delegate_to: localhost to the task"}
        return self._inheriting(variables, module_name=name, module_args=options)

    def _inheriting(self, variables: dict[str, Any], **how: Any) -> dict[str, Any]:
        """Execute a module with the Python, the user and the variables of this process.

        Ansible would put the variables into its command line, where everybody can read them.
        """
        given, self._task.environment = getattr(self._task, "environment", None), []
        if getattr(self._connection, "become", None):
            self._connection.become = None
        how["task_vars"] = variables | {"ansible_python_interpreter": sys.executable}
        try:
            result: dict[str, Any] = self._execute_module(**how)
        finally:
            self._task.environment = given
        return result


class BackgroundAction(CoreAction):
    """An action that also takes ``async``. Then the module itself runs, without a terminal, and only if check mode finds work for it."""

    _supports_async = True

    def _carry_out(self, tmp: str | None, variables: dict[str, Any]) -> dict[str, Any]:
        if not (self._task.async_val and not self._task.check_mode and _keywords.is_local(self._connection) and self._has_work()):
            return super()._carry_out(tmp, variables)
        name, arguments = self.background_module()
        return self._inheriting(variables, module_name=name, module_args=arguments, wrap_async=True)

    def background_module(self) -> tuple[str, dict[str, Any]]:
        """Return the name and the arguments of the module that Ansible starts."""
        return self._task.action, self._task.args

    def _has_work(self) -> bool:
        """Return False for wrong arguments, too: only a run in the foreground can show their error."""
        given = self._validated()
        try:
            return not given.error_messages and self.work(given.validated_parameters, True, lambda _line: None).changed
        except SlipwayError:
            return False


def action(
    work: Work,
    constraints: dict[str, Any] | None = None,
    rules: Mapping[str, Any] | None = None,
    diff_if_shown: bool = False,
    background: bool = False,
) -> type[CoreAction]:
    """Create the action plugin of the module or step named like ``work``. ``background`` needs a module's ``main``."""
    members = {"work": staticmethod(work), "constraints": constraints or {}, "diff_if_shown": diff_if_shown}
    members["argument_spec"] = spec_of(work.__name__, rules)
    return type("ActionModule", (BackgroundAction if background else CoreAction,), members)

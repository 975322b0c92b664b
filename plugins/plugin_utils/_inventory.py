# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hand the variables of a task to the check of the inventory, each with its place, and without secrets."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.utils.vars import load_extra_vars
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import check, files, providers
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.values import UNKNOWN
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import Catalogue
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.task import Judge
from ansible_collections.slipway.platform.plugins.plugin_utils import _inputs, _numbers, _shown
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import evaluated

_COLLECTION = Path(__file__).parents[2]
_OWN = tuple(f"{folder}/{part}/" for folder in (_COLLECTION, _COLLECTION.resolve()) for part in ("roles", "playbooks"))
_EXPRESSION = re.compile(r"\{[{%].*?[%}]\}", re.DOTALL)
_UNDEFINED = re.compile(r"'(\w+)' is undefined")


def judge(arguments: dict[str, Any], variables: Mapping[str, Any], loader: DataLoader, templar: Templar) -> Judge:
    """Return the check for a task of ``preflight``. Versions that YAML misread become problems of it, so that they don't hide the others."""
    settings = arguments.get("settings")
    settings = settings if arguments.get("inventory") and isinstance(settings, dict) else {}
    misread = [Problem(name, cause) for name, value in settings.items() for cause in _numbers.among({name: value})]
    if misread:
        arguments["settings"] = {name: str(value) for name, value in settings.items()}
    roles = arguments.get("roles") or ()
    restoring = bool(arguments.get("restoring"))

    def judged(others: Sequence[Problem]) -> list[Problem]:
        typed = load_extra_vars(loader)
        return problems(variables, typed, templar, others, roles, misread, restoring)

    return judged


def problems(
    variables: Mapping[str, Any],
    typed: Mapping[str, Any],
    templar: Templar,
    others: Sequence[Problem] = (),
    roles: Sequence[str] = (),
    misread: Sequence[Problem] = (),
    restoring: bool = False,
) -> list[Problem]:
    """Check the variables of a task. ``typed``: those of ``-e``. ``others``: the mistakes that other checks found. ``roles``: those to validate."""
    catalogue, reader = Catalogue.of(_COLLECTION), _Reader(variables, templar)
    named = {problem.variable for problem in (*misread, *others)}
    inputs = [name for name in variables if catalogue.roles.get(name) in roles and name not in named]
    chosen = [name for name in inputs if name in typed or not (name in catalogue.derived or _is_own(_origin(name, variables[name], False)))]
    others = [*others, *_inputs.refused({name: reader.whole(name) for name in chosen}, catalogue)]
    if _shown.origin_of is None:
        return list(_shown.unchecked(variables, [*misread, *others]))
    folder = Path(variables["inventory_dir"]) if variables.get("inventory_dir") else None
    sources, member_of = files.Files(Path.cwd()), ["all", *variables.get("group_names", ())]
    paths = [Path(variables["inventory_file"]), *files.of_groups(folder, member_of)] if folder else []
    origins = _origins(variables, typed, lambda name: sources.last_with(name, paths))
    given = {name: reader.variable(name, origin, name in typed) for name, origin in origins.items() if origin and not _is_own(origin)}
    settings = Settings.read(lambda name: evaluated(templar, variables, name) if name in providers.CHOICES else None)
    inventory = check.Inventory(given, reader.value, settings, folder, list(variables.get("groups", ())), member_of, restoring)
    return check.check(inventory, catalogue, sources, others, misread)


def _origins(
    variables: Mapping[str, Any],
    typed: Mapping[str, Any],
    search: Callable[[str], files.Origin | None],
) -> dict[str, files.Origin | None]:
    origins = {str(name): _origin(name, value, name in typed) for name, value in (*variables.items(), *typed.items())}
    # Ansible records no place for true, false and null, and their key has that of the first file that sets it.
    constants = (name for name in origins if isinstance(variables[name], bool | None) and name not in typed)
    return origins | {name: found for name in constants if (found := search(name))}


def _is_own(origin: files.Origin | None) -> bool:
    return origin is not None and origin.file.startswith(_OWN)


def _origin(name: str, value: Any, typed: bool) -> files.Origin | None:
    """Return None for a variable of Ansible itself."""
    origin = _shown.origin_of and (_shown.origin_of(value) or _shown.origin_of(name))
    if origin and origin.path:
        return files.Origin(origin.path, origin.line_num or 0)
    return files.Origin(files.COMMAND_LINE) if typed else files.Origin("the inventory") if origin else None


@dataclass(frozen=True)
class _Reader:
    variables: Mapping[str, Any]
    templar: Templar

    def variable(self, name: str, origin: files.Origin, typed: bool) -> check.Variable:
        value = self.variables[name]
        keys = [str(key) for key in value] if isinstance(value, dict) else []
        return check.Variable(origin, typed, keys, _uses(value), self._is_encrypted(name, set()))

    def _is_encrypted(self, name: str, seen: set[str]) -> bool:
        seen.add(name)
        value = self.variables[name]
        used = (each for each in _uses(value) if each in self.variables and each not in seen and not _shown.is_of_the_run(each))
        return any(map(_shown.ciphertext, _scalars(value))) or any(self._is_encrypted(each, seen) for each in used)

    def value(self, name: str) -> Any:
        try:
            return self._known(self.variables[name], name, name)
        except AnsibleUndefinedVariable as error:
            found = _UNDEFINED.search(str(error))
            return check.Undefined(found[1]) if found else UNKNOWN

    def whole(self, name: str) -> Any:
        """Return the value as its role gets it, with its secrets."""
        try:
            return self.templar.template(self.variables[name])
        except AnsibleError:
            return _inputs.LATER

    def _known(self, value: Any, key: str, name: str) -> Any:
        if isinstance(value, dict):
            return {inner: self._known(item, str(inner), name) for inner, item in value.items()}
        if isinstance(value, list | tuple):
            return [self._known(item, key, name) for item in value]
        if _shown.is_confidential(key) or not _shown.is_plain(self.variables, value, (name,)):
            return UNKNOWN
        if not (isinstance(value, str) and _EXPRESSION.search(value)):
            return value
        try:
            result = self.templar.template(value)
        except AnsibleUndefinedVariable:
            raise
        except AnsibleError:
            return UNKNOWN  # the task that uses it shows the error
        return self._known(result, key, name) if isinstance(result, dict | list) else result


def _scalars(value: Any) -> Iterator[Any]:
    if isinstance(value, dict | list | tuple):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _scalars(item)
    else:
        yield value


def _uses(value: Any) -> set[str]:
    """Return the words in the templates of a value, without evaluating it."""
    expressions = (each for text in _scalars(value) if isinstance(text, str) for each in _EXPRESSION.findall(text))
    return {word for expression in expressions for word in re.findall(r"(?<![.\w])[A-Za-z_]\w*", expression)}

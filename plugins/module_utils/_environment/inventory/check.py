# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check all variables of an inventory at once. Variables that are not Slipway's stay the user's own, unless they look like a mistake."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import invisible
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Location, Problem, Severity
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import VARIABLE as WAIVERS
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Waivers
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import files, names, providers, schema, values
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.files import Files, Origin
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import OF_REMOVAL, OWN, REPLACED_BY, SETTINGS, STRICT, Catalogue
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import DOUBTFUL_SETTING
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import PROVIDERS, Settings

_ITEM = re.compile(r"\w+\[(?P<index>[0-9]+)\]")
_KEEP = f"if the variable is your own, add its name to {OWN}"


@dataclass(frozen=True)
class Variable:
    """A variable as Ansible has it. ``typed``: it comes from ``-e``. ``keys``: those of its value, if that is a mapping.

    ``uses``: the names in its templates. ``encrypted``: it is or uses an encrypted value.
    """

    origin: Origin
    typed: bool = False
    keys: Collection[str] = ()
    uses: Collection[str] = ()
    encrypted: bool = False


@dataclass(frozen=True)
class Undefined:
    """The value of a variable whose template uses another that does not exist."""

    name: str


@dataclass(frozen=True)
class Inventory:
    """``value``: evaluates one of Slipway's variables, with ``values.UNKNOWN`` for each part that may be secret; the user's own are never evaluated.

    ``settings``: only the providers. ``folder``: that of the inventory, if it has one. ``groups``: all of its groups; ``member_of``: those of this host.
    """

    variables: Mapping[str, Variable]
    value: Callable[[str], Any]
    settings: Settings
    folder: Path | None = None
    groups: Collection[str] = ()
    member_of: Collection[str] = ()
    restoring: bool = False
    """Whether the run is a rollback or a restore, which a probable mistake must not hold up."""

    def waivers(self) -> Waivers:
        return Waivers.read(self.value(WAIVERS) if WAIVERS in self.variables else None)


def check(
    inventory: Inventory,
    catalogue: Catalogue,
    sources: Files,
    others: Sequence[Problem] = (),
    misread: Sequence[Problem] = (),
) -> list[Problem]:
    """Return the problems in the order of the files. Probable mistakes are errors unless they are waived.

    ``others``: the errors of other checks. They get the place of their subject, unless its variable is malformed.
    ``misread``: the same, for versions that YAML has read as numbers. They give way to the probable mistake.
    """
    run = _Check(inventory, catalogue, sources)
    problems = {*run.problems(), *map(run.located, _lost_policy(inventory))}
    found = sorted(problems, key=lambda problem: (problem.location, problem.subject, problem.cause))
    # Another check reads a variable with a wrong form as something else, and so reports only consequences.
    malformed = {problem.variable for problem in found if problem.stops}
    found = [each for problem in found for each in _settled(problem, inventory)]
    refused = {problem.subject for problem in found if problem.stops}
    others = [*(version for version in misread if version.subject not in refused), *others]
    new = [other for other in others if other.variable not in malformed]
    return [*found, *map(run.located, new), *_unheard(inventory)]


def _settled(problem: Problem, inventory: Inventory) -> list[Problem]:
    """Make a probable mistake an error, a warning on the way back, or nothing if a waiver names it."""
    if problem.severity is not Severity.CONDITIONAL:
        return [problem]
    subject, waivers = problem.subject or problem.location.file, inventory.waivers()
    if waivers.cover(DOUBTFUL_SETTING, subject):
        return []
    if inventory.restoring:
        return [problem.as_warning()]
    if OWN in problem.remedy:  # that list is the better way to accept it
        return [replace(problem, severity=Severity.ERROR)]
    return waivers.problems(DOUBTFUL_SETTING, subject, replace(problem, separator="; "))


def _lost_policy(inventory: Inventory) -> Iterator[Problem]:
    """An environment without a policy has no gates, so a typo in the path would open it."""
    path = inventory.value("promotion_policy") if "promotion_policy" in inventory.variables else None
    if path and isinstance(path, str) and not Path(in_full(path)).exists():
        cause = "promotion_policy names a file that does not exist, so no gate would stop a release"
        yield Problem("promotion_policy", cause, "correct the path, or remove the variable", Severity.CONDITIONAL)


def _unheard(inventory: Inventory) -> Iterator[Problem]:
    """Warn if an environment matters enough to have a policy, but its alerts reach nobody. A team's own stack has its own receivers."""
    policy, receivers = (inventory.value(name) if name in inventory.variables else None for name in ("promotion_policy", "observability_receivers"))
    file = Path(in_full(policy)) if isinstance(policy, str) else inventory.folder and inventory.folder / "policy.yml"
    if not (file and file.is_file()) or "slipway_guest_of" in inventory.variables:  # a guest is for trying
        return
    if isinstance(receivers, list):
        receivers = [each for each in receivers if not (isinstance(each, Mapping) and each.get("heartbeat") is True)]
    if inventory.settings.profile == "off":
        yield Problem(
            "observability_profile",
            "this environment has a policy, but nobody hears of an outage",
            "write observability_profile: minimal, and fill in observability_receivers",
            Severity.WARNING,
        )
    elif not receivers and inventory.settings.observer != "existing":
        yield Problem(
            "observability_receivers",
            "this environment has a policy, but its alerts reach nobody",
            "add a receiver to observability_receivers",
            Severity.WARNING,
        )


@dataclass(frozen=True)
class _Check:
    inventory: Inventory
    catalogue: Catalogue
    sources: Files

    def problems(self) -> Iterator[Problem]:
        for name, variable in self.inventory.variables.items():
            if self._is_own(name) and name not in SETTINGS:
                continue
            if name in self.catalogue.derived:
                if not variable.typed and name not in self._used:
                    yield from self._about(name, Severity.WARNING, "has no effect, because the playbooks derive this input of the role", f"remove it; {_KEEP}")
            elif name in self.catalogue.options:
                yield from self._setting(name, variable)
            elif not names.is_foreign(name):
                yield from self._other(name, variable)
        yield from self._ports()
        yield from self._switch_for_all()
        if self.inventory.folder:
            yield from self._files(self.inventory.folder)

    def located(self, problem: Problem) -> Problem:
        """Return the problem of another check with the place of its variable, and without an encrypted value."""
        name, item = problem.variable, _ITEM.match(problem.subject)
        variable = self.inventory.variables.get(name)
        if variable and variable.encrypted:
            remedy = "its value is encrypted, so compare it with the reference of the inventory's variables"
            problem = Problem(name, f"{name} is not valid", remedy, separator="; ")
        found = variable and self.sources.variable(name, variable.origin)
        if not found:
            return problem
        key = found[0].at_key((name, int(item["index"])) if item else (name,), "")
        if key.hint:  # the line has an invisible character
            problem = Problem(problem.subject, str(problem), key.hint, separator="; ")
        return replace(problem, location=Location(key.file, key.line, key.column))

    @cached_property
    def _own(self) -> list[str]:
        given = self.inventory.value(OWN) if OWN in self.inventory.variables else ()
        return given.split(",") if isinstance(given, str) else [each for each in given if isinstance(each, str)] if isinstance(given, list) else []

    @cached_property
    def _used(self) -> set[str]:
        return {name for variable in self.inventory.variables.values() for name in variable.uses}

    def _is_own(self, name: str) -> bool:
        return any(fnmatchcase(name, pattern) for pattern in self._own)

    def _is_unset(self, name: str) -> bool:
        return name in self.catalogue.options and name not in self.catalogue.derived and name not in self.inventory.variables

    def _about(self, name: str, severity: Severity, message: str, hint: str, *below: str) -> Iterator[Problem]:
        if found := self.sources.variable(name, self.inventory.variables[name].origin):
            yield Problem.in_file(found[0].at_key((name, *below), message, hint), severity)

    # --- variables of Slipway

    def _setting(self, name: str, variable: Variable) -> Iterator[Problem]:
        value = self.inventory.value(name)
        found = self.sources.variable(name, variable.origin, value)
        if found is None:
            return
        document, twice = found
        yield from (Problem.in_file(each, Severity.CONDITIONAL) for each in (*twice, *document.warnings))
        unmet = providers.unmet(name, self.inventory.settings)
        if unmet and value not in (None, "", [], {}) and name not in self._used and all(map(self._is_chosen, unmet)):
            chosen = f" with `{first}: {providers.chosen(self.inventory.settings, first)}`" if len(unmet) < 3 and (first := next(iter(unmet))) else ""
            yield Problem.in_file(document.at_key((name,), f"has no effect{chosen}", f"remove it, or choose {providers.text(unmet)}"), Severity.WARNING)
        if not unmet and not variable.typed and name not in self._used:
            yield from self._set_by_playbooks(name)
        # Nothing reads a setting without an effect, and only Slipway's own playbook picks the keys of certificates_acm.
        harmless = bool(unmet) or name == "certificates_acm"
        for each in self._value(name, document):
            yield replace(each, severity=Severity.CONDITIONAL) if harmless and each.stops else each

    def _switch_for_all(self) -> Iterator[Problem]:
        if STRICT in self.inventory.variables and not is_on(self.inventory.value(STRICT)):
            hint = f"remove it, and name each setting that you accept under {DOUBTFUL_SETTING.name} in {WAIVERS}"
            yield from self._about(STRICT, Severity.WARNING, "has no effect", hint)

    def _set_by_playbooks(self, name: str) -> Iterator[Problem]:
        """Warn of an input that the playbooks override in some runs, if no other run is left to use it."""
        given = self.inventory.variables
        if name in OF_REMOVAL and (state := f"{self.catalogue.roles[name]}_state") not in given:
            message = f"has no effect without `{state}: absent`, and a teardown derives its own value"
            yield from self._about(name, Severity.WARNING, message, "remove it; slipway_purge says whether data stays")
        if (other := REPLACED_BY.get(name, "")) in given and self.inventory.value(other):
            yield from self._about(name, Severity.WARNING, f"has no effect with {other}", "keep one")

    def _is_chosen(self, name: str) -> bool:
        """Tell whether a provider is valid and the inventory's own. With ``-e``, it is chosen for one run."""
        variable = self.inventory.variables.get(name)
        return providers.chosen(self.inventory.settings, name) in providers.CHOICES[name] and not (variable and variable.typed)

    def _value(self, name: str, document: Document) -> Iterator[Problem]:
        value, wanted = document.data[name], schema.variable(self.catalogue, name)
        if isinstance(value, Undefined):
            # The default of a role is defined later, and a setting of one playbook may use a switch of it.
            if value.name not in self.catalogue.options and (name in SETTINGS or name in self.catalogue.roles):
                near = names.misspelt(value.name, list(self.inventory.variables))
                hint = f"did you mean `{near}`?" if near else "set it"
                yield Problem.in_file(document.at_value((name,), f"uses `{value.name}`, which is not set", hint), Severity.CONDITIONAL)
        elif value is None and name in self.catalogue.roles and name not in PROVIDERS:
            yield Problem.in_file(document.at_key((name,), "has no value", "write one, or remove the line for the default"), Severity.CONDITIONAL)
        elif value not in (None, "", {}) or (value == "" and name in self.catalogue.roles and name not in SETTINGS):
            if name.endswith("_provider") or name == "observability_profile":  # _environment.model.checks knows what else each of them needs
                return
            yield from values.Check(document, self._is_unset, self._is_own).problems(name, wanted)

    def _ports(self) -> Iterator[Problem]:
        """Find a port that two settings name: on this machine, or on the nodes."""
        taken: dict[tuple[bool, str], str] = {}
        settings, given = self.inventory.settings, self.inventory.variables
        ports = [name for name in self.catalogue.names if name.endswith("_port") and not providers.unmet(name, settings)]
        for name in sorted(ports, key=given.__contains__):
            port = self.inventory.value(name) if name in given else self.catalogue.options[name].get("default")
            on_nodes = name.endswith("_node_port")
            if isinstance(port, int | str) and (on_nodes or settings.cluster_provider == "kind"):
                other = taken.setdefault((on_nodes, str(port)), name)
                yield from self._about(name, Severity.ERROR, f"{port} is also the port of {other}", "choose another one") if other != name else ()

    # --- other variables

    def _other(self, name: str, variable: Variable) -> Iterator[Problem]:
        # A template of the inventory that uses a name is a good sign that it is the user's own.
        used, known = name in self._used, self.catalogue.names
        near = names.misspelt(name, known, 1) if used else names.misspelt(name, known) or names.reworded(name, known)
        if near:
            yield from self._about(name, Severity.CONDITIONAL, "unknown variable", f"did you mean `{near}`? {_KEEP.capitalize()}")
        elif stray := invisible.stray(name, prose=False):
            yield from self._about(name, Severity.CONDITIONAL, "the name contains an invisible character", "" if variable.origin.line else stray)
        elif not used and name.startswith(names.PREFIX):
            yield from self._about(name, Severity.CONDITIONAL, "Slipway has no such variable", _KEEP)
        elif not used and not variable.typed:
            yield from self._too_far_left(name, variable)
            for key in filter(self._is_unset, variable.keys):
                yield from self._about(name, Severity.CONDITIONAL, values.NO_SETTING, f"if you mean that, {values.TOP_LEVEL}; {_KEEP}", key)

    @cached_property
    def _nested(self) -> dict[str, Schema]:
        """The inventory's settings that have keys."""
        given = (name for name in self.inventory.variables if name in self.catalogue.options and name not in self.catalogue.derived)
        return {name: found for name in given if values.keys_of(found := schema.variable(self.catalogue, name))}

    def _too_far_left(self, name: str, variable: Variable) -> Iterator[Problem]:
        """Find a key of a setting that lost its indentation. Right below that setting it is probably a mistake; elsewhere it may be one."""
        parents = [each for each, found in self._nested.items() if _has_key(found, name)]
        above = next(filter(self.catalogue.options.__contains__, self.sources.before(name, variable.origin)), "") if parents else ""
        if above in parents:
            yield from self._about(name, Severity.CONDITIONAL, f"is not a variable, but a key of {above}", f"indent it; {_KEEP}")
        elif lacking := [each for each in parents if name in values.keys_of(self._nested[each]) and _lacks(self.inventory.value(each), name)]:
            yield from self._about(name, Severity.CONDITIONAL, f"is not a variable, but a key of {' and '.join(lacking)}", f"move it there; {_KEEP}")

    # --- files

    def _files(self, folder: Path) -> Iterator[Problem]:
        for path, reason in files.unread(folder, self.inventory.groups):
            location = Location(self.sources.shown(str(path)), 1, 1)
            yield Problem("", "Ansible does not read this file", reason, Severity.CONDITIONAL, location, separator="; ")
        for path in files.of_groups(folder, self.inventory.member_of):
            if path.resolve().is_relative_to(folder.resolve()):
                yield from self._overridden(path, folder.resolve())

    def _overridden(self, path: Path, folder: Path) -> Iterator[Problem]:
        """Find settings of the environment's own file that lose against a shared file, or against another one of the same group."""
        document = self.sources.read(str(path))[0]
        for name in document.data if document and isinstance(document.data, dict) else ():
            variable = self.inventory.variables.get(name)
            if document and variable and not variable.typed and name in self.catalogue.options:
                other = Path(variable.origin.file).resolve()
                same_group = other.parent == path.resolve().parent != folder / "group_vars"
                if other != path.resolve() and other.is_file() and (same_group or not other.is_relative_to(folder)):
                    message = f"has no effect, because {self.sources.shown(str(other))} sets it, too"
                    yield Problem.in_file(document.at_key((name,), message, "keep one"), Severity.CONDITIONAL)


def _has_key(found: Schema, name: str) -> bool:
    return any(key == name or _has_key(inner, name) for key, inner in values.keys_of(found).items())


def _lacks(value: Any, key: str) -> bool:
    return any(item is None or (isinstance(item, Mapping) and key not in item) for item in (value if isinstance(value, list) else [value]))

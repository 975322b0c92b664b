# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the value of a variable against its schema. Ansible converts some values, such as "5" for a number, so the check does that first."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import nesting, scalars, structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document import problems as in_files
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, Severity
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory import rules
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import SETTINGS

UNKNOWN: Any = object()
"""Stands for a value that the check must not see: it is encrypted, or a template that may give a secret."""

_KEEP_KEY = "if the name is your own, add it to slipway_own_variables"
NO_SETTING = "has the name of a setting, but is none here"
TOP_LEVEL = "it is a variable of its own: write it at the top level, without indentation"

# The texts that Ansible takes for truth values.
_TRUTH = dict.fromkeys(("y", "yes", "on", "1", "true", "t"), True) | dict.fromkeys(("n", "no", "off", "0", "false", "f"), False)
_NUMBER = re.compile(r"\s*[-+]?[0-9]{1,20}(\.[0-9]+)?\s*")
_TIMES = {"slipway_sleep.awake.from", "slipway_sleep.awake.to"}
_OF_OTHER_PROGRAMS = {"values", "configuration", "metadata", "spec"}
"""Mappings in which any key is plausible."""


@dataclass(frozen=True)
class _At:
    """A place in a value. ``keys``: its path without indexes, with * for keys that the user chooses."""

    path: KeyPath
    keys: str


@dataclass
class Check:
    """``document``: the variable alone. ``is_unset`` and ``is_own`` tell whether a name is a setting that the inventory lacks, or the user's own."""

    document: Document
    is_unset: Callable[[str], bool]
    is_own: Callable[[str], bool]
    _found: list[Problem] = field(default_factory=list)
    _chosen: set[KeyPath] = field(default_factory=set)
    _unknown: set[str] = field(default_factory=set)

    def problems(self, name: str, schema: Schema) -> list[Problem]:
        value = self._settled(self.document.data[name], schema, _At((name,), name))
        problems = structure.check(replace(self.document, data={name: value}), schema, (name,))
        for each in nesting.misplaced(self.document.data[name], schema, (name,)):
            told = any(problem.path == path_text(each.path) for problem in problems)
            if each.path in self._chosen and not told and not _OF_OTHER_PROGRAMS.intersection(each.path) and not self.is_own(str(each.path[-1])):
                self._add(Severity.CONDITIONAL, self.document.at_key(each.path, NO_SETTING, f"if you mean that, {each.advice}; {_KEEP_KEY}"))
        return [*self._found, *(Problem.in_file(each) for each in problems if each.path not in self._unknown)]

    def _add(self, severity: Severity, parsed: in_files.Problem) -> None:
        self._found.append(Problem.in_file(parsed, severity))

    def _settled(self, value: Any, schema: Schema, at: _At) -> Any:
        """Return the value as a role or module gets it, and note what the schema can't say."""
        kinds = [schema["type"]] if isinstance(schema.get("type"), str) else schema.get("type", [])
        if value is UNKNOWN or (kinds == ["object"] and isinstance(value, str) and re.search(r"\A\{|=", value)):  # Ansible parses such a text
            self._unknown.add(path_text(at.path))
            return value
        if isinstance(value, Mapping):
            return self._mapping(value, schema, at)
        if "array" in kinds and isinstance(value, str | int | float):
            value = self._as_list(value, at)
        if isinstance(value, list):
            for path, fault in rules.of_items(at.path, at.keys, value):
                self._add(Severity.ERROR, self.document.at_value(path, *fault))
            return [self._settled(item, schema.get("items", {}), replace(at, path=(*at.path, index))) for index, item in enumerate(value)]
        value = self._scalar(value, schema, kinds, at)
        if "string" in kinds and isinstance(value, str | int | float):
            for severity, fault in rules.of_value(at.keys, str(value)):
                self._add(severity, self.document.at_value(at.path, *fault))
        return value

    def _as_list(self, value: Any, at: _At) -> list[Any]:
        """A module splits a text at its commas, but the template of a role takes each letter for an item."""
        if self.document.place(at.path).raw and at.keys not in SETTINGS:
            severity = Severity.WARNING if at.path[1:] else Severity.CONDITIONAL
            self._add(severity, self.document.at_value(at.path, "is a single value, not a list", "write it in [...]"))
        return [each.strip() for each in str(value).split(",") if each]

    def _mapping(self, value: Mapping[Any, Any], schema: Schema, at: _At) -> dict[str, Any]:
        known, others = schema.get("properties", {}), schema.get("additionalProperties", {})
        if not all(isinstance(key, str) for key in value):
            for path in (path for path in self.document.places if path[:-1] == at.path):
                if path[-1] not in value and (surprise := scalars.surprise(str(path[-1]))):
                    self._add(Severity.CONDITIONAL, self.document.at_key(path, surprise))
        settled = {}
        for key, item in ((str(key), item) for key, item in value.items()):
            if key in known:
                if item is not None:  # Ansible takes an empty option for an absent one
                    settled[key] = self._settled(item, known[key], _At((*at.path, key), f"{at.keys}.{key}"))
            elif others is False:
                settled[key] = item
                if self.is_unset(key):
                    schema.setdefault("x-unknown", {})[key] = TOP_LEVEL
            else:
                self._chosen_key(key, at)
                settled[key] = self._settled(item, others, _At((*at.path, key), f"{at.keys}.*"))
        for severity, path, fault in rules.of_settings(at.path, at.keys, settled):
            self._add(severity, self.document.at_value(path, *fault))
        return settled

    def _chosen_key(self, key: str, at: _At) -> None:
        path = (*at.path, key)
        self._chosen.add(path)
        if fault := rules.of_key(at.keys, key):
            self._add(Severity.ERROR, self.document.at_key(path, *fault))
        elif self.is_unset(key) and not at.keys.endswith("*") and not self.is_own(key):
            self._add(Severity.CONDITIONAL, self.document.at_key(path, NO_SETTING, f"if you mean that, {TOP_LEVEL}; {_KEEP_KEY}"))

    def _scalar(self, value: Any, schema: Schema, kinds: list[str], at: _At) -> Any:
        place = self.document.places.get(at.path)
        word = (place.raw or "") if place and place.plain else ""
        if isinstance(value, str):
            return self._text(value, kinds, at)
        if value is False and "off" in schema.get("enum", ()):
            return "off"
        if value is None:
            if kinds == ["string"]:
                self._add(Severity.CONDITIONAL, self.document.at_key(at.path, "has no value", 'write one, or "" for an empty text'))
            return "" if kinds == ["string"] else None
        if "boolean" in kinds:
            return _TRUTH.get(str(value), value)
        is_refused = "enum" in schema and (word or str(value)) not in schema["enum"]  # quotes would not help
        if not is_refused and (surprise := _surprise(word, value, kinds, at)):
            self._add(Severity.CONDITIONAL, self.document.at_value(at.path, surprise))
        return word or str(value) if kinds == ["string"] or "enum" in schema else value

    def _text(self, value: str, kinds: list[str], at: _At) -> Any:
        typed = self.document.place(at.path).raw == value and not at.path[1:]  # a role gets its input as it is; modules convert the keys of one
        if "string" not in kinds and {"integer", "number"} & set(kinds) and _NUMBER.fullmatch(value):
            if typed:
                self._add(Severity.WARNING, self.document.at_value(at.path, "is a text, with which a role can't calculate", "write a number, without quotes"))
            return float(value) if "." in value else int(value)
        if "boolean" in kinds and (truth := _TRUTH.get(value.lower().strip())) is not None:
            if typed and not truth:
                cause = "is a text, which some conditions take for true"
                self._add(Severity.CONDITIONAL, self.document.at_value(at.path, cause, "write false, without quotes"))
            return truth
        return value


def _surprise(word: str, value: Any, kinds: list[str], at: _At) -> str:
    """Say what YAML 1.1 made of a word without quotes, unless that is what people mean in this place."""
    said = scalars.surprise(word)
    if at.keys in _TIMES and isinstance(value, int):  # only the file shows whether 700 was written as 11:40
        minutes = f'{word} means {value // 60:02}:{value % 60:02} here: write a time of day in quotes, such as "07:00"'
        return minutes if word.isdecimal() and 60 <= value <= 24 * 60 else said
    if not said or kinds == ["string"]:
        return said
    if isinstance(value, bool):  # `yes` and `off` are common where any value is possible; `NO` and the items of a list are more often names
        return said if not kinds and (word.isupper() or isinstance(at.path[-1], int)) and word.lower() not in ("true", "false") else ""
    if not kinds:
        return f"{said}, or write {value}" if isinstance(value, int | float) else said
    changed = ":" in word or (scalars.padded(word) and int(word.replace("_", "")) != value)
    return f"{word} is {value} to YAML: write the number in plain digits, without a leading zero" if changed else ""


def keys_of(schema: Schema) -> Mapping[str, Schema]:
    """Return the keys of a mapping, or those of each item of a list."""
    known: Mapping[str, Schema] = schema.get("items", schema).get("properties", {})
    return known

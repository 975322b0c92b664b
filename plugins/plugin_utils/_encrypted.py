# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the texts that come from ansible-vault: encrypted alone, with their file, or derived by a template."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from itertools import islice, product
from pathlib import Path
from typing import Any

import jinja2
from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.plugin_utils import _normalisation, _shown

_LOOKUPS = frozenset(("lookup", "query", "q"))
_READ_ANY_VARIABLE = _LOOKUPS | {"vars", "hostvars"}
_OPTION_IN_TERM = re.compile(r"\w=(\S+)")  # as in "key section=shop file=keys.ini"
_SHORTEST = 4  # a shorter text is part of most others
_MOST_SPELLINGS = 1000
_WRITTEN = (
    *("slipway_services", "slipway_resources", "slipway_charts", "slipway_patches"),
    *("release_services", "release_resources", "release_patches", "release_settings", "release_definitions"),
    *("release_tree_charts", "release_tree_objects"),
)
"""The variables of the inventory and of the role release whose values reach the files."""


@dataclass
class Texts:
    encrypted: set[str] = field(default_factory=set)
    plain: set[str] = field(default_factory=set)

    def add(self, other: Texts) -> None:
        self.encrypted |= other.encrypted
        self.plain |= other.plain


@dataclass
class Tracer:
    """``variables``: as Ansible holds them, not evaluated. ``evaluate``: returns the result of a template.

    ``is_encrypted_file``: judges a word that a lookup gets.
    """

    variables: Mapping[str, Any]
    evaluate: Callable[[Any], Any]
    is_encrypted_file: Callable[[str], bool]
    _known: dict[str, Texts] = field(default_factory=dict)

    def of_variable(self, name: str) -> Texts:
        if name in _READ_ANY_VARIABLE:
            return Texts()
        if name not in self._known:
            self._known[name] = Texts()  # a variable may use itself
            self._known[name] = self._of(self.variables.get(name))
        return self._known[name]

    def _of(self, value: Any) -> Texts:
        found = Texts()
        for scalar in scalars(value):
            if _shown.ciphertext(scalar):
                found.encrypted |= self._results(scalar)
            elif _shown.names_in(scalar) is None:
                found.plain.add(str(scalar))
            else:
                found.add(self._of_template(scalar))
        return found

    def _of_template(self, template: str) -> Texts:
        """If a template uses an encrypted value, each of its texts may be made of it, except the plain inputs."""
        names, words, inputs = set(_shown.names_in(template) or ()), _constants(template), Texts()
        if "slipway" in names or any(word.startswith("slipway.platform.") for word in words):
            return inputs  # the model only repeats the inventory
        for name in sorted(names):
            inputs.add(self.of_variable(name))
        results = self._results(template)
        is_derived = bool(inputs.encrypted)
        if names & _LOOKUPS:
            is_derived |= any(map(self.is_encrypted_file, self._asked_of_lookups(template)))
        if names & _READ_ANY_VARIABLE:
            asked = words | self._joined(template)
            is_derived |= any(self.of_variable(word).encrypted for word in asked if word in self.variables)
        plain = (results & (inputs.plain | words)) - inputs.encrypted if is_derived else results
        if names & _READ_ANY_VARIABLE:
            plain = {text for text in plain if not any(value in text for value in self._of_all_variables)}
        return Texts(results - plain, plain)

    def _asked_of_lookups(self, template: str) -> list[str]:
        """Return the terms and options that the lookups of a template get."""
        terms: list[str] = []
        for call in _parsed(template).find_all(jinja2.nodes.Call):
            if isinstance(call.node, jinja2.nodes.Name) and call.node.name in _LOOKUPS:
                given = [*call.args[1:], *(option.value for option in call.kwargs)]
                terms += [text for term in given for text in self._spellings(term)]
        inside_terms = [value for term in terms for value in _OPTION_IN_TERM.findall(term)]
        return [*terms, *inside_terms]

    def _joined(self, template: str) -> set[str]:
        """Return the texts that a template joins, since one may name a variable: ``'vault_' ~ stage``."""
        joins = _parsed(template).find_all((jinja2.nodes.Concat, jinja2.nodes.Add))
        return {text for join in joins for text in self._spellings(join)}

    def _spellings(self, term: jinja2.nodes.Node) -> list[str]:
        """Return the texts that a path may be, as far as it is joined of constants and variables."""
        if isinstance(term, jinja2.nodes.Const):
            return [str(term.value)]
        if isinstance(term, jinja2.nodes.Name):
            return sorted(self.of_variable(term.name).plain)
        parts = [self._spellings(part) for part in term.iter_child_nodes()]
        if isinstance(term, jinja2.nodes.Concat | jinja2.nodes.Add):
            return ["".join(choice) for choice in islice(product(*parts), _MOST_SPELLINGS)]
        return [text for part in parts for text in part]

    @cached_property
    def _of_all_variables(self) -> set[str]:
        """A file for the lookup template may use any of them."""
        own = [value for name, value in self.variables.items() if name not in _READ_ANY_VARIABLE]
        encrypted = [scalar for scalar in scalars(own) if _shown.ciphertext(scalar)]
        return {text for scalar in encrypted for text in self._results(scalar) if len(text) >= _SHORTEST}

    def _results(self, value: Any) -> set[str]:
        try:
            return set(map(str, scalars(self.evaluate(value))))
        except AnsibleError:  # then no task has used it either
            return set()


def written_to_files(variables: Mapping[str, Any], arguments: Mapping[str, Any], templar: Any) -> list[str]:
    """Return the encrypted texts that a task ``manifest_tree`` could write."""
    places = (".", *variables.get("ansible_search_path", ()))
    folders = [Path(place, below) for place in places for below in ("", "files", "templates")]

    def evaluate(value: Any) -> Any:
        return templar.template(value)

    tracer = Tracer(
        variables,
        evaluate,
        lambda word: any(_normalisation.is_encrypted(folder / word) for folder in folders),
    )
    found = {str(each) for each in scalars(arguments.get("charts")) if _shown.ciphertext(each)}
    return sorted(found.union(*(tracer.of_variable(name).encrypted for name in _WRITTEN)))


def scalars(value: Any) -> Iterator[Any]:
    """Yield the texts and numbers inside a value."""
    if isinstance(value, Mapping | list | tuple):
        for inner in value.values() if isinstance(value, Mapping) else value:
            yield from scalars(inner)
    elif value is not None and not isinstance(value, bool):
        yield value


def _parsed(template: str) -> jinja2.nodes.Template:
    """As in Ansible, a backslash in a string is no escape."""
    return jinja2.Environment(autoescape=True).parse(template.replace("\\", "\\\\"))


def _constants(template: str) -> set[str]:
    tree = _parsed(template)
    attributes = {node.attr for node in tree.find_all(jinja2.nodes.Getattr)}
    return attributes | {str(node.value) for node in tree.find_all(jinja2.nodes.Const)}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether variables have the same values in every run, as long as their files are unchanged."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from typing import Any

import jinja2
from jinja2 import nodes

# These read nothing but their arguments. Others may read files or chance, as `expanduser` and `random` do, or call one
# that does, as `map` can.
_FILTERS = (
    *("basename", "bool", "combine", "d", "default", "dirname", "first", "flatten", "format", "from_json", "from_yaml"),
    *("hash", "int", "join", "last", "length", "list", "lower", "mandatory", "max", "min", "regex_replace", "replace"),
    *("sort", "split", "string", "ternary", "to_json", "trim", "truncate", "unique", "upper"),
)
_TESTS = ("defined", "undefined", "none", "string", "mapping", "eq", "ne", "in", "match", "search")
_ELSEWHERE = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends)


class _Varies(Exception):
    """The value may differ in the next run."""


def are_constant(names: Iterable[str], variables: Mapping[str, Any]) -> bool:
    """``variables``: all of a task, with their templates not yet evaluated. Any doubt gives False."""
    left, seen = set(names), set[str]()
    try:
        while left:
            seen.add(name := left.pop())
            left |= set(_used(variables.get(name))) - seen
    except (_Varies, jinja2.TemplateError, RecursionError):
        return False
    return True


def _used(value: object) -> Iterator[str]:
    """Yield the variables that a value uses."""
    if isinstance(value, dict | list | tuple):
        for item in value.items() if isinstance(value, dict) else value:
            yield from _used(item)
    elif isinstance(value, str) and not value.startswith("#jinja2:"):  # that line can change the syntax
        if "{" in value:
            template = jinja2.Environment(autoescape=True).parse(str(value))
            if not all(map(_is_pure, template.find_all(nodes.Node))):
                raise _Varies
            yield from (each.name for each in template.find_all(nodes.Name))
    elif not isinstance(value, int | float | date | None):  # such as hostvars, or an encrypted text
        raise _Varies


def _is_pure(node: nodes.Node) -> bool:
    if isinstance(node, nodes.Filter):
        name = node.name.removeprefix("ansible.builtin.")
        # The real place of the inventory is part of a note's digest.
        return name in _FILTERS or (name == "realpath" and node.node == nodes.Name("inventory_dir", "load"))
    if isinstance(node, nodes.Test):
        return node.name.removeprefix("ansible.builtin.") in _TESTS
    if isinstance(node, nodes.Call):
        return isinstance(node.node, nodes.Getattr)  # a method of a text or a list, but no lookup
    return not isinstance(node, _ELSEWHERE)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read YAML within the limits of ``_base/limits``, which also apply after aliases are expanded."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Limit, Unreadable, check_size, read_json, size_text, too_deep_text
from yaml.constructor import ConstructorError, SafeConstructor

TAG = "tag:yaml.org,2002:"
NOT_A_VALUE = (ValueError, LookupError, AttributeError, ArithmeticError)  # PyYAML raises these for ``!!bool maybe`` or the 30th of February


class Refused(Exception):
    """The text exceeds a limit. ``mark`` is the position (counted from 0), ``hint`` the correction."""

    def __init__(self, mark: yaml.error.Mark | None, message: str, hint: str = "") -> None:
        super().__init__(message)
        self.mark, self.message, self.hint = mark, message, hint


@dataclass
class _Node:
    """A list or mapping. ``values`` and ``size`` are the totals before it; at its end, they become its own costs, which each alias adds again."""

    mark: yaml.error.Mark
    values: int
    size: int
    height: int = 1  # its own level and the levels below it
    complete: bool = False


class Counter:
    """Counts a parser's events and raises ``Refused`` as soon as a limit is exceeded. An alias counts as much as the value that it repeats."""

    def __init__(self, limit: Limit) -> None:
        self._limit, self._values, self._size = limit, 0, 0
        self._above: list[_Node] = []
        self._anchors: dict[str, _Node] = {}
        self._expanded = ""

    def see(self, event: Any) -> None:
        kind = type(event)
        if kind is yaml.ScalarEvent:
            if event.anchor:
                self._anchors[event.anchor] = _Node(event.start_mark, 1, len(event.value) + 1, 0, True)
            self.add(event.start_mark, 1, len(event.value) + 1)
        elif kind is yaml.MappingStartEvent or kind is yaml.SequenceStartEvent:
            self._begin(event)
        elif kind is yaml.MappingEndEvent or kind is yaml.SequenceEndEvent:
            self._end()
        elif kind is yaml.AliasEvent and event.anchor in self._anchors:
            self._repeat(event, self._anchors[event.anchor])
        elif kind is yaml.DocumentStartEvent:
            self._anchors.clear()

    def _begin(self, event: Any) -> None:
        node = _Node(event.start_mark, self._values, self._size)
        if event.anchor:
            self._anchors[event.anchor] = node
        self._above.append(node)
        self._reach(event, 0)
        self.add(event.start_mark, 1, 1)

    def _end(self) -> None:
        node = self._above.pop()
        node.values, node.size, node.complete = self._values - node.values, self._size - node.size, True
        if self._above:
            self._above[-1].height = max(self._above[-1].height, node.height + 1)

    def _repeat(self, event: Any, node: _Node) -> None:
        if not node.complete:
            raise Refused(node.mark, "an anchor contains itself")
        self._expanded = " after its aliases are expanded"
        self._reach(event, node.height)
        self.add(event.start_mark, node.values, node.size)

    def _reach(self, event: Any, height: int) -> None:
        if len(self._above) + height > self._limit.depth:
            raise Refused(event.start_mark, too_deep_text(self._limit), "flatten it")
        if self._above:
            self._above[-1].height = max(self._above[-1].height, height + 1)

    def add(self, mark: yaml.error.Mark, values: int, size: int) -> None:
        self._values += values
        self._size += size
        if self._values > self._limit.values:
            raise Refused(mark, f"has more than {self._limit.values} values{self._expanded}", self._limit.advice)
        if self._size > self._limit.size:
            raise Refused(mark, f"is larger than {size_text(self._limit.size)}{self._expanded}", self._limit.advice)


_FASTEST: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_DUMPER: Any = getattr(yaml, "CSafeDumper", yaml.SafeDumper)  # the dumper in Python needs ten seconds per megabyte


class _Loader(_FASTEST):  # type: ignore[misc]
    """Reports the position of values that PyYAML can't convert."""


def _checked(construct: Callable[[Any, Any], Any]) -> Callable[[Any, Any], Any]:
    def checked(loader: Any, node: Any) -> Any:
        try:
            return construct(loader, node)
        except NOT_A_VALUE:
            raise ConstructorError(None, None, f"this is not a valid {node.tag.rpartition(':')[2]}; quote it if it is text", node.start_mark) from None

    return checked


for _name in ("bool", "int", "float", "timestamp"):
    _Loader.add_constructor(TAG + _name, _checked(getattr(SafeConstructor, f"construct_yaml_{_name}")))


def read_all(text: str | bytes, where: str, limit: Limit) -> list[Any]:
    """Parse the documents of a YAML stream. Raise ``Unreadable``, which quotes no line of the text."""
    check_size(text, where, limit)
    if text.lstrip()[:1] in ("{", b"{"):  # YAML refuses the tabs of JSON, and reads 1e-05 as a text
        with suppress(Unreadable):
            return [read_json(text, where, limit)]
    try:
        counter = Counter(limit)
        for event in yaml.parse(text, Loader=_Loader):  # check limits first: PyYAML's composer in C crashes the process if the nesting is too deep
            counter.see(event)
        return list(yaml.load_all(text, Loader=_Loader))
    except Refused as error:
        raise Unreadable(f"{where}{_at(error.mark)}: {error.message}" + (f"; {error.hint}" if error.hint else "")) from None
    except yaml.MarkedYAMLError as error:
        raise Unreadable(f"{where} is not valid YAML{_at(error.problem_mark)}: {error.problem or error.context}") from None
    except (yaml.YAMLError, UnicodeDecodeError) as error:
        raise Unreadable(f"{where} is not valid YAML: {getattr(error, 'reason', type(error).__name__)}") from None


def read_one(text: str | bytes, where: str, limit: Limit) -> Any:
    """Parse a YAML text with a single document. Return None if it is empty."""
    found = read_all(text, where, limit)
    if len(found) > 1:
        raise Unreadable(f"{where} contains {len(found)} YAML documents; one is expected")
    return found[0] if found else None


class _Readable(_DUMPER):  # type: ignore[misc]
    """Writes a text of several lines as such, unless it has characters that a terminal might obey."""

    def text(self, data: str) -> Any:
        return self.represent_scalar("tag:yaml.org,2002:str", data, style="|" if "\n" in data else None)


_Readable.add_representer(str, _Readable.text)


def text_of(value: Any) -> str:
    """Format a value as YAML for a diff: sorted, in block style, with long lines."""
    return str(yaml.dump(value, Dumper=_Readable, sort_keys=True, default_flow_style=False, width=160))


# Other versions of YAML than PyYAML's read these as truth values or numbers.
_AMBIGUOUS = re.compile(r"y|n|[-+.]*[0-9][0-9a-fox_.:+-]*", re.IGNORECASE)


class _Portable(_DUMPER):  # type: ignore[misc]
    """Quotes each text that any version of YAML could read as another value: for PyYAML 1e3 is a text, for Kubernetes a number."""

    def ignore_aliases(self, _data: Any) -> bool:
        return True

    def text(self, data: str) -> Any:
        return self.represent_scalar("tag:yaml.org,2002:str", data, style="|" if "\n" in data else '"' if _AMBIGUOUS.fullmatch(data) else None)


_Portable.add_representer(str, _Portable.text)


def portable(value: Any) -> str:
    """Format a value as YAML for other programs and for people: sorted, in block style, with readable texts of several lines."""
    return str(yaml.dump(value, Dumper=_Portable, sort_keys=True, default_flow_style=False, allow_unicode=True, width=160))


def _at(mark: yaml.error.Mark | None) -> str:
    return f", line {mark.line + 1}" if mark else ""

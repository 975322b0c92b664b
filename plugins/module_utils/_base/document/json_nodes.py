# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert JSON into the nodes of PyYAML, which have positions. YAML itself refuses tabs, and reads ``1e-05`` as a text.

Source: RFC 8259.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Limit, Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import TAG, Counter, Refused

_TOKEN = re.compile(r'"(?:[^"\\]+|\\.)*+"|[][{}]|[^][{},:\s]+')
_KINDS = {str: "str", bool: "bool", int: "int", float: "float", type(None): "null"}
_Token = tuple[str, yaml.Mark, yaml.Mark]


def fault(text: str, limit: Limit) -> Refused | None:
    """Return the reason why a text is not JSON, or None."""
    try:
        read_json(text, "it", limit)
    except Unreadable as error:
        cause = error.__context__
        if not isinstance(cause, json.JSONDecodeError):
            return Refused(None, error.message.removeprefix("it "))
        return Refused(yaml.Mark("", cause.pos, cause.lineno - 1, cause.colno - 1, None, 0), f"is not JSON: {cause.msg.removesuffix(' at')}")
    return None


def compose(text: str, limit: Limit) -> yaml.Node:
    """Convert a text that has no ``fault``. Raise ``Refused`` if it exceeds the limit."""
    tokens = _tokens(text)
    return _node(next(tokens), tokens, Counter(limit))


def _tokens(text: str) -> Iterator[_Token]:
    start = 0
    for number, line in enumerate(text.split("\n")):
        for found in _TOKEN.finditer(line):
            first, last = (yaml.Mark("", start + column, number, column, None, 0) for column in found.span())
            yield found[0], first, last
        start += len(line) + 1


def _node(token: _Token, rest: Iterator[_Token], counter: Counter) -> yaml.Node:
    word, start, end = token
    counter.add(start, 1, 0)
    if word not in ("[", "{"):
        if word in ("NaN", "Infinity", "-Infinity"):  # Python's parser accepts them
            raise Refused(start, f"is not JSON: {word} is no number there", "write a number, or a text in quotes")
        value = read_json(word, "it")
        return yaml.ScalarNode(TAG + _KINDS[type(value)], value if isinstance(value, str) else word, start, end, '"')  # no word is in doubt
    items = []
    while (token := next(rest))[0] not in ("]", "}"):
        items.append(_node(token, rest, counter))
    if word == "[":
        return yaml.SequenceNode(f"{TAG}seq", items, start, token[2])
    return yaml.MappingNode(f"{TAG}map", list(zip(items[::2], items[1::2], strict=True)), start, token[2])

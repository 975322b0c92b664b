# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read TOML, with the line of each key. No error quotes a value."""

from __future__ import annotations

import re
import tomllib
from collections import Counter
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word
from ansible_collections.slipway.platform.plugins.module_utils._base.document import invisible
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, check_depth

_STEP = r"""[\w-]+|"[^"\n]*"|'[^'\n]*'"""
_KEY = rf"(?:{_STEP})(?:[ \t]*\.[ \t]*(?:{_STEP}))*"
_START = re.compile(rf"\s*(?:(?P<brackets>\[\[?)\s*(?P<table>{_KEY})\s*\]|(?P<key>{_KEY})\s*=)")
_LONG_KEY = re.compile(rf"(?m)(?:^|[{{,])[ \t\[]*+(?:(?>{_STEP})[ \t]*+\.[ \t]*+){{100}}")
"""The parser's time grows with the square of a key's parts."""
_POSITION = re.compile(r" \(at (?:line (\d+), column (\d+)|end of document)\)\Z")


def words_of(text: str, file: str) -> Any:
    """Each key and single value becomes a ``Word``."""
    text = re.sub(r"(?m)^\ufeff+|\x1a\s*\Z", "", text)  # left by joining files, and by old editors
    data = _parsed(text, file)
    check_depth(data, file, APPLICATION)
    lines = _lines(text)

    def words(value: Any, path: KeyPath, line: int) -> Any:
        if isinstance(value, list):
            return [words(item, (*path, index), lines.get((*path, index), line)) for index, item in enumerate(value)]
        if isinstance(value, dict):
            at = {key: lines.get((*path, key), line) for key in value}
            return {Word(key, f"{file}:{at[key]}"): words(item, (*path, key), at[key]) for key, item in value.items()}
        return Word(str(value).lower() if isinstance(value, bool) else str(value), f"{file}:{line}")

    return words(data, (), 1)


def _parsed(text: str, file: str) -> dict[str, Any]:
    too_much = InvalidInput(f"{file} is nested too deeply, or has too many or too long values; {APPLICATION.advice}")
    if _LONG_KEY.search(text) or len(re.findall(r"[=,\[]", text)) > APPLICATION.values or re.search(r"0x\w{999}", text):
        raise too_much
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        lines, position = text.split("\n"), _POSITION.search(str(error))
        line, column = (int(position[1]), int(position[2])) if position and position[1] else (len(lines), 1)
        hint = invisible.advice(lines, line) or "write `KEY = VALUE` once for each key, and texts in straight quotes"
        raise refuse([Problem(file, line, column, "", f"is not TOML: {_POSITION.sub('', str(error))}", hint)]) from None
    except (RecursionError, ValueError):
        raise too_much from None


def _lines(text: str) -> dict[KeyPath, int]:
    """Return the first line of each table, and of each key that begins a line."""
    lines: dict[KeyPath, int] = {}
    lengths: Counter[KeyPath] = Counter()  # of the arrays of tables
    table: KeyPath = ()
    for number, line in enumerate(text.split("\n"), 1):
        if not (start := _START.match(line)):
            continue
        path = table if start["key"] else ()
        steps = re.findall(_STEP, start["key"] or start["table"])
        for count, step in enumerate(steps, 1):
            path = (*path, step.strip("\"'"))
            lines.setdefault(path, number)
            if start["brackets"] == "[[" and count == len(steps):
                lengths[path] += 1
            if lengths[path]:
                path = (*path, lengths[path] - 1)
                lines.setdefault(path, number)
        table = table if start["key"] else path
    return lines

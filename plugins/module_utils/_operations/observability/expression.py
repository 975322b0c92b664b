# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from an expression what is visible without an engine: its metrics, and brackets and quotes that do not match."""

from __future__ import annotations

import re

_PAIRS = {")": "(", "]": "[", "}": "{"}
_CLOSING = {opening: closing for closing, opening in _PAIRS.items()}
# Texts in quotes (only backticks take a backslash as it is), comments, and brackets.
_TOKEN = re.compile(r"""(?P<text>"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`)|(?P<comment>\#[^\n]*)|(?P<quote>["'`])|(?P<bracket>[()\[\]{}])""", re.DOTALL)
_NO_METRIC = re.compile(r"\{[^}]*\}|\[[^]]*\]|\b(?:by|on|without|ignoring|group_left|group_right)\s*\([^)]*\)|\w+\s*\(|\b(?:and|or|unless|bool)\b")


def metrics(expression: str) -> set[str]:
    """Return the names of the metrics in one of the platform's expressions."""
    bare = _TOKEN.sub(lambda token: token["bracket"] or " ", expression)
    return set(re.findall(r"(?<![\w.])[a-zA-Z_:][\w:]*", _NO_METRIC.sub(" ", re.sub(r"\w+ (?=by|without)", "", bare))))


def fault(expression: str) -> str:
    """Return the first mistake in words, or ""."""
    if not expression.strip():
        return "is empty"
    open_brackets: list[str] = []
    for token in _TOKEN.finditer(expression):
        if quote := token["quote"]:
            return f"the quote `{quote}` is not closed" if quote != "`" else "a backtick is not closed"
        bracket = token["bracket"]
        if bracket in _CLOSING:
            open_brackets.append(bracket)
        elif bracket:
            if not open_brackets:
                return f"`{bracket}` closes nothing"
            opening = open_brackets.pop()
            if opening != _PAIRS[bracket]:
                return f"`{opening}` is closed by `{bracket}`, not by `{_CLOSING[opening]}`"
    return f"`{open_brackets[-1]}` is not closed" if open_brackets else ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain the usual slips in the syntax of YAML and JSON: those that stop the parser, and those that it reads as something else."""

from __future__ import annotations

import re
from dataclasses import dataclass

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document import invisible
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Code

NO_COMMENTS = "remove the comment: JSON has none"
BACKSLASH = "write a text with backslashes in single quotes"
BRACES = "write a text that begins with `{` or `[` in quotes"
_TYPOGRAPHIC = 'write straight quotes (") instead of typographic ones'
_CURLY = "\u201c\u201d\u201e\u2018\u2019"
_CONFLICT = re.compile(r"^<{7} ", re.MULTILINE)
_REACH = 50  # lines between a slip and the place where the parser notices it


def yaml_advice(text: str, error: yaml.MarkedYAMLError) -> str:
    """Return what to write instead, or "" if the cause is unknown."""
    lines, last = text.splitlines(), error.problem_mark
    if last is None:
        return ""
    line, said = lines[last.line] if last.line < len(lines) else "", f"{error.context} {error.problem}"
    if "\t" in line[: last.column + 1]:
        return "write spaces instead of the tab" if line[: last.column].strip() else "indent with spaces, not with tabs"
    if found := _characters(text, _previous(lines, min((error.context_mark or last).line, last.line)), last.line):
        return found
    if line.startswith("```"):
        return "remove the lines with ```, which belong to Markdown"
    if "escape" in said:
        return BACKSLASH
    if line[last.column : last.column + 1] == "{" and line[: last.column].endswith("$"):
        return "write a text with `${...}` in quotes inside `[...]` and `{...}`"
    if "mapping values are not allowed" in said:
        return "check the indentation and the space after each colon, here and in the line above; write a text that contains `: ` in quotes"
    if re.search("alias|anchor|tag|block scalar|cannot start any token", said):
        return "write a text that begins with one of * & ! | > % @ ` in quotes"
    return "check the indentation" if "<block" in said else ""


def json_advice(text: str, mark: yaml.error.Mark | None) -> str:
    """Return what to write instead, or "" if the cause is unknown."""
    if mark is None:
        return ""
    before, after = text[: mark.index].rstrip(), text[mark.index :]
    if after.startswith(("//", "/*")):
        return NO_COMMENTS
    if (before.endswith(",") and after.startswith(("}", "]"))) or re.match(r",\s*[]}]", after):
        return "remove the comma before the closing bracket"
    return _characters(text, mark.line, mark.line) or ("write texts in double quotes" if after.startswith("'") else "")


def _previous(lines: list[str], number: int) -> int:
    """Return the number of the line where a text without quotes may begin that runs on into this line."""
    above = range(min(number, len(lines)) - 1, max(number - _REACH, -1), -1)
    return next((each for each in above if re.search(r"^[^#]*:(?: |\Z)", lines[each])), max(number - _REACH, 0))


def _characters(text: str, first: int, last: int) -> str:
    """Name a character that is the likely cause, in these lines (counted from 0). The nearest one comes first."""
    lines = text.splitlines()
    if conflict := _CONFLICT.search(text):
        return f"resolve the conflict of git in line {text.count(chr(10), 0, conflict.start()) + 1}"
    for number in range(min(last, len(lines) - 1), first - 1, -1):
        if not lines[number].lstrip(" ").startswith("#") and (found := invisible.advice(lines, number + 1)):
            return found
    return _TYPOGRAPHIC if last < len(lines) and set(_CURLY) & set(lines[last]) else ""


@dataclass(frozen=True)
class Doubt:
    """``below``: the number of lines below the start of the text."""

    below: int
    message: str
    hint: str
    code: Code | None = None


def doubt(written: str, style: str | None, key: bool) -> Doubt | None:
    """Return a warning about a key or text as it is written. ``style``: its quote, ``|``, ``>`` or None."""
    block = style in ("|", ">")
    for below, line in enumerate((written[1:-1] if style and not block else written).split("\n")):
        # A block is the content of a file, or prose. Only its indentation is ours to judge.
        if found := invisible.stray(line.lstrip(" ")[:1] if block else line, prose=not key):
            hint = f"{found}, or write it as an escape in double quotes"
            return Doubt(below, "contains an invisible character", hint)
        if style is None and below and line.lstrip().startswith("- "):
            hint = "indent it like the other items of its list"
            return Doubt(below, "YAML joins this line to the text above", hint, Code.JOINED_LINE)
    if style is None and written and written[0] in _CURLY and written[-1] in _CURLY:
        return Doubt(0, "the typographic quotes are a part of the text", _TYPOGRAPHIC)
    return None

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the statements in a migration that the old version of a service may not survive. Pure functions for the SQL of PostgreSQL and MariaDB.

The text is the whole output of a migration tool, with its log lines. So statements are searched for, and not parsed one after the other.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

_WORD = r"""(?:"[^"\n]+"|`[^`\n]+`|[\w$]+)"""
_NAME = rf"{_WORD}(?:\.{_WORD})*"
_IF = r"(?:if (?:not )?exists )?"
_LOG_LINE = r"^\[?(?:INFO|DEBUG|WARNING|WARN)\b[^;\n]*$"
# A text ends with its line, so that an apostrophe in a log line hides no statement. MariaDB runs comments that begin with an exclamation mark.
_NO_CODE = re.compile(rf"{_LOG_LINE}|--[^\n]*|/\*(?!!)(?:(?!/\*).)*?\*/|'[^'\n]*'", re.DOTALL | re.MULTILINE)
_HOW = "(?:(?:or replace|materialized|unlogged|temporary|temp|foreign|online|ignore) )*"
_STATEMENT = re.compile(rf"\b(create|drop|alter|rename) {_HOW}(table|view|schema|type) ")
_OTHER = r"(?!(?:constraint|index|key|primary|foreign|unique|check|partition|fulltext|spatial|exclude|to|as)\b)"
_COLUMN = rf"(?:column |{_OTHER})(?!column ){_IF}({_WORD})"
_ADDED = re.compile(rf"add {_COLUMN} (.*)")
_FILLED = re.compile(r"\b(?:default(?! null\b)|generated|auto_increment|(?:small|big)?serial)\b")
_NO_DEFAULT = "loses its default"
_ACTIONS = (
    (re.compile(rf"drop {_COLUMN}"), "is dropped"),
    (re.compile(rf"rename {_COLUMN} to "), "is renamed"),
    (re.compile(rf"(?:change|modify) {_COLUMN}"), "gets another definition"),
    (re.compile(rf"alter {_COLUMN} (?:set data )?type "), "gets another type"),
    (re.compile(rf"alter {_COLUMN} set not null"), "becomes required"),
    (re.compile(rf"alter {_COLUMN} drop default"), _NO_DEFAULT),
)
_RENAMED = re.compile(rf"(?:rename (?:to |as )?|set schema ){_NAME}")


@dataclass(frozen=True)
class Change:
    """``name``: a table or ``table.column``, in lower case, without its schema."""

    name: str
    text: str


def breaking(output: str) -> list[Change]:
    """Return the changes to tables, views, columns and types that existed before the migration."""
    found: list[Change] = []
    created: set[str] = set()
    harmless: set[Change] = set()
    for verb, kind, rest in _statements(output):
        names = [_plain(name[1]) for part in _parts(rest) if (name := re.match(rf"{_IF}(?:only )?({_NAME})", part))]
        if not names:
            continue
        if verb == "create":
            if kind == "view":  # dropping a view and creating it again is the only way to change some
                found = [each for each in found if each.name != names[0]]
            if not rest.startswith("if not exists "):  # otherwise it may be an old one
                created.add(names[0])
        elif verb != "alter":
            found += [Change(name, "is dropped" if verb == "drop" else "is renamed") for name in names if name not in created]
        elif names[0] not in created:
            for action in _parts(re.sub(rf"{_IF}(?:only )?{_NAME}", "", rest, count=1)):
                found += [each for each in _changes(names[0], action) if each not in harmless]
                harmless |= _harmless_later(names[0], action)
    return list(dict.fromkeys(found))


def _statements(output: str) -> Iterator[tuple[str, str, str]]:
    """Yield the verb, the kind of object and the rest of each statement about the schema."""
    code = " ".join(_NO_CODE.sub(lambda found: "''" if found[0].startswith("'") else " ", output).lower().split())
    for text in code.split(";"):
        # "type" is a usual name for a column, and COLUMN may be left out.
        starts = list(_STATEMENT.finditer(text))
        starts = [each for number, each in enumerate(starts) if each[2] != "type" or number == 0 or starts[number - 1][0] != "alter table "]
        for start, end in zip(starts, [*(each.start() for each in starts[1:]), len(text)], strict=False):
            yield start[1], start[2], text[start.end() : end]


def _parts(text: str) -> list[str]:
    """Split at the commas outside of parentheses."""
    parts, depth, start = [], 0, 0
    for sign in re.finditer("[(),]", text):
        depth += {"(": 1, ")": -1, ",": 0}[sign[0]]
        if sign[0] == "," and depth == 0:
            parts.append(text[start : sign.start()].strip())
            start = sign.end()
    return [*parts, text[start:].strip()]


def _changes(table: str, action: str) -> list[Change]:
    if _RENAMED.fullmatch(action):
        return [Change(table, "is renamed")]
    if action.startswith("rename value ''"):
        return [Change(table, "has a value renamed")]
    if added := _ADDED.match(action):
        return [Change(f"{table}.{_plain(added[1])}", "is required, but has no default")] if _required(added[2]) and not _FILLED.search(added[2]) else []
    return [Change(f"{table}.{_plain(column[1])}", text) for pattern, text in _ACTIONS if (column := pattern.match(action))]


def _harmless_later(table: str, action: str) -> set[Change]:
    """Django adds each column with a default, and drops that again. This hurts only if the column is required."""
    added = _ADDED.match(action)
    return {Change(f"{table}.{_plain(added[1])}", _NO_DEFAULT)} if added and not _required(added[2]) else set()


def _required(definition: str) -> bool:
    return bool(re.search(r"(?<!\bis )\bnot null\b|\bprimary key\b", definition))


def _plain(name: str) -> str:
    return str(re.findall(_WORD, name)[-1]).strip('"`')

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the syntax of compose's ``env_file``. Messages never quote a value.

Source: https://docs.docker.com/reference/compose-file/services/#env_file-format. Unlike compose, this never asks the
shell for a variable, because a release must not depend on the machine that makes it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem

_NOTHING = re.compile(r"(?:\s|#.*)*")
_NAME = re.compile(r"(?:export[ \t]+)?(?P<name>[\w.\[\]-]+)[ \t]*(?:(?P<bare>(?=#|\n|\Z))|[=:])", re.ASCII)
_VALUE = re.compile(r"""[ \t]*+(?:(?P<quote>["'])(?P<quoted>(?:\\[\s\S]|(?!(?P=quote))[^\\])*)(?P=quote)[ \t]*(?:#.*)?(?=\n|\Z)|(?!["']))""")
_TOKEN = re.compile(r"\\.|\$\$|\$(?P<short>[A-Za-z_]\w*)|\$\{(?P<name>[A-Za-z_]\w*)(?:\}|(?P<operator>:?[-+?]))|\$\{|.", re.ASCII | re.DOTALL)
_ESCAPES = {"a": "\a", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v", '"': '"', "\\": "\\", "$": "$"}
_DEEPEST = 20


@dataclass
class Read:
    """``files``: the variables that count, by file."""

    files: dict[str, dict[str, str]] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)
    warnings: list[Problem] = field(default_factory=list)

    @property
    def variables(self) -> dict[str, str]:
        return {name: value for each in self.files.values() for name, value in each.items()}


class Mistake(Exception):
    """Its arguments are a message and a hint."""


def secrets(text: str, file: str, is_secret: Callable[[str], bool]) -> Read:
    """Read a file whose values go to the secret store. Only the lines of secrets must be right; the others have a value if they can."""
    found, known = Read(), dict[str, str]()
    found.files[file] = {}
    for line, name, quote, written in lines(text, file, found):
        try:
            known[name] = expanded(quote, written, known, ())
        except Mistake as mistake:
            known.pop(name, None)
            found.problems += [Problem(file, line, 1, name, *mistake.args)] if is_secret(name) else []
        found.files[file][name] = known.get(name, "")
    return found


def written(variables: Mapping[str, str]) -> bytes:
    """Return a file with exactly these variables."""
    escapes = str.maketrans({character: f"\\{letter}" for letter, character in _ESCAPES.items()})
    return "".join(f'{name}="{value.translate(escapes)}"\n' for name, value in variables.items()).encode()


def lines(text: str, file: str, found: Read) -> Iterator[tuple[int, str, str, str]]:
    """Yield line, name, kind of quotes and value as written. Stop at the first mistake, after which a value could be taken for a name."""
    position, line, counted = 0, 1, 0
    while (skipped := _NOTHING.match(text, position)) and (position := skipped.end()) < len(text):
        line, counted = line + text.count("\n", counted, position), position
        start = _NAME.match(text, position)
        value = start and _VALUE.match(text, start.end())
        if not start or not value:
            problem = "its quotes are not closed, or text follows them" if start else "this line sets no variable"
            found.problems.append(Problem(file, line, 1, "", problem, 'write NAME=value, or NAME="value" for several lines'))
            return
        position = value.end() if value["quote"] else f"{text}\n".index("\n", start.end())
        if start["bare"] is not None:
            found.warnings.append(Problem(file, line, 1, "", "has no effect: compose would take this variable from your shell", "write NAME=value"))
        else:
            rest = text[start.end() : position].lstrip(" \t")
            yield line, start["name"], value["quote"] or "", value["quoted"] if value["quote"] else rest.partition(" #")[0].rstrip()


def expanded(quote: str, text: str, known: Mapping[str, str], replaced: Collection[str]) -> str:
    return text.replace("\\'", "'") if quote == "'" else _Expansion(_TOKEN.finditer(text), known, replaced, bool(quote)).text()


@dataclass(frozen=True)
class _Expansion:
    """Replace ``$NAME`` and ``${NAME}``, also with the shell's operators ``:-``, ``:+`` and ``:?``. ``escapes``: whether backslashes count."""

    tokens: Iterator[re.Match[str]]
    known: Mapping[str, str]
    replaced: Collection[str]
    escapes: bool

    def text(self, depth: int = 0, needed: bool = True) -> str:
        """Read to the end, or inside a reference to its closing brace. ``needed``: whether the result is used."""
        parts: list[str] = []
        for token in self.tokens:
            if depth and token[0] == "}":
                return "".join(parts)
            if token[0] == "${" or depth > _DEEPEST:
                break
            if token["short"] or token["name"]:
                parts.append(self._reference(token["short"] or token["name"], token["operator"] or "", depth, needed))
            elif token[0] == "$$":
                parts.append("$")
            else:
                parts.append(_ESCAPES.get(token[0][1:], token[0]) if self.escapes else token[0])
        else:
            if not depth:
                return "".join(parts)
        raise Mistake("has a `${` that names no variable or is not closed", "write `$$` for a dollar sign. Placeholders of Score belong in score.yaml")

    def _reference(self, name: str, operator: str, depth: int, needed: bool) -> str:
        if needed and name in self.replaced:
            raise Mistake(f"uses {name}, which score.yaml sets", "set both there")
        is_set = bool(self.known.get(name)) if operator.startswith(":") else name in self.known
        other = self.text(depth + 1, needed and (is_set if operator.endswith("+") else not is_set and operator.endswith("-"))) if operator else ""
        if operator.endswith("+"):
            return other if is_set else ""
        if needed and not is_set and not operator.endswith("-"):
            raise Mistake("uses a variable that no earlier line sets", "set it, give it a default as in ${NAME:-value}, or write `$$` for a dollar sign")
        return self.known[name] if is_set else other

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
    """``files``: the variables that count, by file. ``doubts``: secrets that may get another value than was meant."""

    files: dict[str, dict[str, str]] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)
    warnings: list[Problem] = field(default_factory=list)
    doubts: list[Problem] = field(default_factory=list)

    @property
    def variables(self) -> dict[str, str]:
        return {name: value for each in self.files.values() for name, value in each.items()}


class Mistake(Exception):
    """Its arguments are a message and a hint."""


def secrets(text: str, file: str, is_secret: Callable[[str], bool]) -> Read:
    """Read a file whose values go to the secret store. Only the lines of secrets must be right; the others have a value if they can."""
    found, known = Read(), dict[str, str]()
    found.files[file] = {}
    places, doubts = dict[str, int](), dict[str, list[Problem]]()
    for line, name, quote, written in lines(text, file, found):
        if is_secret(name):
            doubts[name] = [Problem(file, line, 1, name, *each) for each in _doubts(quote, written)]
            if name in places:
                twice = f"is also set in line {places[name]}, and this later value counts"
                found.doubts.append(Problem(file, line, 1, name, twice, "keep one of the lines"))
            places[name] = line
        try:
            known[name] = expanded(quote, written, known, ())
        except Mistake as mistake:
            known.pop(name, None)
            found.problems += [Problem(file, line, 1, name, *mistake.args)] if is_secret(name) else []
        found.files[file][name] = known.get(name, "")
    found.doubts = sorted([*found.doubts, *(each for own in doubts.values() for each in own)])
    return found


def _doubts(quote: str, text: str) -> Iterator[tuple[str, str]]:
    """Yield a message and a hint for each rule that may surprise, since nobody sees a stored secret."""
    tokens = [] if quote == "'" else list(_TOKEN.finditer(text))
    literal = "to keep the text as it is written, put the value into single quotes"
    if any(each[0] == "$$" for each in tokens):
        yield "two dollar signs in a row become one", literal
    if any(each["short"] or each["name"] for each in tokens):
        yield "a dollar sign and the name after it are replaced as a variable", literal
    # People write the other escapes on purpose: for line ends, as in a key, and for the characters of the syntax.
    if quote and any(re.fullmatch(r"\\[abftv]", each[0]) for each in tokens):
        yield "a backslash and the letter after it become a control character", literal
    if not quote and re.search(r"(?<!\S)#", text):
        advice = "write a space between the value and its comment, or put the value into single quotes"
        yield "text that looks like a comment becomes part of the value", advice


def written(variables: Mapping[str, str]) -> bytes:
    """Return a file with exactly these variables."""
    escapes = str.maketrans({character: f"\\{letter}" for letter, character in _ESCAPES.items()})
    return "".join(f'{name}="{value.translate(escapes)}"\n' for name, value in variables.items()).encode()


def lines(text: str, file: str, found: Read) -> Iterator[tuple[int, str, str, str]]:
    """Yield line, name, kind of quotes and value as written. Stop at the first mistake, after which a value could be taken for a name."""
    given = text.replace("\r\n", "\n")
    text = given.replace("\r", "\n")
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
        elif value["quote"]:
            # Between quotes, CR is a character of the value, unless it is what ends lines here.
            source = given if "\n" in (given[position : position + 1] or given) else text
            yield line, start["name"], value["quote"], source[value.start("quoted") : value.end("quoted")]
        else:
            yield line, start["name"], "", text[start.end() : position].lstrip(" \t").partition(" #")[0].rstrip()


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

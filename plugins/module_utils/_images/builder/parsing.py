# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a Containerfile: its instructions, its stages, and the variables and the folder that each instruction has.

A base image brings variables and a folder of its own, which the file does not tell. Values that depend on them are
None.
Source: https://docs.docker.com/reference/dockerfile/ ("Format", "Environment replacement", "Scope", "Here-Documents").
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base import platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

Variables = Mapping[str, str | None]

HEREDOC = re.compile(r"(?<!\S)\d*<<(-?)(['\"]?)([^\s'\"<>|&;()]+)\2(?=\s|\Z)")
EXPANDING = ("ADD", "COPY", "ENV", "EXPOSE", "LABEL", "STOPSIGNAL", "USER", "VOLUME", "WORKDIR")
"""Instructions of a stage in which the builder replaces variables."""
_ESCAPE = re.compile(r"#\s*escape\s*=\s*(\S)\s*\Z", re.IGNORECASE)
_DIRECTIVE = re.compile(r"#\s*\w+\s*=")
_INSTRUCTION = re.compile(r"\s*([A-Za-z]+)\s+(.*)", re.DOTALL)
_WORD = re.compile(r"""(?:"(?:[^"\\]|\\.)*+"|'[^']*+'|\\.|\S)++""")
_FLAGS = re.compile(rf"(?:--{_WORD.pattern}\s*)*")
_VARIABLE = re.compile(r"\$(\w+)|\$\{(\w+)(?::([-+])([^${}]*))?\}")
_ARCHITECTURE = platforms.architecture()
PLATFORM = {
    f"{side}{name}": value
    for side in ("BUILD", "TARGET")
    for name, value in {"OS": "linux", "ARCH": _ARCHITECTURE, "PLATFORM": f"linux/{_ARCHITECTURE}", "VARIANT": ""}.items()
}
"""The arguments that every build has."""


@dataclass
class Instruction:
    """A logical line: it may continue on further lines.

    ``line`` counts from 1. Comments and empty lines have no ``word``.
    ``rest`` follows the word as it is written, and ``joined`` is the same on one line; ``lead`` precedes that.
    ``heredocs``: name, whether it is quoted, and content.
    ``variables`` and ``workdir`` apply when the instruction begins; ``arguments`` are the words of ARG that declared
    variables, by name.
    """

    line: int
    raw: str
    word: str = ""
    rest: str = ""
    joined: str = ""
    lead: str = ""
    heredocs: list[tuple[str, bool, str]] = field(default_factory=list)
    variables: Variables = field(default_factory=dict)
    arguments: Mapping[str, str] = field(default_factory=dict)
    workdir: str | None = None

    @property
    def flag_text(self) -> str:
        """The flags with the blanks after each."""
        found = _FLAGS.match(self.joined)
        return found[0] if found else ""

    @property
    def flags(self) -> list[str]:
        return words(self.flag_text)

    @property
    def command(self) -> str:
        """All that follows the flags."""
        return self.joined[len(self.flag_text) :]

    @property
    def operands(self) -> list[str]:
        return as_list(self.command) or words(self.command)

    @property
    def mounts(self) -> list[dict[str, str]]:
        return [mount_options(flag) for flag in self.flags if flag.startswith("--mount=")]

    @property
    def origins(self) -> list[str]:
        """The stages and images from which it copies or mounts."""
        copied = [flag.removeprefix("--from=") for flag in self.flags if flag.startswith("--from=")]
        mounted = [each["from"] for each in self.mounts if "from" in each]
        return [expand(name, self.variables) or name for name in (*copied, *mounted)]


@dataclass
class Stage:
    """``instructions`` begin with FROM.

    ``parent``: the stage that is its base. The other fields are those of an instruction after the last.
    """

    number: int
    name: str
    base: str
    parent: Stage | None
    instructions: list[Instruction]
    variables: Variables
    arguments: Mapping[str, str]
    workdir: str | None


@dataclass(frozen=True)
class File:
    """``head``: all before the first FROM."""

    head: list[Instruction]
    stages: list[Stage]

    def stage(self, name: str, before: int | None = None) -> Stage | None:
        """Return the stage with this name or number, among the first ones."""
        named = {key: each for each in self.stages[:before] for key in (each.name.lower(), str(each.number)) if key}
        return named.get(name.lower())

    def origin(self, target: str) -> str:
        """Return the image on which this stage stands, or the last."""
        stage = self.stage(target) if target else next(reversed(self.stages), None)
        while stage and stage.parent:
            stage = stage.parent
        return stage.base if stage else ""

    def needed(self, target: str) -> list[Stage]:
        """Return the stages that a build runs for this one, or for the last."""
        waiting = [self.stage(target)] if target else [*self.stages[-1:]]
        found: dict[int, Stage] = {}
        while waiting:
            if (stage := waiting.pop()) and stage.number not in found:
                found[stage.number] = stage
                origins = [name for each in stage.instructions for name in each.origins]
                waiting += [stage.parent, *(self.stage(name, stage.number) for name in origins)]
                if "$" in stage.base:  # it may mean any of them
                    waiting += self.stages[: stage.number]
        return [found[number] for number in sorted(found)]


def parse(text: str, name: str, given: Mapping[str, str]) -> File:
    """``given``: the arguments of the build. Raise ``InvalidInput`` for a heredoc without an end."""
    file = File([], [])
    outer: dict[str, str | None] = {name: given.get(name, value) for name, value in PLATFORM.items()}
    for each in instructions(text, name):
        if each.word == "FROM":
            each.variables = outer
            file.stages.append(_begin(each, file))
        elif file.stages:
            _apply(each, file.stages[-1], outer, given)
        else:
            file.head.append(each)
            for word in words(each.joined) if each.word == "ARG" else ():
                outer = outer | _declared(word, outer, outer, given)
    return file


def _begin(each: Instruction, file: File) -> Stage:
    written, *rest = each.operands or [""]
    base = expand(written, each.variables) or written
    parent = None if base.isdigit() else file.stage(base)
    known = (parent.variables, parent.arguments, parent.workdir) if parent else ({}, {}, "/" if base == "scratch" else None)
    return Stage(len(file.stages), rest[-1] if rest else "", base, parent, [each], *known)


def _apply(each: Instruction, stage: Stage, outer: Variables, given: Mapping[str, str]) -> None:
    each.variables, each.arguments, each.workdir = stage.variables, stage.arguments, stage.workdir
    stage.instructions.append(each)
    if each.word == "ARG":
        for word in words(each.joined):
            stage.variables = {**stage.variables, **_declared(word, stage.variables, outer, given)}
            stage.arguments = {**stage.arguments, word.partition("=")[0]: word}
    elif each.word == "ENV" and (found := words(each.joined)):
        pairs = [word.partition("=")[::2] for word in found] if "=" in found[0] else [(found[0], " ".join(found[1:]))]
        stage.variables = {**stage.variables, **{name: expand(value, each.variables) for name, value in pairs}}
    elif each.word == "WORKDIR":
        path = expand(each.joined, each.variables)
        known = path is not None and (path.startswith("/") or stage.workdir is not None)
        stage.workdir = posixpath.normpath(posixpath.join(stage.workdir or "/", path or "")) if known else None


def _declared(word: str, variables: Variables, outer: Variables, given: Mapping[str, str]) -> dict[str, str | None]:
    name, has_default, default = word.partition("=")
    if name in given:
        return {name: str(given[name])}
    return {name: expand(default, variables) if has_default else outer.get(name, variables.get(name, ""))}


def expand(word: str, variables: Variables) -> str | None:
    """Return a word with its values and without quotes; None if a value is unknown, or the word is less plain."""

    def value(match: re.Match[str]) -> str:
        found = variables.get(match[1] or match[2])
        if found is None:
            return "$"
        return {"-": found or match[4], "+": found and match[4]}.get(match[3], found)

    text = _VARIABLE.sub(value, word)
    return None if re.search(r"[$\\']", text) else text.replace('"', "")


def references(text: str) -> Iterator[tuple[int, str]]:
    """Return the position and the name of each variable.

    Between single quotes and after a backslash, a $ means none.
    """
    quote = ""
    for match in re.finditer(r"""\\.|["']|\$\{?(\w+)""", text):
        if match[1] and quote != "'":
            yield match.start(), match[1]
        elif match[0] in ('"', "'") and quote in ("", match[0]):
            quote = "" if quote else match[0]


def words(text: str) -> list[str]:
    """Split at the blanks outside of quotes. The words keep their quotes."""
    return _WORD.findall(text)


def as_list(text: str) -> list[str]:
    """Return the words of the JSON form; none if the text has the other form."""
    try:
        value = read_json(text, "the instruction") if text.startswith("[") else None
    except ValueError:
        value = None
    return value if isinstance(value, list) and all(isinstance(word, str) for word in value) else []


def mount_options(flag: str) -> dict[str, str]:
    """Return the options of ``--mount=``, each under its first name in Docker's reference.

    An option without a value has an empty one.
    """
    names = {"dst": "target", "destination": "target", "src": "source"}
    pairs = (part.partition("=") for part in re.sub("[\"']", "", flag.removeprefix("--mount=")).split(",") if part)
    return {names.get(key, key): value for key, _, value in pairs}


def instructions(text: str, name: str) -> Iterator[Instruction]:
    """Split the text. Raise ``InvalidInput`` for a heredoc without an end."""
    lines = re.findall(r"[^\n]*\n|[^\n]+", text.removeprefix("\ufeff"))
    escape = _escape(lines)
    at = 0
    while at < len(lines):
        start = at
        at += 1
        if _is_empty(lines[start]):
            yield Instruction(start + 1, lines[start])
            continue
        # Neither a comment nor an empty line ends an instruction that continues.
        while at < len(lines) and (lines[at - 1].rstrip().endswith(escape) or _is_empty(lines[at - 1])):
            at += 1
        each = _instruction(start + 1, lines[start:at], escape)
        for strip, quote, mark in HEREDOC.findall(each.joined) if each.word in ("RUN", "COPY", "ADD") else []:
            own = [line.lstrip("\t") if strip else line for line in lines[at:]]
            length = next((number for number, line in enumerate(own) if line.rstrip("\r\n") == mark), None)
            if length is None:
                raise InvalidInput(f"{name}:{start + 1}: the heredoc {mark} has no end: write {mark} alone on a line")
            each.heredocs.append((mark, bool(quote), "".join(own[:length])))
            at += length + 1
        yield each


def _instruction(number: int, lines: Sequence[str], escape: str) -> Instruction:
    raw = "".join(lines)
    parts = (line.rstrip()[:-1] if line.rstrip().endswith(escape) else line for line in lines if not _is_empty(line))
    whole = "".join(parts).strip()
    word, written = whole.split(maxsplit=1)[:1] or [""], _INSTRUCTION.match(raw)
    joined = whole[len(word[0]) :].lstrip()
    return Instruction(
        number,
        raw,
        word[0].upper(),
        written[2].rstrip() if written else joined,
        joined,
        whole.removesuffix(joined),
    )


def _is_empty(line: str) -> bool:
    return not line.strip() or line.lstrip().startswith("#")


def _escape(lines: list[str]) -> str:
    """Return the character that continues a line. Only a directive at the start of the file changes it."""
    for line in lines:
        if match := _ESCAPE.fullmatch(line.strip()):
            return match[1]
        if not _DIRECTIVE.match(line):
            break
    return "\\"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate a Containerfile for buildah 1.28, the version of Debian 12, which lacks some of what Docker's builder knows.

Heredocs become commands and files, and ``COPY --link`` loses its flag, which only changes how layers are cached. A file without them stays as it is.
Source: https://docs.docker.com/reference/dockerfile/ ("Here-Documents", "COPY --link", "SHELL", "escape").
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import takewhile

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

FILES = "slipway-heredocs"
"""Name of the build context with the files of heredocs."""
_ESCAPE = re.compile(r"#\s*escape\s*=\s*(\S)\s*\Z", re.IGNORECASE)
_DIRECTIVE = re.compile(r"#\s*\w+\s*=")
_INSTRUCTION = re.compile(r"\s*([A-Za-z]+)\s+(.*)", re.DOTALL)
_HEREDOC = re.compile(r"(?<!\S)\d*<<(-?)(['\"]?)([^\s'\"<>|&;()]+)\2(?=\s|\Z)")
_FLAGS = re.compile(r"(?:--\S+\s+)*")
_FROM = re.compile(r"(\S+)(?:\s+AS\s+(\S+))?", re.IGNORECASE)
_VARIABLE = re.compile(r"\$(\w+)|\$\{(\w+)\}")
_SETTINGS = ("", "CMD", "ENTRYPOINT", "ENV", "EXPOSE", "LABEL", "STOPSIGNAL", "USER", "WORKDIR")
"""Instructions that depend on nothing but their text and their stage. The empty word is that of comments."""


@dataclass(frozen=True)
class Translated:
    """``instructions``: the text of each, with its line in the file. ``files``: contents by path, for the build context ``FILES``.

    ``shell``: whether SHELL is used, which only builds in Docker's format respect.
    """

    instructions: tuple[tuple[int, str], ...]
    files: dict[str, str] = field(default_factory=dict)
    shell: bool = False

    @property
    def text(self) -> str:
        return "".join(text for _, text in self.instructions)

    def line_of(self, step: str) -> int:
        """Return the line of the instruction that buildah reports as a step; 0 if it is not found."""
        wanted = " ".join(step.split()).casefold()
        for line, text in self.instructions:
            begin = " ".join(text.partition("\n")[0].rstrip("\\` \r").split()).casefold()
            if begin and wanted.startswith(begin):
                return line
        return 0


@dataclass(frozen=True)
class Foundation:
    """The stage on which an image is built, if its ``inputs`` and the stages in ``sources`` decide all of it.

    Only the ``base`` can add more, with ONBUILD. ``before`` and ``after`` are the rest of the file.
    """

    name: str
    base: str
    text: str
    sources: tuple[str, ...]
    before: str
    after: str

    def inputs(self, arguments: Mapping[str, str]) -> dict[str, str]:
        """Return the base, the text, and the values that it can use: some, such as HTTP_PROXY, need no ARG."""
        head = takewhile(lambda each: each.word != "FROM", _instructions(self.before, ""))
        used = {f"argument {name}": ascii(value) for name, value in arguments.items() if name in self.text}
        return {"base": self.base, "text": ascii("".join(each.raw for each in head) + self.text), **used}

    def replaced_by(self, image: str) -> str:
        """Return the whole file, with a finished image in place of this stage."""
        return f"{self.before}FROM {image} AS {self.name}\n{self.after}"


@dataclass
class _Instruction:
    """A logical line: it may continue on further lines. ``line`` counts from 1. ``heredocs``: name, whether the name is quoted, and content."""

    line: int
    raw: str
    word: str = ""
    rest: str = ""
    heredocs: list[tuple[str, bool, str]] = field(default_factory=list)


def translate(text: str, name: str) -> Translated:
    """Return the text for buildah. Raise ``InvalidInput`` with file and line for a heredoc that has no equivalent."""
    files: dict[str, str] = {}
    shell = ["/bin/sh", "-c"]
    found = []
    uses_shell = False
    for each in _instructions(text, name):
        if each.word == "FROM":
            shell = ["/bin/sh", "-c"]
        elif each.word == "SHELL":
            shell, uses_shell = _shell(each, name), True
        if each.word == "RUN" and each.heredocs:
            found.append((each.line, _run(each, shell)))
        elif each.word in ("COPY", "ADD"):
            found.append((each.line, _copy(each, files, name)))
        else:
            found.append((each.line, each.raw))
    return Translated(tuple(found), files, uses_shell)


def foundation(text: str, target: str, arguments: Mapping[str, str]) -> Foundation | None:
    """Return the stage from which ``target``, or the last stage, starts, if it only copies from earlier stages onto a base with a digest.

    ``text`` is translated. Return None for all that is less plain: such a stage is built each time.
    """
    found = list(_instructions(text, ""))
    starts = [at for at, each in enumerate(found) if each.word == "FROM"]
    bases, names = _stages([found[at].rest for at in starts])
    if not names or (target and target not in names):
        return None
    last = names.index(target) if target else len(names) - 1
    if bases[last] not in names[:last]:
        return None
    number = names.index(bases[last])
    begin, end, base = starts[number], starts[number + 1], bases[number]
    if variable := _VARIABLE.fullmatch(base):
        base = arguments.get(variable[1] or variable[2], "")
    sources = [_copied_from(each) for each in found[begin + 1 : end] if each.word not in _SETTINGS]
    if "@sha256:" not in base or not sources or not all(source and source in names[:number] for source in sources):
        return None
    before, own, after = ("".join(each.raw for each in part) for part in (found[:begin], found[begin:end], found[end:]))
    return Foundation(names[number], base, own, tuple(dict.fromkeys(sources)), before, after)


def _stages(heads: list[str]) -> tuple[list[str], list[str]]:
    """Return the base and the name of each stage; nothing if a FROM has flags, or two stages share a name."""
    matches = [match for head in heads if (match := _FROM.fullmatch(head))]
    named = [match[2].lower() for match in matches if match[2]]
    if len(matches) != len(heads) or len(set(named)) != len(named):
        return [], []
    return [match[1] for match in matches], [match[2] or "" for match in matches]


def _copied_from(each: _Instruction) -> str:
    match = re.match(r"(?:--\S+\s+)*--from=(\S+)", each.rest) if each.word == "COPY" else None
    return match[1] if match else ""


def _instructions(text: str, name: str) -> Iterator[_Instruction]:
    lines = text.splitlines(keepends=True)
    escape = _escape(lines)
    at = 0
    while at < len(lines):
        start = at
        at += 1
        if not lines[start].strip() or lines[start].lstrip().startswith("#"):
            yield _Instruction(start + 1, lines[start])
            continue
        while lines[at - 1].rstrip().endswith(escape) and at < len(lines):
            at += 1
            while at < len(lines) and lines[at - 1].lstrip().startswith("#"):  # a comment inside does not end the instruction
                at += 1
        raw = "".join(lines[start:at])
        match = _INSTRUCTION.match(raw)
        each = _Instruction(start + 1, raw, match[1].upper() if match else "", match[2].rstrip() if match else "")
        for strip, quote, mark in _HEREDOC.findall(each.rest) if each.word in ("RUN", "COPY", "ADD") else []:
            end = next((number for number in range(at, len(lines)) if (lines[number].lstrip("\t") if strip else lines[number]).rstrip("\r\n") == mark), None)
            if end is None:
                raise InvalidInput(f"{name}:{start + 1}: the heredoc {mark} has no end: write {mark} alone on a line")
            body = "".join(line.lstrip("\t") if strip else line for line in lines[at:end])
            each.heredocs.append((mark, bool(quote), body))
            at = end + 1
        yield each


def _escape(lines: list[str]) -> str:
    """Return the character that continues a line. Only a directive at the start of the file changes it."""
    for line in lines:
        if match := _ESCAPE.fullmatch(line.strip()):
            return match[1]
        if not _DIRECTIVE.match(line):
            break
    return "\\"


def _shell(each: _Instruction, name: str) -> list[str]:
    try:
        value = read_json(each.rest, name)
    except ValueError:
        value = None
    if not isinstance(value, list) or not value or not all(isinstance(word, str) for word in value):
        raise InvalidInput(f'{name}:{each.line}: SHELL takes a list of texts, such as ["/bin/bash", "-c"]')
    return value


def _run(each: _Instruction, shell: list[str]) -> str:
    """Convert a RUN with heredocs to one that passes the whole script as an argument."""
    flags = _FLAGS.match(each.rest)
    assert flags is not None
    command = each.rest[flags.end() :]
    if _HEREDOC.fullmatch(command.strip()):
        script = each.heredocs[0][2]
        if script.startswith("#!"):  # the script names its own program
            script = f"cat > /tmp/heredoc <<'SLIPWAY-END'\n{script}SLIPWAY-END\nchmod 0700 /tmp/heredoc && /tmp/heredoc && rm /tmp/heredoc\n"
    else:
        script = command + "\n" + "".join(f"{body}{mark}\n" for mark, _, body in each.heredocs)
    return f"RUN {flags[0]}{json.dumps([*shell, script])}\n"


def _copy(each: _Instruction, files: dict[str, str], name: str) -> str:
    """Convert heredocs to files of their own build context, and leave out ``--link``."""
    raw = re.sub(r"(?<=\s)--link(=\S+)?\s+", "", each.raw, count=1)
    if not each.heredocs:
        return raw
    rest = _HEREDOC.sub(" ", re.sub(r"--link(=\S+)?\s+", "", each.rest)).split()
    flags, targets = [word for word in rest if word.startswith("--")], [word for word in rest if not word.startswith("--")]
    if len(targets) != 1:
        raise InvalidInput(f"{name}:{each.line}: buildah 1.28 can't copy heredocs together with other files; write them in instructions of their own")
    sources = []
    for mark, quoted, body in each.heredocs:
        if "$" in body and not quoted:
            hint = f"write <<'{mark}' if it is meant literally, or create the file with RUN"
            raise InvalidInput(f"{name}:{each.line}: buildah 1.28 does not replace the variables in the heredoc {mark}; {hint}")
        sources.append(f"{each.line}/{mark}")
        files[sources[-1]] = body
    return f"{each.word} --from={FILES} {' '.join([*flags, *sources, *targets])}\n"

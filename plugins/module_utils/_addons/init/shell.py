# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide a script of the shell into its simple commands, those of all branches and substitutions included."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

_TOKEN = re.compile(
    r"""(?P<gap>[ \t\r]+|\\\r?\n|\#[^\n]*)|(?P<heredoc><<(?!<)-?[ \t]*\\?["']?(?P<end>\w+)["']?)"""
    r"""|(?P<redirection>[0-9&]?(?:>>|>\|?|<<<|<)&?(?!\())|(?P<function>\([ \t]*\))|(?P<arithmetic>\(\([^()`]*\)\))"""
    r"""|(?P<end_of_case>;;&?|;&)|(?P<separator>&&|\|\||[;&|\n()])""",
)
_PLAIN = re.compile(r"""\$\(\([^()`]*\)\)|\$\{[^{}`(]*\}|[^\s;&|()<>'"`\\$]+|\$(?!\()""")
_OPENS = ("if", "while", "until", "for", "case", "{")
_CLOSES = ("fi", "done", "esac", "}")
_KEYWORDS = (*_OPENS, *_CLOSES, "then", "else", "elif", "do", "!", "function")
_TESTS_THE_ARGUMENT = re.compile(r"(?:el)?if \[\[? (?:\$1|\$\{1(?::-)?\}) ==? ([\w./-]+) \]\]?")
_CHANGES_ARGUMENTS = re.compile(r"(?<!\S)(?:shift|eval|source|\.|set(?!(?: [-+][a-z]*o \w+| [-+][a-z]+)*\Z))(?!\S)")
_DEEPEST = 20
SUBSTITUTED = "$(...)"


class Unreadable(Exception):
    """A quote or bracket is not closed, or the script is nested too deeply."""


@dataclass
class Command:
    """``words``: without quotes; variables stay as they are written. ``writes``: the targets of its redirections.

    ``text``: as it is written. ``is_nested``: it stands in a branch, loop, function or substitution.
    ``only_for``: it runs only if the script's first argument is this word; "" if it may run with any.
    """

    line: int
    is_nested: bool
    words: list[str] = field(default_factory=list)
    writes: list[str] = field(default_factory=list)
    text: str = ""
    only_for: str = ""


@dataclass
class Script:
    commands: list[Command] = field(default_factory=list)
    functions: set[str] = field(default_factory=set)

    def commands_for(self, arguments: Sequence[str]) -> list[Command]:
        """Leave out the branches for another first argument, if that is known and nothing can change it."""
        may_change = self.functions or any(_CHANGES_ARGUMENTS.search(" ".join(each.words)) for each in self.commands)
        if may_change or not arguments or not re.fullmatch(r"[\w./-]+", arguments[0]):
            return self.commands
        return [command for command in self.commands if command.only_for in ("", arguments[0])]


def read(text: str) -> Script:
    """Raise ``Unreadable``."""
    reader = _Reader(text, Script())
    reader.commands("")
    return reader.script


@dataclass
class _Reader:
    text: str
    script: Script
    at: int = 0
    depth: int = 0
    _heredocs: list[str] = field(default_factory=list)
    _counted: tuple[int, int] = (0, 1)
    _blocks: list[str] = field(default_factory=list)  # for each open block, the first argument that its branch needs
    _tested: str = ""  # the word with which the last command, as a whole condition, compared that argument

    def commands(self, closer: str) -> None:
        """Read up to ``closer``, or to the end."""
        self.depth += 1
        if self.depth > _DEEPEST:
            raise Unreadable
        is_pattern = False
        while self.at < len(self.text):
            command, separator = self._command(closer)
            if is_pattern and command.words[:1] != ["esac"] and not (separator == closer == "`"):
                is_pattern = separator != ")"
                continue
            is_pattern = self._add(command, separator) or separator.startswith((";;", ";&"))
            if separator == "(" and not is_pattern:
                self.commands(")")
            elif closer and separator == closer and "case" not in command.words[:1]:
                self.depth -= 1
                return
        if closer:
            raise Unreadable

    def _add(self, command: Command, separator: str) -> bool:
        """Keep a command without the keywords before it. Return whether a pattern of `case` follows."""
        words, tested = command.words, self._tested
        test = _TESTS_THE_ARGUMENT.fullmatch(" ".join(words))
        self._tested = test[1] if test and separator in (";", "\n") else ""
        while words and words[0] in _KEYWORDS:
            keyword, words = words[0], words[1:]
            self._enter(keyword, tested)
            tested = ""
            if keyword in ("for", "case"):
                return keyword == "case" and separator != ")"
            if keyword == "function":
                self.script.functions.update(words[:1])
                words = words[1:]
        # A substitution is read before the keywords of its line, so its branch is not known.
        command.only_for = "" if self.depth > 1 else next(filter(None, self._blocks), "")
        command.is_nested |= bool(self._blocks)
        command.words = words
        if words or command.writes:
            self.script.commands.append(command)
        return False

    def _enter(self, keyword: str, tested: str) -> None:
        if keyword in _OPENS:
            self._blocks.append("")
        elif keyword in _CLOSES:
            del self._blocks[-1:]
        elif keyword in ("then", "else", "elif") and self._blocks:
            self._blocks[-1] = tested if keyword == "then" else ""

    def _command(self, closer: str) -> tuple[Command, str]:
        """Return the next command, and the separator after it."""
        position, line = self._counted
        self._counted = (self.at, line + self.text.count("\n", position, self.at))
        command, separator = Command(self._counted[1], self.depth > 1), ""
        start = end = self.at
        while self.at < len(self.text) and not separator:
            if closer == "`" and self.text[self.at] == "`":
                self.at, separator = self.at + 1, "`"
            elif token := _TOKEN.match(self.text, self.at):
                self.at = token.end()
                separator = self._token(token, command, closer)
            else:
                command.words.append(self._word(closer))
                end = self.at
        command.text = self.text[start:end].strip()
        if separator == "\n":
            self._skip_heredocs()
        return command, separator

    def _token(self, token: re.Match[str], command: Command, closer: str) -> str:
        if token["heredoc"]:
            self._heredocs.append(token["end"])
        elif token["redirection"]:
            while self.text[self.at : self.at + 1] in (" ", "\t"):
                self.at += 1
            target = self._word(closer)
            is_a_descriptor = token[0].endswith("&") and re.fullmatch(r"[0-9]+-?|-", target)
            command.writes += [target] if ">" in token[0] and not is_a_descriptor else []
        elif token["function"]:
            self.script.functions.update(command.words[-1:])
            command.words = []
        is_in_a_test = "[[" in command.words[:4] and command.words[-1] != "]]" and token[0] != "\n"
        return "" if is_in_a_test else token["separator"] or token["end_of_case"] or ""

    def _skip_heredocs(self) -> None:
        """The text is the input of its command. The shell itself runs only the substitutions in it."""
        for end in self._heredocs:
            last = re.compile(rf"(?m)^[ \t]*{end}\r?(?=\n|\Z)").search(self.text, self.at)
            if not last or "$(" in self.text[self.at : last.start()]:
                raise Unreadable
            self.at = last.end()
        self._heredocs = []

    def _word(self, closer: str) -> str:
        start, word = self.at, "".join(self._pieces(closer))
        if self.at == start:
            raise Unreadable
        return word

    def _pieces(self, closer: str) -> Iterator[str]:
        is_quoted = False
        while self.at < len(self.text):
            letter = self.text[self.at]
            if plain := _PLAIN.match(self.text, self.at):
                self.at = plain.end()
                yield plain[0]
            elif self.text.startswith(("$(", "<(", ">("), self.at) or (letter == "`" and closer != "`"):
                self.at += 1 if letter == "`" else 2
                self.commands("`" if letter == "`" else ")")
                yield SUBSTITUTED
            elif letter == '"':
                self.at, is_quoted = self.at + 1, not is_quoted
            elif letter == "\\" or is_quoted:
                self.at += 2 if letter == "\\" else 1
                yield self.text[self.at - 1 : self.at].replace("\n", " " if letter != "\\" else "")
            elif letter == "'" and (end := self.text.find("'", self.at + 1)) > 0:
                yield self.text[self.at + 1 : end]
                self.at = end + 1
            else:
                break
        if is_quoted:
            raise Unreadable

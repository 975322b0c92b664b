# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Split the SQL of a dump as psql does (manual, section 4.1: lexical structure), with little of it in memory.

No protection depends on this: psql refuses its own commands, and the server all that the role may not do.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB

Kind = Literal["space", "comment", "command", "statement", "more"]

_WORD = rb"A-Za-z_\x80-\xff"
_OPENS = re.compile(rb"""[;'"]|--|/\*|(?<![%b0-9$])(?:[Ee]'|\$(?:[%b][%b0-9]*)?\$)""" % (_WORD, _WORD, _WORD))
_INSIDE = {b"e'": re.compile(rb"\\.|''|'", re.DOTALL), b"/*": re.compile(rb"/\*|\*/"), b"--": re.compile(rb"\n")}
_COPY = re.compile(rb"\s*COPY\b.*\bFROM\s+stdin\b", re.IGNORECASE | re.DOTALL)


@dataclass(frozen=True)
class Part:
    """A part of the script, with the line of its start. ``more`` continues the last statement: its rows, or the rest of a very long one."""

    kind: Kind
    text: bytes
    line: int


class _Quotes:
    """The quotes and comments that are open."""

    def __init__(self) -> None:
        self.open: list[bytes] = []

    def end(self, text: bytes, at: int) -> int:
        """Return the position after the semicolon that ends the statement, or 0 if it goes on."""
        while found := self._next().search(text, at):
            token, at = found[0], found.end()
            if not self.open and token == b";":
                return at
            if not self.open or token == b"/*":
                self.open.append(b"e'" if token == b"E'" else token)
            elif token != b"''" and not token.startswith(b"\\"):
                self.open.pop()
        return 0

    def _next(self) -> re.Pattern[bytes]:
        return _INSIDE.get(self.open[-1]) or re.compile(re.escape(self.open[-1])) if self.open else _OPENS


class Script:
    """Iterate over the parts. Together they are the script, byte for byte. Raise ``InvalidInput`` if it ends inside one."""

    def __init__(self, lines: Iterator[bytes]) -> None:
        self._lines, self._rest, self._line = lines, b"", 1

    def __iter__(self) -> Iterator[Part]:
        while text := self._take():
            start = text.lstrip()
            if not start:
                yield self._part("space", text)
            elif start.startswith((b"--", b"\\")):
                yield self._part("comment" if start.startswith(b"--") else "command", text)
            else:
                yield from self._statement(text)

    def _take(self) -> bytes:
        text, self._rest = self._rest or next(self._lines, b""), b""
        return text

    def _part(self, kind: Kind, text: bytes) -> Part:
        part = Part(kind, text, self._line)
        if b"\0" in text:  # psql would drop the rest of the line without a word
            raise InvalidInput(f"the dump is damaged: it has a zero byte after line {part.line}")
        self._line += text.count(b"\n")
        return part

    def _statement(self, text: bytes) -> Iterator[Part]:
        quotes, held, first = _Quotes(), bytearray(), self._line
        kind: Kind = "statement"
        while not (end := quotes.end(text, 0)):
            held += text
            if len(held) >= MIB:
                yield self._part(kind, bytes(held))
                kind, held = "more", bytearray()
            if not (text := self._take()):
                raise InvalidInput(f"the dump is cut off: the statement in line {first} has no end")
        whole, self._rest = bytes(held) + text[:end], text[end:]
        yield self._part(kind, whole)
        if kind == "statement" and _COPY.match(whole):
            yield from self._rows(first)

    def _rows(self, first: int) -> Iterator[Part]:
        held = bytearray(last := self._take())
        for text in self._lines:
            held += text
            if text in (b"\\.\n", b"\\.\r\n", b"\\.") and last.endswith(b"\n"):
                yield self._part("more", bytes(held))
                return
            if len(held) >= MIB:
                yield self._part("more", bytes(held))
                held.clear()
            last = text
        raise InvalidInput(f"the dump is cut off: the rows of the COPY in line {first} have no end")

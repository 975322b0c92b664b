# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Split the SQL of a dump as psql does, with little of it in memory.

No protection depends on this: psql refuses its own commands, and the server all that the role may not do.
"""

from __future__ import annotations

import re
from collections.abc import Generator, Iterator
from dataclasses import dataclass, replace
from typing import Literal

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.lexer import AHEAD, Lexer

Kind = Literal["space", "comment", "command", "statement", "more"]


def rule(pattern: str) -> re.Pattern[bytes]:
    """Compile a pattern for the ``code`` of a statement, in which a space stands for any white space."""
    return re.compile(pattern.replace(" ", r"\s+").encode(), re.IGNORECASE | re.DOTALL)


_SPACE = re.compile(rb"\s+")
_COPY = rule(r"COPY\b.*\bFROM STD(?:IN|OUT)\b")
_NO_SQL = re.compile(rb"\s*(?:--[^\r\n]*\s*)?")
_END_OF_ROWS = re.compile(rb"\n\\\.\r?\n")
_COMMAND = re.compile(rb"""\\([A-Za-z]*)((?:[^\\'"]|'(?:[^'\\]|\\.)*'|"[^"]*")*)""")
_MODES = "standard_conforming_strings|client_encoding"
_SETS = rule(rf"""SET (?:SESSION )?(?:"?({_MODES})"?\s*(?:=|TO\b)|NAMES\b)\s*E?['"]?([\w-]*)""")
_CONFIGURES = rule(rf"SELECT (?:pg_catalog\.)?set_config\s*\(\s*'({_MODES})'\s*,\s*'([\w-]*)'\s*,\s*false")
_RESETS = rule(rf"(?:RESET|DISCARD) (?:({_MODES})|ALL)\b()")
# In these encodings, the second byte of a character may look like a backslash or a semicolon.
_PAIRS = {
    re.compile(rb"s(?:hift)?jis(?:2004)?|mskanji|win(?:dows)?932"): re.compile(rb"[\x81-\x9f\xe0-\xfe][^\n]"),
    re.compile(rb"big5|gbk|uhc|gb18030|johab|win(?:dows)?9(?:36|49|50)"): re.compile(rb"[\x81-\xfe][^\n]"),
}
# A function or a rollback can change the mode unseen. We would then take a text for statements, and might edit it.
_GUARD = (
    b"DO $$BEGIN IF pg_catalog.current_setting('standard_conforming_strings') <> '%b' THEN RAISE "
    b"'the dump changes standard_conforming_strings in a hidden way; use a plain SET statement'; END IF; END$$; "
)


@dataclass(frozen=True)
class Fragment:
    """A part of the script, with the line of its start.

    ``code``: of a statement, see ``Lexer``; of a command, its name.
    ``more`` continues the last part: the rows of a COPY, or the rest of a very long statement or comment.
    ``space`` has nothing to adapt.
    """

    kind: Kind
    text: bytes
    line: int
    code: bytes = b""


class Script:
    """Iterate over the parts of a script in blocks of any size. Raise ``InvalidInput`` if it ends inside a part."""

    def __init__(self, blocks: Iterator[bytes]) -> None:
        self._blocks, self._ended = blocks, False
        self._raw = self._seen = b""  # the same bytes, but ``_seen`` hides the characters of ``_pairs``
        self._at, self._line, self._standard = 0, 1, True
        self._pairs: re.Pattern[bytes] | None = None

    def __iter__(self) -> Iterator[Fragment]:
        while start := self._ahead():
            if space := _SPACE.match(self._seen, self._at):
                yield self._part("space", space.end())
            elif start.startswith(b"\\"):
                yield from self._command()
            elif start.startswith((b"--", b"/*")):
                yield (yield from self._scanned("comment", start))
            else:
                yield from self._statement(start)

    def _ahead(self) -> bytes:
        while len(self._raw) - self._at < AHEAD and not self._ended:
            self._fill()
        return self._seen[self._at : self._at + 8]

    def _fill(self) -> None:
        """Read a block. The byte before the position stays, because it tells whether a word or a line begins."""
        if (block := next(self._blocks, None)) is None:
            self._ended, block = True, b"" if self._raw.endswith(b"\n") else b"\n"
        kept = max(self._at - 1, 0)
        self._raw, self._at = self._raw[kept:] + block, self._at - kept
        self._seen = self._pairs.sub(b"\xff\xff", self._seen[kept:] + block) if self._pairs else self._raw

    def _go_on_with(self, rest: bytes) -> None:
        self._raw, self._at = rest, 0
        self._seen = self._pairs.sub(b"\xff\xff", rest) if self._pairs else rest

    def _part(self, kind: Kind, end: int, code: bytes = b"") -> Fragment:
        part = Fragment(kind, self._raw[self._at : end], self._line, code)
        if b"\0" in part.text:  # psql would drop the rest of the line without a word
            line = part.line + part.text.count(b"\n", 0, part.text.index(b"\0"))
            raise InvalidInput(f"the dump is damaged: it has a zero byte in line {line}")
        self._at, self._line = end, self._line + part.text.count(b"\n")
        return part

    def _end_of_line(self) -> int:
        while (end := self._raw.find(b"\n", self._at)) < 0:
            if len(self._raw) - self._at > MIB:
                raise InvalidInput(f"line {self._line} of the dump goes on for too long after a COPY or a backslash")
            self._fill()
        return end

    def _command(self) -> Iterator[Fragment]:
        """A command ends with its line, or at the next backslash. Two backslashes lead back to SQL."""
        found = _COMMAND.match(self._seen, self._at, self._end_of_line())
        assert found
        back = self._seen.startswith(b"\\\\", found.end())
        name = found[1] or self._seen[self._at + 1 : self._at + 2]
        part = self._part("command", found.end() + 2 * back, name)
        if name == b"encoding" and (value := re.sub(rb"\W", b"", found[2])):
            yield from self._set(replace(part, kind="space", text=b"SET client_encoding = '%b';" % value), b"", value)
        else:
            yield part

    def _scanned(self, kind: Kind, start: bytes) -> Generator[Fragment, None, Fragment]:
        """Return the last part of a statement or comment. Yield earlier ones, if it is very long or needs a guard."""
        lexer, first, end = Lexer(start, self._standard), self._line, self._at
        while True:
            end = lexer.scan(self._seen, end, len(self._seen) - (0 if self._ended else AHEAD))
            if lexer.command:
                line = self._line + self._raw.count(b"\n", self._at, end)
                name = re.split(rb"\s", self._raw[end : end + 20])[0]
                raise refused(line, name, "end the statement with a semicolon")
            if lexer.done or end - self._at >= MIB:
                if kind == "statement" and (lexer.doubtful or not lexer.done):
                    yield Fragment("space", _GUARD % (b"on" if self._standard else b"off"), first)
                part = self._part(kind, end, bytes(lexer.code))
                if lexer.done:
                    return part
                yield part
                kind = "more"
                lexer.code.clear()
            if self._ended:
                what = "comment" if start.startswith(b"/*") else "statement"
                raise InvalidInput(f"the dump is cut off: the {what} in line {first} has no end")
            scanned = end - self._at
            self._fill()
            end = self._at + scanned

    def _statement(self, start: bytes) -> Iterator[Fragment]:
        part = yield from self._scanned("statement", start)
        if part.kind == "statement" and (mode := _mode(part)):
            yield from self._set(part, (mode[1] or b"").lower(), mode[2], mode.re is _RESETS and not mode[1])
            return
        yield part
        if part.kind == "statement" and _COPY.match(part.code):
            yield from self._rows(part.line)

    def _set(self, part: Fragment, name: bytes, value: bytes, both: bool = False) -> Iterator[Fragment]:
        """Follow a change of how text is read. psql would follow it only from the next line on, so a line ends here."""
        value, strings = re.sub(rb"[_-]", b"", value.lower()), name.startswith(b"s")
        before = self._standard, self._pairs
        if strings or both:
            self._standard = not re.fullmatch(rb"off?|f(?:a|al|als|alse)?|no?|0", value)
        if not strings:
            self._pairs = next((pairs for names, pairs in _PAIRS.items() if names.fullmatch(value)), None)
        yield part
        if before != (self._standard, self._pairs):
            self._go_on_with(self._raw[self._at :])
            if not self._ahead().startswith((b"\n", b"\r\n")):
                yield Fragment("space", b"\n", part.line)

    def _rows(self, first: int) -> Iterator[Fragment]:
        """The rows begin in the next line. SQL that follows the COPY in its own line runs after them."""
        rest = self._part("more", self._end_of_line()).text
        if _NO_SQL.fullmatch(rest):
            yield Fragment("more", rest, first)
        while not (end := _END_OF_ROWS.search(self._raw, self._at)):
            if self._ended:
                raise InvalidInput(f"the dump is cut off: the rows of the COPY in line {first} have no end")
            yield self._part("more", max(self._at, len(self._raw) - len(b"\n\\.\r")))
            self._fill()
        yield self._part("more", end.end())
        if not _NO_SQL.fullmatch(rest):
            self._go_on_with(rest + b"\n" + self._raw[self._at :])


def _mode(part: Fragment) -> re.Match[bytes] | None:
    """Match a statement that changes how text is read. The groups are the setting and its value."""
    if part.code[:3].upper() not in (b"SET", b"SEL", b"RES", b"DIS"):
        return None
    words = bytes(seen if seen == ord(" ") else byte for byte, seen in zip(part.text[:AHEAD], part.code, strict=False))
    return _SETS.match(words) or _CONFIGURES.match(words) or _RESETS.match(words)


def refused(line: int, name: bytes, step: str) -> InvalidInput:
    shown = re.sub(r"[^!-~]", "?", name[:20].decode(errors="replace"))
    return InvalidInput(f"line {line} of the dump has psql's command \\{shown}, and only SQL is loaded; {step}")

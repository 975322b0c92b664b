# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adapt the SQL of another server and owner to an empty database here, and tell a whole dump from a part of one."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.script import Part

_NAME = r'(?:"(?:[^"]|"")+"|[^\s".;]+)'


def _rule(pattern: str) -> re.Pattern[bytes]:
    """Compile a pattern for the start of a statement, in which a space stands for any white space."""
    return re.compile((r"\s*(?:" + pattern.replace(" ", r"\s+") + ")").encode(), re.IGNORECASE | re.DOTALL)


_OF_THE_SOURCE = {
    "owners": _rule(rf"ALTER .* OWNER TO {_NAME}\s*;\Z|(?:RE)?SET (?:SESSION AUTHORIZATION|ROLE)\b"),
    "privileges": _rule(r"(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES)\b"),
    "roles": _rule(r"(?:CREATE|ALTER|DROP|COMMENT ON) (?:ROLE|GROUP|USER(?! MAPPING))\b"),
    "database definitions": _rule(r"(?:CREATE|ALTER|DROP|COMMENT ON) DATABASE\b|UPDATE pg_catalog\.pg_database\b"),
    "tablespaces": _rule(r"(?:CREATE|ALTER|DROP|COMMENT ON) TABLESPACE\b|SET default_tablespace\s*=\s*(?!\s|'')"),
    "event triggers": _rule(r"(?:CREATE|ALTER|COMMENT ON) EVENT TRIGGER\b"),
    "publications and subscriptions": _rule(r"(?:CREATE|ALTER|COMMENT ON) (?:PUBLICATION|SUBSCRIPTION)\b"),
    "security labels": _rule(r"SECURITY LABEL\b"),
}
# Servers before 17 lack the setting. An extension brings its own comment, which only its owner may set.
_NEEDLESS = _rule(r"SET transaction_timeout\b|COMMENT ON EXTENSION\b|CREATE (?:OR REPLACE )?PROCEDURAL LANGUAGE plpgsql\b")
# pg_dump --clean begins with these, and they fail in an empty database.
_CLEANS = _rule(r"DROP\b|ALTER .* DROP\b|SELECT pg_catalog\.lo_unlink\b")
_CREATES = _rule(r"CREATE\b")
_SCHEMA = _rule(r"CREATE SCHEMA (?!\s|IF NOT EXISTS\b)")
_EXTENSION = _rule(rf"CREATE EXTENSION (?:IF NOT EXISTS )?({_NAME})(?: (?:WITH )?SCHEMA ({_NAME}))?")
_MARK = re.compile(rb"-- PostgreSQL database (?:cluster )?dump( complete)?\s*\Z")
_COMMAND = re.compile(rb"\s*\\([A-Za-z]+|.?)")


class Adapter:
    """``trusted``: the extensions that an owner may create. ``present``: the schema of each extension that the new database already has."""

    def __init__(self, trusted: Collection[str], present: Mapping[str, str]) -> None:
        self._trusted, self._present = trusted, present
        self.left_out: Counter[str] = Counter()
        self.lacking: list[str] = []
        self._marks: Counter[str] = Counter()
        self._created = self._moved_on = False

    @property
    def proven(self) -> bool:
        """Whether the dump had the comments with which pg_dump marks its start and its end."""
        return bool(self._marks)

    def adapted(self, parts: Iterable[Part]) -> Iterator[bytes]:
        """Yield the SQL to run. Every line keeps its number, so that psql's errors point into the dump."""
        kept = True
        for part in parts:
            text = part.text if kept or part.kind != "more" else b""
            if part.kind == "statement":
                kept = bool(text := self._statement(part))
            elif part.kind == "command":
                text = self._command(part)
            elif part.kind == "comment" and (mark := _MARK.match(part.text)):
                self._marks["end" if mark[1] else "start"] += 1
            yield text or b"\n" * part.text.count(b"\n")
        if self._marks["start"] != self._marks["end"]:
            lacks = "PostgreSQL database dump" + (" complete" if self._marks["start"] > self._marks["end"] else "")
            raise InvalidInput(f"the dump is cut off: it lacks the line `-- {lacks}`")
        if not (self.proven or self._created):
            raise InvalidInput("the file is no dump of a database: it creates nothing. To run SQL on the present data, use ./slipway ENVIRONMENT psql")

    def _command(self, part: Part) -> bytes:
        name = (_COMMAND.findall(part.text) or [b""])[0].decode(errors="replace")
        if name not in ("connect", "c", "encoding", "restrict", "unrestrict"):
            raise InvalidInput(f"line {part.line} of the dump has psql's command \\{name[:20]}, and only SQL is loaded; remove the line")
        self._moved_on |= self._created and name in ("connect", "c")
        return b""

    def _statement(self, part: Part) -> bytes:
        text = part.text
        if what := next((what for what, rule in _OF_THE_SOURCE.items() if rule.match(text)), ""):
            self.left_out[what] += 1
            return b""
        if _NEEDLESS.match(text) or (not self._created and _CLEANS.match(text)):
            return b""
        if extension := _EXTENSION.match(text):
            return self._extension(extension)
        if _CREATES.match(text):
            if self._moved_on:
                raise InvalidInput(f"the dump has a second database, in line {part.line}; dump a single one, with pg_dump")
            self._created = True
        schema = _SCHEMA.match(text)
        return schema[0] + b"IF NOT EXISTS " + text[schema.end() :] if schema else text

    def _extension(self, found: re.Match[bytes]) -> bytes:
        name, schema = _unquoted(found[1]), _unquoted(found[2] or b"")
        if name in self._present and schema in ("", self._present[name]):
            return b""
        if name in self._trusted:
            return (b"DROP EXTENSION %b; " % found[1] if name in self._present else b"") + found.string
        self.lacking.append(f"{name} in the schema {schema}" if name in self._present else name)
        return b""


def _unquoted(name: bytes) -> str:
    text = name.decode(errors="replace")
    return text[1:-1].replace('""', '"') if text.startswith('"') else text.lower()

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adapt the SQL of another server and owner to an empty database here, and tell a whole dump from a part of one."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.order import Order
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.script import Fragment, refused, rule

_NAME = r'(?:(?:U&)?"_*"|[\w$\x80-\xff]+)'
_THEN = r'(?:\s+|(?="))'  # a quoted name needs no space before it
_SET, _TO = r"(?:RE)?SET (?:LOCAL |SESSION )?", r"\s*(?:=|TO\b)\s*+"
_OF_THE_SOURCE = {
    "owners": rule(rf"{_SET}(?:SESSION(?: |_)AUTHORIZATION|ROLE)(?![\w.])|(?:REASSIGN|DROP) OWNED\b"),
    "privileges": rule(r"(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES)\b"),
    "roles": rule(r"(?:CREATE|ALTER|DROP|COMMENT ON) (?:ROLE|GROUP|USER(?! MAPPING (?:FOR|IF)\b))\b"),
    "database definitions": rule(r"(?:CREATE|ALTER|DROP|COMMENT ON) DATABASE\b|UPDATE pg_catalog\.pg_database\b"),
    "tablespaces": rule(rf"(?:CREATE|ALTER|DROP|COMMENT ON) TABLESPACE\b|{_SET}default_tablespace{_TO}(?!'')"),
    "event triggers": rule(r"(?:CREATE|ALTER|COMMENT ON) EVENT TRIGGER\b"),
    "publications and subscriptions": rule(r"(?:CREATE|ALTER|COMMENT ON) (?:PUBLICATION|SUBSCRIPTION)\b"),
    "security labels": rule(r"SECURITY LABEL\b"),
}
_ALTERS = rule(r"ALTER\b")
_OWNER = rule(rf"\bOWNER TO{_THEN}({_NAME})\s*(?=[,;])")
_RENAMES = rule(r"\b(?:RENAME (?:COLUMN |CONSTRAINT |ATTRIBUTE )?|SET )OWNER TO\b")
# Servers before 17 lack the setting. An extension brings its own comment, which only its owner may set.
_LANGUAGE = r"CREATE (?:OR REPLACE )?PROCEDURAL LANGUAGE plpgsql\b"
_NEEDLESS = rule(rf"SET transaction_timeout\b|COMMENT ON EXTENSION\b|{_LANGUAGE}")
# pg_dump --clean begins with these, and they fail in an empty database.
_CLEANS = rule(r"DROP\b|ALTER .* DROP\b|SELECT pg_catalog\.lo_unlink\b")
_CREATES = rule(r"CREATE\b|SELECT\b.*\bINTO\b")
_MAY_CREATE = rule(r"DO\b")
_SCHEMA = rule(
    rf"CREATE SCHEMA{_THEN}(?P<unless>IF NOT EXISTS{_THEN})?(?P<name>(?!AUTHORIZATION\b){_NAME})?\s*"
    rf"(?P<owned>AUTHORIZATION{_THEN}(?P<role>{_NAME}))?\s*(?P<end>;)?"
)
_EXTENSION = rule(rf"CREATE EXTENSION{_THEN}(?:IF NOT EXISTS{_THEN})?({_NAME})(?:.*?\bSCHEMA{_THEN}({_NAME}))?")
_ROUTINE = rule(r"CREATE (?:OR REPLACE )?(?:FUNCTION|PROCEDURE)\b")
_BEGIN = rule(r"(?<![\w$\x80-\xff])BEGIN(?![\w$\x80-\xff]| ATOMIC\b)")
_ON_AN_OBJECT = rule(r".* ON (?!\s|DATABASE\b).*;\Z")
_GRANTEE = rule(rf"\b(?:TO|FROM|FOR ROLE) ({_NAME})")
_MARK = re.compile(rb"-- PostgreSQL database (?:cluster )?dump( complete)?\s*\Z")
_PUBLIC_HAS_AN_OWNER = b"-- *not* creating schema, since initdb creates it"
_ON_PUBLIC = rule(r"(?:GRANT|REVOKE) \S+ ON SCHEMA public ")
_Edit = tuple[tuple[int, int], bytes]


class Adapter:
    """``trusted``: the extensions that an owner may create.

    ``present``: the schema of each extension that the new database already has.
    ``owner``: if the dump is of this very database, the role that owns it. Then ``privileges`` collects its grants.
    """

    def __init__(self, trusted: Collection[str], present: Mapping[str, str], order: Order, owner: str = "") -> None:
        self._trusted, self._present, self._order, self._owner = trusted, present, order, owner
        self.left_out: Counter[str] = Counter()
        self.lacking: list[str] = []
        self.privileges: list[bytes] = []
        self._marks: Counter[str] = Counter()
        self._created = self._moved_on = self._owns_public = False
        self._empty = True

    @property
    def proven(self) -> bool:
        """Whether the dump had the comments with which pg_dump marks its start and its end."""
        return bool(self._marks)

    def adapted(self, parts: Iterable[Fragment]) -> Iterator[bytes]:
        """Yield the SQL to run. Every line keeps its number, so that psql's errors point into the dump."""
        kept = True
        for part in parts:
            text = part.text if kept or part.kind != "more" else b""
            if part.kind == "statement":
                text = self._statement(part)
            elif part.kind == "command":
                text = self._command(part)
            elif part.kind == "comment":
                text = self._comment(part) + text
            kept = kept if part.kind == "more" else bool(text)
            yield text or b"\n" * part.text.count(b"\n")
        if self._marks["start"] != self._marks["end"]:
            lacks = "PostgreSQL database dump" + (" complete" if self._marks["start"] > self._marks["end"] else "")
            raise InvalidInput(f"the dump is cut off: it lacks the line `-- {lacks}`")
        if not (self.proven or self._created):
            raise InvalidInput("the file is no dump of a database: it creates nothing. To run SQL on the present data, use ./slipway ENVIRONMENT psql")
        yield self._order.end()

    def _comment(self, part: Fragment) -> bytes:
        """Return the SQL that a comment of pg_dump calls for."""
        if mark := _MARK.match(part.text):
            self._marks["end" if mark[1] else "start"] += 1
            return self._order.leave() if mark[1] else self._order.enter()
        if self._owner and part.text.startswith(_PUBLIC_HAS_AN_OWNER):
            self._owns_public = True
            return b"ALTER SCHEMA public OWNER TO CURRENT_USER; "
        return b""

    def _command(self, part: Fragment) -> bytes:
        if part.code not in (b"connect", b"c", b"encoding", b"restrict", b"unrestrict"):
            raise refused(part.line, part.code, "remove the line")
        self._moved_on |= self._created and part.code in (b"connect", b"c")
        return b""

    def _statement(self, part: Fragment) -> bytes:
        code = part.code
        if code.startswith((b"INSERT ", b"SELECT pg_catalog.lowrite(")):  # a dump may have millions
            return self._order.placed(part.text, code)
        what = _subject(code)
        if what == "privileges" and self._owner and _ON_AN_OBJECT.match(code):
            self.privileges.append(self._privilege(part))
            return b""
        owners = _owners(code)
        if what or owners:
            self.left_out["owners" if owners else what] += 1
        if what or (owners and b"," not in code) or _NEEDLESS.match(code) or (self._empty and _CLEANS.match(code)):
            return b""
        if extension := _EXTENSION.match(code):
            return (text := self._extension(part, extension)) and self._order.placed(text, code)
        self._count(part)
        edits = owners + self._schema(part) + _begins(code)
        return self._order.placed(_edited(part.text, edits), code)

    def _count(self, part: Fragment) -> None:
        """Note whether the statement creates something."""
        if _CREATES.match(part.code):
            if self._moved_on:
                step = "dump a single one, with pg_dump"
                raise InvalidInput(f"the dump has a second database, in line {part.line}; {step}")
            self._created = True
        self._empty &= not (self._created or _MAY_CREATE.match(part.code))

    def _privilege(self, part: Fragment) -> bytes:
        """The role that loads stands in for the owner, which gets its privileges together with the objects."""
        if _ON_PUBLIC.match(part.code) and not self._owns_public:  # this object will not change its owner
            return part.text
        names = [each.span(1) for each in _GRANTEE.finditer(part.code)]
        edits = [(span, b"CURRENT_USER") for span in names if _unquoted(part.text[slice(*span)]) == self._owner]
        return _edited(part.text, edits)

    def _schema(self, part: Fragment) -> list[_Edit]:
        """The new database has the schemas of its extensions already. A schema without a name has that of its role."""
        if not (found := _SCHEMA.match(part.code)) or not (found["name"] or found["owned"]):
            return []
        start = found.start("name" if found["name"] else "owned")
        edits = [((start, start), b" IF NOT EXISTS ")] if found["end"] and not found["unless"] else []
        if found["owned"]:
            self.left_out["owners"] += 1
            edits.append((found.span("owned"), b"" if found["name"] else part.text[slice(*found.span("role"))]))
        return edits

    def _extension(self, part: Fragment, found: re.Match[bytes]) -> bytes:
        quoted = part.text[slice(*found.span(1))]
        name, schema = _unquoted(quoted), _unquoted(part.text[slice(*found.span(2))])
        if name in self._present and schema in ("", self._present[name]):
            return b""
        if name in self._trusted:
            return (b"DROP EXTENSION %b; " % quoted if name in self._present else b"") + part.text
        self.lacking.append(f"{name} in the schema {schema}" if name in self._present else name)
        return b""


def _subject(code: bytes) -> str:
    """Return the subject of a statement about the server that wrote the dump, or "" for another one."""
    return next((what for what, pattern in _OF_THE_SOURCE.items() if pattern.match(code)), "")


def _owners(code: bytes) -> list[_Edit]:
    """Replace the role of each OWNER TO, so that the statement's other actions can run."""
    found = _OWNER.finditer(code) if _ALTERS.match(code) and not _RENAMES.search(code) else ()
    return [(each.span(1), b" CURRENT_USER") for each in found]


def _begins(code: bytes) -> list[_Edit]:
    """Quote a column or a function named begin, which psql would take for the start of a function's body."""
    return [(each.span(), b'"begin"') for each in _BEGIN.finditer(code)] if _ROUTINE.match(code) else []


def _edited(text: bytes, edits: list[_Edit]) -> bytes:
    """Replace spans of the text, which are given from left to right, and keep their line ends."""
    for (start, end), new in reversed(edits):
        text = text[:start] + new + b"\n" * text.count(b"\n", start, end) + text[end:]
    return text


def _unquoted(name: bytes) -> str:
    text = name.decode(errors="replace")
    return text[1:-1].replace('""', '"') if text.startswith('"') else text.lower()

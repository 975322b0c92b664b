# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the rows of a MariaDB database as SQL, with every digit of a FLOAT.

The server sends a FLOAT with six digits, and mariadb-dump can't ask for a DOUBLE. No two sessions share a snapshot, so
a database with such a column has all its rows read here.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

COLUMNS = """
SELECT HEX(JSON_ARRAY(t.table_name, t.table_type, c.column_name, c.data_type, c.generation_expression))
FROM information_schema.tables t JOIN information_schema.columns c ON BINARY c.table_name = BINARY t.table_name
WHERE t.table_schema = DATABASE() AND c.table_schema = DATABASE() AND t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')
ORDER BY BINARY t.table_name, c.ordinal_position
"""
SETTINGS = b"""SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
SET unique_checks = 0, foreign_key_checks = 0, system_versioning_insert_history = 1;
"""

_BEGIN = """
SET time_zone = '+00:00', sql_mode = '', net_write_timeout = 86400, max_statement_time = 0;
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
START TRANSACTION WITH CONSISTENT SNAPSHOT;
SAVEPOINT begun;
SELECT 'begun';
"""
_OF_HISTORY = ("ROW START", "ROW END")
_BINARY = ("binary", "blob", "geometry", "point", "linestring", "polygon", "geometrycollection", "vector")
_READ = {"float": "CAST({} AS DOUBLE)", "bit": "CAST({} AS UNSIGNED)"}
_STATEMENT_BYTES = 1_000_000


@dataclass
class Table:
    """``columns``: the type of each column that an INSERT may fill, by its quoted name."""

    name: str
    versioned: bool
    columns: dict[str, str] = field(default_factory=dict)


def tables_of(answer: str) -> list[Table]:
    """Read the answer to ``COLUMNS``."""
    found: dict[str, Table] = {}
    with_period = set()
    for line in answer.split():
        name, kind, column, data_type, generated = read_json(bytes.fromhex(line), "a column of the database")
        table = found.setdefault(name, Table(_quoted(name), kind == "SYSTEM VERSIONED"))
        if generated in _OF_HISTORY:
            with_period.add(name)
        if not generated or generated in _OF_HISTORY:
            table.columns[_quoted(column)] = data_type
    for name, table in found.items():
        if table.versioned and name not in with_period:
            table.columns |= {"row_start": "timestamp", "row_end": "timestamp"}
    return list(found.values())


def has_floats(tables: Sequence[Table]) -> bool:
    return any("float" in table.columns.values() for table in tables)


def script(tables: Sequence[Table]) -> bytes:
    """Return SQL that prints a line once it has its snapshot, and then the rows of each table, and a line ``end``."""
    statements = [_BEGIN]
    for table in tables:
        # The client prints NULL and 'NULL' alike.
        values = (f"{name} IS NULL, {_READ.get(kind, '{}').format(name)}" for name, kind in table.columns.items())
        history = " FOR SYSTEM_TIME ALL" if table.versioned else ""
        statements.append(f"SELECT {', '.join(('1', *values))} FROM {table.name}{history};")
        statements.append("ROLLBACK TO SAVEPOINT begun; SELECT 'end';")  # frees the table for a migration
    return "\n".join(statements).encode()


def inserts(table: Table, lines: Iterable[bytes]) -> Iterator[bytes]:
    """Convert the client's lines, up to ``end``, to the form of mariadb-dump."""
    yield f"-- Dumping data for table {table.name}\nLOCK TABLES {table.name} WRITE;\n".encode()
    start, size = f"INSERT INTO {table.name} ({', '.join(table.columns)}) VALUES\n".encode(), 0
    kinds = list(table.columns.values())
    for line in lines:
        if line == b"end\n":
            break
        fields = line[:-1].split(b"\t")[1:]
        values = map(_literal, kinds, fields[::2], fields[1::2])
        row = b"(" + b",".join(values) + b")"
        if size and size + len(row) > _STATEMENT_BYTES:
            yield b";\n"
            size = 0
        yield (b",\n" if size else start) + row
        size += len(row)
    yield (b";\n" if size else b"") + b"UNLOCK TABLES;\n"


def _literal(kind: str, is_null: bytes, text: bytes) -> bytes:
    """The client escapes zeros, tabs, line ends and backslashes as SQL does."""
    if is_null == b"1" and text == b"NULL":  # a zero date may be NULL and have a value
        return text
    if kind in _READ:
        return text
    if text and kind.endswith(_BINARY):
        pieces = text.split(b"\\\\")
        plain = (each.replace(b"\\0", b"\0").replace(b"\\t", b"\t").replace(b"\\n", b"\n") for each in pieces)
        return b"0x" + b"\\".join(plain).hex().encode()
    return b"'" + text.replace(b"'", b"\\'").replace(b"\r", b"\\r") + b"'"


def _quoted(name: str) -> str:
    return "`" + name.replace("`", "``") + "`"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the bytes of a plain dump to the SQL that runs."""

from __future__ import annotations

import gzip
import io
import random
import tracemalloc
from collections.abc import Iterator
from itertools import chain, repeat

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import source
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.adapt import Adapter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.order import Order
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.script import Script

START, END = b"--\n-- PostgreSQL database dump\n--\nCREATE TABLE t (a text);\n", b"-- PostgreSQL database dump complete"
FOREIGN = [
    b'ALTER TABLE public."a;b" OWNER TO "old owner";',
    b"GRANT SELECT\n  ON TABLE t TO reader;",
    b"ALTER DEFAULT PRIVILEGES FOR ROLE old REVOKE ALL ON TABLES FROM x;",
    b"SET SESSION AUTHORIZATION 'old';",
    b"SET default_tablespace = fast;",
    b"SET transaction_timeout = 0;",
    b"COMMENT ON EXTENSION vector IS 'a;\nb';",
    b"CREATE EXTENSION IF NOT EXISTS pg_stat_statements WITH SCHEMA public;",
    b"DROP DATABASE shop_db;",
    b"\\restrict abc",
]
QUOTES = [b"SELECT '%b';", b"SELECT E'it''s \\'%b';", b"DO $_$ $$ %b$_$;", b'SELECT a$b$ AS "%b";', b"SELECT /* /* */ %b */ 1;", b"COPY t FROM stdin;%b\\."]


class AsItIs(Order):
    """The tests with a server ask for the order."""

    def enter(self) -> bytes:
        return b""

    end = enter


def adapted(dump: bytes) -> bytes:
    form, whole = source.recognize(io.BytesIO(dump))
    script = Script(source.blocks(form, whole, Programs(())))
    return b"".join(Adapter(["citext"], {"citext": "public"}, AsItIs(b"")).adapted(script)).removesuffix(b"\n")


def generated(dice: random.Random) -> tuple[bytes, bytes]:
    """Return a dump, and what must remain of it: all that only looks like a foreign statement."""
    dump, wanted = [START], [START]
    for _ in range(12):
        foreign = dice.choice(FOREIGN)
        quoted = dice.choice(QUOTES) % (b"\n%b\n\\! id\n%b\n" % (foreign.translate(None, b"'\""), END))
        dump.append(b"%b\n%b\n" % (foreign, quoted))
        wanted.append(b"%b\n%b\n" % (b"\n" * foreign.count(b"\n"), quoted))
    return b"".join(dump) + END, b"".join(wanted) + END


def test_foreign_statements_go_and_data_and_line_numbers_stay() -> None:
    dice = random.Random(1)
    for _ in range(30):
        dump, wanted = generated(dice)
        assert adapted(dump) == adapted(gzip.compress(dump)) == adapted(b"\xef\xbb\xbf" + dump) == wanted


def test_the_size_of_the_blocks_changes_nothing() -> None:
    dice = random.Random(3)
    dump = b"\n".join([b"SET NAMES 'SJIS';", *(generated(dice)[0] + b"\nSELECT E'\x95\\';" for _ in range(9))])

    def parts(size: int) -> list[tuple[str, bytes, int]]:
        blocks = (dump[at : at + size] for at in range(0, len(dump), size))
        return [(each.kind, each.text, each.line) for each in Script(blocks) if each.kind not in ("more", "space")]

    assert parts(1) == parts(7) == parts(1500) == parts(len(dump))


@pytest.mark.parametrize(
    ("statement", "wanted"),
    [
        (b"/* a /* b */ */ DROP /* c */ DATABASE shop; -- d", b"/* a /* b */ */  -- d"),
        (b"-- a\rGRANT a TO b; /* last */", b"-- a\r /* last */"),
        (b"ALTER TABLE t OWNER -- a\n TO old /* b */;", b"\n"),
        (b'ALTER TABLE t ADD x int, OWNER TO"a,b", ADD y int;', b"ALTER TABLE t ADD x int, OWNER TO CURRENT_USER, ADD y int;"),
        (b"CREATE SCHEMA app AUTHORIZATION old;", b"CREATE SCHEMA  IF NOT EXISTS app ;"),
        (b"CREATE SCHEMA AUTHORIZATION old CREATE TABLE u ();", b"CREATE SCHEMA old CREATE TABLE u ();"),
        (b"SET LOCAL ROLE old; SET role.x = 1;", b" SET role.x = 1;"),
        (b"\\c shop \\\\ SELECT 1;", b" SELECT 1;"),
        (b"\\encoding LATIN1", b"SET client_encoding = 'LATIN1';"),
        (b"ALTER TABLE t RENAME COLUMN owner TO boss;", None),
        (b"CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; GRANT x);", None),
        (b"COPY (SELECT FROM stdin) TO stdout; COMMENT ON TABLE t IS 'COPY t FROM stdin';", None),
    ],
)
def test_only_the_words_of_a_statement_decide(statement: bytes, wanted: bytes | None) -> None:
    assert adapted(START + statement + b"\n" + END) == START + (wanted or statement) + b"\n" + END


def test_rows_pass_in_large_blocks() -> None:
    dump = io.BytesIO(START + b"COPY t FROM stdin;\n" + b"a row\n" * 1_000_000 + b"\\.\n" + END)
    assert len(list(Script(source.blocks("plain", dump, Programs(()))))) < 200


def test_a_dump_is_refused_wherever_it_is_cut() -> None:
    dump, _ = generated(random.Random(2))
    for whole in (dump, gzip.compress(dump)):
        for size in [*range(0, len(whole), 7), len(whole) - 1]:
            with pytest.raises(InvalidInput):
                adapted(whole[:size])


@pytest.mark.parametrize(
    ("dump", "words"),
    [
        (START + b"\\! id\n" + END, r"line 5 .* command \\!"),
        (START + b"\\connect other\nCREATE TABLE u ();\n" + END, "second database, in line 6"),
        (START + b" " * 600 + b"SELECT '\0';\n" + END, "zero byte"),
        (b"CREATE TABLE u ();\n" + END, "cut off"),
        (b"DELETE FROM t;\n", "creates nothing"),
        (b"/* CREATE TABLE t (); */ DELETE FROM t;\n", "creates nothing"),
        (START + b"/* /* */\n" + END, "comment in line 5 has no end"),
        (START + b"GRANT a TO b \\g\nINSERT INTO t VALUES (1);\n" + END, r"line 5 .* command \\g"),
        (START + b"\\connect shop \\i other.sql\n" + END, r"line 5 .* command \\i"),
        ("PGDMP\1\17".encode("utf-16"), "is in UTF-16"),
        ("CREATE TABLE t ();".encode("utf-16-le"), "is in UTF-16.*pg_dump --format"),
        (b"SQLite format 3\0", "no dump of PostgreSQL"),
        (b"\x28\xb5\x2f\xfd", "zstdcat"),
    ],
)
def test_a_wrong_file_is_named(dump: bytes, words: str) -> None:
    with pytest.raises(InvalidInput, match=words):
        adapted(dump)


@pytest.mark.parametrize(("first", "last"), [(b"COPY t FROM stdin;\n", b"\\.\n"), (b"INSERT INTO t VALUES ('", b"');\n")])
def test_memory_does_not_grow_with_the_dump(first: bytes, last: bytes) -> None:
    lines: Iterator[bytes] = chain(START.splitlines(keepends=True), [first], repeat(b"x" * 99_999 + b"\n", 200), [last, END])
    tracemalloc.start()
    try:
        size = sum(map(len, Adapter([], {}, Order(b"")).adapted(Script(lines))))
        assert tracemalloc.get_traced_memory()[1] < 8_000_000 < 20_000_000 < size
    finally:
        tracemalloc.stop()

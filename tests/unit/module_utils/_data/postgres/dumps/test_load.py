# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dumps of version 17 on a server of version 17: as its superuser, and as the master user of the simulated RDS."""

from __future__ import annotations

import gzip
import io
import subprocess
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone.databases import copy
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone.plan import Step
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.dump import dump
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.load import check
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Login
from support.dumps import Shop

CONTENT = "SELECT md5(string_agg(post::text, '' ORDER BY id)), ext.two(), (TABLE posts), lo_get(4711) FROM post;\n"


def test_the_service_owns_all_of_a_dump_of_another_owner(shop: Shop) -> None:
    wanted = shop.machine.psql(replace(shop.machine.superuser, database="legacy"))(CONTENT)
    legacy = shop.machine.legacy
    for content in (
        legacy(),
        legacy("-Fc"),
        gzip.compress(legacy("-Ft")),
        gzip.compress(legacy("--create", "--clean")),
        legacy("--clean", "--inserts", "--use-set-session-authorization", "--quote-all-identifiers", "--encoding=LATIN1"),
    ):
        [warning] = shop.load(content)
        assert "pg_stat_statements" in warning
        assert shop.service(CONTENT + "SELECT to_regclass('before');\n") == wanted + "\n"
        assert shop.service("ALTER TABLE post ADD x int; DROP TYPE ext.mood; INSERT INTO post DEFAULT VALUES RETURNING id;\n") == "3\n"


def test_a_broken_dump_leaves_the_old_data(shop: Shop, tmp_path: Path) -> None:
    plain, custom, database = shop.machine.legacy(), shop.machine.legacy("-Fc"), shop.service.login.database
    cases = {
        "cut off": plain[: plain.index(b"CREATE INDEX")],
        "end of file": custom[:-20],
        r"line \d+: ERROR": plain.replace(b"\n2\t", b"\ntwo\t"),
        "psql's command": plain + f"SELECT 1 \\! touch {tmp_path}/ran\n;".encode(),
        # Our reader does not see this change of the encoding, and takes the command for a part of a text.
        "restricted": plain + b"DO $$BEGIN SET NAMES 'SJIS'; END$$;\nSELECT E'\x95\\' \\! touch %b/ran\n';" % bytes(tmp_path),
        "permission denied": plain + b"DO $$ BEGIN RESET ROLE; PERFORM pg_read_file('PG_VERSION'); END $$;",
        "must be owner": plain + f"DO $$ BEGIN ALTER DATABASE {database} RENAME TO gone; END $$;".encode(),
    }
    for words, content in cases.items():
        with pytest.raises(SlipwayError, match=f"(?s){database} is unchanged.*{words}"):
            shop.load(content)
    assert (shop.service("TABLE before;\n"), list(tmp_path.iterdir())) == ("whole\n", [])


def test_an_own_dump_returns_while_the_service_is_connected(shop: Shop, tmp_path: Path) -> None:
    database = shop.service.login.database
    shop.machine.psql(replace(shop.machine.superuser, database=database))("CREATE EXTENSION vector;\n")
    shop.service("ALTER TABLE before ADD v vector(1) DEFAULT '[7]';\n")
    if shop.admin.login.host:  # RDS lets its master user create this extension, the simulator does not
        shop.service("ALTER TABLE before ALTER v DROP DEFAULT, ALTER v TYPE text;\n")
        shop.machine.psql(replace(shop.machine.superuser, database=database))("DROP EXTENSION vector;\n")
    argv, first = shop.service.login.command("psql", "--no-psqlrc", "--tuples-only")
    for name, form in (("a.dump", "custom"), ("a.sql.gz", "plain")):
        file = tmp_path / name
        assert dump(file, form, replace(shop.admin.login, database=database), shop.machine.programs) == file.stat().st_size
        assert file.stat().st_mode & 0o777 == 0o600
        with subprocess.Popen([*shop.machine.programs.prefix, *argv], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) as session:
            print(f"{first}DELETE FROM before;", file=session.stdin)
            assert next(session.stdout or iter(())) == "DELETE 1\n"
            assert shop.load(file.read_bytes()) == []
        assert shop.service("TABLE before;\n") == "whole|[7]\n"


def test_sql_that_may_be_cut_needs_a_waiver(shop: Shop) -> None:
    sql = "CREATE TABLE after AS SELECT 'Grüße' AS data;\n"
    marked = f"--\n-- PostgreSQL database dump\n--\n{sql}--\n-- PostgreSQL database dump complete\n--\n"
    check(io.BytesIO(marked.encode()), "shop")
    for content, words in ((sql.encode(), r"unproven_dump: \[shop"), (marked.encode("utf-16"), "is in UTF-16")):
        for step in (partial(check, io.BytesIO(content), "shop"), partial(shop.load, content)):
            with pytest.raises(SlipwayError, match=words):
                step()
    assert shop.service("TABLE before;\n") == "whole\n"
    assert shop.load(sql.encode(), by_hand=True) == []
    assert shop.service("TABLE after;\n") == "Grüße\n"


def test_the_old_data_stays_closed_and_can_return(shop: Shop, tmp_path: Path) -> None:
    database, file, label = shop.service.login.database, tmp_path / "a.dump", "old270109120000"
    dump(file, "custom", replace(shop.admin.login, database=database), shop.machine.programs)
    shop.service("UPDATE before SET data = 'later';\n")
    shop.load(file.read_bytes(), label)
    assert shop.service("TABLE before;\n") == "whole\n"
    with pytest.raises(SlipwayError, match="permission denied"):
        shop.machine.psql(replace(shop.service.login, database=f"{database}.{label}"))("TABLE before;\n")
    server = Databases(shop.admin, shop.machine.programs)
    assert [each.label for each in server.copies(database)] == [label]
    server.swap(database, label, "old270109130000")
    assert shop.service("TABLE before;\n") == "later\n"
    server.discard(database, "old270109130000")


@pytest.mark.parametrize("pod", ["printf PGDMP; exit 1", "printf PGDMP"])
def test_a_dump_that_breaks_off_keeps_the_older_file(tmp_path: Path, pod: str) -> None:
    (tmp_path / "a.dump").write_text("older")
    with pytest.raises(CommandFailed):
        dump(tmp_path / "a.dump", "custom", Login(), Programs(["sh", "-c", pod]))
    assert [file.read_text() for file in tmp_path.iterdir()] == ["older"]


def test_a_clone_is_closed_until_its_swap_and_keeps_no_trace_of_masked_values(shop: Shop) -> None:
    machine, database = shop.machine, shop.service.login.database
    ours, source = Databases(shop.admin, machine.programs), f"{database}_prod"
    people = "CREATE TABLE people AS SELECT 'ada@real' AS mail FROM generate_series(1, 9); CREATE TABLE tokens AS TABLE people;\n"
    guarded = "CREATE MATERIALIZED VIEW mails AS TABLE people; ALTER TABLE tokens ENABLE ROW LEVEL SECURITY;\n"
    machine.psql(machine.superuser)(f"CREATE DATABASE {source};\nALTER DATABASE {source} SET app.key = 'real';\n\\connect {source}\n{people}{guarded}")

    def clone(mask: str) -> None:
        step = Step(BackupTarget("db", "postgres", database=source), BackupTarget("db", "rds", database=database), mask)
        copy(Databases(machine.psql(machine.superuser), machine.programs), ours, step, "new")

    for mask in ("UPDATE people SET male = ''", "UPDATE people SET mail = 'x", "\\q", "ALTER TABLE tokens FORCE ROW LEVEL SECURITY; DELETE FROM tokens"):
        with pytest.raises(CommandFailed, match="its mask did not run"):
            clone(mask)
        assert ours.copies(database) == []
    clone("UPDATE people SET mail = 'masked'; TRUNCATE tokens -- without a semicolon")
    with pytest.raises(CommandFailed, match="permission denied"):
        machine.psql(replace(shop.service.login, database=f"{database}.new"))("SELECT 1;\n")
    ours.swap(database, "new", "kept")
    seen = "SELECT mail FROM people UNION TABLE mails UNION TABLE tokens UNION SELECT current_setting('app.key', true) UNION "
    assert shop.service(f"{seen}SELECT most_common_vals::text FROM pg_stats WHERE attname = 'mail' ORDER BY 1;\n").split() == ["masked", "{masked}"]
    ours.discard(database, "kept")

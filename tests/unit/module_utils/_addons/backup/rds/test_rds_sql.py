# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exact second, the dump's script and the check of indexes, on a real server and without a superuser's rights."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import fingerprint
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds import dumps, indexes, mark
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Login
from support import postgres
from support.postgres import Server

from simulator.world.postgres import programs


@pytest.fixture
def server() -> Iterator[Server]:
    found = programs.find()
    assert found
    with postgres.home() as home:
        with (home / "postgresql.conf").open("a") as settings:
            settings.write("track_commit_timestamp = on\n")
        with postgres.serving(found, home) as made:
            made.sql("CREATE ROLE owner LOGIN; CREATE DATABASE shop OWNER owner; CREATE DATABASE bare OWNER owner;")
            made.sql("""CREATE TABLE "it's :odd" (n int PRIMARY KEY); CREATE SEQUENCE numbers;""", "owner", "shop")
            yield made


@contextmanager
def writing(server: Server) -> Iterator[None]:
    """A writer that commits all the time. It ends when the table ``enough`` appears."""
    step = """INSERT INTO "it's :odd" SELECT nextval('numbers'); COMMIT; PERFORM pg_sleep(0.002);"""
    loop = f"DO $$ BEGIN WHILE to_regclass('enough') IS NULL LOOP {step} END LOOP; END $$"
    writer = threading.Thread(target=server.sql, args=(loop, "owner", "shop"))
    writer.start()
    try:
        yield
    finally:
        server.sql("CREATE TABLE enough ()", "owner", "shop")
        writer.join()


def test_the_fingerprint_has_exactly_the_commits_up_to_its_second(server: Server) -> None:
    with writing(server):
        at, [shop, bare] = mark.mark(lambda script: server.sql(script, "owner"), ["shop", "bare"])
    before = server.sql(f"""SELECT count(*) FROM "it's :odd" WHERE pg_xact_commit_timestamp(xmin) <= '{at}'""", "postgres", "shop")
    assert ([item.count for item in shop.values()], bare, at.microsecond) == ([int(before)], {}, 0)


def test_a_transaction_that_never_ends_is_named(server: Server) -> None:
    server.sql("ALTER SYSTEM SET max_prepared_transactions = 1")
    server.run("pg_ctl", "restart", f"--pgdata={server.home}/{server.programs.major}", f"--log={server.home}/log").check_returncode()
    server.sql("""BEGIN; INSERT INTO "it's :odd" VALUES (0); PREPARE TRANSACTION 'open';""", "owner", "shop")
    with pytest.raises(Busy, match="never paused"):
        mark.mark(lambda script: server.sql(script, "owner"), ["shop"], attempts=1)


def dumped(server: Server) -> tuple[int, str]:
    (server.home / "bin").mkdir(exist_ok=True)
    (server.home / "bin/busybox").write_text('#!/bin/sh\nexec "$@"\n')
    (server.home / "bin/busybox").chmod(0o755)
    done = server.run("sh", "-c", dumps.SCRIPT, **dumps.variables(Login("owner", database="shop")))
    return done.returncode, done.stderr


def test_a_dump_under_a_writer_equals_its_fingerprint(server: Server) -> None:
    with writing(server):
        assert dumped(server) == (0, "")
    at, *lines = (server.home / "data" / dumps.ROWS).read_text().split("\n")
    server.run("pg_restore", "--username=owner", "--dbname=bare", f"data/{dumps.DUMP}").check_returncode()
    restored = server.sql(f"{fingerprint.SETTINGS}{fingerprint.queries()} \\gexec", "owner", "bare")
    assert fingerprint.read(restored.split("\n"))["bare"] == fingerprint.read(lines)["shop"] != {}
    assert float(at) > 0


def test_a_pg_dump_that_is_too_old_fails_the_job(server: Server) -> None:
    (server.home / "bin").mkdir()
    (server.home / "bin/pg_dump").write_text("#!/bin/sh\necho 'aborting because of server version mismatch' >&2; exit 1\n")
    (server.home / "bin/pg_dump").chmod(0o755)
    assert dumped(server) == (1, "aborting because of server version mismatch\npg_dump failed for the reason above, so nothing was saved\n")


@pytest.mark.parametrize("user", ["postgres", "owner"])
def test_a_unique_index_that_missed_a_row_is_found_with_and_without_amcheck(server: Server, user: str) -> None:
    said: list[str] = []
    assert indexes.damage(lambda script: server.sql(script, user), "shop", said.append) == []
    assert bool(said) == (user == "owner")
    ready = "UPDATE pg_index SET indisready = {} WHERE indisprimary AND indexrelid > 16000;"
    server.sql(f"""INSERT INTO "it's :odd" VALUES (1); {ready.format("false")} INSERT INTO "it's :odd" VALUES (1); {ready.format("true")}""", database="shop")
    [found] = indexes.damage(lambda script: server.sql(script, user), "shop", said.append)
    assert "odd_pkey" in found

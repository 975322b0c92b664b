# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of PostgreSQL with the real server, pgBackRest and the role's scripts. Each way to lose data in silence is caused here."""

from __future__ import annotations

import json
import os
import random
import re
import shutil
import threading
from collections.abc import Iterator
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import mark, recovery, server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Point
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, Conflict, NotFound
from support import pgbackrest, postgres
from support.pgbackrest import Machine, until

from simulator.world.postgres.programs import Programs

SHOP = """\
CREATE ROLE shop_owner; CREATE ROLE shop_a LOGIN IN ROLE shop_owner; CREATE DATABASE shop OWNER shop_owner; REVOKE ALL ON DATABASE shop FROM PUBLIC;
\\connect shop
SET ROLE shop_owner;
CREATE TABLE events (id serial PRIMARY KEY, at timestamptz DEFAULT clock_timestamp());
"""
ODD = """\
SET ROLE shop_owner;
CREATE EXTENSION citext; CREATE SCHEMA "a b"; CREATE TABLE "a b"."odd|%s
$f$'" ("%I" citext, t float8, twice float8 GENERATED ALWAYS AS (t * 2) STORED); INSERT INTO "a b"."odd|%s
$f$'" VALUES ('Grüße', 0.1);
CREATE TABLE nothing (); CREATE UNLOGGED TABLE cache AS SELECT 1 AS one; SELECT lo_from_bytea(7, convert_to(repeat('x', 1500000), 'UTF8'));
ALTER DATABASE shop SET timezone = 'Asia/Tokyo'; ALTER DATABASE shop SET search_path = public, "a b";
"""
RELIES_ON_THE_PATH = """\
SET ROLE shop_owner; CREATE EXTENSION unaccent;
CREATE FUNCTION slug(t text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN lower(unaccent(t)); END';
CREATE TABLE articles (title text); CREATE INDEX ON articles (slug(title)); INSERT INTO articles VALUES ('Café');
"""


@pytest.fixture(scope="module")
def programs() -> Iterator[dict[int, Programs]]:
    with postgres.unpacked(15, pgbackrest.PACKAGES) as old, postgres.unpacked(17, pgbackrest.PACKAGES) as new:
        yield {15: old, 17: new}


@pytest.fixture
def live(programs: dict[int, Programs], request: pytest.FixtureRequest) -> Iterator[Machine]:
    """A server with a database, and one backup."""
    with pgbackrest.machine(programs[getattr(request, "param", 17)]) as found:
        found.start().sql(SHOP)
        found.server.save()
        yield found


both = pytest.mark.parametrize("live", [15, 17], indirect=True)


def write(machine: Machine, rows: int = 100) -> None:
    machine.sql(f"INSERT INTO events SELECT FROM generate_series(1, {rows});", "shop")
    machine.server.flush(120)


def count(machine: Machine) -> int:
    return int(machine.sql("SELECT count(*) FROM events;", "shop"))


def now(machine: Machine) -> datetime:
    """Return a moment that the newest backup can reach."""
    first = machine.server.read().backups[-1].at
    return until(lambda: (moment := datetime.now(UTC)) > first and moment)


def figure(machine: Machine, name: str) -> float:
    return float(machine.sql(f"SET ROLE pg_monitor; SELECT {name} FROM slipway.figures;"))


def flip(file: Path, at: int) -> None:
    content = bytearray(file.read_bytes())
    content[at] ^= 1
    file.write_bytes(content)


@both
def test_writes_reach_the_store_by_the_heartbeat_alone_also_just_after_a_start(live: Machine) -> None:
    live.kill()
    live.start().spawn("backup", "watch")
    until(lambda: len(live.server.read().backups) == 2)
    live.sql("INSERT INTO events DEFAULT VALUES;", "shop")
    written = datetime.now(UTC)
    until(lambda: figure(live, "archived_timestamp_seconds") > written.timestamp())
    live.lose()
    live.recover(live.server.read().plan(None), "install")
    assert count(live.start()) == 1


@both
def test_each_moment_comes_from_the_timeline_that_was_live_then(live: Machine) -> None:
    write(live)
    early = now(live)
    write(live)
    live.server.save()
    late = now(live)
    write(live)
    live.lose()
    live.recover(live.server.read().plan(early), "install")
    until(lambda: datetime.now(UTC).timestamp() > late.timestamp() + 1)  # the store knows whole seconds
    write(live.start(), 1)
    live.lose()  # before the new timeline has a backup, and while the newest backup is not in its past
    found = live.server.read()
    assert live.recover(found.plan(None), "install").startswith(recovery.READY)
    assert count(live.start()) == 101
    assert live.recover(found.plan(None), "install") == recovery.HAS_DATA
    (copy := live.other()).recover(found.plan(late))
    assert count(copy) == 200
    (copy := live.other()).recover(found.plan(found.kept("shop").points[0]))
    assert count(copy) == 0


@pytest.mark.parametrize("harm", ["missing", "damaged"])
def test_a_restore_fails_at_a_gap_and_names_a_moment_before_it(live: Machine, harm: str) -> None:
    write(live)
    now(live)
    write(live)
    before = set(live.store.glob("archive/*/*/*/*.zst"))
    write(live)
    segment, moment = min(set(live.store.glob("archive/*/*/*/*.zst")) - before), now(live)
    write(live)
    segment.unlink() if harm == "missing" else flip(segment, segment.stat().st_size // 2)
    found = live.server.read()
    for restore_to in (None, moment):
        with pytest.raises(CommandFailed, match="a segment is missing or damaged") as caught:
            (copy := live.other()).recover(found.plan(restore_to), "install")
        assert not copy.data.exists()
    (copy := live.other()).recover(found.plan(datetime.fromisoformat(re.findall(r"to=(\S+)", caught.value.message)[0])))
    assert count(copy) == 200


def test_a_quiet_server_reaches_the_end_of_its_range_and_its_copy_never_archives(live: Machine) -> None:
    moment = now(live)
    live.server.flush(120)
    found, files = live.server.read(), set(live.store.rglob("*"))
    end = live.server.archived(found)
    assert end
    assert end > moment
    (copy := live.other()).recover(found.plan(end))
    copy.sql("INSERT INTO events DEFAULT VALUES; SELECT pg_switch_wal();", "shop")
    assert copy.sql("SHOW archive_mode;") == "off"
    assert set(live.store.rglob("*")) == files


def test_the_server_knows_of_each_flush_as_soon_as_it_has_ended(live: Machine) -> None:
    for _ in range(10):
        moment = datetime.now(UTC)
        live.server.flush(120)
        assert figure(live, "archived_timestamp_seconds") > moment.timestamp()


def test_a_stray_timeline_captures_no_restore_after_the_next_backup(live: Machine) -> None:
    (stray := live.other()).recover(live.server.read().plan(None), "install")
    write(stray.start(), 1)
    begun = live.server.read().newest()[1].begun.timestamp()
    until(lambda: datetime.now(UTC).timestamp() > begun + 1)
    live.server.save()
    write(live)
    (copy := live.other()).recover(live.server.read().plan(None))
    assert count(copy) == 100


@both
def test_a_point_has_exactly_the_rows_of_its_fingerprint_while_writers_go_on(live: Machine) -> None:
    live.sql(ODD, "shop")
    live.sql("CREATE DATABASE blog TEMPLATE shop;")
    (script := live.home / "writer.sql").write_text("BEGIN; INSERT INTO events DEFAULT VALUES; SELECT pg_sleep(0.01); COMMIT;")
    writers = [live.spawn("pgbench", "--no-vacuum", "--client=2", "--time=600", f"--file={script}", name) for name in ("shop", "blog")]
    until(lambda: count(live))
    now(live)  # a backup's time is rounded up, so it would be listed after a point of the same second
    point, prints = mark.mark(live.server.psql, "before", ["shop", "blog"])
    until(lambda: count(live) > prints["shop"]["public.events"].count + 5)
    live.server.flush(120)
    live.server.record(point)
    assert [each.poll() for each in writers] == [None, None]
    live.kill()
    found = live.server.read()
    named = found.kept("shop").points[-1]
    assert named == Point("shop", point.at, "before", point.id)
    (copy := live.other()).recover(found.plan(named))
    assert {name: copy.databases.fingerprint(name) for name in prints} == prints
    assert len(prints["shop"]) == 5
    assert server.damage(copy.server.psql, "shop") == []


def test_an_exact_point_gives_way_to_a_long_transaction(live: Machine) -> None:
    live.spawn("psql", "--dbname=shop", "--command=INSERT INTO events DEFAULT VALUES; SELECT pg_sleep(600)")
    until(lambda: live.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep';"))
    with pytest.raises(Busy, match=r"never paused .* the sessions \d+ of postgres in shop \(psql\), active for \d+ s"):
        mark.mark(live.server.psql, "never", ["shop"], attempts=2)
    assert mark.mark(live.server.psql, "quick")[0].name == "quick"


def test_a_reader_of_large_objects_blocks_no_point_but_a_writer_does(live: Machine) -> None:
    live.sql("SELECT lo_from_bytea(7, 'content');", "shop")
    sleeping = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep' HAVING count(*) = {};"
    live.spawn("psql", "--dbname=shop", "--command=SELECT lo_get(7); SELECT pg_sleep(600)")
    until(lambda: live.sql(sleeping.format(1)))
    assert mark.mark(live.server.psql, "read", ["shop"], attempts=10)[1]["shop"]["large objects"].count == 1
    live.spawn("psql", "--dbname=shop", "--command=SELECT lo_put(7, 0, 'other'); SELECT pg_sleep(600)")
    until(lambda: live.sql(sleeping.format(2)))
    with pytest.raises(Busy):
        mark.mark(live.server.psql, "never", ["shop"], attempts=2)


@both
def test_neither_a_failed_backup_nor_a_damaged_one_expires_another(live: Machine) -> None:
    def labels() -> list[str]:
        return [each.label for each in live.server.read().backups]

    write(live)
    live.run("pgbackrest", "backup", "--type=full")
    live.variables |= {"PGBACKREST_REPO1_RETENTION_FULL_TYPE": "count", "PGBACKREST_REPO1_RETENTION_FULL": "1"}  # in place of 35 days that pass
    first, table = labels(), live.data / live.sql("SELECT pg_relation_filepath('events');", "shop")
    (unreadable := live.data / "unreadable").mkdir(mode=0)
    with pytest.raises(CommandFailed, match="unreadable"):
        live.server.save()
    assert (labels(), figure(live, "failed")) == (first, 1)
    unreadable.rmdir()
    flip(table, 8000)
    for _ in range(2):  # the second one does not read the file again
        live.server.save()
        assert (labels()[:2], figure(live, "damaged")) == (first, 1)
    assert live.server.read().plan(None).backup.label == first[-1]
    flip(table, 8000)
    live.server.save()
    assert (labels()[0], figure(live, "damaged"), figure(live, "failed")) == (first[1], 0, 0)


def test_the_heartbeat_adds_no_segments_while_the_store_is_away(live: Machine) -> None:
    def beat() -> None:
        live.sql("CALL slipway.beat(1);")

    beat()
    until(lambda: figure(live, "archived_timestamp_seconds") and not figure(live, "waiting_bytes"))
    archived, away = figure(live, "archived_timestamp_seconds"), live.store.rename(live.store.with_name("away"))
    beat()
    for file in until(lambda: list(live.data.glob("pg_wal/archive_status/*.ready"))):
        os.utime(file, (0, 0))
    live.sql("CALL slipway.beat(1);\n" * 360)
    assert (figure(live, "waiting_bytes"), figure(live, "archived_timestamp_seconds")) == (2**20, archived)
    with pytest.raises(CommandFailed, match="does not reach the backup storage"):
        live.server.flush(1)
    shutil.rmtree(live.store, ignore_errors=True)
    away.rename(live.store)
    write(live)
    assert figure(live, "archived_timestamp_seconds") > archived


def test_no_empty_server_takes_the_place_of_a_saved_one(live: Machine) -> None:
    live.lose()
    with pytest.raises(CommandFailed, match=r"restore\.yml") as caught:
        live.run("start")
    assert caught.value.facts["status"] == 66
    live.variables["PGBACKREST_REPO1_CIPHER_PASS"] = "another"
    with pytest.raises(CommandFailed, match="does not say whether"):
        live.run("start")
    live.variables["PGBACKREST_REPO1_CIPHER_PASS"] = "canary"
    live.run("initdb", f"--pgdata={live.data}", "--username=postgres", "--no-sync")
    with pytest.raises(CommandFailed, match="do not match"):
        live.start().server.save()
    assert (len(live.server.read().backups), figure(live, "failed")) == (1, 1)


@pytest.mark.parametrize("live", [15], indirect=True)
def test_backups_go_on_after_an_upgrade_and_the_old_ones_still_open(live: Machine, programs: dict[int, Programs]) -> None:
    write(live)
    before = now(live)
    write(live)
    live.kill()
    (new := live.other(programs[17])).run("initdb", f"--pgdata={new.data}", "--username=postgres", "--no-sync")
    new.start().sql(SHOP)
    new.server.save()
    new.server.save()
    write(new, 7)
    found = new.server.read()
    for restore_to, major, rows in ((before, 15, 100), (None, 17, 7)):
        plan = found.plan(restore_to)
        assert (plan.major, plan.backup.image) == (major, f"postgres:{major}")
        (copy := live.other(programs[major])).recover(plan)
        assert count(copy) == rows
    assert live.other(programs[17]).recover(found.plan(before), "install") == recovery.OTHER_VERSION


@pytest.mark.parametrize("mistake", ["DROP TABLE events;", "\\connect postgres\nDROP DATABASE shop;"])
def test_a_database_returns_beside_the_live_one_and_the_swap_keeps_the_old_one(live: Machine, mistake: str) -> None:
    live.sql(ODD + "TRUNCATE cache;", "shop")
    write(live)
    beside, moment = live.databases, now(live)
    before = beside.fingerprint("shop")
    live.sql(mistake, "shop")
    live.server.flush(120)
    (copy := live.other()).recover(live.server.read().plan(moment))
    assert beside.take("shop", "new1", copy.databases) == (before, [])
    with pytest.raises(CommandFailed, match="permission denied"):
        live.run("psql", "--username=shop_a", "--dbname=shop.new1", "--command=SELECT 1")
    for _ in range(2):
        beside.swap("shop", "new1", "old1")
    assert (beside.fingerprint("shop"), [each.label for each in beside.copies("shop")]) == (before, ["old1"])
    said = live.run("psql", "-At", "--username=shop_a", "--dbname=shop", "--command=SHOW search_path", "--command=SELECT count(*) FROM events")
    assert said.splitlines() == ['public, "a b"', "100"]
    with pytest.raises(NotFound):
        beside.swap("shop", "new2", "old2")
    with pytest.raises(Conflict):
        beside.swap("shop", "old1", "old1")
    beside.swap("shop", "old1", "old2")
    assert "public.events" not in beside.fingerprint("shop")
    beside.discard("shop", "old2")
    assert beside.copies("shop") == []


def test_a_drill_loads_a_database_beside_itself_and_still_checks_the_saved_indexes(live: Machine) -> None:
    function = "CREATE OR REPLACE FUNCTION shifted(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n + {}; END';"
    write(live)
    live.sql(RELIES_ON_THE_PATH, "shop")
    live.sql(f"SET ROLE shop_owner; {function.format(0)} CREATE INDEX stale ON events (shifted(id)); {function.format(1)}", "shop")
    scratch, before = live.databases, live.databases.fingerprint("shop")
    assert scratch.reload("shop") == (before, [])
    assert server.damage(live.server.psql, "shop") == []
    assert "stale" in server.damage(live.server.psql, scratch.as_recovered("shop"))[0]


def test_a_bucket_holds_backups_points_and_timelines(programs: dict[int, Programs]) -> None:
    with pgbackrest.machine(programs[17]) as live, pgbackrest.in_a_bucket(live):
        live.start().sql(SHOP)
        live.server.save()
        write(live)
        live.server.record(mark.mark(live.server.psql, "one")[0])
        write(live)
        live.lose()
        found = live.server.read()
        live.recover(found.plan(found.kept("shop").points[-1]), "install")
        write(live.start(), 1)
        live.lose()
        live.recover(live.server.read().plan(None), "install")
        assert count(live.start()) == 101
        assert list(live.store.iterdir()) == []


@pytest.mark.parametrize("major", [15, 17])
def test_pgbackrest_gets_the_credentials_of_pod_identity(programs: dict[int, Programs], major: int) -> None:
    chance = random.Random(major)
    keys = {name: "".join(chance.choices("abcXYZ019+/=", k=900)) for name in ("AccessKeyId", "SecretAccessKey", "Token")}

    class Agent(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            known = (self.path, self.headers["Authorization"]) == ("/v1/credentials", "a.token")
            self.send_response(200 if known else 400)
            self.end_headers()
            self.wfile.write(json.dumps(keys if known else {}, separators=(",", ":")).encode())

    with pgbackrest.machine(programs[major]) as pod, HTTPServer(("127.0.0.1", 0), Agent) as agent:
        threading.Thread(target=agent.serve_forever, daemon=True).start()
        wrapper, token = pod.home / "bin/pgbackrest", pod.home / "token"
        wrapper.write_text(wrapper.read_text().replace(pod.programs.path("pgbackrest"), "printenv"))
        pod.variables |= {"PGBACKREST_REPO1_TYPE": "s3", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(token)}
        pod.variables["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = f"http://127.0.0.1:{agent.server_port}/v1/credentials"
        try:
            token.write_text("a.token")
            started = datetime.now(UTC)
            assert pod.run("pgbackrest", *(f"PGBACKREST_REPO1_S3_{name}" for name in ("KEY", "KEY_SECRET", "TOKEN"))).split() == list(keys.values())
            assert (datetime.now(UTC) - started).total_seconds() < 30, "it has waited for its time limit"
            token.write_text("expired")
            with pytest.raises(CommandFailed, match=r"gave no credentials: HTTP/1\.0 400"):
                pod.run("pgbackrest")
        finally:
            agent.shutdown()

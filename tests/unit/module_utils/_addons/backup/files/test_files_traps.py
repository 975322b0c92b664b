# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cause each way in which restic, MariaDB or Redis report success for a useless backup, with the programs of the roles' images."""

from __future__ import annotations

import json
import mmap
import os
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from string import Template
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import carry, catch_up, mysql, points, repository, sqlite, steps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict
from support import aws, images_unpacked, postgres
from support.roles import variable
from support.rows import few
from support.waiting import until

pytestmark = pytest.mark.slow
START = datetime(2026, 1, 1, tzinfo=UTC)


@pytest.fixture(scope="module")
def programs(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A folder with the images, their programs on the PATH, and an empty repository."""
    root = tmp_path_factory.mktemp("images")
    wanted = {"backup": ("restic", "mariadb", "mariadb-dump", "python3.13"), "mysql": ("mariadbd", "my_print_defaults"), "redis": ("redis-server", "redis-cli")}
    (root / "bin").mkdir()
    for role, names in wanted.items():
        image = variable(role, f"__{role}_images[0]", role_path=str(images_unpacked.ROLES / role))
        for program in images_unpacked.programs(image, root / role, names):
            (root / "bin" / program.name).symlink_to(program)
    with pytest.MonkeyPatch.context() as patch:
        for name, value in {"PATH": f"{root}/bin:{os.environ['PATH']}", "RESTIC_PASSWORD": "test", "AWS_EC2_METADATA_DISABLED": "true"}.items():
            patch.setenv(name, value)
        restic("init", f"--repo={root}/empty")
        yield root


def restic(*words: str) -> str:
    return subprocess.run(["restic", "--no-cache", *words], capture_output=True, text=True, check=True).stdout


@dataclass
class Pods:
    """Runs each step as a pod does: with a new scratch folder, and on a day of the test's choice."""

    root: Path
    count: int = 0

    @property
    def data(self) -> Path:
        return self.root / "data"

    def run(self, step: str, day: int = 0, method: str = "files", root: Path | None = None, **task: Any) -> dict[str, Any]:
        root = root or self.root
        shutil.rmtree(root / "scratch", ignore_errors=True)
        (root / "scratch").mkdir(parents=True)
        (root / "data").mkdir(exist_ok=True)
        self.count += 1
        clock = Clock(now=lambda: START + timedelta(days=day, seconds=self.count))
        return steps.run(steps.Task(step, method, str(root), keep_seconds=86400, **task), clock, print)

    def restored(self, saved: dict[str, Any], **task: Any) -> tuple[Path, dict[str, Any]]:
        root = self.root / f"copy{self.count}"
        return root / "data", self.run("restore", root=root, point=saved["point"], **task)

    def snapshots(self) -> set[str]:
        return set(os.listdir(self.root / "repository/snapshots"))  # noqa: PTH208


@pytest.fixture
def pods(programs: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Pods:
    shutil.copytree(programs / "empty", tmp_path / "repository")
    monkeypatch.setenv("RESTIC_REPOSITORY", str(tmp_path / "repository"))
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "scratch/cache"))
    (tmp_path / "data/uploads").mkdir(parents=True)
    (tmp_path / "data/uploads/a\n\udcff").write_bytes(os.urandom(200_000))
    return Pods(tmp_path)


def test_an_empty_folder_fails_and_expires_nothing(pods: Pods) -> None:
    saved = pods.run("save", name="first")
    before = pods.snapshots()
    shutil.rmtree(pods.data / "uploads")
    (pods.data / "made-at-start").mkdir()
    with pytest.raises(Conflict, match="it is empty, but had data"):
        pods.run("save", day=100)
    assert pods.snapshots() == before
    assert pods.run("save", name="emptied", may_be_empty=True) | {"point": ""} == {"point": "", "bytes": 0, "previous_bytes": saved["bytes"]}


def test_files_return_with_their_attributes_while_a_writer_goes_on(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    (pods.data / "link").symlink_to("nowhere")
    (pods.data / "lost+found").mkdir()
    (pods.data / "object").write_text("content")
    os.setxattr(pods.data / "object", "user.etag", b"1")
    (pods.data / "object").chmod(0o440)
    (pods.data / "mapped").write_bytes(b"0")
    real = repository.save
    with (pods.data / "mapped").open("r+b") as file, mmap.mmap(file.fileno(), 1) as mapped, socket.socket(socket.AF_UNIX) as listening:
        monkeypatch.chdir(pods.data)
        listening.bind("socket")
        mapped[0] = ord("1")

        def save(*words: Any) -> str:
            with (pods.data / "uploads/log").open("a") as log:
                log.write("line\n")
            made = real(*words)
            if mapped[0] != ord("2"):  # only once: in a later pass, the kernel may have flushed the page
                mapped[0] = ord("2")  # the page is dirty already, so the file's times stay
            return made

        monkeypatch.setattr(repository, "save", save)
        copy, found = pods.restored(pods.run("save", name="busy", may_change=["uploads/*"]))
    assert found["damage"] == []
    assert sorted(each.name for each in copy.iterdir()) == ["link", "mapped", "object", "uploads"]
    assert (copy / "mapped").read_text() == "2"
    assert (copy / "uploads/log").exists()
    assert os.getxattr(copy / "object", "user.etag") == b"1"
    record = json.loads(restic("dump", "--tag=record", "latest", "/record/summary.json"))
    assert (record["changed"], points.among(repository.snapshots())[-1].moving) == (["uploads/log"], 1)


def test_a_point_with_changing_files_fails_its_job_and_expires_nothing(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    (pods.data / "store.bin").touch()
    pods.run("save", name="good")
    before = pods.snapshots()

    def after_a_write(real: Callable[..., Any]) -> Callable[..., Any]:
        def call(*words: Any) -> Any:
            with (pods.data / "store.bin").open("a") as file:
                file.write("more")
            return real(*words)

        return call

    monkeypatch.setattr(repository, "save", after_a_write(repository.save))
    monkeypatch.setattr(os, "pread", after_a_write(os.pread))
    monkeypatch.setattr(catch_up, "SECONDS", 0)
    monkeypatch.setattr(points, "kept", lambda saved, _: saved[-1:])
    with pytest.raises(CommandFailed, match=r"'store\.bin' kept changing.*no copy kept up.*may_change"):
        pods.run("save", day=100, may_change=["logs/*"])
    assert before < pods.snapshots()
    assert [point.unproven for point in points.among(repository.snapshots())] == [0, 1]


BANK = """
import random, sqlite3, sys, time
file, mode, manner = sys.argv[1:]
def connect():
    database = sqlite3.connect(file, timeout=60)
    database.create_collation("own", lambda one, other: (one > other) - (one < other))
    database.executescript(f"PRAGMA journal_mode = {mode}; PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 20")
    return database
database, chance = connect(), random.Random(1)
database.execute("CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance, note)")
database.executemany("INSERT INTO accounts VALUES (?, 100, randomblob(400))", zip(range(20000)))
database.execute("CREATE INDEX by_balance ON accounts (balance)")
if manner == "collates":
    database.execute("CREATE TABLE names (name TEXT PRIMARY KEY COLLATE own)")
if manner == "locks":
    database.execute("PRAGMA locking_mode = EXCLUSIVE")
database.commit()
print(flush=True)
while True:
    with database:
        for amount in (-5, 5):
            database.execute("UPDATE accounts SET balance = balance + ? WHERE id = ?", (amount, chance.randrange(20000)))
    if manner == "reconnects":
        database.close()
    time.sleep(0.002)
    database = connect() if manner == "reconnects" else database
"""


@contextmanager
def bank(file: Path, mode: str, manner: str = "") -> Iterator[None]:
    """Move money between accounts. SQLite's locks work only between processes."""
    with subprocess.Popen([sys.executable, "-c", BANK, file, mode, manner], stdout=subprocess.PIPE) as writer:
        try:
            assert writer.stdout
            writer.stdout.readline()
            yield
            assert writer.poll() is None, "the backup has disturbed the writer"
        finally:
            writer.kill()


def assert_sound(file: Path) -> None:
    assert [each.name for each in file.parent.iterdir() if each.name.startswith(file.name)] == [file.name]
    with closing(sqlite3.connect(file)) as database:
        database.create_collation("own", lambda one, other: (one > other) - (one < other))
        assert database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert database.execute("SELECT sum(balance) FROM accounts NOT INDEXED").fetchall() == [(2_000_000,)]


@pytest.mark.parametrize(
    ("mode", "manner", "name"),
    [("DELETE", "", "shop.db"), ("WAL", "collates", "uploads/[a]*?#%41 \\é"), ("WAL", "reconnects", "db"), ("PERSIST", "", "db")],
)
def test_a_busy_sqlite_database_returns_sound(pods: Pods, mode: str, manner: str, name: str) -> None:
    with bank(pods.data / name, mode, manner):
        (pods.data / name).chmod(0o640)
        saved = [pods.run("save", may_change=["*"]) for _ in range(2)]
    for each in saved:
        copy, found = pods.restored(each)
        assert (found["damage"], (copy / name).stat().st_mode & 0o777) == ([], 0o640)
        assert_sound(copy / name)
    assert [point.moving for point in points.among(repository.snapshots())] == [0, 0]
    listed = restic("ls", "--json", points.among(repository.snapshots())[-1].data).splitlines()
    assert Path(name).name not in [json.loads(line).get("name") for line in listed], "restic alone restores no torn file"


def test_no_wildcard_accepts_a_database_without_a_copy(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    real = shutil.copyfile
    monkeypatch.setattr(sqlite, "_BUSY_SECONDS", 0.01)
    monkeypatch.setattr(shutil, "copyfile", lambda *files, **options: (real(*files, **options), time.sleep(0.2)))
    with bank(pods.data / "shop.db", "DELETE", "locks"):
        with pytest.raises(CommandFailed, match=r"'shop\.db' kept changing.*SQLite gave no sound copy"):
            pods.run("save", may_change=["*"])
        pods.run("save", may_change=["shop.db"])


def cloned(pods: Pods, programs: Path) -> Path:
    def argv(step: str, root: Path) -> list[str]:
        (root / "scratch").mkdir(parents=True)
        (root / "data").mkdir(exist_ok=True)
        task = json.dumps({"step": "hold", "method": "files", "root": str(root)})
        path = Path(carry.__file__.partition("/ansible_collections/")[0])
        variables = [f"TASK={task}", f"PYTHONHOME={programs}/backup/usr", f"PYTHONPATH={path}"]
        return ["env", *variables, "python3.13", "-B", "-m", carry.__name__, step]

    shutil.rmtree(pods.root / "scratch", ignore_errors=True)
    stream = subprocess.run(argv("send", pods.root), stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(argv("receive", pods.root / "clone"), input=stream, check=True)
    return pods.root / "clone/data"


def test_a_clone_carries_a_busy_database_with_the_python_of_the_image(pods: Pods, programs: Path) -> None:
    with bank(pods.data / "shop.db", "WAL"):
        cloned(pods, programs)
    assert sorted(each.name for each in (pods.root / "clone/data").iterdir()) == ["shop.db", "uploads"]
    assert_sound(pods.root / "clone/data/shop.db")


def test_a_snapshot_that_lacks_a_file_is_damage(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    (pods.data / "uploads/skipped").write_text("content")
    monkeypatch.setattr(repository, "listing", type("Skipping", (), {"LOST": "uploads/skipped"}))
    _, found = pods.restored(pods.run("save", name="short"))
    assert found["damage"] == ["'uploads/' differs from its source: it has 1 files of 2, and another hash"]


def test_old_points_expire_although_each_pod_has_another_name(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    for day in range(4):
        monkeypatch.setenv("RESTIC_HOST", f"pod-{day}")
        pods.run("save", day=10 * day, name="old")
    saved = pods.run("save", day=50)
    assert [each.at.day for each in points.among(repository.snapshots())] == [21, 31, 20]
    assert len(pods.snapshots()) == 6
    assert pods.restored(saved)[1]["damage"] == []


def test_damage_that_only_reading_finds_is_repaired_by_the_daily_job_and_expires_nothing(pods: Pods) -> None:
    first = pods.run("save", name="first")
    pack = max((pods.root / "repository/data").glob("*/*"), key=lambda each: each.stat().st_size)
    corrupt(pack)
    restic("check")
    # restic puts a pack into a slice by the first byte of its name.
    slice_ = int(pack.name[:2], 16) % points.SLICES + 1
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(points, "due", lambda *_: slice_)
        before = pods.snapshots()
        assert pack.name in pods.run("save", day=100)["repaired"]
    assert before < pods.snapshots()
    assert not points.among(repository.snapshots())[-1].read, "so the next job reads the same slice"
    assert hashes(pods.restored(first)[0]) == hashes(pods.data), "the volume still had the lost data"


def corrupt(file: Path) -> None:
    file.chmod(0o600)
    with file.open("r+b") as opened:
        opened.seek(file.stat().st_size // 3)
        opened.write(b"wrong")


def hashes(folder: Path) -> bytes:
    script = "find . -type f -print0 | sort -z | xargs -0 sha256sum"
    return subprocess.run(["sh", "-c", script], cwd=folder, capture_output=True, check=True).stdout


HARMS = {"removed": Path.unlink, "corrupt": corrupt}
# restic can't go on without these, or can't remove the file.
BEYOND_A_POD = {("config", "removed"), ("config", "corrupt"), ("key", "removed"), ("key", "corrupt")}
FILES = ("data pack", "other pack", "index", "data snapshot", "record snapshot", "config", "key")


@pytest.mark.parametrize(("kind", "harm"), few([(kind, harm) for kind in FILES for harm in HARMS], 4))
def test_after_any_damage_each_listed_point_restores_or_the_save_fails(pods: Pods, kind: str, harm: str) -> None:
    (pods.data / "deleted").write_bytes(os.urandom(400_000))
    truth = {pods.run("save", name="first")["point"]: hashes(pods.data)}
    (pods.data / "deleted").unlink()
    store, (first,) = pods.root / "repository", points.among(repository.snapshots())
    packs = sorted(store.glob("data/*/*"), key=lambda each: each.stat().st_size)
    files = [packs[-1], packs[0], min(store.glob("index/*")), store / "snapshots" / first.data]
    files += [store / "snapshots" / first.record, store / "config", min(store.glob("keys/*"))]
    HARMS[harm](files[FILES.index(kind)])
    if (kind, harm) in BEYOND_A_POD:
        with pytest.raises(CommandFailed):
            pods.run("save", name="second")
        return
    truth[pods.run("save", name="second")["point"]] = hashes(pods.data)
    listed, lost = (find(repository.snapshots()) for find in (points.among, points.lost))
    assert listed[-1].name == "second"
    for point in listed:
        assert hashes(pods.restored({"point": point.record})[0]) == truth[point.record]
    if kind != "record snapshot":  # without its record, a point was never made
        assert sorted(point.name for point in (*listed, *lost)) == ["first", "second"]
    assert ("first" in [point.name for point in lost]) or kind != "data pack"


def test_the_lock_of_a_killed_job_stops_nothing(pods: Pods) -> None:
    locks = pods.root / "repository/locks"
    # Stopped, the process looks alive to restic, as that of an earlier pod does if a process of this pod has its number.
    with subprocess.Popen(["restic", "backup", "--no-cache", "--stdin"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as job:
        try:
            until(lambda: any(len(each.name) == 64 for each in locks.iterdir()), 300)
            job.send_signal(signal.SIGSTOP)
            restic("unlock")
            with pytest.raises(subprocess.CalledProcessError):
                restic("prune")
            pods.run("save")
        finally:
            job.kill()
    assert points.among(repository.snapshots())[-1].read == 1
    assert not list(locks.iterdir())


def test_points_expire_in_a_bucket_with_object_lock_which_keeps_their_versions(pods: Pods, monkeypatch: pytest.MonkeyPatch) -> None:
    with aws.running() as account:
        account.into(monkeypatch)
        s3, rule = account.client("s3", region_name="us-east-1"), {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 14}}
        s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
        s3.put_object_lock_configuration(Bucket="locked", ObjectLockConfiguration={"ObjectLockEnabled": "Enabled", "Rule": rule})
        monkeypatch.setenv("RESTIC_REPOSITORY", f"s3:{s3.meta.endpoint_url}/locked")
        monkeypatch.setenv("AWS_DEFAULT_REGION", "us-east-1")
        restic("init")
        pods.run("save", name="old")
        (pods.data / "uploads/a\n\udcff").write_text("replaced")
        monkeypatch.setattr(points, "kept", lambda saved, _: saved[-1:])
        saved = pods.run("save", day=20)
        assert len(s3.list_objects_v2(Bucket="locked", Prefix="snapshots/")["Contents"]) == 2
        assert len(s3.list_object_versions(Bucket="locked", Prefix="snapshots/")["Versions"]) == 4
        assert pods.restored(saved)[1]["damage"] == []


@contextmanager
def mariadb(programs: Path, home: Path) -> Iterator[tuple[dict[str, str], Callable[[str], str]]]:
    """Yield the way to a new server over TCP, and a client on its socket."""
    home.mkdir(exist_ok=True)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = str(free.getsockname()[1])
    users = Template(variable("mysql", "__mysql_users")).substitute(database="shop_db", username="shop_db", password="secret")
    (home / "users.sql").write_text(users + "CREATE USER mysql@localhost;\nGRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION;\n")
    common = ["--no-defaults", f"--basedir={programs}/mysql/usr", f"--datadir={home}/data", "--innodb-log-file-size=4M", "--innodb-buffer-pool-size=16M"]
    if not (home / "data/ibdata1").exists():
        install = ["sh", f"{programs}/mysql/usr/bin/mariadb-install-db", *common, "--skip-test-db", "--force"]
        subprocess.run(install, capture_output=True, check=True)
    listening = [
        f"--port={port}",
        "--bind-address=127.0.0.1",
        "--socket=../s",
        "--skip-name-resolve",
        "--character-set-server=utf8mb4",
        f"--init-file={home}/users.sql",
    ]
    client = ["mariadb", "--no-defaults", "--skip-ssl", "--socket=s", "--user=mysql", "--skip-column-names", "--default-character-set=utf8mb4", "shop_db"]
    with subprocess.Popen(["mariadbd", *common, *listening, *(["--user=root"] if os.geteuid() == 0 else [])], stderr=subprocess.DEVNULL) as server:
        try:
            until(lambda: server.poll() is not None or not subprocess.run(client, input=b"DO 0", cwd=home, capture_output=True, check=False).returncode, 300)
            way = {"database": "shop_db", "host": "127.0.0.1", "port": port, "users": f"{home}/users.sql"}
            yield way, lambda sql: subprocess.run(client, input=sql, cwd=home, capture_output=True, text=True, check=True).stdout
        finally:
            server.kill()


TABLES = """
CREATE TABLE orders (id SERIAL, note TEXT, twice INT AS (hidden * 2) VIRTUAL, hidden INT INVISIBLE DEFAULT 7);
INSERT INTO orders (note) SELECT CONCAT('😀\\n(', seq, REPEAT('x', 200)) FROM seq_1_to_12000;
CREATE SEQUENCE a_number;
CREATE TABLE `big ``one` (content LONGBLOB);
INSERT INTO `big ``one` VALUES (REPEAT(UNHEX('00ff0a'), 3000000));
CREATE TABLE prices (cents INT) WITH SYSTEM VERSIONING;
INSERT INTO prices VALUES (1);
UPDATE prices SET cents = 2;
"""
QUESTION = "CHECKSUM TABLE `big ``one`; SELECT COUNT(*), SUM(CRC32(note)), SUM(hidden) FROM orders; SELECT cents FROM prices FOR SYSTEM_TIME ALL ORDER BY 1"


def test_a_failed_or_cut_dump_is_no_point(pods: Pods, programs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(pods.root)  # the path of a socket must be short
    with mariadb(programs, pods.root / "server") as (server, sql):
        sql(TABLES)
        saved, answer = pods.run("save", method="mysql", server=server, name="good"), sql(QUESTION)
        before, text = pods.snapshots(), (pods.root / "scratch/data" / mysql.FILE).read_bytes()

        cut = pods.root / "cut.sql"
        cut.write_bytes(text[: text.rindex(b"INSERT INTO `orders`")])
        beside = {"database": "shop_db", "socket": "server/s"}
        mysql.load(beside, cut)
        assert int(sql("SELECT COUNT(*) FROM orders")) < 12000, "MariaDB takes it"
        with pytest.raises(CommandFailed, match="cut off"), cut.open("rb") as lines:
            mysql.summary(lines)

        sql("CREATE VIEW broken AS SELECT note FROM orders; ALTER TABLE orders DROP note")
        with pytest.raises(CommandFailed, match="mariadb-dump") as failure:
            pods.run("save", day=100, method="mysql", server=server)
        assert "secret" not in failure.value.message
        sql("DROP DATABASE shop_db; CREATE DATABASE shop_db")
        with pytest.raises(Conflict, match="it is empty"):
            pods.run("save", day=100, method="mysql", server=server)
        assert pods.snapshots() == before

        _, found = pods.restored(saved, method="mysql", server=beside)
        assert (found["damage"], sql(QUESTION)) == ([], answer)
        assert {name: count for name, (count, _) in found["items"].items() if count} == {"orders": 12000, "big `one": 1, "prices": 2}


MEASURES = r"""
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
CREATE TABLE `mea``sures` (
  id INT AUTO_INCREMENT KEY, `a value` FLOAT, fixed FLOAT(9, 3), wide DOUBLE, flags BIT(64), raw VARBINARY(300), place POINT,
  words TEXT CHARSET latin1, day DATE NOT NULL DEFAULT 0, moment TIMESTAMP(6) NULL, choice ENUM('2', '1'), own UUID, doc JSON
);
INSERT INTO `mea``sures` SELECT seq, (RAND(seq) - 0.5) * POW(10, CAST(seq % 70 AS SIGNED) - 35), RAND(seq) * 99999, RAND(seq), CRC32(seq) << 32,
  UNHEX(SHA2(seq, 512)), POINT(seq, RAND(seq)), ELT(seq % 5, 'NULL', '', 'é\\0\0\'\r\n\t\Z', 'end'), 0, NOW(6), '1', UUID(), '{"a": "\\n"}'
  FROM seq_0_to_2000;
INSERT INTO `mea``sures` (id, `a value`, raw) VALUES (3000, 16777215, ''), (3001, 3.4028234e38, NULL), (3002, NULL, 'NULL');
CREATE TABLE rates (rate FLOAT, since TIMESTAMP(6) AS ROW START, till TIMESTAMP(6) AS ROW END, PERIOD FOR SYSTEM_TIME (since, till))
  WITH SYSTEM VERSIONING;
INSERT INTO rates (rate) VALUES (1.2345678);
UPDATE rates SET rate = 2;
CREATE TABLE none (id INT);
CREATE TRIGGER doubling BEFORE INSERT ON `mea``sures` FOR EACH ROW SET NEW.wide = NEW.wide * 2;
CREATE VIEW few AS SELECT id FROM `mea``sures`;
CREATE DEFINER = shop_db FUNCTION one() RETURNS INT DETERMINISTIC RETURN 1;
DO NEXTVAL(a_number);
"""
EXACT = """
CHECKSUM TABLE `mea``sures`, rates; SELECT COUNT(*), one() FROM few; SELECT trigger_name FROM information_schema.triggers;
SELECT next_not_cached_value FROM a_number;
"""


def test_each_float_returns_with_all_its_digits(pods: Pods, programs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(pods.root)
    with mariadb(programs, pods.root / "server") as (server, sql):
        sql(TABLES + MEASURES)
        saved, answer = pods.run("save", method="mysql", server=server), sql(EXACT + QUESTION)
        with monkeypatch.context() as patch:
            patch.setattr(mysql.mysql_rows, "has_floats", lambda _: False)
            rounded = pods.run("save", method="mysql", server=server)
        beside = {"database": "shop_db", "socket": "server/s"}
        assert pods.restored(rounded, method="mysql", server=beside)[1]["damage"] == [], "a dump of mariadb-dump alone"
        assert sql(EXACT + QUESTION) != answer
        _, found = pods.restored(saved, method="mysql", server=beside)
        assert (found["damage"], sql(EXACT + QUESTION)) == ([], answer)
        assert (found["items"]["mea`sures"][0], found["items"]["rates"][0]) == (2004, 2)


TRANSFERS = """
CREATE TABLE accounts (id INT PRIMARY KEY, balance INT, KEY (balance));
INSERT INTO accounts SELECT seq, 100 FROM seq_0_to_9999;
CREATE TABLE transfers (id SERIAL);
DELIMITER //
CREATE PROCEDURE transfer() LOOP
  START TRANSACTION;
  SET @one = FLOOR(RAND() * 10000), @other = FLOOR(RAND() * 10000);
  UPDATE accounts SET balance = balance - 5 WHERE id = @one;
  UPDATE accounts SET balance = balance + 5 WHERE id = @other;
  INSERT INTO transfers VALUES ();
  COMMIT;
  DO SLEEP(0.005);
END LOOP//
"""


def test_the_files_of_a_busy_mariadb_return_sound_and_are_cloned(pods: Pods, programs: Path) -> None:
    with ThreadPoolExecutor() as pool, mariadb(programs, pods.root) as (_, sql):
        sql(TRANSFERS)
        writer = pool.submit(sql, "CALL transfer()")
        until(lambda: int(sql("SELECT COUNT(*) FROM transfers")), 60)
        committed = int(sql("SELECT COUNT(*) FROM transfers"))
        saved, clone = pods.run("save"), cloned(pods, programs)
        assert writer.running()
    copy, found = pods.restored(saved)
    assert found["damage"] == []
    for data in (copy, clone):
        with mariadb(programs, data.parent) as (_, sql):
            assert sql("CHECK TABLE accounts, transfers EXTENDED").split().count("OK") == 2
            assert sql("SELECT SUM(balance) FROM accounts").strip() == "1000000"
            assert int(sql("SELECT COUNT(*) FROM transfers")) >= committed


BALANCED = """
SELECT count(*), sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts)
    AND sum(delta) = (SELECT sum(tbalance) FROM pgbench_tellers)
FROM pgbench_history
"""


@pytest.mark.usefixtures("pods")  # for its repository
def test_the_files_of_a_busy_postgresql_return_sound() -> None:
    with postgres.unpacked(17) as programs, postgres.home() as home:
        pods, live = Pods(home), home / "17"
        with postgres.serving(programs, home) as server:
            server.run("pgbench", "--username=postgres", "--initialize", "--scale=2").check_returncode()
        live.symlink_to(live.rename(pods.data))
        with ThreadPoolExecutor() as pool, postgres.serving(programs, home) as server:
            writer = pool.submit(server.run, "pgbench", "--username=postgres", "--rate=300", "--time=290")
            until(lambda: server.sql(BALANCED).endswith("t"), 60)
            committed = int(server.sql("SELECT count(*) FROM pgbench_history"))
            saved = pods.run("save")
            assert writer.running()
        copy, found = pods.restored(saved)
        assert found["damage"] == []
        shutil.chown(copy, pods.data.owner())
        copy.chmod(0o700)
        live.unlink()
        live.symlink_to(copy)
        with postgres.serving(programs, home) as server:
            server.run("pg_amcheck", "--username=postgres", "--install-missing", "--heapallindexed").check_returncode()
            assert server.sql(BALANCED).endswith("t")
            assert int(server.sql("SELECT count(*) FROM pgbench_history")) >= committed


@contextmanager
def redis(folder: Path) -> Iterator[Callable[..., str]]:
    def ask(*words: str) -> str:
        return subprocess.run(["redis-cli", "-s", "s", *words], cwd=folder, capture_output=True, text=True, check=False).stdout.strip()

    with subprocess.Popen(["redis-server", "--port", "0", "--unixsocket", "s", "--appendonly", "yes", "--appendfsync", "always"], cwd=folder) as server:
        try:
            until(lambda: ask("PING") == "PONG", 300)
            yield ask
        finally:
            server.kill()


def test_redis_returns_after_a_rewrite_and_a_new_one_is_empty(pods: Pods) -> None:
    with redis(pods.data) as ask:
        ask("RPUSH", "jobs", "a", "b")
        ask("BGREWRITEAOF")
        ask("RPUSH", "jobs", "c")
        copy, found = pods.restored(pods.run("save", method="redis", name="first"), method="redis")
    with redis(copy) as ask:
        assert (ask("LRANGE", "jobs", "0", "-1").split(), found["damage"]) == (["a", "b", "c"], [])
    shutil.rmtree(pods.data / "appendonlydir")
    with redis(pods.data), pytest.raises(Conflict, match="it is empty"):
        pods.run("save", method="redis")

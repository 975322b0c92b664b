# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment of the suite `backups`: its runs, its cluster, its database and its store.

SLIPWAY_INVENTORY names another embedded environment with the service hello, such as `local`; SLIPWAY_CHECKOUT its project. Tests undo their damage.
"""

from __future__ import annotations

import base64
import json
import os
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from support.standing import Standing
from support.tree import CHECKOUT
from support.waiting import until

PROJECT = Path(os.environ.get("SLIPWAY_CHECKOUT", CHECKOUT))
INVENTORY = os.environ.get("SLIPWAY_INVENTORY", Path(__file__).parent / "hosts.yml")
NAME = os.environ.get("SLIPWAY_INVENTORY", "backups")
STATE, STORE = PROJECT / ".slipway" / NAME, PROJECT / ".slipway-backups" / NAME
NAMESPACE = "backup-drill"
DATABASE = "hello_db"


@dataclass(frozen=True)
class Drill:
    """``outcome``: as recorded; empty if this run recorded none."""

    status: int
    shown: str
    outcome: dict[str, Any]

    def failed(self, *texts: str) -> None:
        """Check that the drill has failed, and has recorded and shown a problem with each text."""
        assert self.status != 0, self.shown
        assert self.outcome.get("passed") is False, self.shown
        assert [text for text in texts if not any(text in problem for problem in self.outcome["problems"])] == [], self.shown

    def passed(self) -> None:
        assert (self.status, self.outcome.get("passed")) == (0, True), self.shown


class World(Standing):
    command_seconds = 300

    def __init__(self) -> None:
        super().__init__(INVENTORY, STATE, project=PROJECT)

    def save(self) -> None:
        self.succeed("playbooks/backup.yml")

    def drill(self, *arguments: str, **extra: Any) -> Drill:
        record = STATE / "evidence/drill.json"
        record.unlink(missing_ok=True)
        done = self.run("playbooks/drill.yml", *arguments, **extra)
        return Drill(done.returncode, done.stdout, _outcome(record) if record.exists() else {})

    def leftovers(self) -> list[str]:
        """Return what a drill has made and not deleted."""
        volumes = self.kubectl("get", "persistentvolumes", "--output=jsonpath={.items[*].spec.claimRef.namespace}").split()
        return [each for each in (*self.kubectl("get", "namespaces", "--output=jsonpath={.items[*].metadata.name}").split(), *volumes) if each == NAMESPACE]

    def copies(self) -> list[str]:
        """Return the databases that restores have made or kept."""
        return self.sql("SELECT datname FROM pg_database WHERE datname ~ '[.]'").split()

    def migrations(self) -> set[str]:
        """Return the ids of hello's completed Jobs."""
        own = "--selector=app.kubernetes.io/name=hello,app.kubernetes.io/component=migration"
        return set(self.kubectl("get", "jobs", "--namespace=hello", own, "--output=jsonpath={.items[?(@.status.succeeded)].metadata.uid}").split())

    def sql(self, script: str) -> str:
        """Run statements in hello's database, as the superuser."""
        return self.kubectl(*_PSQL, stdin=script)

    def archived(self, script: str) -> Path:
        """Run statements, and return the store's file with the segment of the log in which they end."""
        segment = self.sql(f"{script};\nSELECT pg_walfile_name(pg_switch_wal());").splitlines()[-1]
        until(lambda: self.files("postgres", f"archive/**/{segment}-*.zst"), 300, f"the segment {segment} is archived")
        return self.files("postgres", f"archive/**/{segment}-*.zst")[0]

    def files(self, repository: str, pattern: str) -> list[Path]:
        """Return files of a repository in the newest history."""
        return sorted(path for path in max((STORE / "histories").iterdir()).glob(f"{repository}/{pattern}") if path.is_file())

    @contextmanager
    def table(self, name: str, columns: str) -> Iterator[None]:
        self.sql(f"DROP TABLE IF EXISTS {name}; CREATE TABLE {name} ({columns})")
        try:
            yield
        finally:
            self.sql(f"DROP TABLE {name}")

    @contextmanager
    def writing(self, writers: int = 2) -> Iterator[None]:
        """Let each writer commit up to 20 transactions a second, which insert, update and delete. Fail if one of them fails."""
        ended = threading.Event()
        step = (
            "BEGIN; INSERT INTO written (note) SELECT md5(random()::text) FROM generate_series(1, 5);"
            " UPDATE written SET note = upper(note) WHERE id = lastval(); DELETE FROM written WHERE id = lastval() - 100; COMMIT; SELECT 1;\n"
        )

        def feed(process: subprocess.Popen[str]) -> None:
            assert process.stdin
            assert process.stdout
            while not ended.wait(0.05) and process.poll() is None:
                print(step, end="", file=process.stdin, flush=True)
                process.stdout.readline()  # otherwise a busy machine queues more than it can commit in the end

        with self.table("written", "id bigserial PRIMARY KEY, note text"):
            pipe = subprocess.PIPE
            processes = [subprocess.Popen(self.argv(*_PSQL), stdin=pipe, stdout=pipe, stderr=pipe, text=True) for _ in range(writers)]
            threads = [threading.Thread(target=feed, args=(each,)) for each in processes]
            for thread in threads:
                thread.start()
            try:
                yield
            finally:
                ended.set()
                for thread in threads:
                    thread.join()
                errors = [each.communicate(timeout=120)[1] for each in processes]
            assert not any(errors), errors


_PSQL = ("exec", "--stdin", "--namespace=postgres", "postgres-0", "--container=postgres", "--", "psql", "-XqAt", "--set=ON_ERROR_STOP=1", DATABASE)


@contextmanager
def replaced(file: Path, content: bytes | None) -> Iterator[None]:
    """Give a file of the store another content during a block; with None, remove it."""
    before, status = file.read_bytes(), file.stat()
    file.unlink() if content is None else file.write_bytes(content)
    try:
        yield
    finally:
        file.write_bytes(before)
        os.chown(file, status.st_uid, status.st_gid)
        file.chmod(status.st_mode)


def flipped(file: Path) -> bytes:
    """Return the content of a file with one wrong bit."""
    content = bytearray(file.read_bytes())
    content[len(content) // 2] ^= 1
    return bytes(content)


def _outcome(record: Path) -> dict[str, Any]:
    found: dict[str, Any] = json.loads(base64.b64decode(json.loads(record.read_text())["payload"]))["predicate"]
    return found

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod of PostgreSQL with backups, as plain processes: the image's own programs, scripts and variables, with its paths moved into one folder."""

from __future__ import annotations

import os
import shutil
import signal
import socket
import subprocess
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import pods, recovery
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Plan
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.server import VOLUME, Server
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs as Streams
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Login, Pod
from moto.server import create_backend_app
from support import postgres, waiting
from support.roles import variable
from werkzeug.serving import ThreadedWSGIServer

from simulator.world.postgres.programs import Programs, unprivileged

PACKAGES = ("pgbackrest", "busybox")


until = partial(waiting.until, seconds=180, despite=(CommandFailed,))


@dataclass
class Machine:
    """A pod. Pods with the same ``store`` share a repository."""

    programs: Programs
    home: Path
    store: Path
    variables: dict[str, str] = field(default_factory=dict)
    processes: list[subprocess.Popen[bytes]] = field(default_factory=list)
    others: list[Machine] = field(default_factory=list)

    def __post_init__(self) -> None:
        for folder in (self.store, self.home, self.home / "data", self.home / "bin", self.home / "tmp"):
            folder.mkdir(exist_ok=True)
            folder.chmod(0o777)
        image = variable("postgres", "__postgres_images[0]", __postgres_version=postgres.chosen(self.programs.major), postgres_backups={"store": {}})
        for file in image["files"]:
            (path := self.home / "bin" / Path(file["dest"]).name).write_text(self._moved(file["content"]))
            path.chmod(0o755)
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        settings = f"fsync = off\nlisten_addresses = '127.0.0.1'\nport = {port}\nunix_socket_directories = '{self.home}'\nshared_buffers = 16MB\n"
        for name, text in {"postgresql.conf": settings, "pg_hba.conf": "local all all trust\nhost all all all trust\n", "pg_ident.conf": ""}.items():
            (self.home / name).write_text(text)
        given = {"REPO1_PATH": str(self.store), "REPO1_CIPHER_TYPE": "aes-256-cbc", "REPO1_CIPHER_PASS": "canary", "REPO1_RETENTION_FULL": "35"}
        self.variables = {key: self._moved(value) for key, value in image["config"]["env"].items()} | {
            **{f"PGBACKREST_{key}": value for key, value in (given | {"PG1_PORT": str(port), "JOB_RETRY": "0"}).items()},
            **{"PATH": f"{self.home}/bin:{self.programs.folder}:/usr/bin:/bin", "PGPORT": str(port), "PGUSER": "postgres"},
            **{"BACKUP_HOURS": "6", "BACKUP_IMAGE": f"postgres:{self.programs.major}", "BACKUP_BEAT_SECONDS": "1"},
        }

    def _moved(self, text: str) -> str:
        for old, new in (("/tmp/pgbackrest", "/tmp/pgbackrest"), (VOLUME, "/data"), ("/var/run/postgresql", ""), ("/etc/postgresql", "")):
            text = text.replace(old, f"{self.home}{new}")
        return text.replace("/usr/bin/pgbackrest", self.programs.path("pgbackrest")).replace("--no-instructions", "--no-instructions --no-sync")

    def __call__(self, target: object, argv: Sequence[str], timeout: float = 0, stdin: bytes = b"") -> str:
        done = subprocess.run(argv, input=stdin, env=self.variables, cwd=self.home, capture_output=True, timeout=300, check=False, **unprivileged())
        if done.returncode:
            raise CommandFailed(done.stderr.decode(errors="replace"), status=done.returncode)
        return done.stdout.decode()

    def run(self, *argv: str) -> str:
        return self(None, argv)

    def sql(self, script: str, database: str = "postgres") -> str:
        return InPod(Pod(Path(), "postgres", "postgres-0"), Login(database=database), self)(f"{script}\n").strip()

    @property
    def server(self) -> Server:
        return Server(InPod(Pod(Path(), "postgres", "postgres-0"), Login(port=int(self.variables["PGPORT"])), self))

    @property
    def databases(self) -> Databases:
        # This server has no certificate.
        plain = ["sh", "-c", 'for each; do shift; set -- "$@" "$(printf %s "$each" | sed "/^--dbname=/s/require/disable/")"; done; exec "$@"', "sh"]
        return Databases(self.server.psql, Streams(["env", *(f"{key}={value}" for key, value in self.variables.items()), *plain]))

    @property
    def data(self) -> Path:
        return self.home / "data" / str(self.programs.major)

    @property
    def log(self) -> list[str]:
        return (self.home / "log").read_text().splitlines()

    def spawn(self, *argv: str) -> subprocess.Popen[bytes]:
        with (self.home / "log").open("ab") as log:
            self.processes.append(subprocess.Popen(argv, env=self.variables, cwd=self.home, stdout=log, stderr=log, start_new_session=True, **unprivileged()))
        return self.processes[-1]

    def start(self) -> Machine:
        process = self.spawn("start")
        until(lambda: process.poll() is not None or self.sql("SELECT 1;"))
        assert process.poll() is None, self.log
        return self

    def kill(self) -> None:
        """End all processes at once, as the loss of a machine does."""
        for process in self.processes:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGSTOP)
        while found := _living_in(self.home):  # one may fork before it ends
            for each in found:
                with suppress(ProcessLookupError):
                    os.kill(each, signal.SIGKILL)
        for process in self.processes:
            process.kill()
            process.wait()
        self.processes.clear()

    def lose(self) -> None:
        self.kill()
        for each in [*(self.home / "data").iterdir(), *(self.home / "tmp").glob("pgbackrest")]:
            shutil.rmtree(each, ignore_errors=True)

    def other(self, programs: Programs | None = None) -> Machine:
        self.others.append(Machine(programs or self.programs, self.home.with_name(f"{self.home.name}{len(self.others)}"), self.store))
        return self.others[-1]

    def recover(self, plan: Plan, purpose: str = "serve") -> str:
        """Return the script's outcome, or raise what the controller would."""
        (self.home / "log").write_text("")
        process = self.spawn(*recovery.command(plan, purpose))
        until(lambda: process.poll() is not None or (purpose == "serve" and recovery.outcome(self.log)))
        if not (line := recovery.outcome(self.log)):
            raise CommandFailed(recovery.failure(self.log, plan))
        return line


class _Tls(ThreadedWSGIServer):
    def shutdown_request(self, request: Any) -> None:
        with suppress(OSError):  # pgBackRest takes an end without TLS's notice for an error
            request.unwrap()
        request.close()


@contextmanager
def in_a_bucket(pod: Machine) -> Iterator[None]:
    """Give the pod a bucket of moto on loopback in place of its folder."""
    pem, authority = pods.certificate("localhost")
    (pod.home / "s3.pem").write_bytes(pem)
    (pod.home / "ca.crt").write_text(authority)
    app = create_backend_app("s3")
    app.test_client().put("/backups")
    with _Tls("127.0.0.1", 0, app, ssl_context=(str(pod.home / "s3.pem"),) * 2) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        given = {"TYPE": "s3", "PATH": f"/{pod.home.parent.name}", "S3_BUCKET": "backups", "S3_REGION": "us-east-1", "S3_KEY": "a", "S3_KEY_SECRET": "b"}
        given |= {"S3_ENDPOINT": "localhost", "STORAGE_PORT": str(server.port), "S3_URI_STYLE": "path", "STORAGE_CA_FILE": str(pod.home / "ca.crt")}
        pod.variables |= {f"PGBACKREST_REPO1_{key}": value for key, value in given.items()}
        try:
            yield
        finally:
            server.shutdown()


def _living_in(home: Path) -> list[int]:
    """Return the processes of a pod. PostgreSQL overwrites its variables; pgBackRest's archiver leaves its parent and its folder."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").readlink().is_relative_to(home) or f"PATH={home}/bin:".encode() in (process / "environ").read_bytes():
                found.append(int(process.name))
    return found


@contextmanager
def machine(programs: Programs) -> Iterator[Machine]:
    with postgres.home() as folder:
        first = Machine(programs, folder / "pod", folder / "store")
        try:
            yield first
        finally:
            for each in (first, *first.others):
                each.kill()

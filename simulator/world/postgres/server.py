# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, start, query and stop a PostgreSQL server process on this machine. Its folder outlives the process."""

from __future__ import annotations

import contextlib
import os
import select
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path

from simulator.world.postgres import configuration
from simulator.world.postgres.programs import Programs, unprivileged

_MAKE_SECONDS, _START_SECONDS, _STOP_SECONDS, _ASK_SECONDS = 120, 60, 20, 30
_ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}
_SSL_REQUEST = struct.pack("!ii", 8, 80877103)


class ServerError(Exception):
    """A program failed. The message has its output, which is safe because no program is given a secret."""


class Server:
    """A server. ``folder``: holds its data and log. ``address`` and ``port``: its listening socket.

    The data belongs to an unprivileged user, who may be unable to reach it by path. PostgreSQL therefore gets the folder as an open file descriptor, and
    derives all its paths from that.
    """

    def __init__(self, programs: Programs, folder: Path, address: str, port: int) -> None:
        self.programs, self.folder, self.address, self.port = programs, folder, address, port
        self.data, self.log = folder / "data", folder / "log"
        self._process: subprocess.Popen[bytes] | None = None
        self._sockets = ""

    def make(self) -> None:
        """Create an empty server with initdb. Raises ServerError."""
        self.folder.mkdir(parents=True, mode=0o700)
        self.data.mkdir(mode=0o700)
        self._give(self.data)
        command = ["initdb", "--username", configuration.ADMIN, "--auth", "trust", "--encoding", "UTF8", "--locale", "C.UTF-8", "--no-sync"]
        with self._reached() as (where, handle):
            made = subprocess.run(
                [self.programs.path(command[0]), *command[1:], "--wal-segsize", "1", "--pgdata", where],
                **{**unprivileged(), "pass_fds": [handle], "cwd": "/", "env": _ENVIRONMENT},
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                timeout=_MAKE_SECONDS,
                check=False,
            )
        if made.returncode:
            raise ServerError(f"initdb: {made.stderr.strip()[-500:]}")
        shutil.copytree(self.data, self.folder / "base", ignore=shutil.ignore_patterns("pg_wal"))

    def make_from(self, source: Path, at: datetime) -> None:
        """Create a server that recovers at its start: from the files that initdb made in the folder of another server, and that server's log."""
        self.folder.mkdir(parents=True, mode=0o700)
        shutil.copytree(source / "base", self.folder / "base", copy_function=os.link)
        shutil.copytree(source / "base", self.data)
        shutil.copytree(source / "data" / "pg_wal", self.data / "pg_wal", ignore=shutil.ignore_patterns("xlogtemp*"))
        for each in (self.data, *self.data.rglob("*")):
            self._give(each)
        self.put("postgresql.auto.conf", configuration.recovery(at).encode())
        self.put("recovery.signal", b"")

    def put(self, name: str, content: bytes) -> None:
        """Write a file into the data folder."""
        file = self.data / name
        file.touch(mode=0o600)
        file.write_bytes(content)
        self._give(file)

    def start(self, ended: threading.Event) -> None:
        """Start the server and wait until it answers, or until ``ended`` is set. Raises ServerError with the end of the log if it doesn't come up."""
        self._give(Path(self.sockets))
        begin = self.log.stat().st_size if self.log.exists() else 0
        with self._reached() as (where, handle), self.log.open("ab") as log:
            self._process = subprocess.Popen(
                [self.programs.path("postgres"), "-D", where],
                **{**unprivileged(), "pass_fds": [handle], "cwd": "/", "env": _ENVIRONMENT},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        for _ in range(_START_SECONDS * 20):
            if self._process.poll() is not None:
                raise ServerError(self._said(begin))
            if self._ask("SELECT 1;", quiet=True) is not None:
                return
            if ended.wait(0.05):
                break
        self.stop()
        raise ServerError(f"it did not answer within {_START_SECONDS} s: {self._said(begin)}")

    @property
    def sockets(self) -> str:
        """The folder of the server's own socket, for postgresql.conf. It is created on first use, named after the account, and removed with the server."""
        self._sockets = self._sockets or tempfile.mkdtemp(prefix=f"rds-{self.folder.name.partition('-')[0]}-")
        return self._sockets

    def answers(self) -> bool:
        """Return whether the server speaks PostgreSQL's protocol. The probe is a client's request for TLS."""
        if self._process is None or self._process.poll() is not None:
            return False
        try:
            with socket.create_connection((self.address, self.port), timeout=2) as connection:
                connection.sendall(_SSL_REQUEST)
                return connection.recv(1) in (b"S", b"N")
        except OSError:
            return False

    def run(self, sql: str) -> str:
        """Run SQL as the administrator. Raises ServerError."""
        found = self._ask(sql)
        assert found is not None
        return found

    def reload(self) -> None:
        if self._process is not None and self._process.poll() is None:
            self._process.send_signal(signal.SIGHUP)

    def stop(self) -> None:
        """Stop the server. This aborts open connections and keeps committed data."""
        process, self._process = self._process, None
        if process is not None and process.poll() is None:
            process.send_signal(signal.SIGINT)
            try:
                process.wait(_STOP_SECONDS)
            except subprocess.TimeoutExpired:
                process.send_signal(signal.SIGQUIT)
                process.wait(_STOP_SECONDS)
        if self._sockets:
            shutil.rmtree(self._sockets, ignore_errors=True)
            self._sockets = ""

    def _ask(self, sql: str, *, quiet: bool = False) -> str | None:
        command = [self.programs.path("psql"), "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", "-h", self.sockets, "-p", str(self.port)]
        told: subprocess.CompletedProcess[str] = subprocess.run(
            [*command, "-U", configuration.ADMIN, "-d", "postgres"],
            **{**unprivileged(), "cwd": "/", "env": _ENVIRONMENT},
            input=sql,
            capture_output=True,
            text=True,
            timeout=_ASK_SECONDS,
            check=False,
        )
        if told.returncode == 0:
            return told.stdout
        if quiet:
            return None
        raise ServerError("psql: " + "; ".join(line for line in told.stderr.splitlines() if "ERROR" in line)[:500])

    def _said(self, begin: int) -> str:
        with self.log.open("rb") as log:
            log.seek(begin)
            lines = [line for line in log.read().decode(errors="replace").splitlines() if any(each in line for each in ("FATAL", "ERROR", "LOG:"))]
        return "; ".join(line.partition("] ")[2] or line for line in lines[-4:])

    def _give(self, path: Path) -> None:
        user = unprivileged()
        if user:
            os.chown(path, user["user"], user["group"])

    @contextmanager
    def _reached(self) -> Iterator[tuple[str, int]]:
        handle = os.open(self.data, os.O_RDONLY | os.O_DIRECTORY)
        try:
            yield f"/proc/self/fd/{handle}", handle
        finally:
            with contextlib.suppress(OSError):
                os.close(handle)


def kill_left(folder: Path) -> None:
    """Kill a server of this folder that outlived its parent process."""
    data = folder / "data"
    try:
        pid = int((data / "postmaster.pid").read_text().splitlines()[0])
        handle = os.pidfd_open(pid)
        if Path(f"/proc/{pid}/cwd").samefile(data):
            signal.pidfd_send_signal(handle, signal.SIGQUIT)
            select.select([handle], [], [], _STOP_SECONDS)
        os.close(handle)
    except (OSError, ValueError, IndexError):
        return

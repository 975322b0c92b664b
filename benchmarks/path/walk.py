# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the commands of a user in a checkout or a clone, and time their output."""

from __future__ import annotations

import ctypes
import http.client
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path

import machine
from path import usage

CHECKOUT = Path(__file__).resolve().parents[2]
LOG = CHECKOUT / ".slipway/bench.log"
AUTHORITY = ".slipway/local/tls/ca.crt"
HOSTS, PORT = ("hello.localhost", "herald.localhost"), 8443
SITE = ("ansible-playbook", "site.yml", "-i", "local")
STATUS = ("./slipway", "local", "status")
PROD, SOAK = ("./slipway", "local-prod"), 120
SHIP = (*PROD, "ship", "v1.0.0")
APPROVALS = [(*PROD, "approve", "v1.0.0", "--signer", name) for name in ("alice", "bob")]
POD_AGE = 30
_SUBREAPER = 36  # PR_SET_CHILD_SUBREAPER of prctl(2)

Question = Callable[[], bool]


class Failed(Exception):
    """A measurement has no result."""


@dataclass(frozen=True)
class Moment:
    """A line of a command's output, with the seconds and the machine's processor time since the command's start."""

    line: str
    seconds: float
    processor: float


@dataclass(frozen=True)
class Made:
    """A run of a command. Its last moment is its end. ``answered``: the first one with the awaited answer, if any."""

    moments: list[Moment]
    answered: list[Moment]

    @property
    def seconds(self) -> float:
        return self.moments[-1].seconds

    @property
    def changed(self) -> int:
        return sum(int(number) for each in self.moments for number in re.findall(r"changed=(\d+)", each.line))


def tell(line: str) -> None:
    """Print a line at once, and keep it in the log, so that an interrupted run loses nothing."""
    print(line, file=sys.stderr, flush=True)
    with LOG.open("a") as log:
        print(line, file=log)


def answers(host: str, authority: Path, text: str = "") -> bool:
    """Return whether a sample answers over HTTPS with the text, and with a certificate of the environment's CA."""
    connection = http.client.HTTPConnection(host)
    try:
        plain = socket.create_connection(("127.0.0.1", PORT), timeout=2)
        connection.sock = ssl.create_default_context(cafile=authority).wrap_socket(plain, server_hostname=host)
        connection.request("GET", "/")
        response = connection.getresponse()
        return response.status == http.HTTPStatus.OK and text.encode() in response.read()
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


@dataclass(frozen=True)
class Walk:
    """A checkout, and the environment variables of its commands. ``wrapped`` can run them as another user."""

    folder: Path
    env: dict[str, str]
    wrapped: Callable[[Sequence[str]], Sequence[str]] = tuple

    def run(self, *argv: str, awaited: Question | None = None, ends: int = 0) -> Made:
        """Run a command, and ask ``awaited`` until it holds. Raise ``Failed`` for another status than ``ends``."""
        started, busy = time.monotonic(), machine.busy_seconds()

        def now(line: str) -> Moment:
            return Moment(line, time.monotonic() - started, machine.busy_seconds() - busy)

        def ask() -> None:
            last = False
            while awaited and not answered and not last:
                last = ended.wait(0.25)
                if awaited():
                    answered.append(now(""))

        answered: list[Moment] = []
        ended = threading.Event()
        asking = threading.Thread(target=ask, daemon=True)
        asking.start()
        with self._start(argv) as process:
            moments = [now(line) for line in process.stdout or ()]
        moments.append(now(""))
        ended.set()
        asking.join()
        answer = f", first answer after {answered[0].seconds:.1f} s" if answered else ""
        print(f"{' '.join(argv)}: {moments[-1].seconds:.1f} s{answer}", file=sys.stderr, flush=True)
        with LOG.open("a") as log:
            log.writelines(f"{moment.seconds:6.1f} {moment.line.rstrip()}\n" for moment in moments)
        if process.returncode != ends:
            raise Failed(f"{' '.join(argv)} failed:\n" + "".join(each.line for each in moments[-40:]))
        return Made(moments, answered)

    def _start(self, argv: Sequence[str]) -> subprocess.Popen[str]:
        """Start a command as make would."""
        env = {name: value for name, value in self.env.items() if name != "PYTHONDONTWRITEBYTECODE"}
        env["PATH"] = f"{self.folder}/.venv/bin:{env['PATH']}"
        return subprocess.Popen(
            self.wrapped(argv),
            cwd=self.folder,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def alone(self, *argv: str, ends: int = 0) -> tuple[float, Made]:
        """Run a command, and return the processor time of it and its descendants. The cluster is not among them."""
        prctl = ctypes.CDLL(None).prctl
        before = usage.children_seconds()
        prctl(_SUBREAPER, 1)  # so that processes count which outlive their parents
        try:
            made = self.run(*argv, ends=ends)
            return usage.children_seconds() - before, made
        finally:
            prctl(_SUBREAPER, 0)

    def serves(self) -> bool:
        return all(answers(host, self.folder / AUTHORITY) for host in HOSTS)

    def changed_page(self) -> AbstractContextManager[Question]:
        return self._changed("examples/hello/hello/page.html", "<p>Visit", "<p>{} Visit")

    def changed_variable(self) -> AbstractContextManager[Question]:
        return self._changed("examples/hello/score.yaml", "HELLO_GREETING: Hello", "HELLO_GREETING: {}")

    @contextmanager
    def _changed(self, name: str, old: str, template: str) -> Iterator[Question]:
        """Change a file of hello during the block, and yield the question whether hello shows the change."""
        file, text = self.folder / name, f"Changed at {time.time():.0f}"  # a new text, so that its tests run again
        before = file.read_text()
        if old not in before:
            raise Failed(f"{file} has no {old}, which the change would replace")
        try:
            file.write_text(before.replace(old, template.format(text)))
            yield lambda: answers(HOSTS[0], self.folder / AUTHORITY, text)
        finally:
            file.write_text(before)

    def summary(self) -> dict[str, object]:
        document: dict[str, object] = json.loads((self.folder / ".slipway/local/summary.json").read_text())
        return document

    @contextmanager
    def load(self, result: Path) -> Iterator[None]:
        """Send 20 requests a second during the block, and write the report to ``result``."""
        summary = self.summary()
        argv = [sys.executable, "benchmarks/load/load.py", f"{summary['url']}api/greeting"]
        argv += ["--ca", str(summary["ca_file"]), "--rate", "20", "--seconds", "600", "--json", "--output", str(result)]
        with subprocess.Popen(argv, cwd=self.folder) as process:
            try:
                yield
            finally:
                process.terminate()


@contextmanager
def clone(cold: bool, commit: str = "HEAD") -> Iterator[Walk]:
    """Yield a clone, and remove its environment afterwards. ``cold``: it has caches of its own."""
    if Path("/run/slipway/local.lock").exists() and list(usage.CGROUPS.rglob("libpod-*")):
        remedy = "remove it first with make local-down, in the checkout that created it"
        raise Failed(f"the environment local seems to exist: {remedy}, or measure it there with --loop")
    with tempfile.TemporaryDirectory(prefix="slipway-path-") as scratch:
        folder = Path(scratch) / "checkout"
        subprocess.run(["git", "clone", "--quiet", str(CHECKOUT), str(folder)], check=True)
        subprocess.run(["git", "reset", "--quiet", "--hard", commit], cwd=folder, check=True)
        # make would hand the ARGS of `make bench` on to `make local`.
        env = {name: value for name, value in os.environ.items() if not name.startswith(("ARGS", "MAKE", "MFLAGS"))}
        if cold:
            env |= {"XDG_CACHE_HOME": f"{scratch}/cache", "XDG_DATA_HOME": f"{scratch}/data"}
        walk = Walk(folder, env)
        try:
            yield walk
        finally:
            walk.run("make", "local-down")
            # The backups of a project outlive it, in the user's data folder.
            for stores in {link.resolve().parent for link in folder.glob(".slipway-backups/*") if link.is_symlink()}:
                shutil.rmtree(stores)
        if cold:
            subprocess.run(["make", "clean-cache"], cwd=folder, env=env, check=True)

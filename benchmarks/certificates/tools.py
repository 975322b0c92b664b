# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The compared tools, each used for many servers as its manual recommends."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
import time
import zipfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from certificates.servers import Target
from machine import ending_with_us, wait_for

CHECKOUT = Path(__file__).resolve().parents[2]
ANSIBLE = "ansible==12.3.0"  # contains community.crypto
_DEADLINE = 600.0
# A machine's settings may prefer a costlier key exchange. They don't apply to blackbox_exporter.
_OPENSSL_DEFAULTS = {"OPENSSL_CONF": os.devnull}


@dataclass(frozen=True)
class Run:
    """Result: ``seconds`` for all servers, ``last`` until the last answer (None if unknown), ``answered`` is the number of servers with a certificate.

    ``cpu`` is the processor time in seconds. ``group`` is that of the key exchange, which takes most of it.
    """

    seconds: float
    answered: int
    last: float | None = None
    cpu: float | None = None
    group: str = "-"

    @property
    def rate(self) -> float:
        """Live servers per second, until the last of them was checked."""
        return self.answered / (self.last or self.seconds)


class Tool(Protocol):
    name: str
    most: int  # maximum number of targets; slow tools get fewer
    counts_dead: bool  # whether it is also measured with dead hosts

    def look(self, targets: Sequence[Target], root: Path, folder: Path) -> Run: ...


def build(cache: Path | None = None) -> Path:
    """Build the Go program, and keep it in the project's cache."""
    folder = (cache or build_cache.cache_dir()) / "benchmarks"
    folder.mkdir(parents=True, exist_ok=True)
    toolchain = go.find(cache or build_cache.cache_dir())
    source = Path(__file__).parent / "tls"
    found = folder / f"tls-{go.source_digest(source)[:16]}"
    if not found.exists():
        go.build(toolchain, source, ".", found, log=folder / "tls.log")
    return found


def community_crypto() -> Path:
    """Return a folder with the collection community.crypto, from the package ``ansible``. It is kept in the project's cache."""
    folder = build_cache.cache_dir() / "benchmarks" / ANSIBLE
    if not (folder / "ansible_collections").exists():
        folder.mkdir(parents=True, exist_ok=True)
        argv = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--only-binary", ":all:", "--dest", str(folder), ANSIBLE]
        subprocess.run(argv, check=True, timeout=_DEADLINE)
        wheel = next(folder.glob("*.whl"))
        with zipfile.ZipFile(wheel) as archive:
            archive.extractall(folder, [name for name in archive.namelist() if name.startswith("ansible_collections/community/crypto/")])
        wheel.unlink()
    return folder


def run(argv: Sequence[str], folder: Path, stdin: str = "", env: dict[str, str] | None = None) -> str:
    """Return the output of a program. If it fails, the error has its last lines."""
    environment = {**os.environ, "HOME": str(folder), **_OPENSSL_DEFAULTS, **(env or {})}
    done = subprocess.run(ending_with_us(argv), env=environment, input=stdin, capture_output=True, cwd=folder, timeout=_DEADLINE, text=True, check=False)
    if done.returncode:
        raise RuntimeError(f"{' '.join(argv)[:300]} ended with status {done.returncode}: {(done.stdout + done.stderr)[-3000:]}")
    return done.stdout


def arguments(targets: Sequence[Target], root: Path, all_keys: bool = True) -> dict[str, Any]:
    endpoints = [{"host": "127.0.0.1", "port": target.port, "server_name": target.name, "starttls": "none", "all_keys": all_keys} for target in targets]
    return {"endpoints": endpoints, "ca_file": str(root), "system_roots": False}


def worker(params: dict[str, Any], folder: Path, keep: bool = False) -> dict[str, Any]:
    """Run worker.py with these arguments and return its output."""
    job = json.dumps({"params": params, "keep": keep})
    found: dict[str, Any] = json.loads(run([sys.executable, str(Path(__file__).with_name("worker.py"))], folder, job))
    return found


@dataclass(frozen=True)
class Ours:
    name: str = "certificate_expiry_info"
    most: int = 1_000_000
    counts_dead: bool = True
    all_keys: bool = True

    def look(self, targets: Sequence[Target], root: Path, folder: Path) -> Run:
        found = worker(arguments(targets, root, self.all_keys), folder)
        return Run(found["seconds"], found["verdicts"].get("ok", 0), found["last"], found["cpu"])


def playbook(task: dict[str, Any], folder: Path, collections: str) -> float:
    """Return the seconds that ansible-playbook needs for one task, including its start."""
    play = [{"name": "Look", "hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": [{"name": "Look", **task}]}]
    (folder / "look.yml").write_text(json.dumps(play))  # JSON is YAML
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    env = {"ANSIBLE_CONFIG": str(CHECKOUT / "ansible.cfg"), "ANSIBLE_COLLECTIONS_PATH": collections}
    started = time.monotonic()
    run([program, "-i", "localhost,", "-e", f"ansible_python_interpreter={sys.executable}", str(folder / "look.yml")], folder, env=env)
    return time.monotonic() - started


@dataclass(frozen=True)
class Blackbox:
    """blackbox_exporter, called over HTTP as by Prometheus, with 64 requests at a time. All use one server name, since each needs its own configuration."""

    binary: Path
    program: str
    name: str = "blackbox_exporter"
    most: int = 1_000_000
    counts_dead: bool = True

    def look(self, targets: Sequence[Target], root: Path, folder: Path) -> Run:
        settings = {"server_name": "h0.bench.test", "ca_file": str(root)}
        module = {"prober": "tcp", "timeout": "5s", "tcp": {"tls": True, "tls_config": settings, "preferred_ip_protocol": "ip4"}}
        (folder / "blackbox.yml").write_text(json.dumps({"modules": {"tls": module}}))
        with self._running(folder) as address:
            argv = [str(self.binary), "scrape", "-workers", "64", "-url", f"http://{address}/probe?module=tls&target="]
            found = json.loads(run(argv, folder, "".join(f"{target.address}\n" for target in targets)))
            before = processor_time()
        used = processor_time() - before  # of blackbox_exporter, which has just ended
        return Run(found["seconds"], found["answered"], found["last"], used)

    @contextmanager
    def _running(self, folder: Path) -> Iterator[str]:
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{free.getsockname()[1]}"
        argv = ending_with_us([self.program, f"--config.file={folder / 'blackbox.yml'}", f"--web.listen-address={address}", "--log.level=error"])
        with (folder / "log").open("wb") as log, subprocess.Popen(argv, stdout=log, stderr=log) as process:
            try:
                wait_for(f"http://{address}/-/healthy", process, folder / "log")
                yield address
            finally:
                process.kill()


@dataclass(frozen=True)
class GetCertificate:
    """A loop over community.crypto.get_certificate. The time of a loop with one item is subtracted as the start-up time."""

    name: str = "get_certificate"
    most: int = 20
    counts_dead: bool = False

    def look(self, targets: Sequence[Target], root: Path, folder: Path) -> Run:  # noqa: ARG002  one interface for all
        collections = f"{community_crypto()}:{CHECKOUT / 'collections'}"
        seconds = []
        for some in (targets[:1], targets):
            loop = [{"port": target.port, "name": target.name} for target in some]
            options = {"host": "127.0.0.1", "port": "{{ item.port }}", "server_name": "{{ item.name }}"}
            seconds.append(playbook({"community.crypto.get_certificate": options, "loop": loop}, folder, collections))
        return Run(seconds[1] - seconds[0], len(targets) - 1)


def processor_time() -> float:
    """Return the processor time of all programs that have ended, in seconds."""
    times = os.times()
    return times.children_user + times.children_system


def blackbox() -> str | None:
    """Return the path of Debian's blackbox_exporter, if it is installed."""
    return shutil.which("prometheus-blackbox-exporter")

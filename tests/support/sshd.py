# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real sshd on loopback, with keys of its own, and managed hosts that it serves."""

from __future__ import annotations

import getpass
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

SSHD = "/usr/sbin/sshd"
PYTHON = os.environ.get("SLIPWAY_HOST_PYTHON", "/usr/bin/python3")
"""The hosts' Python. Name an old one to see that it is enough."""
_STARTED = 20.0  # seconds


@dataclass(frozen=True)
class Server:
    folder: Path
    port: int

    def host(self, **more: Any) -> dict[str, Any]:
        """Return the variables of a host in an inventory."""
        options = f"-F /dev/null -o IdentitiesOnly=yes -o UserKnownHostsFile={self.folder}/known_hosts"
        return {
            "ansible_host": "127.0.0.1",
            "ansible_port": self.port,
            "ansible_user": getpass.getuser(),
            "ansible_ssh_private_key_file": str(self.folder / "user"),
            "ansible_ssh_args": options,
            "ansible_remote_tmp": str(self.folder / "tmp"),
            "ansible_python_interpreter": PYTHON,
            **more,
        }


@contextmanager
def closed_port() -> Iterator[int]:
    """Reserve a port at which nobody listens."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield reserved.getsockname()[1]


@contextmanager
def running(folder: Path, **variables: str) -> Iterator[Server]:
    """Start it for the current user. ``variables``: those of each session, which the controller does not have."""
    folder.mkdir()
    for name in ("host", "user"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(folder / name)], check=True)
    with closed_port() as port:
        (folder / "known_hosts").write_text(f"[127.0.0.1]:{port} {(folder / 'host.pub').read_text()}")
    settings = [
        f"ListenAddress 127.0.0.1:{port}",
        f"HostKey {folder}/host",
        f"AuthorizedKeysFile {folder}/user.pub",
        "AuthenticationMethods publickey",
        "KexAlgorithms curve25519-sha256",  # the default takes a tenth of a second
        "StrictModes no",
        "PidFile none",
        "MaxStartups 100",
        "Subsystem sftp internal-sftp",
        "SetEnv " + " ".join(f"{name}={value}" for name, value in {"HOME": str(folder), **variables}.items()),
    ]
    (folder / "config").write_text("\n".join(settings) + "\n")
    if os.geteuid() == 0:
        Path("/run/sshd").mkdir(mode=0o755, exist_ok=True)  # Debian's service would create it
    command = ["setpriv", "--pdeathsig", "KILL", "--", SSHD, "-D", "-f", f"{folder}/config", "-E", f"{folder}/log"]
    with subprocess.Popen(command) as process:
        try:
            _wait(process, port, folder / "log")
            yield Server(folder, port)
        finally:
            process.terminate()


def _wait(process: subprocess.Popen[bytes], port: int, log: Path) -> None:
    ends = time.monotonic() + _STARTED
    while process.poll() is None and time.monotonic() < ends:
        with suppress(OSError), socket.create_connection(("127.0.0.1", port), timeout=1):
            return
        time.sleep(0.02)
    raise RuntimeError(f"{SSHD} (openssh-server) did not start: {log.read_text() if log.exists() else ''}")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a command, show its output, and stop it with all its processes when its time is over."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

GRACE = 30.0  # seconds for an interrupted command to remove what it made
# With these, a make inside a suite would take the ARGS of the make that started this program.
_OF_MAKE = ("ARGS", "MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "MFLAGS")


def run(command: str, folder: Path, env: Mapping[str, str], log: Path, seconds: float, grace: float = GRACE) -> tuple[int | None, str]:
    """Return a shell command's exit status, or None if it was stopped, and its output."""
    deadline = time.monotonic() + seconds
    environ = {name: value for name, value in os.environ.items() if name not in _OF_MAKE} | {"PYTHONUNBUFFERED": "1", **env}
    log.parent.mkdir(parents=True, exist_ok=True)
    # A file and no pipe: a server that outlives the command would keep a pipe open.
    with log.open("wb") as output, log.open(errors="replace") as unread:
        process = subprocess.Popen(
            ["bash", "-c", command], cwd=folder, env=environ, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
        )
        try:
            while process.poll() is None and time.monotonic() < deadline:
                time.sleep(0.1)
                sys.stdout.write(unread.read())
                sys.stdout.flush()
        finally:
            status = process.poll()
            if status is None:
                _stop(process, grace)
        sys.stdout.write(unread.read())
    return status, log.read_text(errors="replace")


def _stop(process: subprocess.Popen[bytes], grace: float) -> None:
    # Ansible's workers and the playbooks of tests have sessions of their own, so a signal to the group is not enough.
    family = _with_descendants([process.pid])
    os.killpg(process.pid, signal.SIGINT)
    with suppress(subprocess.TimeoutExpired):
        process.wait(grace)
    for pid in _with_descendants(family):
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    process.wait()


def _with_descendants(pids: Iterable[int]) -> set[int]:
    """Return those of the processes that still exist, their descendants, and the members of their sessions."""
    relatives = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            _state, parent, _group, session = stat.read_bytes().rpartition(b")")[2].split()[:4]  # proc_pid_stat(5)
            relatives[int(stat.parent.name)] = {int(parent), int(session)}
    found = set(pids)
    while more := {pid for pid, above in relatives.items() if above & found} - found:
        found |= more
    return found & relatives.keys()

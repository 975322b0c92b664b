# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks that end with their process, that no other user can hold, and that name the process that holds them.

``held`` locks a block of code. ``take`` locks until the end of a whole run.
"""

from __future__ import annotations

import fcntl
import json
import math
import os
import pwd
import re
import shlex
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

_PROC = Path("/proc")
_VARIABLES = re.compile(" (?:-e|--extra-vars)")  # their values may be passwords
_SHOWN = 200  # characters of a command
_PAUSE = 0.05  # seconds between two tries
_GATE_SECONDS = 10.0  # reading and writing the lock file takes milliseconds


@dataclass(frozen=True)
class Holder:
    """A process. The start time (clock ticks since boot, proc(5) field 22) distinguishes it from a later one with the same id."""

    pid: int
    started: int
    command: str


def holder_of(pid: int, proc: Path = _PROC) -> Holder | None:
    """Return the running process with this id, or None."""
    try:
        stat = (proc / str(pid) / "stat").read_text()
        command = (proc / str(pid) / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace").strip()
    except (FileNotFoundError, ProcessLookupError):
        return None
    # The name in field 2 may contain blanks and parentheses, so count the fields after the last parenthesis.
    fields = stat.rpartition(")")[2].split()
    return None if fields[0] == "Z" else Holder(pid, int(fields[19]), command)


def mark(pid: int, proc: Path = _PROC) -> str:
    """Return a text that names a running process among those of all machines; "" if the system does not tell."""
    place, found = _place(proc), holder_of(pid, proc)
    return f"{place} {found.pid} {found.started}" if place and found else ""


def has_ended(marked: str, proc: Path = _PROC) -> bool:
    """Tell whether the process of a ``mark`` has surely ended. That is known only on its own machine."""
    found = re.fullmatch(r"(\S+) ([0-9]+) [0-9]+", marked)
    return found is not None and found[1] == _place(proc) and mark(int(found[2]), proc) != marked


def _place(proc: Path) -> str:
    """Name the processes that this one sees. Containers share the boot, and /proc may hide those of other users."""
    try:
        boot, space = (proc / "sys/kernel/random/boot_id").read_text().strip(), (proc / "self/ns/pid").readlink()
    except OSError:
        return ""
    return f"{os.uname().nodename}/{boot}/{space}/{os.getuid()}"


def describe(holder: Holder, proc: Path = _PROC) -> str:
    """Describe a process: ``process 4242 of ada, started 2026-12-18 14:02 UTC (ansible-playbook site.yml -i local)``."""
    user, started = "an unknown user", "at an unknown time"
    with suppress(OSError, StopIteration):
        uid = int(_field(proc / str(holder.pid) / "status", "Uid:"))
        user = str(uid)
        with suppress(KeyError):
            user = pwd.getpwuid(uid).pw_name
    with suppress(OSError, StopIteration):
        seconds = int(_field(proc / "stat", "btime")) + holder.started / os.sysconf("SC_CLK_TCK")
        started = f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%d %H:%M} UTC"
    return f"process {holder.pid} of {user}, started {started} ({printable(_VARIABLES.split(holder.command)[0][:_SHOWN])})"


def take(path: Path, pid: int, what: str, proc: Path = _PROC) -> None:
    """Take the lock at ``path`` until process ``pid`` ends. ``Busy`` names the current holder; ``Denied`` means that the file can't be written."""
    me = holder_of(pid, proc)
    if me is None:
        raise ValueError(f"process {pid} does not exist")
    try:
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        # Do not lock ``path`` itself: it may be world-readable, and whoever can read a file can lock it.
        with held(path.with_name(f".{path.name}.gate"), seconds=_GATE_SECONDS):
            other = _read(path)
            if other is not None and other != me and holder_of(other.pid, proc) == other:
                raise Busy(
                    f"{what} is being changed by {describe(other, proc)}; wait until it ends, or stop it with: kill {other.pid}",
                    holder_pid=other.pid,
                    **NOT_YET,
                )
            files.write(path, json.dumps(asdict(me)))
    except OSError as error:
        raise Denied(f"this user can't write the lock of {what}, {path} ({error.strerror}): run it as root (sudo -i)") from error


@contextmanager
def held(path: Path, waiting: Callable[[str], None] | None = None, seconds: float = math.inf) -> Iterator[None]:
    """Hold the lock at ``path`` during this block; see ``acquire``. Only this user can read the file."""
    with os.fdopen(os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600), "r+b") as handle:
        with suppress(PermissionError):  # a group shares the file
            os.fchmod(handle.fileno(), 0o600)  # an existing file may be world-readable
        acquire(handle, path, waiting, seconds)
        yield


def acquire(
    handle: IO[Any],
    path: Path,
    waiting: Callable[[str], None] | None = None,
    seconds: float = math.inf,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
) -> None:
    """Lock an open file until it is closed. ``waiting`` gets a description of the holder once. After ``seconds``, raise ``Busy``."""
    told = False
    for waited in Clock(clock, sleep).poll(seconds, _PAUSE):
        with suppress(BlockingIOError):
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return
        if waiting and not told and waited < seconds:
            waiting(f"waiting for {_describe_holder(handle, path)}")
            told = True
    holder = _describe_holder(handle, path)
    raise Busy(f"{path} has been locked for more than {seconds:.0f} s by {holder}", lock=str(path))


def _describe_holder(handle: IO[Any], path: Path) -> str:
    """Describe the process that holds an open file's lock, by /proc/locks (proc(5)): ``1: FLOCK ADVISORY WRITE 4242 08:01:1234 0 EOF``."""
    status = os.fstat(handle.fileno())
    file = f"{os.major(status.st_dev):02x}:{os.minor(status.st_dev):02x}:{status.st_ino}"
    with suppress(OSError):
        for line in (_PROC / "locks").read_text().splitlines():
            fields = line.split()
            if fields[1] == "FLOCK" and fields[5] == file and (holder := holder_of(int(fields[4]))):
                return f"{describe(holder)}; to stop it: kill {holder.pid}"
    return f"a process that this user can't see; to find it, run as root: fuser --verbose {shlex.quote(str(path))}"


def _field(path: Path, name: str) -> str:
    return next(line.split()[1] for line in path.read_text().splitlines() if line.startswith(name))


def _read(path: Path) -> Holder | None:
    try:
        return Holder(**read_json_file(path, KEPT))
    except (FileNotFoundError, ValueError, TypeError):  # missing, empty, or truncated by a crash: nobody holds the lock
        return None

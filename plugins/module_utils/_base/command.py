# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run programs with a deadline. They end with the process that started them, and errors contain the last lines of their output."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Missing

TAIL_LINES = 40
_ADMIN_FOLDERS = ("/usr/sbin", "/sbin")
_LOGIN = re.compile(r"(?<=://)[^/\s]*@")


@dataclass(frozen=True)
class Completed:
    """The result of a program: standard output, duration in seconds, exit status, and the last lines of standard error."""

    stdout: str
    seconds: float
    status: int = 0
    stderr: str = ""


def search_path(given: str | None) -> str:
    """Add the folders that the PATH of ordinary users, su and cron leaves out."""
    folders = (given or os.defpath).split(os.pathsep)
    if _ADMIN_FOLDERS[0] not in folders:
        folders += _ADMIN_FOLDERS
    return os.pathsep.join(folders)


def which(program: str) -> str | None:
    return shutil.which(program, path=search_path(os.environ.get("PATH")))


def find(program: str, package: str) -> str:
    """Return the absolute path of a program. ``Missing`` names the Debian package that contains it."""
    path = which(program)
    if path is None:
        raise Missing(f"the program {program} is not installed; install it with: apt-get install {package}", program=program)
    return path


UNSET = "\0"
"""As a value in ``env``, this removes an inherited variable. No real value can have this character."""


def environment(env: Mapping[str, str], inherited: Mapping[str, str] = os.environ) -> dict[str, str]:
    """Return the whole environment of a program. Use it where ``run`` does not start the program."""
    return {name: value for name, value in {**inherited, **env}.items() if value != UNSET}


class _Sink(Protocol):
    def write(self, line: str, /) -> object: ...


def run(
    argv: Sequence[str],
    *,
    deadline: float,
    stdin: bytes | None = None,
    env: Mapping[str, str] | None = None,
    cwd: Path | None = None,
    on_line: Callable[[str], None] | None = None,
    log: Path | None = None,
    check: bool = True,
    inherit: bool = True,
) -> Completed:
    """Run a program and wait for its end, at most ``deadline`` seconds.

    Pass secrets through ``stdin`` or ``env``, never through ``argv``, because errors quote ``argv``. Without ``inherit``, ``env`` is the whole environment.
    ``on_line`` gets each line of standard error at once; ``log`` receives both streams. Both, and errors, lack the logins of URLs.
    Raise ``CommandFailed`` with the exit status and the last lines. Without ``check``, raise it only if the deadline expires.
    """
    started = time.monotonic()
    errors: deque[str] = deque(maxlen=TAIL_LINES)
    output: list[str] = []
    variables = environment(env or {}, os.environ if inherit else {})
    if inherit:
        variables["PATH"] = search_path(variables.get("PATH"))
    with log.open("a", encoding="utf-8", buffering=1) if log else nullcontext() as sink:

        def forward(line: str) -> None:
            line = _without_logins(line)
            errors.append(line.rstrip())
            if sink:
                sink.write(line)
            if on_line:
                on_line(line.rstrip())

        with _started(argv, stdin, variables, cwd) as process, _killed_after(process, deadline) as expired:
            listener = threading.Thread(target=_each_line, args=(process.stderr, forward))
            listener.start()
            _each_line(process.stdout, output.append, sink)
            status = process.wait()
            listener.join(timeout=5)
    if status != 0 and (check or expired.is_set()):
        how = f"did not finish within {deadline:.0f} s" if expired.is_set() else f"ended with status {status}"
        raise _failed(argv, how, status, list(errors) or [_without_logins(line).rstrip() for line in output[-TAIL_LINES:]], log)
    return Completed("".join(output), time.monotonic() - started, status, "\n".join(errors))


@contextmanager
def _started(argv: Sequence[str], stdin: bytes | None, env: Mapping[str, str], cwd: Path | None) -> Iterator[subprocess.Popen[bytes]]:
    """Start a program in its own process group, and terminate the group if this block ends with an exception."""
    process = subprocess.Popen(
        tethered(argv),
        stdin=subprocess.DEVNULL if stdin is None else subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        env=env,
        cwd=cwd,
        start_new_session=True,
    )
    # Write in a separate thread. Otherwise a program that writes before it has read everything would wait for us, and we for it.
    if process.stdin:
        threading.Thread(target=_feed, args=(process.stdin, stdin), daemon=True).start()
    process.stdin = None
    with process:
        try:
            yield process
        except BaseException:
            _signal(process, signal.SIGTERM)
            raise


def tethered(argv: Sequence[str], which: Callable[[str], str | None] = shutil.which) -> list[str]:
    """Wrap a command so that it ends when the thread that started it ends (prctl(2), PR_SET_PDEATHSIG), if setpriv(1) is installed.

    A process killed with SIGKILL can't stop its children, so without this the next run could meet a build that is still running.
    podman is excluded: it finishes quickly, and if it is stopped between two steps, it leaves an unused network namespace behind.
    """
    setpriv = None if Path(argv[0]).name == "podman" else which("setpriv")
    return [setpriv, "--pdeathsig", "TERM", "--", *argv] if setpriv else list(argv)


@contextmanager
def _killed_after(process: subprocess.Popen[bytes], deadline: float) -> Iterator[threading.Event]:
    expired = threading.Event()

    def expire() -> None:
        expired.set()
        _signal(process, signal.SIGKILL)

    timer = threading.Timer(deadline, expire)
    timer.start()
    try:
        yield expired
    finally:
        timer.cancel()


def _signal(process: subprocess.Popen[bytes], number: signal.Signals) -> None:
    with suppress(ProcessLookupError):  # the program has already ended
        os.killpg(process.pid, number)


def _feed(stream: IO[bytes], content: bytes) -> None:
    with suppress(BrokenPipeError), stream:  # the program ended before it read everything; its status tells why
        stream.write(content)


def _each_line(stream: IO[bytes] | None, take: Callable[[str], object], sink: _Sink | None = None) -> None:
    for raw in stream or ():
        line = raw.decode(errors="replace")
        take(line)
        if sink:
            sink.write(_without_logins(line))


def _without_logins(line: str) -> str:
    """Programs such as apt quote the address of a mirror or proxy with its password."""
    return _LOGIN.sub("", line)


def _failed(argv: Sequence[str], how: str, status: int, last: list[str], log: Path | None) -> CommandFailed:
    program = Path(argv[0]).name
    message = "\n".join([f"{program} {how}: {shlex.join(argv)}", *last])
    return CommandFailed(message, program=program, status=status, last_lines=last, log=str(log) if log else None)


@contextmanager
def afterwards(command: str, failed: Callable[[], None], first: str = ":") -> Iterator[int]:
    """Run a command of the shell when the yielded descriptor is closed. A process in a session of its own does that, so it also works after SIGKILL.

    The end of the block waits for the command, and calls ``failed`` if it fails. ``first``: a command that the process runs at once.
    """
    reading, alive = os.pipe()
    quiet = subprocess.DEVNULL
    waiting = subprocess.Popen(["sh", "-c", f"{first}; read -r _; exec {command}"], stdin=reading, stdout=quiet, stderr=quiet, start_new_session=True)
    os.close(reading)
    try:
        yield alive
    finally:
        os.close(alive)
        if waiting.wait():
            failed()

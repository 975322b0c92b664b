# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start, find and stop the process of a simulated AWS. The process outlives its parent.

python -m simulator.rehearsal.process start <folder> <podman network> <account> <regions>   reads settings.json, without the address, from stdin
python -m simulator.rehearsal.process stop <folder>                                         stops the process and removes its folder
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from simulator.world.postgres.server import kill_left

CHECKOUT = Path(__file__).resolve().parents[2]
SPEED = 60  # simulated minutes per real minute
_PATIENCE = 120.0  # seconds
_LOOK = 0.1
_STARTED: list[subprocess.Popen[bytes]] = []  # never waited for; they outlive this process


class ProcessError(Exception):
    """The simulated AWS did not start or stop. After a failed start, the message has the end of its log."""


def state(folder: Path) -> dict[str, Any]:
    """Read state.json; {} if it can't be read."""
    try:
        found: dict[str, Any] = json.loads((folder / "state.json").read_text())
    except (OSError, ValueError):
        return {}
    return found


def running(folder: Path, proc: Path = Path("/proc")) -> list[int]:
    """Return the process ids of this folder's simulators, ready or not. Normally there is at most one."""
    return sorted(pid for pid, words in _commands(proc) if "--world" in words and str(folder) in words)


def ready(folder: Path) -> bool:
    """Return whether state.json says that the simulator is ready, and the process that it names is running."""
    found = state(folder)
    return bool(found.get("ready")) and found.get("pid") in running(folder)


def start(folder: Path, settings: dict[str, Any], account: str, region: str) -> bool:
    """Start the simulator and wait until it is ready. Return False if it was ready already. Raises ProcessError."""
    if ready(folder):
        return False
    stop(folder)
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    (folder / "settings.json").write_text(json.dumps(settings, indent=1))
    argv = [sys.executable, "-m", "simulator", "--world", str(folder), "--speed", str(SPEED), "--log", str(folder / "calls.jsonl")]
    argv += [*(["--account", account] if account else []), *(word for each in region.split(",") if each for word in ("--region", each))]
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(argv, cwd=CHECKOUT, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    _STARTED.append(process)
    ends = time.monotonic() + _PATIENCE
    while not state(folder).get("ready"):
        if process.poll() is not None or time.monotonic() > ends:
            stop(folder)
            raise ProcessError(f"the simulated AWS is not ready: {(folder / 'log').read_text(errors='replace').strip()[-2000:] or 'its log is empty'}")
        time.sleep(_LOOK)
    return True


def stop(folder: Path) -> None:
    """Stop the simulator, and any load balancers and databases that it left running. Raises ProcessError."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        left = running(folder)
        for pid in left:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        ends = time.monotonic() + _PATIENCE
        while running(folder) and time.monotonic() < ends:
            time.sleep(_LOOK)
    _STARTED[:] = [each for each in _STARTED if each.poll() is None]
    if running(folder):
        raise ProcessError(f"the simulated AWS did not stop; its processes are {running(folder)}")
    for pid in _balancers(folder):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    for instance in (folder / "databases" / "instances").glob("*"):
        kill_left(instance)
    (folder / "state.json").unlink(missing_ok=True)


def gateway(network: str) -> str:
    """Return this machine's address in a podman network. Only the product knows podman's configuration for the nodes, so its script runs podman."""
    command = [sys.executable, str(CHECKOUT / "scripts/podman.py"), "network", "inspect", network]
    told = subprocess.run(command, check=True, capture_output=True, text=True, timeout=60).stdout
    return str(json.loads(told)[0]["subnets"][0]["gateway"])


def _balancers(folder: Path) -> list[int]:
    return [pid for pid, words in _commands(Path("/proc")) if any(word.startswith(f"--configFile={folder}/") for word in words)]


def _commands(proc: Path) -> Iterator[tuple[int, list[str]]]:
    """Yield the id and the command line of each process."""
    for each in proc.glob("[0-9]*"):
        with contextlib.suppress(OSError):
            yield int(each.name), (each / "cmdline").read_bytes().decode(errors="replace").split("\0")


def main(given: list[str]) -> int:
    what, folder = given[0], Path(given[1])
    try:
        if what == "stop":
            stop(folder)
            shutil.rmtree(folder, ignore_errors=True)
        else:
            network, account, region = given[2:]
            settings = {**json.load(sys.stdin), "address": gateway(network)}
            sys.stdout.write("started\n" if start(folder, settings, account, region) else "")
    except ProcessError as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build and release the services of the local environment each time that somebody saves a file, until Ctrl-C.

Each release is a run of site.yml that leaves out the cluster and its servers. Only services whose files changed are built.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.source import tracked

CHECKOUT = Path(__file__).resolve().parent.parent
SERVICES = ("ansible-playbook", "playbooks/services.yml", "-i", "local", "--tags", "image,release")
SUMMARY = CHECKOUT / ".slipway/local/summary.json"
# Seconds between two looks. Each costs some 50 ms of processor time. After a change, an editor or git may still be writing.
IDLE, SETTLING = 1.0, 0.3

State = dict[str, tuple[int, int, int]]


def state() -> State:
    """Return mode, size and time of each file that git tracks or would track."""
    found: State = {}
    for name in tracked(CHECKOUT):
        try:
            file = (CHECKOUT / name).lstat()
        except FileNotFoundError:  # deleted meanwhile
            continue
        found[name] = (file.st_mode, file.st_size, file.st_mtime_ns)
    return found


def changed(before: State) -> State:
    """Wait until the files differ from ``before`` and stay as they are for a moment. Return their new state."""
    latest = before
    while True:
        time.sleep(IDLE if latest == before else SETTLING)
        now = state()
        if now == latest != before:
            return now
        latest = now


class Line:
    """The last line of the terminal, which shows the current step. Without a terminal nothing is shown."""

    def __init__(self) -> None:
        self._shown = sys.stdout.isatty()

    def show(self, text: str) -> None:
        if self._shown:
            width = shutil.get_terminal_size().columns - 1
            sys.stdout.write(f"\r\x1b[K{printable(text)[:width]}")
            sys.stdout.flush()

    def end(self, text: str) -> None:
        self.show("")
        print(text, flush=True)


def failure(output: Sequence[str]) -> str:
    """Return the part of Ansible's output that explains a failure."""
    start = next((number for number, line in enumerate(output) if line.startswith(("[ERROR]", "fatal:", "ERROR"))), 0)
    end = next((number for number, line in enumerate(output) if line.startswith("PLAY RECAP")), len(output))
    return "\n".join(line for line in output[start:end] if line.strip())


def release(command: Sequence[str], line: Line) -> str:
    """Release the services. Return the result in one line, or the reason of a failure."""
    started = time.monotonic()
    output = []
    environ = os.environ | {"SLIPWAY_OUTPUT": "progress"}
    with subprocess.Popen(command, cwd=CHECKOUT, env=environ, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        for text in process.stdout or ():
            output.append(text.rstrip())
            if text.startswith("    ") and text.strip():  # progress; Ansible's own lines are not indented
                line.show(f"{time.monotonic() - started:3.0f} s  {text.strip()}")
    clock = time.strftime("%H:%M:%S")
    if process.returncode:
        return f"{failure(output)}\n{clock}  not released; save a file to try again"
    return f"{clock}  released in {time.monotonic() - started:.0f} s: {', '.join(addresses())}"


def addresses() -> Iterable[str]:
    """Return the URLs of the services, which the run has written."""
    return [service["url"] for service in json.loads(SUMMARY.read_text())["services"] if service["url"]]


def main(arguments: Sequence[str]) -> int:
    line, before = Line(), state()
    try:
        while True:
            line.end(release([*SERVICES, *arguments], line))
            line.show("waiting for a change; Ctrl-C ends")
            before = changed(before)
    except KeyboardInterrupt:
        line.end("")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared helpers of the comparisons: describe the machine, and start programs."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import time
import urllib.request
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path

_STARTED = 20.0  # time limit for a server to start, in seconds


def described() -> str:
    """Describe the machine, since results depend on it."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    loads = " ".join(f"{load:.2f}" for load in os.getloadavg())
    return f"{datetime.now(UTC):%Y-%m-%d}, {os.cpu_count()} cores, {memory:.0f} GiB of memory, load averages {loads}"


def busy_seconds() -> float:
    """Return the time that all processors have worked since the machine started, containers included."""
    user, nice, system, _idle, _iowait, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])  # proc_stat(5)
    return (user + nice + system + irq + softirq) / os.sysconf("SC_CLK_TCK")


def ending_with_us(argv: Sequence[str]) -> list[str]:
    """Wrap a command so that the kernel ends it when this process ends for any reason."""
    return [str(shutil.which("setpriv") or sys.exit("setpriv (util-linux) is not on this machine")), "--pdeathsig", "KILL", "--", *argv]


def wait_for(url: str, process: subprocess.Popen[bytes], log: Path) -> None:
    """Wait until the server answers. If it does not, end with the last lines of its log."""
    ends = time.monotonic() + _STARTED
    while process.poll() is None and time.monotonic() < ends:
        try:
            urllib.request.urlopen(url, timeout=1).close()
            return
        except OSError:
            time.sleep(0.02)
    sys.exit(f"nothing answers at {url}: {log.read_text()[-2000:]}")

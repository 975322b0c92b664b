# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the processor time and the memory of commands and containers from the kernel."""

from __future__ import annotations

import os
import resource
import sys
import time
from pathlib import Path

CGROUPS = Path("/sys/fs/cgroup")
_ORPHAN_SECONDS = 5


def children_seconds() -> float:
    """Return the processor time of all descendants that have ended. Wait for those that a command left behind."""
    ends = time.monotonic() + _ORPHAN_SECONDS
    try:
        while time.monotonic() < ends:
            if not os.waitpid(-1, os.WNOHANG)[0]:
                time.sleep(0.05)
    except ChildProcessError:
        pass  # none is left
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def containers_seconds() -> float:
    """Return the processor time of podman's containers: the nodes with all their pods, and the registry."""
    if files := list(CGROUPS.glob("cpuacct/*/libpod-*/cpuacct.usage")):  # cgroup v1, in nanoseconds
        return sum(int(file.read_text()) for file in files) / 1e9
    if files := list(CGROUPS.glob("*/libpod-*/cpu.stat")):  # the first line is usage_usec
        return sum(int(file.read_text().split()[1]) for file in files) / 1e6
    sys.exit(f"{CGROUPS} has no container of podman, so the cluster's processor time is unknown")


def idle_minute() -> float:
    """Wait for a minute, and return the containers' processor time in it."""
    before = containers_seconds()
    time.sleep(60)  # a multiple of the periods of probes and scrapes
    return containers_seconds() - before


def memory_gib() -> float:
    """Return the memory of the nodes as the kubelet counts it: without inactive page cache."""
    sizes = []
    for group in (each for each in CGROUPS.rglob("libpod-*") if any(each.rglob("kubelet.slice"))):
        for name, cache in (("memory.usage_in_bytes", "total_inactive_file"), ("memory.current", "inactive_file")):
            if (group / name).exists():
                stat = dict(line.split() for line in (group / "memory.stat").read_text().splitlines())
                sizes.append(int((group / name).read_text()) - int(stat.get(cache, 0)))
    return sum(sizes) / 1024**3

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare the kernel of this machine for the nodes.

inotify(7): all nodes run as one user of the machine, and each takes some fifteen instances. With the kernel's default of 128 the kubelets of a second or
third cluster don't start ("inotify_init: too many open files"). The limit is restored when the last node is removed; an unused higher one costs nothing.

Without systemd, all containers together get as much processor time as a single session of a user (sched(7), "The autogroup feature"). On a busy machine,
API servers then don't answer in time.
"""

from __future__ import annotations

from pathlib import Path

WANTED = 1024
_SETTING = Path("/proc/sys/fs/inotify/max_user_instances")
_BEFORE = Path("/run/slipway/inotify-max-user-instances")
# podman's parent of all containers, by version of cgroups, with eight times the usual weight: about one for each node of two clusters.
_WEIGHTS = {"cpu/libpod_parent/cpu.shares": 8 * 1024, "libpod_parent/cpu.weight": 8 * 100}


def raise_limit(setting: Path = _SETTING, before: Path = _BEFORE) -> bool:
    """Raise the limit if it is too low for the nodes. Return whether it was raised."""
    present = int(setting.read_text())
    if present >= WANTED:
        return False
    before.parent.mkdir(parents=True, exist_ok=True)
    before.write_text(str(present))
    setting.write_text(str(WANTED))
    return True


def restore_limit(setting: Path = _SETTING, before: Path = _BEFORE) -> None:
    """Restore the limit from before ``raise_limit``, unless someone else has changed it since."""
    if before.exists():
        if int(setting.read_text()) == WANTED:
            setting.write_text(before.read_text())
        before.unlink()


def weigh_containers(cgroups: Path = Path("/sys/fs/cgroup")) -> None:
    """Give containers as much processor time as several sessions. The files exist while podman has containers, and disappear with the last one."""
    for name, weight in _WEIGHTS.items():
        if (cgroups / name).exists():
            (cgroups / name).write_text(str(weight))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``attach.py FOLDER PID TARGET``: mount a folder in the mount namespace of a process. It is a program, because setns(2) refuses one with threads."""

from __future__ import annotations

import ctypes
import os
import sys
from pathlib import Path

_OPEN_TREE, _MOVE_MOUNT = 428, 429  # the same numbers on all architectures
_AT_FDCWD, _OPEN_TREE_CLONE, _MOVE_MOUNT_F_EMPTY_PATH = -100, 1, 4
_CLONE_NEWNS, _MNT_DETACH, _MS_PRIVATE = 0x20000, 2, 1 << 18


def attach(folder: str, pid: str, target: str) -> None:
    libc = ctypes.CDLL(None, use_errno=True)
    tree = _checked("open_tree", libc.syscall(_OPEN_TREE, _AT_FDCWD, os.fsencode(folder), _OPEN_TREE_CLONE))
    _checked("setns", libc.setns(os.open(f"/proc/{pid}/ns/mnt", os.O_RDONLY), _CLONE_NEWNS))
    libc.umount2(os.fsencode(target), _MNT_DETACH)  # the mount of a folder that was replaced, if there is one
    Path(target).mkdir(mode=0o700, parents=True, exist_ok=True)
    _checked("move_mount", libc.syscall(_MOVE_MOUNT, tree, b"", _AT_FDCWD, os.fsencode(target), _MOVE_MOUNT_F_EMPTY_PATH))
    _checked("mount", libc.mount(None, os.fsencode(target), None, _MS_PRIVATE, None))  # so that no mount of the node appears on the machine


def _checked(call: str, result: int) -> int:
    if result < 0:
        sys.exit(f"{call}: {os.strerror(ctypes.get_errno())}")
    return result


if __name__ == "__main__":
    attach(*sys.argv[1:])

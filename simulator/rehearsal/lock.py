# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lock that is released when its process ends, for any reason."""

from __future__ import annotations

import fcntl
import os
from pathlib import Path

from simulator.rehearsal.facts import RehearsalError


def take(path: Path, what: str) -> None:
    """Hold the lock until this process ends; taking it again is allowed. Raises RehearsalError, which names the process that holds it."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        handle = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)  # stays open: closing it releases the lock
    except OSError as error:
        raise RehearsalError(f"this user cannot write the lock of {what}, {path} ({error.strerror}): run it as root (sudo -i)") from None
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(handle)
        pid = path.read_text().strip()
        if pid != str(os.getpid()):
            raise RehearsalError(f"{what} is being changed by process {pid}; wait until it ends, or stop it with: kill {pid}") from None
    else:
        os.truncate(handle, 0)
        os.write(handle, f"{os.getpid()}\n".encode())

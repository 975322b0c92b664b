# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether the nodes see the backup storage, if that is a folder of this machine. A restart unmounts it."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

IN_NODE = "/run/slipway-backups"
"""It is in memory, so a restarted node does not even have the empty mount point, and no pod starts with it."""


def unmounted(processes: Mapping[str, int], source: Path) -> list[str]:
    """Return the nodes that have not mounted the folder, under whichever id. ``processes``: the first process of each node."""
    wanted = identity(source)
    return [node for node, pid in sorted(processes.items()) if wanted and wanted not in map(identity, Path(f"/proc/{pid}/root{IN_NODE}").glob("*"))]


def identity(path: Path) -> tuple[int, int] | None:
    try:
        seen = path.stat()
    except OSError:
        return None
    return seen.st_dev, seen.st_ino

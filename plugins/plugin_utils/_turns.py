# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the hosts of a play take turns at the same work, so that the first creates a thing and the others find it."""

from __future__ import annotations

import fcntl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible import constants


@contextmanager
def taken(task: Any, variables: Mapping[str, Any]) -> Iterator[None]:
    """Hosts that only read work side by side. Options tell nothing: two hosts may mean one VPC with other tags."""
    only_reads = task.check_mode or task.action.endswith("_info")
    if only_reads or len(variables.get("ansible_play_batch") or ()) < 2:
        yield
        return
    # Each run has a private folder of its own.
    with Path(constants.DEFAULT_LOCAL_TMP, f"turn-{task.action}").open("w") as lock:  # type: ignore[attr-defined]
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of ``may_change``, which a backup's job and the checks on the controller share."""

from __future__ import annotations

from collections.abc import Sequence
from fnmatch import fnmatchcase


def is_accepted(name: str, may_change: Sequence[str], is_database: bool = False) -> bool:
    """Tell whether the inventory lets a file change during a save. No wildcard gives up a whole SQLite database."""
    if name in may_change:
        return True
    return not is_database and any(fnmatchcase(name, pattern) for pattern in may_change)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the rows of a big table that a run plays on a cluster. A unit test must play the whole table, unless its rows are random tries."""

from __future__ import annotations

import os
import random
from collections.abc import Iterable
from typing import TypeVar

T = TypeVar("T")


def few(table: Iterable[T], count: int) -> list[T]:
    """Return so many rows, by the seed of the run; with TEST_ROWS=all, the whole table."""
    rows, wish = list(table), os.environ.get("TEST_ROWS", "")
    if wish not in ("", "all"):
        raise ValueError(f"TEST_ROWS is {wish!r}: write all, or leave it out")
    return rows if wish else random.Random(os.environ["TEST_ORDER"]).sample(rows, count)

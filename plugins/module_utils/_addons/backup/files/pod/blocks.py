# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy files as they all were at one instant, while a program writes to them.

A block that reads the same before and after an instant had this content at that instant. So the blocks that keep
changing are read twice within microseconds, and all others once before and once after that.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

SIZE = 32 * 1024
Blocks = Mapping[str, Collection[int]]
"""The numbers of some blocks, by the path of their file."""

_ROUNDS = 200
_LEAD = 4
"""A log grows while it is read. So a round also reads ahead, this many times the changes of the last round."""


def copy_at_one_instant(
    root: Path,
    copies: Path,
    files: Collection[str],
    restless: Collection[str] = (),
) -> set[str] | None:
    """Update the copies of files, which must exist. Return the busy files, or None if the writer was too fast.

    The ``restless`` files count as busy in any case.
    """
    rounds: list[Blocks] = [{path: _all_of(root / path, copies / path) for path in files}]
    busy = set(restless)
    while changed := _update(root, copies, rounds[-1]):
        if len(rounds) == _ROUNDS:
            return None
        busy |= changed.keys()
        # A journal may be filled and emptied between two rounds, so every round reads the start of a busy file.
        rounds.append({path: {0, *_with_lead(changed.get(path, ()))} for path in busy})
    # The last round found no change, so the instant is its start. The sooner a block may change, the sooner it is read.
    proven = {path: set(rounds[-1].get(path, ())) for path in files}
    whole = {path: _all_of(copies / path) for path in files}
    for blocks in (*reversed(rounds[1:-1]), whole):
        for path, numbers in blocks.items():
            if not _are_equal(root / path, copies / path, set(numbers) - proven[path]):
                return None
            proven[path].update(numbers)
    return busy


def copy_sparsely(source: Path, target: Path) -> None:
    """Leave a hole for each block of zeros, since a sparse file may be larger than its volume."""
    with source.open("rb") as reading, target.open("wb") as writing:
        while block := reading.read(SIZE):
            if block == bytes(len(block)):
                writing.seek(len(block), os.SEEK_CUR)
            else:
                writing.write(block)
        writing.truncate()


def _all_of(*files: Path) -> range:
    """The last block is short or empty, and so proves where the file ends."""
    return range(max(file.lstat().st_size for file in files) // SIZE + 1)


def _with_lead(changed: Collection[int]) -> set[int]:
    ends = [number for number in changed if number + 1 not in changed]
    lead = _LEAD * len(changed) // max(len(ends), 1)
    return {*changed, *(end + step for end in ends for step in range(1, lead + 1))}


def _update(root: Path, copies: Path, blocks: Blocks) -> dict[str, set[int]]:
    """Write the blocks that differ into the copies, and return them."""
    changed: dict[str, set[int]] = {}
    for path, numbers in blocks.items():
        with _opened(root / path, copies / path) as (live, copy):
            for number, content in _differences(live, copy, numbers):
                copy.seek(number * SIZE)
                copy.write(content)
                if len(content) < SIZE:
                    copy.truncate()
                copy.flush()
                changed.setdefault(path, set()).add(number)
    return changed


def _are_equal(source: Path, target: Path, numbers: Collection[int]) -> bool:
    with _opened(source, target) as (live, copy):
        return not any(_differences(live, copy, numbers))


def _differences(live: int, copy: BinaryIO, numbers: Collection[int]) -> Iterator[tuple[int, bytes]]:
    """Stop at the end of the copy: a hole in it would count as content that was read."""
    for number in sorted(numbers):
        held = os.pread(copy.fileno(), SIZE, number * SIZE)
        if not held and number * SIZE > os.fstat(copy.fileno()).st_size:
            return
        content = os.pread(live, SIZE, number * SIZE)
        if content != held:
            yield number, content


@contextmanager
def _opened(source: Path, target: Path) -> Iterator[tuple[int, BinaryIO]]:
    live = os.open(source, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        with target.open("r+b") as copy:
            yield live, copy
    finally:
        os.close(live)

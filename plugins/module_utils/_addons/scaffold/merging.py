# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry a team's changes of a generated file into Slipway's new text. Pure functions.

The text that Slipway wrote is known only by its marks: a short hash of each line.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from difflib import SequenceMatcher

Marks = tuple[str, ...]
MARK_LENGTH = 6


@dataclass(frozen=True)
class Text:
    """The ``lines`` of a file with their ends, and their ``marks``. Lines with the same mark count as equal."""

    lines: Sequence[str]
    marks: Marks


@dataclass(frozen=True)
class Lost:
    """A line of the team that the new text lacks, with its ``number`` in the file before.

    ``text`` is None if the team has removed lines at this place, and the new text has some there.
    """

    number: int
    text: str | None
    key_line: int | None = None
    """If it belongs to a key that the new text has, too: the number of that key's line there."""


@dataclass(frozen=True)
class Merged:
    """``added``: for the place of each line that the team has added, its number in the file before."""

    text: str
    lost: Sequence[Lost] = ()
    added: Mapping[int, int] = field(default_factory=dict)


def lines_of(text: str) -> list[str]:
    """Split at line feeds only, and end the last line, too."""
    return [f"{line}\n" for line in text.removesuffix("\n").split("\n")] if text else []


def mark(line: str) -> str:
    return hashlib.sha256(line.rstrip("\n").encode()).hexdigest()[:MARK_LENGTH]


def marks_of(text: str) -> Marks:
    return tuple(map(mark, lines_of(text)))


def comes_from(own: Marks, base: Marks) -> bool:
    """Tell whether a file still has most of the lines of a text."""
    distinct = set(base) - {mark("")}
    return 2 * len(distinct & set(own)) > len(distinct)


def merge(base: Marks, own: Text, new: Text) -> Merged:
    """Take the changes of both sides. Where both have changed the same lines, take the new text, and name the lost ones."""
    in_own, in_new = _places(base, own.marks), _places(base, new.marks)
    written_by_slipway = set(in_own.values())
    lines: list[str] = []
    lost: list[Lost] = []
    kept: dict[int, int] = {}
    for of_base, of_own, of_new in _stretches(in_own, in_new, (len(base), len(own.marks), len(new.marks))):
        added = [place for place in range(of_own.start, of_own.stop) if place not in written_by_slipway]
        if own.marks[of_own] in (base[of_base], new.marks[of_new]):
            lines += new.lines[of_new]
        elif new.marks[of_new] == base[of_base]:
            kept |= {len(lines) + place - of_own.start: place + 1 for place in added}
            lines += own.lines[of_own]
        elif places := _beside_change(own, of_own, added, new.lines[of_new], len(base[of_base])):
            stretch = list(new.lines[of_new])
            for place, position in places.items():
                stretch.insert(position, own.lines[place])
                kept[len(lines) + position] = place + 1
            lines += stretch
        else:
            lines += new.lines[of_new]
            lost += _lost(own, added, new.marks[of_new]) if added else _returned(of_own, of_new)
        lines += new.lines[of_new.stop : of_new.stop + 1]
    return Merged("".join(lines), lost, kept)


def _beside_change(own: Text, of_own: slice, added: Sequence[int], new: Sequence[str], replaced: int) -> dict[int, int]:
    """Return the position among the new lines for each line that the team has only inserted; {} if one is in doubt.

    ``replaced``: the number of Slipway's lines that the new ones replace. Indentation tells what a line belongs to, so
    an insertion keeps its meaning only if its neighbours keep theirs.
    """
    untouched = [place for place in range(of_own.start, of_own.stop) if place not in added]
    if not new or not untouched or len(untouched) != replaced:
        return {}
    old_depths = [_depth(own.lines[place]) for place in untouched]
    new_depths = [_depth(line) for line in new]
    positions = {}
    for place in added:
        position = place - of_own.start
        if old_depths == new_depths or (place < untouched[0] and old_depths[0] == new_depths[0]):
            positions[place] = position
        elif place > untouched[-1] and old_depths[-1] == new_depths[-1]:
            positions[place] = position + len(new) - replaced
        else:
            return {}
    return positions


def _depth(line: str) -> tuple[int, bool]:
    """Return the indentation of a line, and whether it begins an item of a list."""
    return len(line) - len(line.lstrip()), line.lstrip().startswith("- ")


def without(merged: Merged, places: Collection[int]) -> Merged:
    """Take lines that the team has added out of a merged text, and name them."""
    lines = lines_of(merged.text)
    taken = [Lost(merged.added[place], lines[place].rstrip()) for place in places if lines[place].strip()]
    text = "".join(line for place, line in enumerate(lines) if place not in places)
    return Merged(text, sorted([*merged.lost, *taken], key=lambda line: line.number))


def overwrite(base: Marks, own: Text, new: Text) -> Merged:
    """Take the new text, and name each line of the team."""
    written_by_slipway = set(_places(base, own.marks).values())
    added = [place for place in range(len(own.lines)) if place not in written_by_slipway]
    return Merged("".join(new.lines), _lost(own, added, ()))


def brought_back(base: Marks, own: Text, new: Text) -> list[Lost]:
    """Name each place where the team has removed a line that the new text still has."""
    places = _places(base, own.marks)
    returning = set(new.marks) - set(own.marks)
    numbers = set()
    for place, line in enumerate(base):
        if line in returning:
            following = (in_own for in_base, in_own in places.items() if in_base > place)
            numbers.add(min(following, default=len(own.lines)) + 1)
    return [Lost(number, None) for number in sorted(numbers)]


def _lost(own: Text, added: Sequence[int], kept: Marks) -> list[Lost]:
    places = [place for place in added if own.marks[place] not in kept and own.lines[place].strip()]
    return [Lost(place + 1, own.lines[place].rstrip()) for place in places]


def _returned(of_own: slice, of_new: slice) -> list[Lost]:
    return [Lost(of_own.start + 1, None)] if of_new.stop > of_new.start else []


def _places(base: Marks, other: Marks) -> dict[int, int]:
    """Return the place in the other text for each line of the base that it has.

    Lines that occur once are matched first, so that an empty line or a bracket can't displace one.
    """
    unique = _single(base) & _single(other)
    of_base = [place for place, line in enumerate(base) if line in unique]
    of_other = [place for place, line in enumerate(other) if line in unique]
    anchors = dict(_matches(base, of_base, other, of_other))
    places, base_start, other_start = dict(anchors), 0, 0
    for base_end, other_end in (*anchors.items(), (len(base), len(other))):
        places.update(_matches(base, range(base_start, base_end), other, range(other_start, other_end)))
        base_start, other_start = base_end + 1, other_end + 1
    return places


def _single(marks: Marks) -> set[str]:
    return {line for line, count in Counter(marks).items() if count == 1} - {mark("")}


def _matches(base: Marks, of_base: Sequence[int], other: Marks, of_other: Sequence[int]) -> Iterator[tuple[int, int]]:
    """Yield the pairs of equal lines among those at the given places, in order."""
    base_lines, other_lines = [base[place] for place in of_base], [other[place] for place in of_other]
    for block in SequenceMatcher(None, base_lines, other_lines, autojunk=False).get_matching_blocks():
        yield from ((of_base[block.a + step], of_other[block.b + step]) for step in range(block.size))


def _stretches(
    in_own: dict[int, int],
    in_new: dict[int, int],
    lengths: tuple[int, int, int],
) -> Iterator[tuple[slice, slice, slice]]:
    """Yield the lines of base, own and new text before each line that all three share, and before their end."""
    shared = [(place, in_own[place], in_new[place]) for place in sorted(in_own.keys() & in_new.keys())]
    base_start = own_start = new_start = 0
    for base_end, own_end, new_end in (*shared, lengths):
        yield slice(base_start, base_end), slice(own_start, own_end), slice(new_start, new_end)
        base_start, own_start, new_start = base_end + 1, own_end + 1, new_end + 1

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the most similar word, for "did you mean ...?"."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from itertools import takewhile
from operator import eq

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_LONGEST = 100  # characters; a longer word is no typing error
_COMPARED = 30  # candidates per word: a file may have thousands of names and as many errors
_SHOWN = 50


def distance(left: str, right: str) -> int:
    """Count the edits between two words: insert, delete, replace, or swap neighbours (optimal string alignment distance)."""
    before: list[int] = []
    previous = list(range(len(right) + 1))
    for row, a in enumerate(left, 1):
        current = [row]
        for column, b in enumerate(right, 1):
            best = min(previous[column] + 1, current[-1] + 1, previous[column - 1] + (a != b))
            if row > 1 and column > 1 and a == right[column - 2] and b == left[row - 2]:
                best = min(best, before[column - 2] + 1)
            current.append(best)
        before, previous = previous, current
    return previous[-1]


def nearest(word: str, candidates: Iterable[str]) -> str | None:
    """Return the most similar candidate, or None if none is similar enough.

    Case, ``_`` and ``-`` do not count (``liveness_probe`` matches ``livenessProbe``). Up to a third of the letters may differ.
    """
    plain = _plain(word)
    most = max(1, len(plain) // 3)
    if len(plain) > _LONGEST:
        return None
    likely = [(candidate, text) for candidate in candidates if abs(len(text := _plain(candidate)) - len(plain)) <= most]
    if len(likely) > _COMPARED:
        likely.sort(key=lambda each: (-_alike(plain, each[1]), each[0]))
    ranked = sorted((distance(plain, text), candidate) for candidate, text in likely[:_COMPARED])
    return ranked[0][1] if ranked and ranked[0][0] <= most else None


def did_you_mean(word: str, candidates: Iterable[str]) -> str:
    """Return ``did you mean `x`?``, or the list of candidates if none is similar, or "" if there are none."""
    known = sorted(candidates)
    near = nearest(word, known)
    if near is not None:
        return f"did you mean `{near}`?"
    more = f" and {len(known) - _SHOWN} more" if len(known) > _SHOWN else ""
    return f"known here: {', '.join(known[:_SHOWN])}{more}" if known else ""


def _alike(left: str, right: str) -> int:
    """Count equal letters from the start and from the end. This is a fast estimate of the similarity."""
    ends = ((left, right), (reversed(left), reversed(right)))
    return sum(1 for pair in ends for _ in takewhile(bool, map(eq, *pair)))


def _plain(word: str) -> str:
    return word.lower().replace("_", "").replace("-", "")


def one_of(kind: str, word: str, known: Collection[str]) -> str:
    """Return the word if it is known; for "", the only known one."""
    if word in known:
        return word
    if word:
        raise InvalidInput(f"there is no {kind} `{word}`; {did_you_mean(word, known) or 'there is none at all'}")
    if len(known) != 1:
        raise InvalidInput(f"name the {kind}: {', '.join(sorted(known)) or 'there is none yet'}")
    return next(iter(known))

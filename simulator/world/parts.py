# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect each part's own status in a rehearsal: real, a stand-in, or accepted but not run."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable
from dataclasses import dataclass

REAL, STAND_IN, NOT_RUN = "real", "stand-in", "accepted, not run"
_ORDER = (REAL, STAND_IN, NOT_RUN)


@dataclass(frozen=True)
class Component:
    """``name``: AWS's name for it. ``state``: REAL, STAND_IN or NOT_RUN. ``reason``: how it is implemented here, or why it does not run."""

    name: str
    state: str
    reason: str

    def __post_init__(self) -> None:
        if self.state not in _ORDER:
            raise ValueError(f"{self.name}: {self.state!r} is not one of {', '.join(_ORDER)}")


class Parts:
    """The sources of parts. Each is queried every time, because parts change during a run."""

    def __init__(self) -> None:
        self._sources: list[Callable[[], Iterable[Component]]] = []
        self._lock = threading.Lock()

    def add(self, source: Callable[[], Iterable[Component]]) -> None:
        with self._lock:
            self._sources.append(source)

    def all(self) -> list[Component]:
        """Return the parts sorted by state, real ones first, and then by name."""
        with self._lock:
            sources = list(self._sources)
        return sorted({part for source in sources for part in source()}, key=lambda part: (_ORDER.index(part.state), part.name))


def summary(parts: Iterable[Component]) -> list[str]:
    """Format the parts as lines for a terminal, grouped by state."""
    found = list(parts)
    width = max((len(part.name) for part in found), default=0)
    lines = []
    for state in _ORDER:
        of_state = [part for part in found if part.state == state]
        lines += [f"{state}:", *(f"  {part.name:<{width}}  {part.reason}" for part in of_state)] if of_state else []
    return lines

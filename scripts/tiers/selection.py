# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files of each suite, and so the suites that a change selects and the passes that it voids."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from functools import cache

from .graph import Graph, matching
from .suites import TABLE, Suite, Table


class Selection:
    """``texts``: of each file of the checkout. ``links``: the target of each symbolic link."""

    def __init__(self, table: Table, texts: Mapping[str, str], links: Mapping[str, str]) -> None:
        self.table, self._texts, self._links = table, texts, links
        self._found: dict[str, set[str]] = {}
        # The table names every test, and runs none.
        self.graph = Graph({**texts, TABLE: ""}, links, table.unseen)

    def selected(self, changed: Sequence[str]) -> list[Suite]:
        """Return the suites that reach a changed file, cheapest first. A removed file counts where it would be reached if it were there."""
        if removed := set(changed) - self.graph.files:
            return Selection(self.table, {**self._texts, **dict.fromkeys(removed, "")}, self._links).selected(changed)
        return [suite for suite in self.table.suites if not self._files(suite).isdisjoint(changed)]

    def spared(self, changed: Sequence[str]) -> list[Suite]:
        """Return the suites that a run of all suites leaves out."""
        return [suite for suite in self.table.suites if suite.only and not matching(changed, suite.only)]

    def fingerprints(self, chosen: Iterable[Suite]) -> dict[str, str]:
        """Return for the row of each suite a digest of its command and its files."""

        @cache
        def digest(path: str) -> str:
            return _digest(self._links.get(path) or self._texts.get(path, ""))

        names = {suite.row for suite in chosen}
        rows = [row for row in (*self.table.quick, *self.table.suites) if row.name in names]
        return {
            row.name: _digest(" ".join([row.command, repr(sorted(row.env.items())), *(f"{path} {digest(path)}" for path in sorted(self._files(row)))]))
            for row in rows
        }

    def _files(self, suite: Suite) -> set[str]:
        if suite.name not in self._found:
            found = matching(self.graph.files, suite.reads) | (set() if suite.only else self.graph.reach(self.graph.among(suite.runs)))
            # New costs must void no long suite. What else a row says shows in its command and its files.
            self._found[suite.name] = found if suite.quick else found - {TABLE}
        return self._found[suite.name]


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()

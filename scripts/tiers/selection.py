# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files of each suite, and so the suites that a change selects, their order, and the passes it voids."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cache

from .graph import Graph, above, matching
from .suites import TABLE, Suite, Table

# Kinds of nearness: the suite has the file's own tests; it has the name of its subject; it only reaches the file.
_OWN, _NAMESAKE, _OTHER = range(3)


class Selection:
    """``texts``: of each file of the checkout. ``links``: the target of each symbolic link."""

    def __init__(self, table: Table, texts: Mapping[str, str], links: Mapping[str, str]) -> None:
        self.table, self._texts, self._links = table, texts, links
        self._found: dict[str, dict[str, int]] = {}
        # The table names every test, and runs none.
        self.graph = Graph({**texts, TABLE: ""}, links, table.unseen)

    def selected(self, changed: Sequence[str], nearest_first: bool = False) -> list[Suite]:
        """Return the suites that reach a changed file, cheapest first unless ``nearest_first``.

        A removed file counts where it would be reached if it were there.
        """
        if removed := set(changed) - self.graph.files:
            whole = Selection(self.table, {**self._texts, **dict.fromkeys(removed, "")}, self._links)
            return whole.selected(changed, nearest_first)
        found = [suite for suite in self.table.suites if not self._files(suite).keys().isdisjoint(changed)]
        return sorted(found, key=lambda suite: self._nearness(suite, changed)) if nearest_first else found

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

    def _files(self, suite: Suite) -> dict[str, int]:
        """Return each file with the number of references that lead from the suite's tests to it."""
        if suite.name not in self._found:
            found = dict.fromkeys(matching(self.graph.files, suite.reads), 1)
            for path, distance in self.graph.distances(() if suite.only else self.graph.among(suite.runs)).items():
                found[path] = min(distance, found.get(path, distance))
            if not suite.quick:
                # New costs must void no long suite. What else a row says shows in its command and its files.
                found.pop(TABLE, None)
            self._found[suite.name] = found
        return self._found[suite.name]

    def _nearness(self, suite: Suite, changed: Sequence[str]) -> tuple[tuple[int, int], int]:
        """Return a key that sorts by the nearest changed file, and then by the number of files that are as near.

        References alone mislead: a test of the architecture names every file, and a module's test names none.
        """
        files, name = self._files(suite), _words(suite.name)
        folders = {folder for path, distance in files.items() if not distance for folder in above(path)}

        def nearness(path: str) -> tuple[int, int]:
            homes = [number for number, home in enumerate(self._homes(path)) if home in folders]
            if homes or not files[path]:
                return _OWN, min(homes, default=0)
            return _NAMESAKE if name & _words(path) else _OTHER, files[path]

        found = [nearness(path) for path in changed if path in files]
        return min(found), -found.count(min(found))

    def _homes(self, path: str) -> list[str]:
        """Return the folders of a file's own tests: a role's scenarios, or the unit tests of a plugin's package."""
        top, _, rest = path.partition("/")
        if top == "roles":
            return [f"molecule/{rest.partition('/')[0]}{provider}" for provider in ("", "_aws")]
        mirrors = [f"tests/unit/{folder}" for folder in above(rest if top == "plugins" else path) if folder]
        return [folder for folder in mirrors if self.graph.has_folder(folder)][:1]


def _words(text: str) -> set[str]:
    """Return the stems, so that `promote.yml` meets `promotion`, and `backup` meets `backups`."""
    return {word.removesuffix("s")[:6] for word in re.findall("[a-z0-9]+", text)}


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()

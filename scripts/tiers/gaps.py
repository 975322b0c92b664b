# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the suites of tests/suites.yml reach all code and run all tests, and that the table names nothing that is gone."""

from __future__ import annotations

import sys
from collections.abc import Iterator

from . import changes, suites
from .graph import matching
from .selection import Selection

_CODE = ("molecule", "playbooks", "plugins", "roles", "simulator", "tests")
_NO_CODE = ("*.md", "*/__init__.py", "plugins/doc_fragments", "plugins/modules", suites.TABLE)
_TESTS = ("tests/test_*.py", "tests/*/test_*.py", "benchmarks/*/test_*.py", "molecule/*/molecule.yml")
_NO_TESTS = ("molecule/inventory", "tests/fixtures")


def gaps(selection: Selection) -> Iterator[str]:
    table, graph = selection.table, selection.graph
    rows = (*table.quick, *table.suites)
    # What a row only reads does not count: the linters read all of plugins/ and roles/.
    started = graph.among(pattern for row in rows for pattern in row.runs)
    idle = matching(graph.files, _TESTS) - matching(graph.files, _NO_TESTS) - started
    for path in sorted(idle):
        yield f"no suite runs {path}: give it a row, or add its folder to a row's slow"
    for path in sorted(matching(graph.files, _CODE) - matching(graph.files, _NO_CODE) - graph.reach(started) - idle):
        yield f"no suite reaches {path}: test it or remove it; if code computes its name, add it to unseen"
    patterns = {*(each for row in rows for each in (*row.runs, *row.reads)), *table.unseen, *(each for needed in table.unseen.values() for each in needed)}
    for pattern in sorted(patterns):
        if not matching(graph.files, [pattern]):
            yield f"{pattern} matches no file: correct or remove it"


if __name__ == "__main__":
    problems = gaps(Selection(suites.load(), *changes.contents(suites.CHECKOUT)))
    sys.exit("\n".join(f"{suites.TABLE}: {problem}" for problem in problems) or None)

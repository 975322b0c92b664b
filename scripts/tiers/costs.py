# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write measured costs into the text of tests/suites.yml, and change nothing else in it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import yaml

MARK = "measured"


def _entries(node: yaml.Node | None) -> dict[str, yaml.Node]:
    return {key.value: value for key, value in node.value} if node else {}


def _places(text: str) -> Iterator[tuple[str, yaml.Node]]:
    """Yield the name of each row and step, and its cost."""
    document = _entries(yaml.compose(text, yaml.SafeLoader))
    for name, node in (_entries(document["quick"]) | _entries(document["suites"])).items():
        row = _entries(node)
        yield name, row["cost"]
        yield from ((f"{name}-{step}", cost) for step, cost in _entries(row.get("steps")).items())


def written(text: str, measured: Mapping[str, int]) -> tuple[str, list[str]]:
    """Return the table with these costs, and lines that name each change and the costs that are still estimates."""
    lines, told, estimates = text.split("\n"), [], []
    # From the end, so that a longer number moves no place that is still to come.
    for name, cost in sorted(_places(text), key=lambda place: -place[1].start_mark.index):
        number, start, end = cost.start_mark.line, cost.start_mark.column, cost.end_mark.column
        rest, _, comment = lines[number][end:].partition(" # ")
        if name in measured:
            comment = comment if comment.startswith(MARK) else "; ".join(filter(None, [MARK, comment]))
            lines[number] = f"{lines[number][:start]}{measured[name]}{rest} # {comment}"
            told.append(f"{name:20} {cost.value:>5} -> {measured[name]:5} processor s")
        elif not comment.startswith(MARK):
            estimates.append(name)
    return "\n".join(lines), [*reversed(told), f"Still estimates, since they have not passed here: {', '.join(reversed(estimates)) or 'none'}"]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.table import cut, lines


def test_columns_are_as_wide_as_their_widest_cell() -> None:
    assert lines(("item", "number", "note"), [("pods", "2", ""), ("addresses", "1234", "static")], right=(1,)) == [
        "item       number  note",
        "pods            2",
        "addresses    1234  static",
    ]


def test_a_table_needs_rows_and_no_head() -> None:
    assert lines(("item",), []) == []
    assert lines((), [("a", "b"), ("long", "c")]) == ["a     b", "long  c"]


def test_columns_are_those_of_the_terminal_not_characters() -> None:
    # Two columns for each of the first, none for the accent of the second; an escape sequence is shown, not obeyed.
    assert lines((), [("\u6771\u4eac", "x"), ("e\u0301", "x"), ("\x1b", "x")]) == ["\u6771\u4eac  x", "e\u0301     x", "\\x1b  x"]


@pytest.mark.parametrize(
    ("width", "shown"), [(None, "\u6771\u4eac ab"), (7, "\u6771\u4eac ab"), (6, "\u6771\u4eac \u2026"), (4, "\u6771\u2026"), (3, "\u6771\u2026")]
)
def test_a_long_line_is_cut_at_a_column(width: int | None, shown: str) -> None:
    assert cut("\u6771\u4eac ab", width) == shown

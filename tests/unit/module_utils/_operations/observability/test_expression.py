# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.expression import fault


@pytest.mark.parametrize(
    ("expression", "found"),
    [
        ('sum by (job) (rate(x{path=~"/a(b|c)]"}[5m])) > 0.1', ""),
        ("up == 0 # a target that is away :(\n or vector(1)", ""),
        ('x{a="\\")"} and x{b=\'"(\'} and x{c=`\\`}', ""),
        ('{"metric.with.dots", code="#"}', ""),
        ("sum(rate(x[5m])", "`(` is not closed"),
        ("sum(rate(x[5m])))", "`)` closes nothing"),
        ("rate(x[5m)", "`[` is closed by `)`, not by `]`"),
        ('x{a="b}', 'the quote `"` is not closed'),
        ("x{a=`b}", "a backtick is not closed"),
        ("  ", "is empty"),
    ],
)
def test_brackets_and_quotes(expression: str, found: str) -> None:
    assert fault(expression) == found


def test_a_long_expression_is_read_once() -> None:
    assert fault("(" * 500_000 + ")" * 500_000) == ""
    assert fault('"' + "\\" * 1_000_001) == 'the quote `"` is not closed'

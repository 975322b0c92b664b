# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress of steps that take minutes."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker


def test_a_line_comes_at_once() -> None:
    lines: list[str] = []
    with Ticker(lines.append, every=3600).during("compiling"):
        assert lines == ["compiling"]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the rows as a table for a terminal, sorted by urgency and expiry. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._base import table as _table
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Row
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report import title
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report.listing import format_counts, summary

HEAD = ("VERDICT", "LEFT", "EXPIRES", "SOURCE", "NAME", "WHY")
_LAST = datetime.max.replace(tzinfo=UTC)
_WIDEST_NAME = 60


def by_urgency(rows: Sequence[Row]) -> list[Row]:
    """Sort the rows by urgency, then by expiry, then by name."""
    return sorted(rows, key=lambda row: (row.verdict.urgency, row.not_after or _LAST, row.source, title(row)))


def table(rows: Sequence[Row], now: datetime, width: int = 160, limit: int | None = None) -> list[str]:
    """Return the lines: a head, a line for each of the first ``limit`` rows, and a summary. No line is wider than ``width`` columns."""
    shown = by_urgency(rows)[:limit]
    left = len(rows) - len(shown)
    total = f"{len(rows)} checked" + (f": {', '.join(format_counts(summary(rows)['by_verdict']))}" if rows else "")
    return [
        *_table.lines(HEAD, [_cells(row, now) for row in shown], width),
        *([f"... and {left} more, less urgent"] if left else []),
        _table.cut(total, width),
    ]


def _cells(row: Row, now: datetime) -> tuple[str, ...]:
    left = "-"
    if row.not_after:
        left = ("-" if row.not_after < now else "") + duration(abs(row.not_after - now), units=2)
    expires = row.not_after.strftime("%Y-%m-%d %H:%M").zfill(16) if row.not_after else "-"
    why = row.reasons[0] if row.reasons else ""
    more = f" (+{len(row.reasons) - 1})" if len(row.reasons) > 1 else ""
    return (str(row.verdict), left, expires, row.source, _table.cut(title(row), _WIDEST_NAME), why + more)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times as text: RFC 3339 in UTC with whole seconds and no other form, so that equal times are equal texts."""

from __future__ import annotations

from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


def text(moment: datetime) -> str:
    """Format an aware datetime as ``2026-11-21T12:00:00Z``."""
    if moment.tzinfo is None:
        raise ValueError("a time needs a time zone")
    return moment.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def parse(value: object, what: str = "time") -> datetime:
    """Return an aware datetime in UTC. Raise ``InvalidInput`` for a text without an offset from UTC."""
    try:
        moment = datetime.fromisoformat(value) if isinstance(value, str) else None
    except ValueError:
        moment = None
    if moment is None or moment.tzinfo is None:
        raise InvalidInput(f"{what} is {value!r}, which is not a time with an offset from UTC: write it as 2026-11-21T12:00:00Z")
    return moment.astimezone(UTC)

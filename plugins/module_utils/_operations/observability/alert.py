# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The form that all alerts have: severity, summary, description and the page that says what to do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

Rule = dict[str, Any]

RUNBOOKS = "docs/runbooks"
PAGE = "page"
"""Somebody must act now, at any hour."""
TICKET = "ticket"
"""Somebody must act in the next days."""
CRITICAL = "critical"
"""The word for ``PAGE`` in most published rules."""


def urgency(severity: str) -> str | None:
    """Return ``PAGE`` or ``TICKET`` for the value of the label severity; None if it is a template."""
    if "{{" in severity:
        return None
    return PAGE if severity.lower() in (PAGE, CRITICAL) else TICKET


def alert(name: str, severity: str, expr: str, texts: tuple[str, str], wait: str = "", labels: Mapping[str, str] | None = None) -> Rule:
    """Create an alerting rule. ``texts``: summary and description; ``wait``: how long the condition must last."""
    summary, description = texts
    return {
        "alert": name,
        "expr": expr,
        **({"for": wait} if wait else {}),
        "labels": {"severity": severity, **(labels or {})},
        "annotations": {"summary": summary, "description": description, "runbook": f"{RUNBOOKS}/{name}.md"},
    }

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of an audit."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import Headline, render

_TEMPLATE = Path(__file__).parent / "templates/audit.html.j2"
_STATES = dict.fromkeys(("proven", "configured", "attested"), ("good", "good"))
_STATES |= {"waived": ("plan", "wait"), "unknown": ("change", "unknown"), "failed": ("bad", "bad")}
"""The tone and the icon of each state of an audit's item."""


def of_audit(audit: Mapping[str, Any]) -> str:
    """``audit``: the result of the module ``audit``."""
    worst = next((state for state in ("failed", "unknown", "waived") if audit["counts"][state]), "proven")
    told = Headline(f"{audit['holding']} of {len(audit['answers'])} items hold", *_STATES[worst])
    return render(_TEMPLATE, {}, {}, audit=audit, environment=audit["environment"] or audit["server"], headline=told, looks=_STATES)

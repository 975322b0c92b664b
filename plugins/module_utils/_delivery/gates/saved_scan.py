# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of an environment's last scan, as this machine keeps them. The add-on scan writes them."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings

JSON_FILE = "scan.json"


@dataclass(frozen=True)
class Finding(findings.Finding):
    """``epss``: the chance of an attack within 30 days, from 0 to 1. ``file`` and ``line``: where the package is named."""

    epss: float | None = None
    file: str = ""
    line: int = 0

    @property
    def place(self) -> str:
        """The file and line for a table, or "" if they are unknown."""
        return f"{self.file}:{self.line}" if self.file else ""

    @property
    def urgency(self) -> tuple[bool, float, int, str, str]:
        """The key for sorting: known exploited first, then by the chance of an attack, then by severity."""
        return not self.exploited, -(self.epss or 0), -findings.rank(self.severity), self.id, self.purl

    @property
    def stated(self) -> dict[str, Any]:
        """The finding in the statement ``scanned``. The place is left out, since it depends on the checkout.

        The statement has ``within`` in a key of its own.
        """
        value = {**asdict(self), "aliases": list(self.aliases)}
        left_out = ("file", "line", "within")
        return {name: content for name, content in value.items() if name not in left_out and content is not None}


def saved_json(state_dir: Path) -> Path:
    """Return where scan.yml saves the results of an environment's last scan on this machine."""
    return state_dir / "reports" / JSON_FILE

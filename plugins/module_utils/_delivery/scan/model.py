# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings, and the result for an image."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Covered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings

CLEAN, VULNERABLE, UNKNOWN = "clean", "vulnerable", "unknown"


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


@dataclass(frozen=True)
class Image(Covered):
    """``image``: as the cluster names it. ``reason``: why the findings may be incomplete. ``sbom``: its digest; "" if nothing was scanned."""

    image: str
    used_by: tuple[str, ...]
    service: bool
    digest: str = ""
    verdict: str = UNKNOWN
    reason: str = ""
    findings: tuple[Finding, ...] = ()
    sbom: str = ""
    signed: bool = False

    @property
    def good(self) -> bool:
        return self.verdict == CLEAN


def merged(records: Iterable[Finding]) -> tuple[Finding, ...]:
    """Return each flaw of a package once, the most urgent first. Of several records, the most urgent counts, and then one with a fix."""
    found: dict[tuple[str, str, str], Finding] = {}
    for each in sorted(records, key=lambda each: (each.urgency, not each.fixed, each.fixed, each.aliases)):
        found.setdefault((each.id, each.package, each.version), each)
    return tuple(found.values())

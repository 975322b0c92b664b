# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings, and the result for an image."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Covered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding

CLEAN, VULNERABLE, UNKNOWN = "clean", "vulnerable", "unknown"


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

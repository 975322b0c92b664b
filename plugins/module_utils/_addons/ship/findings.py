# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which lines of the source bring vulnerable packages into an image.

A gate can't: it reads the signed scan, which has no places, since they depend on the checkout.
"""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding, saved_json

_SHOWN = 10


def places(state_dir: Path, digests: Collection[str]) -> list[str]:
    """Return a table of the most urgent findings of these images, from this machine's last scan of the environment."""
    report = saved_json(state_dir)
    try:
        placed = _placed_findings(report, digests)
    except (OSError, SlipwayError, KeyError, TypeError):  # another machine may have scanned; the gate has its reason
        return []
    rows = [(finding.id, f"{finding.package} {finding.version}", finding.place) for finding in placed[:_SHOWN]]
    lines = table.lines(("VULNERABILITY", "PACKAGE", "WHERE"), rows)
    if len(placed) > _SHOWN:
        lines.append(f"{len(placed) - _SHOWN} less urgent findings are in {report}")
    return lines


def _placed_findings(report: Path, digests: Collection[str]) -> list[Finding]:
    """Return first those that a team can mend: only they block, unless the policy names a severity."""
    saved = read_json_file(report, KEPT)
    images = [image for image in saved["images"] if image["digest"] in digests]
    findings = [Finding(**fields) for image in images for fields in image["findings"]]
    distinct = {(finding.id, finding.purl, finding.file): finding for finding in findings if finding.file}
    return sorted(distinct.values(), key=lambda finding: (not finding.needs_fix, finding.urgency))

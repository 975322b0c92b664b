# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gates that a promotion has found closed, as ``ship`` decides on them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Remedy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import next_steps
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved


@dataclass(frozen=True)
class ClosedGate:
    """``is_denial``: waiting does not open it. ``opens_at``: time alone does. ``verdict``: as the plan has it."""

    name: str
    code: str
    remedy: Remedy | None
    is_denial: bool
    opens_at: datetime | None
    verdict: Mapping[str, Any]

    @property
    def is_routine(self) -> bool:
        """A step of ``ship`` gathers its evidence."""
        return self.remedy is not None and self.remedy.routine

    @property
    def needs_approvers(self) -> bool:
        return self.remedy is not None and self.remedy.playbook == "approve"

    @property
    def lacks_signature(self) -> bool:
        """Only a build signs an image and its tests."""
        lacks_more_than_scans = set(self.verdict.get("lacks", ())) - {"scanned"}
        return self.code == "signature_missing" or (self.code == "missing" and bool(lacks_more_than_scans))

    @property
    def needs_release_before(self) -> bool:
        """Its evidence comes from pods of the previous environment."""
        return self.remedy is not None and self.remedy.before and not self.remedy.images


def closed_gates(saved: Saved) -> list[ClosedGate]:
    denials = next_steps.denials(saved)
    return [_closed_gate(verdict, verdict in denials) for verdict in saved.verdicts if verdict["outcome"] != "allow"]


def _closed_gate(verdict: Mapping[str, Any], is_denial: bool) -> ClosedGate:
    opens_at = timestamps.parse(verdict["next_time"]) if verdict["next_time"] else None
    return ClosedGate(verdict["gate"], verdict["code"], next_steps.remedy(verdict), is_denial, opens_at, verdict)


def names_of(gates: Sequence[ClosedGate]) -> str:
    return ", ".join(dict.fromkeys(gate.name for gate in gates))

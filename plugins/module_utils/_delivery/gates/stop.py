# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stop switch of an environment: while it is set in the policy, nothing is promoted there."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    Candidate,
    Facts,
    Verdict,
    allow,
    deny,
    moment,
    nothing_to_judge,
    past,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import MOMENT, NAME, REASON

GATE = "stop"


@dataclass(frozen=True)
class Stop:
    reason: str
    by: str
    since: datetime


def gate(part: Stop | None, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    del facts
    if part is None or now < part.since:
        if part is None:
            return nothing_to_judge(GATE, "not stopped")
        return allow(GATE, f"will be stopped at {moment(part.since)} by {part.by}: {part.reason}")
    return deny(GATE, "stopped", f"{candidate.environment} has been stopped since {past(part.since)} by {part.by}: {part.reason}")


def _read(setting: Setting) -> Stop | None:
    data = setting.value
    return Stop(data["reason"], data["by"], datetime.fromisoformat(data["since"]).astimezone(UTC)) if data else None


DEFINITION = Gate(
    GATE,
    schema=mapping({"reason": REASON, "by": NAME, "since": MOMENT}, ("reason", "by", "since")),
    check=lambda setting: setting.at("since").check_with(datetime.fromisoformat),
    read=_read,
    judge=gate,
    always=True,
    top=True,
    bypass="if listed",
)

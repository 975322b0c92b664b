# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restrict changes of an environment to windows. A single allowing window is enough, and a denying window takes precedence."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from zoneinfo import ZoneInfo

from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.openings import Window, look
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, Verdict, allow, defer, deny, moment

GATE = "windows"


@dataclass(frozen=True)
class Windows:
    """``zone``: the time zone of messages."""

    zone: ZoneInfo
    allow: tuple[Window, ...] = ()
    deny: tuple[Window, ...] = ()


def gate(part: Windows, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    del candidate, facts
    found = look(part.allow, part.deny, now)
    if found.open:
        return allow(GATE, f"open: {found.window.text}" if found.window else "no window denies changes")
    reason, code = ("outside of all windows", "closed") if found.window is None else (f"frozen: {found.window.text}", "frozen")
    if found.opens is None:
        return deny(GATE, code, f"{reason}; no opening was found up to {moment(found.searched or now)}")
    return defer(GATE, code, f"{reason}; opens {found.opens.astimezone(part.zone):%A %Y-%m-%d %H:%M %Z}", found.opens)

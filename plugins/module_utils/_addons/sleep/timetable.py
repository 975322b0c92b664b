# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a schedule does with an environment now. It asks for the state, not for an event, so a run that was missed is made up for by the next."""

from __future__ import annotations

from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.setting import Setting
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import AWAKE, WAKING, Night

SLEEP, WAKE = "sleep", "wake"
LINGER = timedelta(hours=2)
"""Time for which an environment stays awake that a person or a release has woken outside of its hours."""


def due(setting: Setting, night: Night, now: datetime) -> tuple[str, str]:
    """Return ``SLEEP``, ``WAKE`` or "", and the reason. A sleeping environment gets ``SLEEP`` again, since RDS starts by itself after seven days."""
    began = setting.day_began(now)
    if night.phase != AWAKE:
        if night.phase == WAKING or not setting.allowed:
            return WAKE, "wakes: " + ("an earlier run has begun that" if setting.allowed else "its inventory allows no sleep")
        if began and datetime.fromisoformat(night.since) < began:
            return WAKE, "wakes: its hours have begun"
        return SLEEP, "stays asleep"
    if not setting.allowed or setting.hours is None:
        return "", "stays awake: slipway_sleep names no hours"
    if began:
        return "", "stays awake: these are its hours"
    woke = max((end for _begin, end in night.spans(now)), default=None)
    if woke and now < woke + LINGER and not setting.day_began(woke):
        return "", f"stays awake until {stamp(woke + LINGER)}: it was woken outside of its hours"
    return SLEEP, "goes to sleep: its hours have ended"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and check the variable ``slipway_sleep``."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, wrong_at

if TYPE_CHECKING:
    from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.openings import Window

_USUAL_HOURS = 60


@dataclass(frozen=True)
class Setting:
    """``hours``: those in which a schedule keeps the environment awake; None if only people put it to sleep."""

    allowed: bool = False
    hours: Window | None = None

    @classmethod
    def read(cls, value: Mapping[str, Any]) -> Setting:
        allowed, awake = value.get("allowed", False), value.get("awake")
        if str(allowed).lower() not in ("true", "yes", "false", "no"):
            raise InvalidInput(f"slipway_sleep.allowed is {allowed}: write true or false")
        with wrong_at("slipway_sleep.awake"):
            return cls(str(allowed).lower() in ("true", "yes"), None if awake is None else _hours(awake))

    def check_allowed(self, environment: str) -> None:
        if not self.allowed:
            raise InvalidInput(f"{environment} may not sleep, so nothing was changed: to allow it, write slipway_sleep: {{allowed: true}} in its inventory")

    def day_began(self, now: datetime) -> datetime | None:
        """Return the begin of the hours that contain a moment; None if it is outside of them."""
        period = next(self.hours.periods(now), None) if self.hours else None
        return period.start if period and period.start <= now else None

    @property
    def weekly_hours(self) -> float:
        if not self.hours:
            return _USUAL_HOURS
        from ansible_collections.slipway.platform.plugins.module_utils._base.schedule.openings import Weekly

        times = self.hours.times
        return len(times.days) * ((times.end - times.start) % 1440 or 1440) / 60 if isinstance(times, Weekly) else _USUAL_HOURS


def _hours(given: object) -> Window:
    # Here, since every task reads the settings, and only few of them have hours.
    from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import schema, windows

    example = 'write for example {days: [mon-fri], from: "07:00", to: "19:00", zone: Europe/Berlin}'
    if not isinstance(given, Mapping) or not given or not set(given) <= {"days", "from", "to", "zone"}:
        raise InvalidInput(f"is {given}; {example}")
    days = given.get("days", ["mon-sun"])
    if not isinstance(days, list) or not days or not all(re.fullmatch(schema.DAY["pattern"], str(day)) for day in days):
        raise InvalidInput(f"days is {days}; write a list such as [mon-fri] or [mon, wed]")
    times = {key: _time(key, given[key], schema.TIME["pattern"]) for key in ("from", "to") if key in given}
    return windows.window({"days": days, **times}, str(given.get("zone", windows.UTC_NAME)))


def _time(key: str, given: object, pattern: str) -> str:
    # Without quotes, YAML reads 19:00 as 19 * 60.
    text = f"{given // 60:02}:{given % 60:02}" if isinstance(given, int) and given >= 60 else str(given).zfill(len("07:00"))
    if not re.fullmatch(pattern, text):
        raise InvalidInput(f'{key} is {given}; write a time of day in quotes, such as "07:00"')
    return text

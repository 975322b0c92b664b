# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a moment: ``parse`` for one that a program wrote, ``moment`` for a person's. ``clock.stamp`` writes one."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta, timezone
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import seconds_in

_HINT = "write an age such as 30m, 2h or 1w, or a time such as 2026-12-01T10:00:00Z"
_MOMENT = re.compile(r"(\d{4}-\d\d-\d\d)(?:[Tt _/](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)? ?(.*)", re.ASCII)
_OFFSET = re.compile(r"(?:UTC ?|GMT ?)?([+-])(\d\d?)(?::?([0-5]\d))?", re.ASCII)
# Python alone also takes slips, and reads T10.30Z as 0.3 seconds after ten.
_ISO = re.compile(r"[-\dW]{7,10}([Tt _/]\d\d(:?\d\d(:?\d\d([.,]\d+)?)?)?(Z|[+-]\d\d(:?[0-5]\d){0,2})?)?", re.ASCII)


def parse(value: object, what: str = "time") -> datetime:
    """Return an aware datetime in UTC. Raise ``InvalidInput`` for a text without an offset from UTC."""
    try:
        moment = datetime.fromisoformat(value) if isinstance(value, str) else None
    except ValueError:
        moment = None
    if moment is None or moment.tzinfo is None:
        raise InvalidInput(f"{what} is {value!r}, which is not a time with an offset from UTC: write it as 2026-11-21T12:00:00Z")
    return moment.astimezone(UTC)


def moment(text: str, now: datetime, hint: str = _HINT, *, assume_utc: bool = False) -> datetime:
    """Read an age (``1h30m``, ``2 days ago``) or a time (ISO 8601, ``2026-12-01 11:00 Europe/Berlin``); return UTC.

    Raise ``InvalidInput``, also for a time without a zone unless ``assume_utc``. ``hint`` says what to write instead.
    """
    text = " ".join(text.split())
    try:
        if (age := seconds_in(re.sub(r"\A-(?! )|[-_]?ago\Z", "", text))) is not None:
            return now - timedelta(seconds=age)
        if _ISO.fullmatch(text):
            with suppress(ValueError):
                found = datetime.fromisoformat(text)
                if found.tzinfo or assume_utc:
                    return found.replace(tzinfo=found.tzinfo or UTC).astimezone(UTC)
        if match := _MOMENT.fullmatch(text):
            return _in_its_zone(match, "UTC" if assume_utc else "")
    except (ValueError, OverflowError) as error:
        raise InvalidInput(f"{text!r} is no moment: {error}; {hint}") from None
    raise InvalidInput(f"{text!r} is no moment; {hint}")


def _in_its_zone(match: re.Match[str], default_zone: str) -> datetime:
    day, hour, minute, second, fraction, zone = match.groups()
    if hour is None:
        date.fromisoformat(day)  # the advice must not repeat a day that does not exist
        advice = f"write {day}T10:00:00Z" + ("" if default_zone else ". Ansible cuts -e to=... at a space")
        raise InvalidInput(f"{match[0]} has no time of day and no time zone; {advice}")
    local = datetime.fromisoformat(f"{day}T{hour:0>2}:{minute}:{second or '00'}.{(fraction or '0')[:6]}")
    example = f"write {local.isoformat()}Z for UTC, or add the offset, such as {local.isoformat()}+01:00"
    if not (zone := zone or default_zone):
        raise InvalidInput(f"{match[0]} has no time zone; {example}")
    if zone.upper() in ("Z", "UTC", "GMT"):
        return local.replace(tzinfo=UTC)
    if offset := _OFFSET.fullmatch(zone):
        ahead = int(f"{offset[1]}1") * timedelta(hours=int(offset[2]), minutes=int(offset[3] or 0))
        return local.replace(tzinfo=timezone(ahead)).astimezone(UTC)
    try:
        # An abbreviation, such as CST or IST, stands for several zones.
        place = ZoneInfo(zone.strip("[]") if "/" in zone else "unknown")
    except (ZoneInfoNotFoundError, ValueError, OSError):
        raise InvalidInput(f"the time zone {zone!r} is unknown or ambiguous; {example}") from None
    early, late = (local.replace(tzinfo=place, fold=fold).astimezone(UTC) for fold in (0, 1))
    if early != late:
        twice = f"the clocks of {zone} changed at {local.isoformat()}, so that time came twice or never"
        raise InvalidInput(f"{twice}; {example}")
    return early

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the moment or the point that a person names, and find it among the kept ones."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta, timezone
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.parts import POINT_NAME, Kept, Point, Target

LATEST = "latest"
FORMS = "write a moment with its time zone, such as 2026-12-01T10:00:00Z or 2026-12-01T11:00+01:00; an age, such as 15m; the name of a point; or latest"

RecoveryTarget = datetime | str
"""A moment, the name of a point, or LATEST."""

_MOMENT = re.compile(r"(\d{4}-\d\d-\d\d)(?:[Tt _](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)? ?(.*)", re.ASCII)
_OFFSET = re.compile(r"(?:UTC ?|GMT ?)?([+-])(\d\d?)(?::?([0-5]\d))?", re.ASCII)
_UNITS = {"s": 1, "sec": 1, "second": 1, "m": 60, "min": 60, "minute": 60, "h": 3600, "hour": 3600, "d": 86400, "day": 86400, "w": 604800, "week": 604800}
_AMOUNT = rf"(\d{{1,9}}) ?({'|'.join(sorted(_UNITS, key=len, reverse=True))})(?:(?<=[a-z]{{3}})s)? ?"
_AGE = re.compile(rf"-?(?:{_AMOUNT})+(?:[-_]?ago)?", re.ASCII)


def read(text: str, now: datetime) -> RecoveryTarget:
    text = " ".join(text.split())
    if POINT_NAME.fullmatch(text):
        return text
    try:
        if _AGE.fullmatch(text):
            return now - timedelta(seconds=sum(int(count) * _UNITS[unit] for count, unit in re.findall(_AMOUNT, text)))
        if not (match := _MOMENT.fullmatch(text)):
            raise InvalidInput(f"{text!r} is no moment; {FORMS}")
        moment = _moment(match)
    except (ValueError, OverflowError) as error:
        raise InvalidInput(f"{text!r} is no moment: {error}; {FORMS}") from None
    if moment > now:
        raise InvalidInput(f"{text} is in the future: it is {written(moment)}, and now it is {written(now.replace(microsecond=0))}; check the time zone")
    return moment


def _moment(match: re.Match[str]) -> datetime:
    day, hour, minute, second, fraction, zone = match.groups()
    if hour is None:
        raise InvalidInput(f"{match[0]} has no time of day and no time zone; write {day}T10:00:00Z. Ansible cuts -e to=... at a space")
    local = datetime.fromisoformat(f"{day}T{hour:0>2}:{minute}:{second or '00'}.{(fraction or '0')[:6]}")
    example = f"write {local.isoformat()}Z for UTC, or add the offset, such as {local.isoformat()}+01:00"
    if not zone:
        raise InvalidInput(f"{match[0]} has no time zone; {example}")
    if zone.upper() in ("Z", "UTC", "GMT"):
        return local.replace(tzinfo=UTC)
    if offset := _OFFSET.fullmatch(zone):
        return local.replace(tzinfo=timezone(int(f"{offset[1]}1") * timedelta(hours=int(offset[2]), minutes=int(offset[3] or 0)))).astimezone(UTC)
    try:
        # An abbreviation, such as CST or IST, stands for several zones.
        place = ZoneInfo(zone.strip("[]") if "/" in zone else "unknown")
    except (ZoneInfoNotFoundError, ValueError, OSError):
        raise InvalidInput(f"the time zone {zone!r} is unknown or ambiguous; {example}") from None
    early, late = (local.replace(tzinfo=place, fold=fold).astimezone(UTC) for fold in (0, 1))
    if early != late:
        raise InvalidInput(f"the clocks of {zone} changed at {local.isoformat()}, so that time came twice or never; {example}")
    return early


def written(moment: datetime) -> str:
    """Write a moment so that ``read`` returns exactly it."""
    return moment.astimezone(UTC).isoformat().replace("+00:00", "Z")


def target(wanted: RecoveryTarget, kept: Kept, part: str) -> Target:
    """Return the state to restore. Without an archived log, a moment means the last point before it."""
    if not kept.points and not kept.span:
        raise InvalidInput(f"the store has no backup of {part}")
    if wanted == LATEST:
        return None if kept.span else kept.points[-1]
    if isinstance(wanted, str):
        if named := [point for point in kept.points if point.name == wanted]:
            return named[-1]
        names = list(dict.fromkeys(point.name for point in reversed(kept.points) if point.name))
        raise InvalidInput(f"{part} has no point {wanted}; " + (f"its newest points are {', '.join(names[:5])}" if names else FORMS))
    if kept.span and kept.span[0] <= wanted <= kept.span[1]:
        return wanted
    # Past the end of a log, an older point would drop writes in silence.
    earlier = [point for point in kept.points if point.at <= wanted and not (kept.span and wanted > kept.span[1])]
    if not earlier:
        first, last = bounds(kept)
        raise InvalidInput(f"{written(wanted)} is outside the kept range of {part}, {written(first)} to {written(last)}; choose a moment in it, or latest")
    return earlier[-1]


def bounds(kept: Kept) -> tuple[datetime, datetime]:
    """Return the first and the last moment of a part that has a backup."""
    moments = [*(point.at for point in kept.points), *(kept.span or ())]
    return min(moments), max(moments)


def moment_of(chosen: Target, kept: Kept) -> datetime:
    return chosen.at if isinstance(chosen, Point) else chosen or bounds(kept)[1]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the moment or the point that a person names, and find it among the kept ones."""

from __future__ import annotations

from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import POINT_NAME, Kept, Point, RestoreTo
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

LATEST = "latest"
FORMS = "write a moment with its time zone, such as 2026-12-01T10:00:00Z or 2026-12-01T11:00+01:00; an age, such as 15m; the name of a restore point; or latest"

RecoveryTarget = datetime | str
"""A moment, the name of a point, or LATEST."""


def read(text: str, now: datetime) -> RecoveryTarget:
    text = " ".join(text.split())
    if POINT_NAME.fullmatch(text):
        return text
    moment = timestamps.moment(text, now, FORMS)
    if moment > now:
        raise InvalidInput(f"{text} is in the future: it is {written(moment)}, and now it is {written(now.replace(microsecond=0))}; check the time zone")
    return moment


def written(moment: datetime) -> str:
    """Write a moment so that ``read`` returns exactly it."""
    return moment.astimezone(UTC).isoformat().replace("+00:00", "Z")


def restore_to(wanted: RecoveryTarget, kept: Kept, target_name: str) -> RestoreTo:
    """Return the state to restore. Without an archived log, a moment means the last point before it."""
    if not kept.points and not kept.span:
        raise InvalidInput(f"the backup storage has no backup of {target_name}")
    if wanted == LATEST:
        return None if kept.span else kept.points[-1]
    if isinstance(wanted, str):
        if named := [point for point in kept.points if point.name == wanted]:
            return named[-1]
        names = list(dict.fromkeys(point.name for point in reversed(kept.points) if point.name))
        raise InvalidInput(f"{target_name} has no restore point {wanted}; " + (f"its newest restore points are {', '.join(names[:5])}" if names else FORMS))
    if kept.span and kept.span[0] <= wanted <= kept.span[1]:
        return wanted
    # Past the end of a log, an older point would drop writes in silence.
    earlier = [point for point in kept.points if point.at <= wanted and not (kept.span and wanted > kept.span[1])]
    if not earlier:
        first, last = bounds(kept)
        raise InvalidInput(
            f"{written(wanted)} is outside the kept range of {target_name}, {written(first)} to {written(last)}; choose a moment in it, or latest"
        )
    return earlier[-1]


def bounds(kept: Kept) -> tuple[datetime, datetime]:
    """Return the first and the last moment of a target that has a backup."""
    moments = [*(point.at for point in kept.points), *(kept.span or ())]
    return min(moments), max(moments)


def time_of(chosen: RestoreTo, kept: Kept) -> datetime:
    return chosen.at if isinstance(chosen, Point) else chosen or bounds(kept)[1]

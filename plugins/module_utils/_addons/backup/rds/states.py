# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which of RDS's backups belong to a history, and which state is the latest. Instances of several histories have the same name."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Point
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.backups import Log, Snapshot

POINT_TAG = "slipway:point"
SNAPSHOT, MOMENT = "snapshot ", "moment "
"""The beginnings of the ids of points. Any other id is that of a dump."""


@dataclass(frozen=True)
class Period:
    """The time in which the environment wrote to a history. ``ended``: None for the newest one."""

    began: datetime
    ended: datetime | None = None

    def log(self, logs: Sequence[Log]) -> Log | None:
        """Return the automated backups of the last instance that served in this period. ``logs``: oldest first."""
        return next((each for each in reversed(logs) if (each.live or each.last >= self.began) and self._before_end(each.created)), None)

    def snapshots(self, snapshots: Sequence[Snapshot], log: Log | None) -> list[Snapshot]:
        """Return the snapshots of this period, and the earlier ones of its instance."""
        return [each for each in snapshots if self._before_end(each.at) and (each.at >= self.began or (log and each.origin == log.origin))]

    def _before_end(self, moment: datetime) -> bool:
        return self.ended is None or moment < self.ended


def of_snapshot(target_name: str, snapshot: Snapshot) -> Point:
    """A snapshot that ``save`` did not take, such as the final one, is a point with the snapshot's own name."""
    return Point(target_name, snapshot.at, snapshot.tags.get(POINT_TAG, snapshot.id), SNAPSHOT + snapshot.id)


def snapshot_name(instance: str, point: str, now: datetime) -> str:
    """A point may be set again, and its name may have hyphens where RDS allows none."""
    return f"{instance}-point-{now:%Y%m%d-%H%M%S}-{hashlib.sha256(point.encode()).hexdigest()[:6]}"


def expired(instance: str, snapshots: Sequence[Snapshot], newest: Snapshot, keep: timedelta) -> list[Snapshot]:
    """Return the snapshots that ``save`` took of the same instance as ``newest``, and that are older than ``keep`` beside it."""
    ours = re.compile(rf"{re.escape(instance)}-point-\d{{8}}-\d{{6}}-[0-9a-f]{{6}}")
    return [each for each in snapshots if ours.fullmatch(each.id) and POINT_TAG in each.tags and each.origin == newest.origin and newest.at - each.at > keep]


def latest(log: Log | None, points: Sequence[Point]) -> Point | datetime | None:
    """Return the state that loses least. The log of a deleted instance ends some minutes before its final snapshot."""
    newest = max(points, key=lambda point: point.at, default=None)
    return log.last if log and (newest is None or newest.at <= log.last) else newest

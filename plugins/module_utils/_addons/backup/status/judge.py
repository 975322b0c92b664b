# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the age of backups and drills. The limits leave room for one missed run; alerts and drills watch the RPO itself."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Objectives
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Changed, Kept
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span, covered
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import restored
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import passed

Judged = tuple[Verdict, str]
_LOG = timedelta(minutes=10)  # RDS archives its log every five minutes
_RUN = timedelta(minutes=30)


def backup(kept: Kept, objectives: Objectives, began: datetime, now: datetime, nights: Sequence[Span] = ()) -> Judged:
    """Judge a target by the newest state that the store has. ``began``: the start of the history. In ``nights`` no data changed, so they do not count."""
    pause = 2 * objectives.files_rpo + _RUN
    if kept.span:
        newest, limit = kept.span[1], max(objectives.rpo, _LOG)
        said = f"its WAL is saved up to {_ago(newest, now)}" + (f"; its last restore point is from {_ago(kept.points[-1].at, now)}" if kept.points else "")
    elif kept.points:
        newest, limit = kept.points[-1].at, pause
        said = f"saved {_ago(newest, now)}"
    elif now - began - covered(nights, began, now) <= pause:
        return Verdict.NOT_YET, "it waits for its first backup; to save now, run `backup.yml`"
    else:
        # The target may be new, or its job may never have worked.
        return Verdict.UNKNOWN, "it has no backup; run `backup.yml`"
    if newest > now + SKEW:
        return Verdict.UNKNOWN, "its last backup is from the future; correct the clock of this machine or of the cluster"
    if now - newest - covered(nights, newest, now) <= limit:
        return Verdict.GOOD, said
    return Verdict.BAD, f"{said}; the limit is {duration(limit)}; run `backup.yml`"


def proven(judged: Judged, target: BackupTarget, kept: Kept) -> Judged:
    """Name the files that changed while the newest point was saved. Only the inventory can accept them."""
    (verdict, said), changed = judged, kept.points[-1].changed if kept.points else Changed()
    if doubt := target.doubt(changed):
        return Verdict.UNKNOWN if verdict is Verdict.GOOD else verdict, f"{said}; {doubt}"
    return verdict, Coverage.of(without=[str(changed)] if changed.count else []).told(said)


def drill(last: Fact | None, objectives: Objectives, began: datetime | None, now: datetime) -> Judged:
    """Judge the last drill. Without a recent one, nothing is known to be broken, nor to work."""
    if last is None:
        young = began is not None and now - began <= objectives.drill
        return Verdict.NOT_YET if young else Verdict.UNKNOWN, "there has been none; run `drill.yml`"
    if not passed(last):
        return Verdict.BAD, f"failed {_ago(last.time, now)}: {restored.cause(last)}"
    if last.time > now + SKEW:
        return Verdict.UNKNOWN, "its record is from the future; correct the clock, and run `drill.yml`"
    said = "; ".join(filter(None, (f"passed {_ago(last.time, now)}", restored.figures(last), "" if last.predicate.get("by") else "not signed")))
    said = restored.coverage(last).told(said)
    return (Verdict.GOOD, said) if now - last.time <= objectives.drill else (Verdict.UNKNOWN, f"{said}; the next one is overdue: run `drill.yml`")


def _ago(moment: datetime, now: datetime) -> str:
    return f"{duration(now - moment)} ago"

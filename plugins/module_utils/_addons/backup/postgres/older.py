# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look after the older backups of PostgreSQL: before a save that somebody asks for, and in a drill."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.point_in_time import written
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.server import Server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.wal import Wal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Survey, in_turn, listed
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress

# pgBackRest reads a repository whole or not at all. Past these limits that takes minutes, so only the server's pod
# does it, once a week.
_MOST_BYTES, _MOST_SEGMENTS = 2048 * MIB, 5000


def save(live: Server, progress: Progress, *, quick: bool) -> None:
    """Make a backup that needs no unread file. Unless ``quick``, first note the damage in the older ones."""
    found = live.read()
    small = not quick and found.backups and _is_small(Wal(found, live.rows(found)))
    new = found.unnoted(live.damaged(note=True) or frozenset()) if small else frozenset()
    if new:
        progress(f"{_named(new)}, so this backup is a full one")
    live.save("full" if new else "sound")


def survey(live: Server, log: Wal, recover: Callable[[datetime], None], now: datetime) -> Survey:
    """Look for gaps, read the repository, and let ``recover`` restore an old moment: another one on each day."""
    noted, small = log.catalog.lost, _is_small(log)
    files = f"the files of {len(log.catalog.backups):,} backups and {log.segments:,} segments"
    found = live.damaged(note=False) if small else None
    why = "which the server reads once a week" + (", after the next site.yml" if small else "")
    coverage = Coverage.of(files) if found is not None else Coverage.of(without=[f"{files}, {why}"])
    coverage += Coverage.of("the list of the segments")
    if found is not None and found != noted:
        new, today = log.catalog.unnoted(found), replace(log.catalog, lost=found)
        log = Wal(today, live.rows(today), log.end)
        if new:
            said = "; ".join([_named(new), *log.kept("").lost])
            return Survey(coverage, [f"{said}. Run `backup.yml`, which makes a full backup"])
    lost = log.kept("").lost
    for moment in [in_turn(moments, now)] if (moments := log.old_times()) else []:
        try:
            recover(moment)
        except CommandFailed as error:
            if availability.is_missing(error):
                raise
            return Survey(coverage, [f"{written(moment)} is listed, but can't be restored: {error.message}"], lost)
        coverage += Coverage.of(f"a recovery to {written(moment)}")
    return Survey(coverage, (), lost)


def _is_small(log: Wal) -> bool:
    return log.segments <= _MOST_SEGMENTS and sum(each.stored for each in log.catalog.backups) <= _MOST_BYTES


def _named(damaged: frozenset[str]) -> str:
    names = [name.partition("_")[2] if "-" in name[:4] else name for name in sorted(damaged)]
    return f"files of these backups or segments of PostgreSQL are missing or damaged: {listed(names)}"

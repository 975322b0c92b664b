# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts on backups and drills, for environments that have backups.

The figures of PostgreSQL come from its exporter. Those of jobs and drills come from kubestate; the figures of jobs have the label ``part``.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import PAGE, TICKET, Rule, alert

FIGURES = ("slipway_backup_", "slipway_drill_")
"""The beginnings of the names of the metrics."""
_HOUR, _DAY = 3600, 86400
_SERVER, _PART = "PostgreSQL in {{ $labels.namespace }}", "{{ $labels.namespace }}/{{ $labels.part }}"
_EITHER = f"{{{{ if $labels.part }}}}{_PART}{{{{ else }}}}{_SERVER}{{{{ end }}}}"
_ARCHIVED, _SAVED, _DUE = (f"slipway_backup_{name}_timestamp_seconds" for name in ("archived", "saved", "due"))
_SMALL = 1 << 20  # bytes: below this, sizes double and halve in normal use


def group(objectives: Mapping[str, int]) -> dict[str, Any]:
    """Create the rules. ``objectives``: seconds for ``rpo`` and ``drill``."""
    # The age at the time of the scrape: the pause between two scrapes is as long as a short RPO.
    behind = f"timestamp({_ARCHIVED}) - {_ARCHIVED} > {objectives['rpo']}"
    return {"name": "backups", "rules": [*_log(behind), *_age(), *_content(), *_drills(objectives["drill"])]}


def _log(behind: str) -> list[Rule]:
    free, waiting = "slipway_backup_free_bytes", "slipway_backup_waiting_bytes"
    return [
        alert(
            "BackupLogBehind",
            PAGE,
            behind,
            (f"{_SERVER} does not archive its WAL", "If its volume is lost now, more writes are lost than the RPO allows."),
            "2m",
        ),
        alert(
            "BackupLogFillsVolume",
            PAGE,
            # VolumeAlmostFull comes too late: a busy server fills the last 15 % in a few minutes.
            f"({free} < {4 * _HOUR} * deriv({waiting}[5m]) or {free} < {waiting}) and {behind}",
            (f"the WAL that waits for the backup storage fills the volume of {_SERVER}", "Only {{ $value | humanize1024 }}B are free. Then the server stops."),
            "2m",
        ),
    ]


def _age() -> list[Rule]:
    # A job is due when its second run after the last success begins, and that run needs time.
    late = f"time() - {_DUE} > {_HOUR // 2}"
    silent = f'pg_up{{job="postgres"}} == 1 unless on (namespace) {_ARCHIVED}'
    return [
        alert(
            "BackupTooOld",
            TICKET,
            f'time() - ({_SAVED}{{part=""}} > 0) > {2 * _DAY} or ({late} and {_SAVED} > 0)',
            (f"the last backup of {_EITHER} is too old", "Two backups in a row are missing."),
            "5m",
        ),
        alert(
            "BackupMissing",
            TICKET,
            f'{_SAVED}{{part=""}} == 0 or ({silent}) or ({late} and {_SAVED} == 0)',
            (f"{_EITHER} has no known backup", "Its data may be lost with its volume."),
            "1h",
        ),
        alert("BackupFailed", TICKET, "slipway_backup_failed > 0", (f"the last backup of {_SERVER} failed", "Earlier backups stay."), "15m"),
    ]


def _content() -> list[Rule]:
    size = "slipway_backup_size_bytes"
    # A job reports the size of the backup before its own. The alert outlasts its pod, since the next backup is no smaller.
    jobs = (f'last_over_time({size}{{part!=""}}[1d])', "last_over_time(slipway_backup_previous_size_bytes[1d])")
    server = (f'({size}{{part=""}} and {_SAVED} > 0)', f"max_over_time({size}[1d])")
    shrank = " or ".join(f"({now} < ({before} > {_SMALL}) / 2) or ({now} == 0 and {before} > 0)" for now, before in (jobs, server))
    return [
        alert(
            "BackupShrank",
            TICKET,
            f"min by (namespace, part) ({shrank})",
            (f"the backup of {_EITHER} shrank by more than half", "It has only {{ $value | humanize1024 }}B. Data was deleted, or is not saved any more."),
        ),
        alert(
            "BackupDamagedPage",
            PAGE,
            "slipway_backup_damaged > 0",
            (f"the last backup of {_SERVER} found damaged pages", "The live data is damaged, and the good backups expire one after another."),
        ),
    ]


def _drills(seconds: int) -> list[Rule]:
    last = "slipway_drill_timestamp_seconds"
    texts = ("no drill has restored the backups in time", "Nothing shows that they can be restored. Run a drill every day.")
    return [
        alert("DrillFailed", TICKET, "slipway_drill_passed == 0", ("the last drill failed", "The backups may not restore the data, or not in time.")),
        alert("DrillOverdue", TICKET, f"time() - {last} > {seconds}", texts),
        alert("DrillOverdue", TICKET, f"absent({last})", texts, "1d", {"last": "never"}),
    ]

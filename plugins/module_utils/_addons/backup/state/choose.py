# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from which history and state a rebuild starts, and which data it brings back. Pure functions."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import RELEASES, SECRETS, Notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.saved import Snapshot, holding
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound


@dataclass(frozen=True)
class RecoveryCatalog:
    """``histories``: oldest first. ``current``: the cluster's, or "". ``states``: lists those of a history. ``empty``: the cluster has never held data."""

    histories: Sequence[str]
    current: str
    states: Callable[[str], Sequence[Snapshot]]
    notes: Notes
    empty: bool
    lost: Sequence[str] = ()


@dataclass(frozen=True)
class Source:
    """``only``: the names of the data to bring back; None for all. ``over``: the saved secrets and records replace those that exist."""

    history: str
    snapshot: Snapshot
    only: Sequence[str] | None = None
    over: bool = True


def source(catalog: RecoveryCatalog, history: str, wanted: point_in_time.RecoveryTarget) -> Source | None:
    """Return None if nothing is lost, and nothing earlier is asked for."""
    notes = catalog.notes
    if history or wanted != point_in_time.LATEST or catalog.empty:
        return _first(catalog, [history] if history else catalog.histories[::-1], wanted) or _refuse(catalog, history, wanted)
    if catalog.lost or notes.emptied:
        name, only = (notes.history, catalog.lost) if catalog.lost else (notes.earlier, notes.emptied)
        found = _first(catalog, [name], wanted) or _refuse(catalog, name, wanted)
        return Source(name, found.snapshot, only, over=not catalog.lost and bool({SECRETS, RELEASES} & set(only)))
    return None if notes.rebuilt else _first(catalog, [name for name in reversed(catalog.histories) if name < catalog.current], wanted)


def _first(catalog: RecoveryCatalog, histories: Sequence[str], wanted: point_in_time.RecoveryTarget) -> Source | None:
    return next((Source(name, found) for name in histories if (found := holding(catalog.states(name), wanted))), None)


def _refuse(catalog: RecoveryCatalog, history: str, wanted: point_in_time.RecoveryTarget) -> Source:
    states = [each for name in ([history] if history else catalog.histories) for each in catalog.states(name)]
    where = f"the backup chain {history}" if history else "the backup storage"
    if not states or wanted == point_in_time.LATEST:
        alone = "If it has data, start empty, and restore each service with -e service=NAME -e history=NAME -e to=latest"
        raise NotFound(f"{where} has no saved secrets and records, because no run with backups has ended there. {alone}")
    if isinstance(wanted, datetime):
        first = point_in_time.written(min(each.at for each in states).replace(microsecond=0))
        raise InvalidInput(
            f"{point_in_time.written(wanted)} is outside the kept range of {where}, which begins after {first}; choose a later moment, or latest"
        )
    names = list(dict.fromkeys(each.point for each in reversed(states) if each.point))[:5]
    known = f"its newest restore points are {', '.join(names)}" if names else point_in_time.FORMS
    raise InvalidInput(f"{where} has no restore point {wanted} of the whole environment; {known}. For a restore point of one service, use -e service=NAME")

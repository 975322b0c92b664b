# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep an environment from starting empty in silence while the store or a final snapshot has its data."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import Notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal, tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import losses
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.saved import REPOSITORY, Saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import store as stores
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.backups import final_snapshots

EMPTY = "empty"


@dataclass(frozen=True)
class Request:
    """``chosen``: the person has chosen an empty start. ``whole``: the run has all roles. ``begins``: the roles with data come next."""

    chosen: bool = False
    whole: bool = True
    begins: bool = False
    snapshot: str = ""


@dataclass(frozen=True)
class Result:
    """``again``: the run must ask again once it has a cluster. ``notes``: for the run's summary."""

    again: bool = False
    changed: bool = False
    notes: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Absent:
    """``said``: the data, and the place that has it. ``commands``: the ways to bring it back. ``lost``: its names, in a cluster that has other data.

    ``in_use``: the cluster still writes to the history that has the data.
    """

    said: str
    commands: Sequence[str]
    lost: Sequence[str] = ()
    on_aws: bool = False
    in_use: bool = False


def check(place: ClusterAccess, request: Request, check_mode: bool) -> Result:
    """Raise ``Conflict`` if data is absent, and the person must choose."""
    try:
        noted = notes.read(place.cluster) if place.option["backups"] else Notes()
    except (Unreachable, Denied):  # any machine may plan a promotion
        if request.begins:
            raise
        return Result(again=True)  # the run may repair the cluster, and can't reach its data otherwise
    _refuse_unfinished(place, noted, request)
    absent = [each for each in (_in_the_store(place, noted, request), _in_a_snapshot(place, request)) if each]
    in_use = any(each.in_use for each in absent)
    if not absent and not noted.unfinished:
        return Result()
    _refuse_empty(place, absent, request, in_use)
    begins = request.begins and not check_mode and (in_use or noted.unfinished)
    if begins:
        _begin(place, noted, absent, in_use)
    told = [f"{place.backend.environment} starts empty, and this stays as it is: {each.said.strip()}. To bring it back: {each.commands[0]}" for each in absent]
    for line in told if not begins else ():
        place.progress(line)
    return Result(in_use or noted.unfinished, begins, told)


def _refuse_empty(place: ClusterAccess, absent: Sequence[Absent], request: Request, in_use: bool) -> None:
    embedded = place.backend.provider == "kind" and not any(each.on_aws for each in absent)
    if (request.chosen or request.snapshot or embedded) and (request.whole or not in_use):
        return
    lines = [f"{place.backend.environment} would start without its data, so nothing was changed"]
    for each in absent:
        lines += [each.said, *(f"  next:  {command}" for command in each.commands)]
    empty = place.command("site", start=EMPTY)
    lines.append(f"  next:  {empty}  # or start without it, in a new backup chain; the backup storage keeps the old one")
    raise Conflict("\n".join(lines))


def _refuse_unfinished(place: ClusterAccess, noted: Notes, request: Request) -> None:
    if noted.plan and noted.unfinished and not (request.chosen and request.whole):
        raise Conflict(
            f"a rebuild of {place.backend.environment} has not ended, so services could find half of their data; nothing was changed\n"
            f"  next:  {place.command('restore', **noted.plan.asked)}  # finish it\n"
            f"  next:  {place.command('site', start=EMPTY)}  # or give it up, and go on with the data that is there"
        )
    for swap in journal.Journal(place.cluster).read() if noted.holders and place.cluster and not request.chosen else ():
        if swap.state == journal.SWAPPING:
            raise Conflict(f"a run began to {swap.action}, and has not ended; nothing was changed\n  next:  {place.command(swap.playbook, **swap.asked)}")


def _in_the_store(place: ClusterAccess, noted: Notes, request: Request) -> Absent | None:
    if not place.option["backups"] or noted.unfinished:
        return None
    location = place.given.settings.store.location
    if place.cluster and not losses.is_empty(place, noted):
        lost = losses.lost(noted.holders, losses.holders(place, place.cluster.client)) if noted.holders else []
        rds = {target.name for target in place.targets if target.kind == "rds"}
        lost = [name for name in lost if not (request.snapshot and name in rds)]
        said = f"  the backup chain {noted.history} in {location} has {', '.join(lost)}, which the cluster has lost"
        return Absent(said, [place.command("restore")], lost, bool(rds & set(lost)), True) if lost else None
    try:
        names, histories, key = _newest(place)
    except object_storage.NoBucket:
        return None
    if not histories:
        return None
    commands = [place.command("restore", key=key)]
    commands += [f"{place.command('restore', key=key, history=name)}  # an earlier backup chain" for name in histories[1:3]]
    return Absent(f"  the backup chain {histories[0]} in {location} has {names}", commands, in_use=stores.remembered(place.given).history in histories)


def _newest(place: ClusterAccess) -> tuple[str, list[str], str]:
    """Describe the newest history with data. Also return the names of all such histories, the newest first, and the key that a restore needs."""
    given = place.given
    where, memory = object_storage.of(given, place.progress), stores.remembered(given)
    if stores.label_of(given, where, stores.Memory()) is None:
        return "", [], ""
    closed = [stores.Store(given, where, "", each.name, place.progress) for each in reversed(stores.chains(where))]
    # A history without a state is that of a first run or a rebuild that did not end.
    filled = [each for each in closed if where.names(f"{each.path(REPOSITORY)}/snapshots")]
    filled = filled or [each for each in closed if each.history != memory.history and each.repositories()]
    if not filled:
        return "", [], ""
    names, listed = [each.history for each in filled], f"the backups {', '.join(filled[0].repositories())}"
    try:
        saved = Saved(stores.opened(given, place.progress).at(names[0]))
    except Denied:
        return listed, names, "FILE"
    for last in saved.snapshots()[-1:]:
        listed = ", ".join([*(f"the data of {target.name}" for target in saved.load(last.id).targets), f"and the secrets and records of {stamp(last.at)}"])
    return listed.removeprefix("and "), names, given.key


def _in_a_snapshot(place: ClusterAccess, request: Request) -> Absent | None:
    if not place.rds_name or request.snapshot or losses.has_instance(place):
        return None
    for last in final_snapshots(place.aws, place.rds_name)[-1:]:
        said = f"  the RDS instance {place.rds_name} does not exist; its final snapshot {last.id} has the databases of {tell.when(last.at)}"
        return Absent(said, [f"{place.command('site', postgres_snapshot=last.id)}  # only the databases"], on_aws=True)
    return None


def _begin(place: ClusterAccess, noted: Notes, absent: Sequence[Absent], in_use: bool) -> None:
    """Leave the history that has the lost data, so that nothing expires it. A cluster without one gets it from the role ``backup``."""
    assert place.cluster is not None
    if in_use:
        stores.opened(place.given, place.progress).begin_chain()
    lost = [name for each in absent for name in each.lost]
    if lost:
        noted = replace(noted, earlier=noted.history, emptied=lost)
    notes.write(place.cluster, replace(noted, holders={name: each for name, each in noted.holders.items() if lost and name not in lost}, plan=None))

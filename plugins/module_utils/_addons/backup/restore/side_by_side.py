# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore the targets of a service beside its live data, and show what a swap would change."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal, tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.choose import chosen
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.journal import DONE, Swap
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.swap import Swaps
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    BackupTarget,
    Copy,
    Kept,
    Kind,
    Point,
    RestoreTo,
    by_kind,
    declared,
    differences,
    fingerprint_of,
    kept_of,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, LeaseLost, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker

PLAYBOOK = "restore"


@dataclass(frozen=True)
class Request:
    """The variables of restore.yml."""

    service: str
    to: str
    resource: str = ""
    history: str = ""

    @property
    def returns(self) -> bool:
        """Whether ``to`` names the old data of an earlier swap, which needs no store."""
        return bool(journal.LABEL.fullmatch(self.to))


@dataclass(frozen=True)
class Plan:
    """``restore_to``: by the name of each target that is restored from the store. ``moment``: the latest state among them."""

    targets: Sequence[BackupTarget]
    action: str
    restore_to: Mapping[str, RestoreTo]
    lines: Sequence[str]
    moment: datetime | None = None


def plan(swaps: Swaps, request: Request, wanted: point_in_time.RecoveryTarget) -> Plan:
    """Choose the state of each target. This only reads."""
    own = chosen(declared(swaps.context.results), request.service, request.resource)
    saved = [target for target in own if not target.dispensable]
    if request.returns:
        return _plan_return(swaps, request, saved)
    kept = kept_of(saved, swaps.context)
    # The point before a migration leaves out the volumes, which no migration can reach.
    targets = [target for target in saved if any(point.name == wanted for point in kept[target.name].points)] or saved
    restore_to_by_name = {target.name: _restore_to(wanted, kept[target.name], target, len(targets) > 1) for target in targets}
    lines = [_described(name, restore_to, kept[name], wanted) for name, restore_to in restore_to_by_name.items()]
    lines += [f"{target.name} stays as it is: it has no restore point {wanted}" for target in saved if target not in targets]
    lines += [f"{target.name} stays as it is, because it is not saved: {target.dispensable}" for target in own if target.dispensable]
    goal = (
        point_in_time.written(wanted)
        if isinstance(wanted, datetime)
        else "the latest backup"
        if wanted == point_in_time.LATEST
        else f"the restore point {wanted}"
    )
    return Plan(
        targets,
        _action(request, targets, goal),
        restore_to_by_name,
        lines,
        max(point_in_time.time_of(restore_to, kept[name]) for name, restore_to in restore_to_by_name.items()),
    )


def _plan_return(swaps: Swaps, request: Request, saved: Sequence[BackupTarget]) -> Plan:
    """Plan the return to the old data of an earlier swap."""
    earlier = swaps.named(request.to)
    targets = [target for target in saved if earlier.state == DONE and earlier.touches([target])]
    if not targets:
        names = ", ".join(target.name for target in saved)
        raise InvalidInput(f"{request.to} keeps no old data of {names}, or its run has not ended; see `status.yml`")
    return Plan(targets, _action(request, targets, f"the kept copy {request.to}"), {}, [], journal.time_of(earlier.name))


def _restore_to(wanted: point_in_time.RecoveryTarget, kept: Kept, target: BackupTarget, among_others: bool) -> RestoreTo:
    try:
        return point_in_time.restore_to(wanted, kept, target.name)
    except InvalidInput as error:
        raise InvalidInput(error.message + (". To restore a single backup target, add -e resource=NAME" if among_others else "")) from None


def _described(name: str, restore_to: RestoreTo, kept: Kept, wanted: point_in_time.RecoveryTarget) -> str:
    earlier = ", its last restore point before that moment" if isinstance(restore_to, Point) and isinstance(wanted, datetime) else ""
    return f"{name} returns to {tell.when(point_in_time.time_of(restore_to, kept))}{earlier}"


def _action(request: Request, targets: Sequence[BackupTarget], goal: str) -> str:
    others = sorted({name for target in targets for name in target.services} - {request.service})
    shared = f", also for {', '.join(others)}, with which {request.service} shares data" if others else ""
    return f"return {', '.join(target.name for target in targets)} to {goal}{shared}"


def prepare(swaps: Swaps, request: Request, planned: Plan, damaged: bool) -> Swap:
    """Make the copies, and check them. ``damaged``: accept a copy with damage, which may be the best that is left."""
    context, made = swaps.context, dict[str, Copy]()
    with swaps.preparing(planned.targets, planned.action, PLAYBOOK, asdict(request), request.to if request.returns else "") as swap:
        for kind, same in () if request.returns else by_kind(planned.targets, context):
            for targets, restore_to in _together(same, planned.restore_to):
                with Ticker(context.progress).during(f"Restoring {', '.join(target.name for target in targets)} beside the live data"):
                    copies = kind.restore(targets, restore_to, swap.label)
                    made |= {target.name: copy for target, copy in zip(targets, copies, strict=True)}
                    damage = [
                        each for target, copy in zip(targets, copies, strict=True) for each in _damage(kind, target, copy, planned.restore_to[target.name])
                    ]
                if damage and not damaged:
                    raise Conflict("\n".join(["the restored copy is damaged:", *damage, "Choose an earlier moment, or accept this copy with -e damaged=true."]))
                for line in damage:
                    context.progress(f"damage in {line}")
        compare(swaps, swap, made)
    return swaps.named(swap.name)


def _together(targets: Sequence[BackupTarget], restore_to_by_name: Mapping[str, RestoreTo]) -> list[tuple[list[BackupTarget], RestoreTo]]:
    """Group the targets with the same restore point, so that their server is restored once."""
    groups: dict[RestoreTo, list[BackupTarget]] = {}
    for target in targets:
        restore_to = restore_to_by_name[target.name]
        groups.setdefault(replace(restore_to, target="", size=0, fingerprint=None) if isinstance(restore_to, Point) else restore_to, []).append(target)
    return [(same, restore_to_by_name[same[0].name]) for same in groups.values()]


def _damage(kind: Kind, target: BackupTarget, copy: Copy, restore_to: RestoreTo) -> list[str]:
    found = kind.check(target, copy)
    if isinstance(restore_to, Point) and restore_to.fingerprint is not None:
        found += [f"{name} differs from what was saved" for name in differences(restore_to.fingerprint, fingerprint_of(kind, target, copy))]
    return [f"{target.name}: {each}" for each in found]


def compare(swaps: Swaps, swap: Swap, made: Mapping[str, Copy]) -> None:
    """Show what each target loses by the swap. ``made``: the copies that this run has restored, by target."""
    progress = swaps.context.progress
    for kind, target in swaps.each(swap.targets):
        copies = {copy.label: copy for copy in kind.copies(target)}
        if swap.state == journal.SWAPPING and (swap.name in copies or swap.label not in copies):
            progress(f"{target.name}: its swap has begun")
            continue
        if swap.label not in copies:
            raise NotFound(f"{target.name} has no copy {swap.label}: it was deleted, or there was no data to keep")
        with Ticker(progress).during(f"Comparing {target.name} with the live data"):
            new = fingerprint_of(kind, target, made.get(target.name, copies[swap.label]))
            try:
                lines = tell.losses(target.name, kind.fingerprint(target), new)
            except LeaseLost:
                raise
            except NotFound:
                lines = [f"{target.name}: there is no live data to lose"]
            except SlipwayError as error:  # damaged data is a reason to restore
                lines = [f"{target.name}: the loss is unknown, because the live data can't be read: {error.message.splitlines()[0]}"]
        for line in lines:
            progress(line)

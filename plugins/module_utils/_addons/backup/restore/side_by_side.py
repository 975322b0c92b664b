# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore the parts of a service beside its live data, and show what a swap would change."""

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
    Target,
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
    """``targets``: by the name of each part that is restored from the store. ``moment``: the latest state among them."""

    parts: Sequence[BackupTarget]
    action: str
    targets: Mapping[str, Target]
    lines: Sequence[str]
    moment: datetime | None = None


def plan(swaps: Swaps, request: Request, wanted: point_in_time.RecoveryTarget) -> Plan:
    """Choose the state of each part. This only reads."""
    own = chosen(declared(swaps.context.results), request.service, request.resource)
    saved = [part for part in own if not part.dispensable]
    if request.returns:
        return _plan_return(swaps, request, saved)
    kept = kept_of(saved, swaps.context)
    # The point before a migration leaves out the volumes, which no migration can reach.
    parts = [part for part in saved if any(point.name == wanted for point in kept[part.name].points)] or saved
    targets = {part.name: _target(wanted, kept[part.name], part, len(parts) > 1) for part in parts}
    lines = [_described(name, target, kept[name], wanted) for name, target in targets.items()]
    lines += [f"{part.name} stays as it is: it has no restore point {wanted}" for part in saved if part not in parts]
    lines += [f"{part.name} stays as it is, because it is not saved: {part.dispensable}" for part in own if part.dispensable]
    goal = (
        point_in_time.written(wanted)
        if isinstance(wanted, datetime)
        else "the latest backup"
        if wanted == point_in_time.LATEST
        else f"the restore point {wanted}"
    )
    return Plan(parts, _action(request, parts, goal), targets, lines, max(point_in_time.time_of(target, kept[name]) for name, target in targets.items()))


def _plan_return(swaps: Swaps, request: Request, saved: Sequence[BackupTarget]) -> Plan:
    """Plan the return to the old data of an earlier swap."""
    earlier = swaps.named(request.to)
    parts = [part for part in saved if earlier.state == DONE and earlier.touches([part])]
    if not parts:
        names = ", ".join(part.name for part in saved)
        raise InvalidInput(f"{request.to} keeps no old data of {names}, or its run has not ended; see `status.yml`")
    return Plan(parts, _action(request, parts, f"the kept copy {request.to}"), {}, [], journal.time_of(earlier.name))


def _target(wanted: point_in_time.RecoveryTarget, kept: Kept, part: BackupTarget, among_others: bool) -> Target:
    try:
        return point_in_time.target(wanted, kept, part.name)
    except InvalidInput as error:
        raise InvalidInput(error.message + (". To restore a single backup target, add -e resource=NAME" if among_others else "")) from None


def _described(name: str, target: Target, kept: Kept, wanted: point_in_time.RecoveryTarget) -> str:
    earlier = ", its last restore point before that moment" if isinstance(target, Point) and isinstance(wanted, datetime) else ""
    return f"{name} returns to {tell.when(point_in_time.time_of(target, kept))}{earlier}"


def _action(request: Request, parts: Sequence[BackupTarget], goal: str) -> str:
    others = sorted({name for part in parts for name in part.services} - {request.service})
    shared = f", also for {', '.join(others)}, with which {request.service} shares data" if others else ""
    return f"return {', '.join(part.name for part in parts)} to {goal}{shared}"


def prepare(swaps: Swaps, request: Request, planned: Plan, damaged: bool) -> Swap:
    """Make the copies, and check them. ``damaged``: accept a copy with damage, which may be the best that is left."""
    context, made = swaps.context, dict[str, Copy]()
    with swaps.preparing(planned.parts, planned.action, PLAYBOOK, asdict(request), request.to if request.returns else "") as swap:
        for kind, same in () if request.returns else by_kind(planned.parts, context):
            for parts, target in _together(same, planned.targets):
                with Ticker(context.progress).during(f"Restoring {', '.join(part.name for part in parts)} beside the live data"):
                    copies = kind.restore(parts, target, swap.label)
                    made |= {part.name: copy for part, copy in zip(parts, copies, strict=True)}
                    damage = [each for part, copy in zip(parts, copies, strict=True) for each in _damage(kind, part, copy, planned.targets[part.name])]
                if damage and not damaged:
                    raise Conflict("\n".join(["the restored copy is damaged:", *damage, "Choose an earlier moment, or accept this copy with -e damaged=true."]))
                for line in damage:
                    context.progress(f"damage in {line}")
        compare(swaps, swap, made)
    return swaps.named(swap.name)


def _together(parts: Sequence[BackupTarget], targets: Mapping[str, Target]) -> list[tuple[list[BackupTarget], Target]]:
    """Group the parts with the same target, so that their server is restored once."""
    groups: dict[Target, list[BackupTarget]] = {}
    for part in parts:
        target = targets[part.name]
        groups.setdefault(replace(target, part="", size=0, fingerprint=None) if isinstance(target, Point) else target, []).append(part)
    return [(same, targets[same[0].name]) for same in groups.values()]


def _damage(kind: Kind, part: BackupTarget, copy: Copy, target: Target) -> list[str]:
    found = kind.check(part, copy)
    if isinstance(target, Point) and target.fingerprint is not None:
        found += [f"{name} differs from what was saved" for name in differences(target.fingerprint, fingerprint_of(kind, part, copy))]
    return [f"{part.name}: {each}" for each in found]


def compare(swaps: Swaps, swap: Swap, made: Mapping[str, Copy]) -> None:
    """Show what each part loses by the swap. ``made``: the copies that this run has restored, by part."""
    progress = swaps.context.progress
    for kind, part in swaps.each(swap.parts):
        copies = {copy.label: copy for copy in kind.copies(part)}
        if swap.state == journal.SWAPPING and (swap.name in copies or swap.label not in copies):
            progress(f"{part.name}: its swap has begun")
            continue
        if swap.label not in copies:
            raise NotFound(f"{part.name} has no copy {swap.label}: it was deleted, or there was no data to keep")
        with Ticker(progress).during(f"Comparing {part.name} with the live data"):
            new = fingerprint_of(kind, part, made.get(part.name, copies[swap.label]))
            try:
                lines = tell.losses(part.name, kind.fingerprint(part), new)
            except LeaseLost:
                raise
            except NotFound:
                lines = [f"{part.name}: there is no live data to lose"]
            except SlipwayError as error:  # damaged data is a reason to restore
                lines = [f"{part.name}: the loss is unknown, because the live data can't be read: {error.message.splitlines()[0]}"]
        for line in lines:
            progress(line)

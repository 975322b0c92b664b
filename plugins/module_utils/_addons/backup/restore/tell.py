# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe points, differences and kept copies for people, with the commands that come next."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.journal import DONE, SWAPPING, Swap
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Fingerprint, Item, Kept, Point, differences
from ansible_collections.slipway.platform.plugins.module_utils._base import hints, table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage

_MOST_ITEMS, _MOST_POINTS = 20, 10


def command(commands: Mapping[str, str], playbook: str, /, **variables: str) -> str:
    """``commands``: the start of each playbook's command, and as ``door`` that of the verbs."""
    return hints.command(commands.get("cli_prefix", ""), commands.get(playbook, f"{playbook}.yml"), playbook, variables)


def when(moment: datetime) -> str:
    """Round up to a second: as the moment of a restore, the text then still means this point."""
    return point_in_time.written(moment + timedelta(microseconds=-moment.microsecond % 1_000_000))


def points(targets: Sequence[BackupTarget], kept: Mapping[str, Kept], whole: bool) -> list[str]:
    """Return a table of the kept ranges, and one of the points. Without ``whole``, only the newest points of each target are shown."""
    spans = [(target.name, target.kind, each) for target in targets for each in _ranges(target, kept.get(target.name, Kept()))]
    limits = [f"{target.name}: {each}" for target in targets for each in _limits(target, kept.get(target.name, Kept()))]
    rows: list[Sequence[str]] = []
    for name, each in kept.items():
        shown = each.points if whole else each.points[-_MOST_POINTS:]
        if older := len(each.points) - len(shown):
            rows.append((name, f"{older} older", "to list them, name the service", ""))
        rows += map(_point, shown)
    listing = table.lines(("PART", "POINT", "NAME", "BYTES"), rows, right=[3])
    return [*table.lines(("PART", "KIND", "CAN RETURN TO"), spans), *listing, *limits]


def ranges(kept: Kept) -> Sequence[Span]:
    return [*filter(None, [kept.span])] if kept.ranges is None else kept.ranges


def _ranges(target: BackupTarget, kept: Kept) -> list[str]:
    if target.dispensable:
        return [f"not saved: {target.dispensable}"]
    seconds = [(when(first), point_in_time.written(last.replace(microsecond=0))) for first, last in ranges(kept)]
    if found := [f"every moment from {first} to {last}" for first, last in seconds if first <= last]:
        return found
    if not kept.points:
        return ["nothing: it has no backup"]
    return [f"the restore points from {when(kept.points[0].at)} to {when(kept.points[-1].at)}"]


def _limits(target: BackupTarget, kept: Kept) -> list[str]:
    doubts = [target.doubt(point.changed) for point in kept.points[-1:]]
    return [*kept.lost, *(f"in its newest restore point, {each}" for each in doubts if each)]


def _point(point: Point) -> Sequence[str]:
    return point.target, when(point.at), point.name, f"{point.size:,}" if point.size else ""


def losses(target_name: str, live: Fingerprint, copy: Fingerprint) -> list[str]:
    """Return a table of the tables or folders that differ, the greatest losses first."""
    found = sorted(differences(live, copy).items(), key=lambda each: _count(each[1][1]) - _count(each[1][0]))
    if not found:
        return [f"{target_name}: the rows or files of the copy equal the live ones"]
    rows = [(name, *(f"{side.count:,}" if side else "-" for side in sides), _effect(*sides)) for name, sides in found[:_MOST_ITEMS]]
    rest = {"more differ": len(found) - len(rows), "are equal": len({*live, *copy}) - len(found)}
    more = [f"{count} {text}" for text, count in rest.items() if count]
    return [f"{target_name}:", *(f"  {line}" for line in [*table.lines(("TABLE OR FOLDER", "NOW", "AFTER", "EFFECT"), rows, right=[1, 2]), *more])]


def _count(item: Item | None) -> int:
    return item.count if item else 0


def _effect(live: Item | None, copy: Item | None) -> str:
    if not (live and copy):
        return "will be lost" if live else "comes back"
    change = copy.count - live.count
    return f"at least {-change:,} will be lost" if change < 0 else f"{change:,} more; changes will be lost" if change else "changes will be lost"


def kept_copies(swaps: Sequence[Swap], commands: Mapping[str, str]) -> list[str]:
    """Name the old data that is kept, and the runs that were interrupted."""
    lines = []
    for swap in swaps:
        delete = f"to delete it for good: {command(commands, 'delete', copy=swap.name)}"
        if swap.state == SWAPPING:
            stopped = ", and its services may be stopped" if swap.stopped else ""
            lines.append(f"A run began to {swap.action}, and has not ended{stopped}; to finish it: {command(commands, swap.playbook, **swap.asked)}")
        elif swap.state == DONE:
            back = [command(commands, "restore", service=name, to=swap.name) for name in _covering(swap.targets)]
            lines += [f"The old data of {swap.names} is kept as {swap.name}", *(f"  to return to it: {each}" for each in back), f"  {delete}"]
        elif not swap.returns:
            lines.append(f"A copy of {swap.names} that was never swapped in takes space; {delete}")
    return lines


def _covering(targets: Sequence[BackupTarget]) -> list[str]:
    """Return few services that together use all targets."""
    names: list[str] = []
    for target in sorted(targets, key=lambda each: len(each.services)):
        names += [] if set(names) & set(target.services) else target.services[:1]
    return names


def resumed(action: str, check_mode: bool) -> str:
    began = f"An earlier run began to {action}"
    if check_mode:
        return CheckModeMessage(f"{began}; this run would finish that")
    return f"{began}; this run finishes that"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The final report of a rehearsal: real and simulated parts, calls to AWS, written resources and skipped tasks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from simulator import record
from simulator.playbook import Ran
from simulator.record import Call
from simulator.rehearsal import role
from simulator.world.parts import Component, summary


@dataclass(frozen=True)
class Asked:
    """The activity of the simulated AWS during a run. ``notes``: messages from its parts.

    ``missing``: the permissions that the pipeline's role lacked. ``exemption``: why they were not checked. ``lost``: the calls to a lost
    region; None if there is no such region.
    """

    calls: Sequence[Call]
    violations: Sequence[str]
    parts: Sequence[Component]
    notes: Sequence[str]
    missing: Sequence[str] = ()
    exemption: str = ""
    lost: Sequence[str] | None = None


def lines(ran: Ran, asked: Asked, addresses: Sequence[str]) -> list[str]:
    """Format the report for a terminal. ``addresses``: commands that reach the environment."""
    found = [f"Rehearsed: {ran.playbook} in {ran.seconds:.0f} s, {_outcome(ran)}", "", *summary(asked.parts)]
    found += ["", *calls(asked.calls), "", *writes(asked.calls), "", *tasks(ran.tasks)]
    found += ["", "Notes:", *(f"  {each}" for each in asked.notes)] if asked.notes else []
    found += ["", *_permissions(asked)]
    found += [] if asked.lost is None else ["", f"Calls to the lost region: {len(asked.lost) or 'none'}", *(f"  {each}" for each in sorted({*asked.lost}))]
    found += ["", f"Violations of AWS's models: {len(asked.violations) or 'none'}", *(f"  {each}" for each in asked.violations)]
    return found + (["", "Try these commands:", *(f"  {each}" for each in addresses)] if addresses else [])


def _outcome(ran: Ran) -> str:
    totals = ", ".join(f"{name} {ran.totals[name]}" for name in ("changed", "failures") if name in ran.totals)
    return f"status {ran.status}" + (f", {totals}" if totals else "")


def _permissions(asked: Asked) -> list[str]:
    if asked.exemption:
        return [f"Permissions of the pipeline: not checked, because {asked.exemption}"]
    if not asked.missing:
        return [f"Permissions that {role.NAME} lacks: none"]
    remedy = f"Allow them in {role.FILES}. A refusal ends the run; to find all at once, add MISSING=list to make rehearse."
    return [f"Permissions that {role.NAME} lacks: {len(asked.missing)}", *(f"  {each}" for each in sorted(asked.missing)), remedy]


def calls(made: Iterable[Call]) -> list[str]:
    """Count the calls to each service."""
    everything = list(made)
    asked, written = Counter(each.service for each in everything), Counter(each.service for each in everything if each.write)
    width = max(map(len, asked), default=0)
    rows = [f"  {service:<{width}} {number:>5} calls {written[service]:>4} writes" for service, number in sorted(asked.items())]
    return [f"AWS received {len(everything)} calls, {sum(written.values())} of them writes", *rows]


def writes(made: Iterable[Call]) -> list[str]:
    """List the write operations on each resource."""
    found = record.writes(made)
    return ["Written:" if found else "Written: nothing", *(f"  {resource}: {_times(done)}" for resource, done in sorted(found.items()))]


def _times(done: Iterable[str]) -> str:
    return ", ".join(name if number == 1 else f"{name} ({number}x)" for name, number in Counter(done).items())


def tasks(noted: Sequence[Mapping[str, Any]]) -> list[str]:
    """Count the executed tasks, and list the skipped tasks with their reasons."""
    skipped = [each for each in noted if each["status"] == "skipped"]
    rows = [f"  {each['name']}: {each['why'] or 'nothing to loop over'}" for each in skipped]
    executed = sum(each["status"] != "skipped" for each in noted)
    return [f"Tasks: {executed} executed, {len(skipped)} skipped{':' if rows else ''}", *rows]


def read_calls(found: Iterable[Mapping[str, Any]]) -> list[Call]:
    return [Call(**each) for each in found]

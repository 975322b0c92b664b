# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what a promotion waits for, until when, and which command opens each gate. Pure functions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table as _table
from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LOOK_BEFORE, Remedy, moment, short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.table import GATES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import consent, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Prepared, bare

_GATES = {gate.name: gate for gate in GATES}
_OPTIONS: Mapping[str, Mapping[str, str]] = {"verify": {"rollout": "false"}, "scan": {"services_only": "true"}}


@dataclass(frozen=True)
class Run:
    """``kept``: the environment keeps the plan. ``file``: otherwise, where it is saved. ``ambiguous``: another plan waits under the same version."""

    started: Started
    approvals: Approvals | None = None
    kept: bool = True
    file: str = ""
    check_mode: bool = False
    ambiguous: bool = False
    ships: bool = False  # the verb ship goes on by itself, or names the next command


def waits(saved: Saved) -> bool:
    """Tell whether only time, people or other jobs keep a promotion from going on."""
    return saved.outcome != "allow" and not denials(saved)


def denials(saved: Saved) -> list[Mapping[str, Any]]:
    """Return the verdicts that waiting does not change."""
    return [one for one in saved.verdicts if one["outcome"] == "deny" and one["code"] not in waiting.AWAITED]


def ending(prepared: Prepared, saved: Saved, run: Run) -> list[str]:
    """Return the last lines of a plan. A run that carries it out has none, because its result follows."""
    if not prepared.stands and prepared.outcome != "allow":
        return [] if run.ships else lines(saved, prepared.next_time, prepared.forecast, run)
    if not run.check_mode:
        return []
    plan = saved.plan
    result = ", ".join(f"{one.service} {one.version} ({short(one.digest)})" for one in plan.changes)
    if prepared.stands or prepared.recorded:
        unsaved = " No plan was saved." if run.file and prepared.stands else ""
        return [f"Nothing would change: {plan.environment} has received {result} already.{unsaved}"]
    verb = "return to" if all(one.rollback for one in plan.changes) else "get"
    place = f" The plan is in {run.file}." if run.file else ""
    return [f"Without --check, {plan.environment} would {verb} {result}. Nothing was released.{place}"]


def lines(saved: Saved, next_time: str, forecast: str, run: Run) -> list[str]:
    """Return the end of a plan that is not allowed. ``next_time`` and ``forecast``: as in ``Prepared``."""
    closed = [one for one in saved.verdicts if one["outcome"] != "allow"]
    table = commands(saved, denials(saved) or closed, run)  # nobody can approve a plan that is denied
    if not waits(saved):
        would = [f"Without --check, {waiting.name_of(saved.plan)} would be denied, too."] if run.check_mode else []
        return [f"Denied by: {_gates(denials(saved))}.", *table, *would]
    times = [timestamps.parse(text) for text in (next_time, *(one["next_time"] for one in closed)) if text]
    until = f", until {moment(max(times))}{'' if next_time else ' at the earliest'}" if times else ""
    # Each gate may open in time, but not all at once: an approval can expire before a window opens.
    never = [f"  {forecast}"] if forecast and not next_time and all(one["next_time"] for one in closed) else []
    again = "repeat this command" + (" without --check" if run.check_mode else "")
    start = f"The promotion of {waiting.name_of(saved.plan)} would wait" if run.check_mode else "The promotion waits"
    head = f"{start} for: {_gates(closed)}{until}. Nothing was released. {_place(saved, run)}"
    return [head, *never, *table, f"Then {again}."]


def commands(saved: Saved, verdicts: list[Mapping[str, Any]], run: Run) -> list[str]:
    """Return a table of the commands that open these gates."""
    commands: dict[str, str] = {}
    for verdict in verdicts:
        for command in _commands(saved, verdict, run):
            commands.setdefault(command, verdict["gate"])
    return [f"  {line}" for line in _table.lines((), [(gate, command) for command, gate in commands.items()])]


def _gates(verdicts: list[Mapping[str, Any]]) -> str:
    return ", ".join(dict.fromkeys(one["gate"] for one in verdicts))


def _place(saved: Saved, run: Run) -> str:
    if run.kept:
        return f"{saved.plan.environment} keeps the plan."
    return f"The plan is in {run.file}." if run.file else "With --check, the plan is not kept: run without it before anybody approves."


def remedy(verdict: Mapping[str, Any]) -> Remedy | None:
    if "remedy" in verdict:
        return Remedy(**verdict["remedy"])
    if gate := _GATES.get(verdict["gate"]):
        return gate.remedy(verdict["code"])
    return LOOK_BEFORE if verdict["code"] == "not_built" else None


def variables(found: Remedy, saved: Saved) -> Mapping[str, str]:
    if found.images:
        return {"image": ",".join(f"{bare(one.source)}@{one.digest}" for one in saved.plan.changes)}
    if found.playbook == "drill" and _awaits_trial(saved):  # its restore also serves the gate restored
        return {"version": saved.plan.changes[0].version}
    return _OPTIONS.get(found.playbook, {})


def _awaits_trial(saved: Saved) -> bool:
    return any(verdict["code"] in (tried.NOT_TRIED, tried.FAILED) for verdict in saved.verdicts)


def _which(saved: Saved, run: Run) -> dict[str, str]:
    """Return the variables that choose a kept plan."""
    first, *others = saved.plan.changes
    return {"version": first.version, "service": first.service if run.ambiguous and not others else ""}


def _commands(saved: Saved, verdict: Mapping[str, Any], run: Run) -> Iterator[str]:
    found, upstream = remedy(verdict), saved.plan.upstream
    if found and found.playbook == "approve":
        yield from _approvals(saved, run)
    elif found and found.playbook == "drill" and _awaits_trial(saved):
        yield run.started.command("drill", **_which(saved, run))
    elif found and (upstream or found != LOOK_BEFORE):
        started = run.started.of(upstream) if found.before and upstream else run.started
        yield started.command(found.playbook, **variables(found, saved))


def _approvals(saved: Saved, run: Run) -> Iterator[str]:
    """Yield a command for each missing approval, with the first people who can give it."""
    if run.approvals is None:
        return
    plan, now, valid = saved.plan, timestamps.parse(saved.created), run.approvals.valid
    given = [one for one in saved.approvals if tried.accepts(one, consent.breaking_changes_of(saved, one["service"]))]
    counted = {(one["service"], one["by"]) for one in given if now < min(timestamps.parse(one["expires"]), timestamps.parse(one["time"]) + valid)}
    people = sorted(run.approvals.approvers_for(plan.requester))
    missing = [person for person in people if not all((one.service, person) in counted for one in plan.changes)]
    which = {"plan": run.file} if run.file and not run.kept else _which(saved, run)
    for person in missing[: max(run.approvals.quorum - len(people) + len(missing), 0)]:
        yield run.started.command("approve", **which, signer=person, accept=consent.option(saved))

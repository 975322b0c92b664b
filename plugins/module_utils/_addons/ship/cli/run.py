# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a route one after the other. Gather what the gates ask for; wait or stop where they say so."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import findings, glance, known_wait, naming, obstacles, tasks
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.first_check import Checked, FirstCheck
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.options import Options
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.runner import Ran, Runner
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.closed import ClosedGate, closed_gates, names_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.commit import Checkout
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.steps import STEPS
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.tasks import NAME, Remaining, Task
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import moment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs, next_steps, plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.trial_on_copy import DENIES
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import interrupted, programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import fit

PERSON, TIME = 2, os.EX_TEMPFAIL
"""The exit statuses if a person must act, and if only time must pass."""
PATIENCE = timedelta(minutes=10)
_PAUSE = timedelta(seconds=20)
_LONGEST_LEAD = timedelta(seconds=30)
_LONGEST_SILENCE = timedelta(minutes=30)


class _Ended(Exception):
    def __init__(self, status: int) -> None:
        self.status = status


@dataclass(frozen=True)
class _Waiting:
    """A promotion that has found closed gates. ``brief``: its plan for people."""

    task: Task
    hop: Hop
    saved: plan.Saved
    brief: Sequence[str]
    gates: Sequence[ClosedGate]


@dataclass
class Shipment:
    """``untested``: the services whose score.yaml names no tests."""

    route: Route
    checkout: Checkout
    untested: Collection[str]
    runner: Runner
    options: Options
    display: Display
    _done_since_wait: set[tuple[str, str]] = field(default_factory=set)
    _last_start: datetime | None = None
    _gates_open: datetime | None = None
    _waited: timedelta = timedelta()
    _closing: Sequence[str] = ()
    _shown_plans: set[str] = field(default_factory=set)

    def run(self) -> int:
        try:
            self._ship()
        except Denied as error:
            self.display.say(f"Stopped: {error.message}", f"Somebody with that access goes on with: {self._again}")
            return PERSON
        except KeyboardInterrupt:
            self.display.say("", "Interrupted.", f"To go on: {self._again}")
            return programs.INTERRUPTED
        except _Ended as ended:
            return ended.status
        return 0

    def _ship(self) -> None:
        began = self._now()
        self._announce()
        remaining = self._find_remaining()
        checked = self._check(remaining)
        if self.options.check:
            self._list(remaining.tasks)
            return
        self._carry_out_all(checked.own_tasks)
        if checked.missing_key:
            self._end(PERSON, checked.missing_key.cause, checked.missing_key.remedy)
        final = self.route.hops[-1]
        arrived = f"{final.target.name} has {final.tag} (took {duration(self._now() - began)})."
        self._end(0, *fit.lines(self._closing, glance.WIDTH), arrived, f"Next: ./slipway {final.target.name} status")

    # -- before the first step

    def _announce(self) -> None:
        commit = self.route.commit
        way = " > ".join(environment.name for environment in self.route.environments)
        self.display.say(f"Shipping commit {commit.hash[:12]} as {self.route.version}: {way}")
        if len(commit.heads) > 1:
            heads = [f"{head[:12]} of {top}" for top, head in commit.heads.items()]
            self.display.say(f"  that name stands for the commits {', '.join(heads)}")

    def _find_remaining(self) -> Remaining:
        named = naming.name_hops(self.route)
        self.route = route = named.route
        remaining, final = tasks.remaining(route), route.hops[-1]
        if named.superseded:
            note = f"{named.superseded} is not of this commit, so it becomes the next candidate, {named.candidate}"
            self.display.say(f"  {note}")
        if route.has_arrived(final):
            self.display.say(f"  {final.target.name} has received {final.tag} already; the last step only confirms it")
        elif remaining.reached:
            self.display.say(f"  {remaining.reached.target.name} has {remaining.reached.tag} already")
        elif remaining.is_built:
            self.display.say(f"  {route.first.name} has {route.commit.build} already")
        return remaining

    def _check(self, remaining: Remaining) -> Checked:
        self.display.running("checking the environments")
        checked = FirstCheck(self.route, remaining, self.untested, self.runner, self.options).run(self.checkout)
        self.checkout = checked.checkout
        for note in checked.notes:
            self.display.say(f"  {note.cause}")
        if checked.stopping:
            self._stop_at_problems("Nothing was shipped:", checked.stopping)
        return checked

    def _list(self, remaining_tasks: Sequence[Task]) -> None:
        self.display.say("", "It would take these steps:")
        for task in remaining_tasks:
            gates = [gate.name for gate in task.hop.policy.parts if not gate.always] if task.hop else []
            condition = f", if these gates allow it: {', '.join(gates)}" if gates else ""
            self.display.say(f"  {task.title}{condition}")
            if task.step != NAME:
                self.display.say(f"    {self._command(task)}")
        self.display.say("", "This was a check; nothing was changed.", f"Next: {self._again}")

    # -- steps

    def _carry_out_all(self, own_tasks: Sequence[Task]) -> None:
        for task, aside in tasks.in_turns(own_tasks):
            if aside is None:
                self._carry_out(task)
            elif self._can_overlap(task):
                self._carry_out_both(task, aside)
            else:
                self._carry_out(task)
                self._carry_out(aside)

    def _can_overlap(self, task: Task) -> bool:
        if self.runner.verbose:  # their lines would mix
            return False
        # The tag of an earlier promotion does not tell when this one has released.
        return task.hop is None or self.route.is_released(task.hop) is False

    def _carry_out_both(self, task: Task, aside: Task) -> None:
        """Start ``aside`` as soon as the pods run that ``task`` verifies."""
        with self.runner.aside(aside.environment, STEPS[aside.step].playbook, self._variables(aside)) as background:

            def start_if_released() -> None:
                if background.has_started or (task.hop and not self.route.is_released(task.hop)):
                    return
                if not self.checkout.changes():  # otherwise the step stops the shipment in its own turn
                    background.start()

            self._carry_out(task, start_if_released)
        ran = background.result()
        if ran is None or ran.status != 0:  # alone, it shows its cause
            self._carry_out(aside)
            return
        self.display.ended(aside.title, "done", background.seconds)
        self.display.warn(ran.handover.warnings)
        self._done_since_wait.add((aside.environment, aside.step))

    def _compare_checkout(self, task: Task) -> None:
        if changes := list(obstacles.of_checkout(self.checkout.changes())):
            self._stop_at_problems(f"Stopped before {task.title}:", changes)

    def _carry_out(self, task: Task, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Call ``meanwhile`` when the task's playbook starts, and then about once a second."""
        if task.step == NAME:
            self._name_candidate(task)
            return
        if task.hop:
            self._wait_as_planned(task.hop)
        while True:
            ran, waiting = self._play(task, meanwhile)
            if ran.status == 0:
                return
            if waiting:
                self._open_gates(waiting)
            elif ran.status == TIME:  # a rollout goes on, or another run has the Lease
                self._pause(self._now() + _PAUSE, task.environment)
            else:
                self._fail(task, ran)

    def _name_candidate(self, task: Task) -> None:
        began = self._now()
        self.route.first.add_tag(self.route.services, self.route.commit.build, task.variables["tag"])
        self.display.ended(task.title, "done", (self._now() - began).total_seconds())

    def _play(self, task: Task, meanwhile: Callable[[], None]) -> tuple[Ran, _Waiting | None]:
        self._compare_checkout(task)
        playbook = STEPS[task.step].playbook
        self._last_start = began = self._now()

        def progress(activity: str) -> None:
            self.display.running(f"==> {task.title}  {duration(self._now() - began)}  {activity}")
            meanwhile()

        if self.runner.verbose:
            self.display.say("", f"==> {task.title}")
        variables = self._variables(task) | ({"verbose": self.options.verbose} if self.options.verbose else {})
        if task.hop and self._gates_open:
            variables["not_before"] = stamp(self._gates_open)
        self._gates_open = None
        meanwhile()
        ran = self.runner.step(task.environment, playbook, variables, progress)
        waiting = _waiting(task, ran)
        self.display.ended(task.title, _result(ran, waiting), (self._now() - began).total_seconds())
        if ran.status == programs.INTERRUPTED:
            self._stop_interrupted(task, playbook)
        if not self.runner.verbose:
            self.display.warn(ran.handover.warnings)
        self._done_since_wait.add((task.environment, task.step))
        self._closing = ran.handover.closing
        return ran, waiting

    def _variables(self, task: Task) -> dict[str, str]:
        step = STEPS[task.step]
        variables = {**task.variables, **step.fixed, **step.quick}
        variables |= {"requester": self.options.requester} if "requester" in step.takes else {}
        variables |= {step.service: self.options.service} if step.service else {}
        return {name: value for name, value in variables.items() if value}

    # -- gates

    def _open_gates(self, waiting: _Waiting) -> None:
        """Do what the closed gates ask for. Return if another try makes sense."""
        denials = [gate for gate in waiting.gates if gate.is_denial and not gate.is_routine]
        if denials:
            head = f"{waiting.hop.target.name} has denied {waiting.hop.tag}, by: {names_of(denials)}."
            places = self._places_of_findings(waiting, denials)
            self._end(PERSON, *self._plan(waiting), *places, head, *self._commands(waiting, denials))
        if self._gather_evidence(waiting):  # people should decide on a plan whose verdicts are current
            return
        for_people = [gate for gate in waiting.gates if not gate.opens_at]
        approvals = [gate for gate in for_people if gate.needs_approvers]
        if not for_people:
            lead = min(self._now() - (self._last_start or self._now()), _LONGEST_LEAD)
            self._wait_for_gates(waiting.hop, waiting.gates, lead)
        elif self.options.wait and for_people == approvals:
            self._await_approval(waiting, approvals)
        else:
            self._stop_for_people(waiting, for_people)

    def _gather_evidence(self, waiting: _Waiting) -> bool:
        """Run the steps that give missing evidence, each once. Return whether there were any."""
        if self._needs_build(waiting):
            self._carry_out_all(tasks.build_tasks(self.route))
            return True
        has_gathered = False
        for gate in waiting.gates:
            task = _routine_task(waiting, gate)
            if task and (task.environment, task.step) not in self._done_since_wait:
                self._carry_out(task)
                has_gathered = True
        return has_gathered

    def _needs_build(self, waiting: _Waiting) -> bool:
        """The run that built the images may have had no key, or have ended early. Another commit may have followed."""
        first = self.route.first
        if waiting.hop.source is not first or (first.name, "build") in self._done_since_wait:
            return False
        return any(gate.lacks_signature for gate in waiting.gates) or self._is_displaced(waiting)

    def _is_displaced(self, waiting: _Waiting) -> bool:
        """Tell whether a gate needs pods of this build in the first environment, which runs something else."""
        first = self.route.first
        needs_pods = waiting.hop.source is first and any(gate.needs_release_before for gate in waiting.gates)
        return needs_pods and not first.serves(self.route.services, self.route.commit.build)

    # -- waits

    def _wait_as_planned(self, hop: Hop) -> None:
        """A longer wait would end the shipment, and an old plan is no reason for that."""
        gates = known_wait.gates(self.route, hop)
        if gates and timedelta() < _opening(gates) - self._now() <= PATIENCE - self._waited:
            self._last_start = None
            self._wait_for_gates(hop, gates, _LONGEST_LEAD)

    def _wait_for_gates(self, hop: Hop, gates: Sequence[ClosedGate], lead: timedelta) -> None:
        """The next try begins earlier by ``lead``. It prepares its plan, and asks the gates when they open."""
        self._pause(_opening(gates), f"the gate {names_of(gates)} of {hop.target.name}", lead)
        self._gates_open = _opening(gates)

    def _pause(self, until: datetime, what: str, lead: timedelta = timedelta()) -> None:
        """The try that has ended in this pause counts as waiting, too: it may have watched a rollout."""
        self._waited += max(until, self._now()) - (self._last_start or self._now())
        if not self.options.wait and self._waited > PATIENCE:
            head = f"Waiting for {what} until {moment(until)}; nothing more is done now."
            self._end(TIME, head, f"Then: {self._again}", f"Or stay: {self._again} --wait")
        self._wait_until(until - lead, f"Waiting for {what}")

    def _await_approval(self, waiting: _Waiting, approvals: Sequence[ClosedGate]) -> None:
        """Ask the registry for a new approval, which is much quicker than another promotion."""
        saved = waiting.saved
        counted = [approval["service"] for approval in saved.approvals].count(saved.plan.changes[0].service)
        if saved.plan.hash not in self._shown_plans:
            self._shown_plans.add(saved.plan.hash)
            self.display.say("", *self._plan(waiting))
        self.display.say(f"{waiting.hop.target.name} waits for approvals:", *self._commands(waiting, approvals))

        def has_more() -> bool:
            return obstacles.count_approvals(waiting.hop, saved) > counted

        self._wait_until(self._now() + _LONGEST_SILENCE, "Waiting for an approval", has_more)

    def _wait_until(self, until: datetime, text: str, ends: Callable[[], bool] | None = None) -> None:
        self.display.wait((until - self._now()).total_seconds(), text, ends)
        self._done_since_wait.clear()  # evidence may have become too old

    # -- ends

    def _stop_at_problems(self, head: str, stopping: Sequence[Problem]) -> NoReturn:
        lines = [head]
        for problem in stopping:
            lines += [f"- {problem.cause}", *(f"  {line}" for line in problem.remedy.splitlines())]
        self._end(PERSON, *lines, f"Then: {self._again}")

    def _stop_for_people(self, waiting: _Waiting, gates: Sequence[ClosedGate]) -> NoReturn:
        lines = [f"{waiting.hop.tag} waits in {waiting.hop.target.name} for: {names_of(gates)}."]
        is_unsigned = any(gate.lacks_signature for gate in gates)
        if not is_unsigned and self._is_displaced(waiting):
            first = self.route.first.name
            self._end(PERSON, *lines, f"Another release came between in {first}.", f"To go on: {self._again}")
        if any(gate.code == "not_verified" for gate in gates):
            lines.append("A verification that is UNKNOWN signs no pass: remove its cause.")
        if is_unsigned or any(gate.is_routine for gate in gates):
            lines.append("A signature of a key that the policy names is missing. Somebody who has that key runs:")
        if is_unsigned:
            lines.append(f"  {self._command(tasks.build_tasks(self.route)[0])}")
        self._end(PERSON, *self._plan(waiting), *lines, *self._commands(waiting, gates), f"Then: {self._again}")

    def _stop_interrupted(self, task: Task, playbook: str) -> NoReturn:
        session = self.runner.sessions[task.environment]
        serving = interrupted.lines(session, playbook) if playbook in ("site", "promote") else ()
        self._end(programs.INTERRUPTED, "Interrupted.", *serving, f"To go on: {self._again}")

    def _fail(self, task: Task, ran: Ran) -> NoReturn:
        cause = () if self.runner.verbose else ran.handover.failure
        alone = "To run this step alone, here or with another person's key and access:"
        advice = [alone, f"  {self._command(task)}", f"To go on: {self._again}"]
        if any(DENIES in line for line in ran.handover.failure):  # its result stands until another trial replaces it
            advice = [f"With corrected data, repeat the trial: {self._command(task)}"]
        self._end(ran.status, *cause, f"Stopped at {task.title}.", *advice)

    def _end(self, status: int, *lines: str) -> NoReturn:
        report = self.runner.report
        details = [f"Details: {inputs.shown(report.resolve(), self.checkout.project)}"] if report.exists() else []
        self.display.say(*details, "", *lines)
        raise _Ended(status)

    # -- texts

    @property
    def _again(self) -> str:
        return self.options.command(self.route)

    def _now(self) -> datetime:
        return self.display.clock.now()

    def _plan(self, waiting: _Waiting) -> Sequence[str]:
        """Any gate but the approvals may need the details, such as the signatures that don't count."""
        if self.runner.verbose:
            return ()
        needs_only_approvers = all(gate.opens_at or gate.needs_approvers for gate in waiting.gates)
        return glance.lines(waiting.saved) if needs_only_approvers else waiting.brief

    def _places_of_findings(self, waiting: _Waiting, denials: Sequence[ClosedGate]) -> Sequence[str]:
        """The scan's own table went into the report, so the screen lacks the lines to change."""
        if not any(gate.code == "findings" for gate in denials):
            return ()
        session = self.runner.sessions[waiting.hop.source.name]
        digests = {change.digest for change in waiting.saved.plan.changes}
        lines = findings.places(session.project / session.note.state_backend["state_dir"], digests)
        return ["", *lines, ""] if lines else ()

    def _started(self, environment: str) -> Started:
        session = self.runner.sessions[environment]
        return Started(session.project, Path(ROOT), [str(session.inventory)])

    def _command(self, task: Task) -> str:
        return self._started(task.environment).command(STEPS[task.step].playbook, **self._variables(task))

    def _commands(self, waiting: _Waiting, gates: Sequence[ClosedGate]) -> list[str]:
        started, approvals = self._started(waiting.task.environment), waiting.hop.policy.part(Approvals)
        run = next_steps.Run(started, approvals, ambiguous=bool(self.options.service))
        return next_steps.commands(waiting.saved, [gate.verdict for gate in gates], run)


def _opening(gates: Sequence[ClosedGate]) -> datetime:
    return max(gate.opens_at for gate in gates if gate.opens_at)


def _waiting(task: Task, ran: Ran) -> _Waiting | None:
    if not (task.hop and ran.handover.plan and ran.status in (PERSON, TIME)):
        return None
    saved = plan.parse(ran.handover.plan, "the plan")
    gates = closed_gates(saved)
    has_failed_otherwise = bool(ran.handover.failure) and not any(gate.is_denial for gate in gates)
    return _Waiting(task, task.hop, saved, ran.handover.brief, gates) if gates and not has_failed_otherwise else None


def _routine_task(waiting: _Waiting, gate: ClosedGate) -> Task | None:
    if not (gate.remedy and gate.is_routine):
        return None
    environment = waiting.hop.source if gate.remedy.before else waiting.hop.target
    variables = next_steps.variables(gate.remedy, waiting.saved)
    return Task("try" if "version" in variables else gate.remedy.playbook, environment.name, variables)


def _result(ran: Ran, waiting: _Waiting | None) -> str:
    if waiting:
        denials = [gate for gate in waiting.gates if gate.is_denial]
        return f"denied by {names_of(denials)}" if denials else f"waits for {names_of(waiting.gates)}"
    return {0: "done", TIME: "not yet", programs.INTERRUPTED: "interrupted"}.get(ran.status, "failed")

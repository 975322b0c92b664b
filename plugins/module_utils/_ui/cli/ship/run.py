# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a route one after the other, gather what the gates ask for, and wait or stop where they say so."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import SHIPS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.admission.checkout import listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.attestations import lacks_tests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import moment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import next_steps
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.ship import commit
from ansible_collections.slipway.platform.plugins.module_utils._delivery.ship.route import NAME, Route, Task
from ansible_collections.slipway.platform.plugins.module_utils._delivery.ship.steps import STEPS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import interrupted, programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import tell
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.ship import countdown
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.ship.stops import Stop, is_followed, way_to
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line

PERSON, TIME = 2, os.EX_TEMPFAIL
PATIENCE = timedelta(minutes=10)
_PAUSE = timedelta(seconds=20)
_LONGEST_SILENCE = timedelta(minutes=30)
Verdict = Mapping[str, Any]


class _Ended(Exception):
    def __init__(self, status: int) -> None:
        self.status = status


def ship(place: EnvironmentSession, line: Line) -> int:
    if not any(line.words):
        raise InvalidInput(f"ship needs VERSION, as in: ./slipway {line.environment} ship v1.1.0")
    options = {name: line.options.get(name, "") for name in ("service", "requester", "verbose", "wait")}
    with ExitStack() as stack:
        return _shipment(place, line.words[0], options, stack).run("check" in line.options)


def _shipment(place: EnvironmentSession, version: str, options: Mapping[str, str], stack: ExitStack) -> Shipment:
    note = place.note
    items = [{"name": name, "source": score} for name, score in zip(note.services, note.scores, strict=True)]
    services, asked = listed(items, place.project), options["service"] and place.service(options["service"])
    names = [each.name for each in services if each.built and asked in ("", each.name)]
    if not names:
        start = f"{asked} is not" if asked else "no service is"
        raise InvalidInput(f"{start} built from source, so it has no versions")
    stops, policies = way_to(place, stack)
    untested = [each.name for each in services if each.name in names and not each.names_tests]
    checked_out = commit.checked_out(place.project, services)
    route = Route(version, checked_out, names, stops, policies, not is_followed(place), untested)
    return Shipment(route, {each.name: each for each in stops}, options)


def _gates(verdicts: Sequence[Verdict]) -> str:
    return ", ".join(dict.fromkeys(each["gate"] for each in verdicts))


def _lacks_signature(verdict: Verdict) -> bool:
    """Only a build signs an image and its tests."""
    return verdict["code"] in ("signature_missing", "missing") and next_steps.remedy(verdict) is None


def _say(*lines: str) -> None:
    tell(map(printable, lines))


@dataclass
class Shipment:
    """``options``: those of the verb. ``_done``: the steps since the last wait, by environment.

    ``_tried``: the start of the last playbook.
    """

    route: Route
    stops: Mapping[str, Stop]
    options: Mapping[str, str]
    clock: Clock = field(default_factory=Clock)
    _done: set[tuple[str, str]] = field(default_factory=set)
    _waited: timedelta = timedelta()
    _tried: datetime | None = None

    @property
    def waits(self) -> bool:
        """It also waits for approvals, and without a limit."""
        return bool(self.options["wait"])

    @property
    def _again(self) -> str:
        given = [name for name in ("service", "requester") if self.options[name]]
        named = [word for name in given for word in (f"--{name}", self.options[name])]
        return shlex.join(["./slipway", self.route.stops[-1].name, "ship", self.route.version, *named])

    def run(self, checks: bool) -> int:
        route, began = self.route, self.clock.now()
        _say(f"Shipping commit {route.commit.hash[:12]} as {route.version}: {' > '.join(self.stops)}")
        try:
            tasks, notes = route.tasks()
            for note in notes:
                _say(f"  {note}")
            if checks:
                return self._list(tasks)
            for task in tasks:
                self._carry_out(task)
        except Denied as error:
            _say(f"Stopped: {error.message}", f"Somebody with that access goes on with: {self._again}")
            return PERSON
        except KeyboardInterrupt:
            _say("", "Interrupted.", f"To go on: {self._again}")
            return programs.INTERRUPTED
        except _Ended as ended:
            return ended.status
        name, version, took = tasks[-1].environment, tasks[-1].variables["version"], duration(self.clock.now() - began)
        _say("", f"{name} has {version} (took {took}).", f"Next: ./slipway {name} status")
        return 0

    def _list(self, tasks: Sequence[Task]) -> int:
        _say("", "It would take these steps:")
        for task in tasks:
            gates = self._policy(task).parts if task.step == "promote" else ()
            asked = [gate.name for gate in gates if not gate.always]
            _say(f"  {self._title(task)}" + (f", if these gates allow it: {', '.join(asked)}" if asked else ""))
            if task.step != NAME:
                _say(f"    {self._command(task)}")
        _say("", "This was a check; nothing was changed.", f"Next: {self._again}")
        return 0

    # -- steps

    def _policy(self, task: Task) -> Policy:
        return self.route.policies[list(self.stops).index(task.environment) - 1]

    def _title(self, task: Task) -> str:
        title = "name the candidate {tag}" if task.step == NAME else STEPS[task.step].title
        return f"{task.environment}: {title.format_map(task.variables)}"

    def _variables(self, task: Task) -> dict[str, str]:
        step = STEPS[task.step]
        own = {"requester": self.options["requester"]} if "requester" in step.takes else {}
        own |= {"service": self.options["service"]} if task.step == "promote" else {}
        return {name: value for name, value in {**task.variables, **step.fixed, **step.quick, **own}.items() if value}

    def _started(self, environment: str) -> Started:
        session = self.stops[environment].session
        return Started(session.project, Path(ROOT), [str(session.inventory)])

    def _command(self, task: Task) -> str:
        return self._started(task.environment).command(STEPS[task.step].playbook, **self._variables(task))

    def _play(self, task: Task) -> int:
        session, playbook = self.stops[task.environment].session, STEPS[task.step].playbook
        _say("", f"==> {self._title(task)}")
        os.environ[SHIPS], self._tried = "1", self.clock.now()
        argv = session.playbook(playbook, self._variables(task) | {"verbose": self.options["verbose"]})
        status = programs.playbook(argv, session.project, last=True)
        if status == programs.INTERRUPTED:
            serving = interrupted.lines(session, playbook) if playbook in ("site", "promote", "rollout") else ()
            self._end(status, "Interrupted.", *serving, f"To go on: {self._again}")
        self._done.add((task.environment, task.step))
        return status

    def _carry_out(self, task: Task) -> None:
        if task.step == NAME:
            _say("", f"==> {self._title(task)}")
            self.stops[task.environment].add_tag(self.route.services, self.route.commit.build, task.variables["tag"])
        elif task.step == "promote":
            self._promote(task)
        else:
            while (status := self._play(task)) == TIME:  # a rollout goes on, or another run has the Lease
                self._pause(self.clock.now() + _PAUSE, task.environment)
            if status:
                self._fail(task, status)

    def _promote(self, task: Task) -> None:
        while True:
            if not (status := self._play(task)):
                return
            saved = self.stops[task.environment].last_plan()
            is_new = saved is not None and (saved.created >= (stamp(self._tried) or "") or not saved.plan.is_built)
            if saved and is_new and saved.outcome != "allow" and status in (PERSON, TIME):
                self._answer(task, saved)
            elif status == TIME:
                self._pause(self.clock.now() + _PAUSE, task.environment)
            else:
                self._fail(task, status)

    # -- gates

    def _answer(self, task: Task, saved: Saved) -> None:
        """Do what the closed gates ask for. Return if another try makes sense."""
        closed = [each for each in saved.verdicts if each["outcome"] != "allow"]
        if denials := [each for each in next_steps.denials(saved) if not self._is_routine(each)]:
            head = f"{task.environment} has denied {task.variables['version']}, by: {_gates(denials)}."
            self._end(PERSON, head, *self._commands(task, saved, denials))
        gathered = self._gather(task, saved, closed)
        people = [each for each in closed if not each["next_time"] and each not in gathered]
        approvals = [each for each in people if each["gate"] == "approvals"]
        if gathered and (self.waits or not approvals):
            return
        if people and self.waits and people == approvals:
            _say("", f"{task.environment} waits for approvals:", *self._commands(task, saved, people))
            self._await_statement(task, saved)
        elif people:
            self._stop_for_people(task, saved, people)
        else:
            until = max(timestamps.parse(each["next_time"]) for each in closed)
            self._pause(until, f"the gate {_gates(closed)} of {task.environment}")

    def _is_routine(self, verdict: Verdict) -> bool:
        remedy = next_steps.remedy(verdict)
        return remedy is not None and remedy.routine

    def _gather(self, task: Task, saved: Saved, closed: Sequence[Verdict]) -> list[Verdict]:
        """Run the steps that give missing evidence, each once. Return the verdicts that may be outdated now."""
        before = saved.plan.upstream
        remedies = [(each, found) for each in closed if (found := next_steps.remedy(each))]
        if self._needs_build(saved, closed):
            for each in self.route.build():
                self._carry_out(each)
            return [*filter(_lacks_signature, closed), *(each for each, found in remedies if found.before)]
        wanted: dict[tuple[str, str], tuple[Task, list[Verdict]]] = {}
        for verdict, found in remedies:
            where = before if found.before else task.environment
            step = Task(found.playbook, where, next_steps.variables(found, saved))
            if found.routine and (step.environment, step.step) not in self._done:
                wanted.setdefault((step.environment, step.step), (step, []))[1].append(verdict)
        for step, _ in wanted.values():
            self._carry_out(step)
        return [verdict for _, verdicts in wanted.values() for verdict in verdicts]

    def _needs_build(self, saved: Saved, closed: Sequence[Verdict]) -> bool:
        """The run that built the images may have had no key, or have ended early. Another commit may have followed."""
        first = self.route.stops[0].name
        if saved.plan.upstream != first or (first, "build") in self._done:
            return False
        needs_release = any(found and found.before and not found.images for found in map(next_steps.remedy, closed))
        serves = needs_release and self.stops[first].serves(self.route.services, self.route.commit.build)
        return any(map(_lacks_signature, closed)) or (needs_release and not serves)

    def _commands(self, task: Task, saved: Saved, verdicts: Sequence[Verdict]) -> list[str]:
        approvals = self._policy(task).part(Approvals)
        run = next_steps.Run(self._started(task.environment), approvals, ambiguous=bool(self.options["service"]))
        return next_steps.commands(saved, list(verdicts), run)

    # -- waits and ends

    def _pause(self, until: datetime, what: str) -> None:
        """The try that has ended in this pause counts as waiting, too: it may have watched a rollout."""
        self._waited += max(until, self.clock.now()) - (self._tried or self.clock.now())
        if not self.waits and self._waited > PATIENCE:
            head = f"Waiting for {what} until {moment(until)}; nothing more is done now."
            self._end(TIME, head, f"Then: {self._again}", f"Or stay: {self._again} --wait")
        self._count_down(until, f"Waiting for {what}")

    def _await_statement(self, task: Task, saved: Saved) -> None:
        """Wait for a new approval. A promotion takes much longer than this question, and prints its plan each time."""
        source, change = self.stops[saved.plan.upstream].images, saved.plan.changes[0]
        known = [each["service"] for each in saved.approvals].count(change.service)

        def has_more() -> bool:
            with suppress(SlipwayError):  # the next promotion names a lasting error
                found = source.facts(change.service, change.digest, task.environment, "approved", None)
                return [each.predicate.get("plan") for each in found].count(saved.plan.hash) > known
            return False

        self._count_down(self.clock.now() + _LONGEST_SILENCE, "Waiting for an approval", has_more)

    def _count_down(self, until: datetime, text: str, ends: Callable[[], bool] | None = None) -> None:
        countdown.wait(self.clock, (until - self.clock.now()).total_seconds(), text, ends)
        self._done.clear()  # evidence may have become too old

    def _stop_for_people(self, task: Task, saved: Saved, verdicts: Sequence[Verdict]) -> NoReturn:
        unsigned = ["A signature of a key that the policy names is missing. Somebody who has that key runs:"]
        build = [f"  {self._command(self.route.build()[0])}"] if any(map(_lacks_signature, verdicts)) else []
        lacks_key = build or any(map(self._is_routine, verdicts))
        is_unverified = any(verdict["code"] == "not_verified" for verdict in verdicts)
        unknown = ["A verification that is UNKNOWN signs no pass: remove its cause."] if is_unverified else []
        lines = [*unknown, *(unsigned if lacks_key else ()), *build, *self._commands(task, saved, verdicts)]
        if any(lacks_tests(each["reason"]) for each in verdicts):
            lines = self.route.missing_tests(list(self.stops).index(task.environment)) or lines
        head = f"{task.variables['version']} waits in {task.environment} for: {_gates(verdicts)}."
        self._end(PERSON, head, *lines, f"Then: {self._again}")

    def _fail(self, task: Task, status: int) -> NoReturn:
        other = "To run this step alone, here or with another person's key and access:"
        alone = f"  {self._command(task)}"
        self._end(status, f"Stopped at {self._title(task)}.", other, alone, f"To go on: {self._again}")

    def _end(self, status: int, *lines: str) -> NoReturn:
        _say("", *lines)
        raise _Ended(status)

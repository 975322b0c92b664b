# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a route before its first step, and tell how far this run can go."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import obstacles
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli import environments, needs
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.options import Options
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.cli.runner import Runner
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.commit import Checkout
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.obstacles import EVERY_ENVIRONMENT, Needs
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Route
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.tasks import Remaining, Task
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import inputs


@dataclass(frozen=True)
class Checked:
    """``checkout``: with the files that the steps read. ``notes``: doubts, and what only the next person needs.

    ``own_tasks``: the steps for which this machine has the keys. ``missing_key``: why the others are left.
    """

    checkout: Checkout
    stopping: Sequence[Problem]
    notes: Sequence[Problem]
    own_tasks: Sequence[Task]
    missing_key: Problem | None


@dataclass(frozen=True)
class FirstCheck:
    """``untested``: the services whose score.yaml names no tests."""

    route: Route
    remaining: Remaining
    untested: Collection[str]
    runner: Runner
    options: Options

    def run(self, checkout: Checkout) -> Checked:
        known = self._read_needs()
        checkout = self._with_inputs(checkout, known)
        keyless_task = obstacles.first_task_without_key(self.route, self.remaining, known)
        missing_key = self._missing_key(keyless_task, known[keyless_task.environment]) if keyless_task else None
        tasks = self.remaining.tasks
        own_tasks = tasks[: tasks.index(keyless_task)] if keyless_task else tasks

        own_environments = {EVERY_ENVIRONMENT, *(task.environment for task in own_tasks)}
        every = self._problems(checkout, known)
        stopping = [problem for problem in every if problem.stops and problem.subject in own_environments]
        notes = [problem for problem in every if problem not in stopping]
        if missing_key and not own_tasks:
            stopping.append(missing_key)
        return Checked(checkout, stopping, notes, own_tasks, missing_key)

    def _read_needs(self) -> dict[str, Needs]:
        names = [task.environment for task in self.remaining.tasks]
        return needs.read(self.runner, dict.fromkeys(names, self.options.service))

    def _with_inputs(self, checkout: Checkout, known: Mapping[str, Needs]) -> Checkout:
        project = checkout.project
        sources = [hop.source.name for hop in self.remaining.hops]  # a gate may ask for a step there
        sessions = [self.runner.sessions[name] for name in {*known, *sources}]
        inventories = [project / session.inventory for session in sessions]
        settings = inputs.of_settings(project, [*inventories, *map(environments.policy_file, sessions)])
        locks = {(project / own.lock).resolve() for own in known.values() if own.lock}
        outputs = [(project / path).resolve() for own in known.values() for path in own.outputs]
        return replace(checkout, settings=settings | locks, outputs=outputs)

    def _problems(self, checkout: Checkout, known: Mapping[str, Needs]) -> list[Problem]:
        route, hops = self.route, self.remaining.hops
        every = list(obstacles.of_locks(route, known.values()))
        for name, own in known.items():
            every += obstacles.of_needs(route, name, own)
        every += obstacles.of_checkout(checkout.changes())
        every += obstacles.of_policies(hops)
        every += obstacles.of_tests(route, hops, self.untested)
        if not self.options.replace:
            again = self.options.command(route)
            every += obstacles.of_lost_commits(route, hops, again)
            every += obstacles.of_approved_plans(route, hops, again)
        return every

    def _missing_key(self, task: Task, own: Needs) -> Problem:
        name = task.environment
        if own.missing_key:
            cause = f"This machine lacks the key of {name}, {own.missing_key}."
            return Problem(name, cause, f"Somebody who has it goes on with: {self.options.command(self.route)}")
        return Problem(name, f"{name} has no key to sign with.", "Set promotion_signer in its inventory.")
